import { MeshError } from '../../../protocols/errors.ts';
import { buildEventId } from '../../../protocols/ids.ts';
import type { Answer } from '../../../protocols/work/result.ts';
import type { Model } from '../../../roles/ports/models/model.ts';
import type { Templates } from '../../../roles/ports/templates.ts';
import { ANSWER, replyWith } from '../../fakes/scripted-model.ts';
import type { Chance } from './chance.ts';
import type { SimClock } from './clock.ts';
import type { Asker, Outages } from './outages.ts';

interface ModelParts {
  /** Name of the node that asks. */
  readonly node: string;
  readonly clock: SimClock;
  readonly chance: Chance;
  readonly outages: Outages;
  readonly asker: Asker;
}

export const THINKS_MS = { from: 200, to: 6_000 } as const;
/** Percentage of calls that find the model unavailable, and of executions that fail. */
const DOWN = 5;
const FAILS = 3;
/** The default of `model.timeout`. A model that answers no probe either then counts as unavailable. */
const IDLE_TIMEOUT_MS = 15 * 60_000;

/**
 * Returns a slow model that is sometimes unavailable. It never repeats itself: repetitions would be left out, but here
 * each task must have its comment.
 */
export function simModel({ node, clock, chance, outages, asker }: ModelParts): Model {
  let answers = 0;
  // Several answers may fall into one millisecond, and each boot counts from the start.
  const next = () => answerWith(`Answer ${++answers} for ${node}, at ${clock.now} ms.`);
  return {
    turn: (request) =>
      new Promise((resolve, reject) => {
        const { eventId = buildEventId('github', 'none'), general = '' } = request.spender ?? {};
        const { refusal: away, end } = outages.receive('model', { node, eventId, general }, asker);
        const down = () =>
          reject(away?.() ?? new MeshError('model-unavailable', { model: 'simulated', problem: 'it is down' }));
        const stalledMs = Math.min(outages.stalledMs('model'), IDLE_TIMEOUT_MS);
        const isDown = chance.percent(DOWN) || away !== undefined || stalledMs === IDLE_TIMEOUT_MS;
        clock.after(stalledMs + chance.whole(THINKS_MS.from, THINKS_MS.to), () => {
          end();
          if (isDown) down();
          else resolve(replyWith(request, next(), 'simulated'));
        });
        request.signal.addEventListener('abort', down, { once: true });
      }),
  };
}

export function answerWith(detail: string): Answer {
  const findings = ANSWER.findings.map((finding) => ({ ...finding, detail }));
  return { ...ANSWER, findings, settled: [] };
}

/**
 * Returns templates that sometimes cannot be rendered: the execution then fails and is retried, at once or later (W4).
 */
export function simTemplates({ chance }: Pick<ModelParts, 'chance'>): Templates {
  return {
    render: (name) => {
      if (!chance.percent(FAILS / 2)) return name;
      if (chance.percent(50)) throw new MeshError('github-rate-limited', { request: name, seconds: 20 });
      throw new MeshError('template-failed', { template: name, problem: 'a name is missing' });
    },
  };
}
