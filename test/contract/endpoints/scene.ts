import assert from 'node:assert/strict';
import { SETTLE_MS } from '../../../agents/automate/proposals/issue.ts';
import { withDefinitions } from '../../../agents/context/prompts/definitions.ts';
import type { Config } from '../../../daemon/node/config/config.ts';
import { composeEndpoints } from '../../../daemon/node/endpoints.ts';
import { parseDefinitions } from '../../../protocols/definitions/parse-definitions.ts';
import type { MeshEvent } from '../../../protocols/events/event.ts';
import { maskSecrets } from '../../../roles/text/secrets/redact.ts';
import { cardOf } from '../../fakes/cards.ts';
import { OutsideWorld } from '../../fakes/effect-world.ts';
import { issueEvent } from '../../fakes/events.ts';
import {
  type BootOptions,
  bootGeneral,
  type GeneralNode,
  OWNER,
  offerOf,
  recordsOn,
} from '../../fakes/general-node.ts';
import { ManualClock } from '../../fakes/manual-runtime.ts';
import { MemoryForge } from '../../fakes/memory-forge.ts';
import { waitFor } from '../../support/wait-for.ts';

export const GENERAL = 'helper';
export const ISSUE = issueEvent();

/** The pauses between polls, and the wait for a concurrent edit, take real time. Deadlines need `advance`. */
class PollingClock extends ManualClock {
  override after(ms: number, run: () => void): () => void {
    if (ms > SETTLE_MS) return super.after(ms, run);
    const timer = setTimeout(run, ms).unref();
    return () => clearTimeout(timer);
  }
}

type Service = Partial<Config['endpoints'][number]> & { readonly url: string };

/** A node without a model, whose general has this front matter and uses this service. */
export async function bootWithService(service: Service, frontMatter = 'when: issue', options: BootOptions = {}) {
  const file = { name: `${GENERAL}.md`, text: `---\n${frontMatter}\nendpoint: ${GENERAL}\n---\nBe brief.\n` };
  const { definitions, problems } = parseDefinitions([file]);
  assert.deepEqual(problems, []);
  const { find } = await composeEndpoints({
    endpoints: [{ name: GENERAL, protocol: 'http', concurrency: 2, ...service }],
  });
  const [world, clock] = [options.world ?? new OutsideWorld(), new PollingClock()];
  const node = await bootGeneral({
    ...withDefinitions({ manifests: new Map(), customisations: new Map() }, definitions),
    card: cardOf('node', { offers: [GENERAL] }),
    forge: new MemoryForge(),
    redact: maskSecrets,
    findEndpoint: find,
    world,
    clock,
    ...options,
  });
  await node.general.start();
  return { ...node, world, clock };
}

export function offer(node: GeneralNode, event: MeshEvent = ISSUE, attempts = 0) {
  const { id: eventId, subject } = event;
  return node.general.offer(OWNER, offerOf({ general: GENERAL, event, eventId, subject, attempts }));
}

/** Returns the result or the failure of the first execution that ends after `skipped` others. */
export async function awaitEnd({ disk }: GeneralNode, skipped = 0) {
  const findEnd = async () =>
    (await recordsOn(disk)).filter(({ type }) => type === 'done' || type === 'failed')[skipped];
  const end = await waitFor('the task ends', findEnd);
  return { result: end.type === 'done' ? end.result : undefined, error: end.type === 'failed' ? end : undefined };
}
