import { createHmac, randomUUID } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import type { ExplainView } from '../../protocols/api/operator.ts';
import { buildEventId, type EventId } from '../../protocols/ids.ts';
import type { DevMesh } from './mesh.ts';

const SAMPLE_FILE = join(import.meta.dirname, '../../templates/samples/pull-request-opened.json');

/** Timeout for the generals' answers. The addresses are then shown anyway, because a model may be slow. */
const ANSWER_TIMEOUT_MS = 8_000;
const POLL_MS = 50;

type Payload = Readonly<Record<string, unknown>>;

/** Sends a pull request event as GitHub would: signed, with a new delivery id. @param transform modifies the payload */
export async function sendSample(
  mesh: DevMesh,
  transform: (payload: Payload) => Payload = (payload) => payload,
): Promise<EventId> {
  const body = JSON.stringify(transform(JSON.parse(await readFile(SAMPLE_FILE, 'utf8'))));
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
  return buildEventId('github', delivery);
}

/** Polls the event's explanation until it is settled; on timeout, returns what is known so far. */
export async function followEvent(
  mesh: DevMesh,
  eventId: EventId,
  timeoutMs = ANSWER_TIMEOUT_MS,
): Promise<ExplainView | undefined> {
  const deadline = performance.now() + timeoutMs;
  for (;;) {
    const view = await mesh
      .client('orchestrator')
      .explain(eventId)
      .catch(() => undefined);
    if (view?.settled !== undefined || performance.now() > deadline) return view;
    await delay(POLL_MS);
  }
}
