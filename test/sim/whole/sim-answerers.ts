import { resolveManifest } from '../../../agents/context/prompts/manifests.ts';
import type { HandlerParts } from '../../../agents/handlers.ts';
import { EventIdSchema } from '../../../protocols/ids.ts';
import { GovernedModel, type GovernedModelParts } from '../../../roles/models/governed-model.ts';
import { choiceOf, FakeProvider, saying } from '../../fakes/governed.ts';
import type { Chance } from './chance.ts';
import type { Asker, Call, Outages } from './outages.ts';
import { ONE_OF_THEM, SERVICE } from './routes.ts';
import { answerWith, THINKS_MS } from './sim-model.ts';

interface AnswererParts extends Omit<GovernedModelParts, 'providers'> {
  readonly node: string;
  readonly chance: Chance;
  readonly outages: Outages;
  readonly asker: Asker;
}

/** Each answer costs this much. */
export const ANSWER_TOKENS = 10_000;

/**
 * Returns a model within the real budgets, a Markdown general that uses it, and a general with a service. They fail only
 * when the schedule says so.
 */
export function simAnswerers({ node, chance, outages, asker, ...parts }: AnswererParts) {
  const { runtime } = parts;
  const answer = async (service: 'model' | 'endpoint', task: Pick<Call, 'eventId' | 'general'>) => {
    const { refusal, end } = outages.receive(service, { ...task, node }, asker);
    const ms = refusal ? THINKS_MS.from : chance.whole(THINKS_MS.from, THINKS_MS.to);
    await new Promise<void>((resolve) => runtime.after(ms, resolve));
    end();
    if (refusal) throw refusal();
    return answerWith(`Answer about ${task.eventId} for ${node}, at ${runtime.monotonic()} ms.`);
  };
  const tokens = { promptTokens: 0, completionTokens: ANSWER_TOKENS, cachedTokens: 0 };
  const provider = new FakeProvider(async ({ messages }) =>
    saying(await answer('model', JSON.parse(messages.at(-1)?.text ?? '')), tokens),
  );
  const small = [choiceOf('simulated', { maxTokens: ANSWER_TOKENS })];
  const governed = new GovernedModel(
    { plan: { classes: { small, large: small }, escalateBelow: 0 }, budgets: outages.budgets },
    { ...parts, providers: new Map([['simulated', { provider }]]) },
  );
  const manifest = resolveManifest({ name: SERVICE, specialisations: [], concurrency: 1, capacity: 1 }, new Map());
  return {
    offline: 'findings',
    templates: { render: (name) => name },
    manifests: new Map([[SERVICE, { ...manifest, endpoint: 'lint' }]]),
    customisations: new Map([[ONE_OF_THEM, { instructions: 'Answer the question.' }]]),
    model: {
      // A provider sees only the messages, so the last one names the task.
      turn: ({ messages, ...request }) =>
        governed.turn({ ...request, messages: [...messages, { role: 'user', text: JSON.stringify(request.spender) }] }),
    },
    findEndpoint: () => ({
      probe: async () => {},
      send: async ({ data }) => {
        const eventId = EventIdSchema.parse(/github:event-\d+/.exec(JSON.stringify(data))?.[0]);
        const { summary, findings } = await answer('endpoint', { eventId, general: SERVICE });
        return { answer: { analysis: summary, findings } };
      },
    }),
  } satisfies Partial<HandlerParts>;
}
