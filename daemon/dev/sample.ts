import { createHmac, randomUUID } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import type { ExplainView } from '../../protocols/api/operator.ts';
import { type EventId, eventIdOf } from '../../protocols/ids.ts';
import type { DevMesh } from './mesh.ts';

const FILE = join(import.meta.dirname, '../../templates/samples/pull-request-opened.json');

/** Time limit for the generals' answers. The addresses are then shown anyway, because a model may be slow. */
const ANSWER_MS = 8_000;
const POLL_MS = 50;

type Payload = Readonly<Record<string, unknown>>;

/**
 * Sends a pull request event as GitHub would: signed, with a new delivery id.
 * @param changed returns another payload for it
 */
export async function sendSample(
  mesh: DevMesh,
  changed: (payload: Payload) => Payload = (payload) => payload,
): Promise<EventId> {
  const body = JSON.stringify(changed(JSON.parse(await readFile(FILE, 'utf8'))));
  const delivery = randomUUID();
  const signature = createHmac('sha256', mesh.secret).update(body).digest('hex');
  const response = await fetch(`${mesh.url('aggregator')}/webhook/github`, {
    method: 'POST',
    body,
    headers: {
      'content-type': 'application/json',
      'x-github-event': 'pull_request',
      'x-github-delivery': delivery,
      'x-hub-signature-256': `sha256=${signature}`,
    },
  });
  if (response.status !== 202) throw new Error(`the sample was answered ${response.status}: ${await response.text()}`);
  return eventIdOf('github', delivery);
}

/** Returns the event's story once every general has answered, or as far as it is known at the time limit. */
export async function followEvent(
  mesh: DevMesh,
  eventId: EventId,
  withinMs = ANSWER_MS,
): Promise<ExplainView | undefined> {
  const deadline = performance.now() + withinMs;
  for (;;) {
    const story = await mesh
      .client('orchestrator')
      .explain(eventId)
      .catch(() => undefined);
    if (story?.settled !== undefined || performance.now() > deadline) return story;
    await delay(POLL_MS);
  }
}
