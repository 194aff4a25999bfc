import { createHmac, randomUUID } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { asObject } from '#lib/json.ts';
import { sumBy } from '#lib/sum.ts';
import type { ExplainView } from '#protocols/api/operator.ts';
import { type EventId, EventIdSchema } from '#protocols/ids.ts';
import type { Source } from '#protocols/names.ts';
import { loadSampleFiles, SAMPLE_PULL } from '../../adapters/forges/sample/sample-change.ts';
import { loadSampleIncident } from '../../adapters/kube/sample-incident.ts';
import type { DevMesh } from './mesh.ts';

const EXAMPLE_FILE = join(import.meta.dirname, '../../../templates/samples/pull-request-opened.json');

/** Timeout for the generals' answers. The URLs are then shown anyway, because a model may be slow. */
const ANSWER_TIMEOUT_MS = 8_000;
const POLL_MS = 50;

type Payload = Readonly<Record<string, unknown>>;

/** Sends the pull request and the alert, unless an earlier run with this data directory did. Returns their events. */
export async function sendSamplesOnce(mesh: DevMesh): Promise<readonly [pull: EventId, alert: EventId]> {
  const { notification } = await loadSampleIncident();
  const client = mesh.client('orchestrator');
  const pulls = await client.events({ subject: `${SAMPLE_PULL.repository}#${SAMPLE_PULL.number}` });
  const [alert] = await client.events({ kind: 'needs_attention', search: notification.groupLabels.alertname });
  const authorization = `Bearer ${mesh.secret}`;
  return Promise.all([
    pulls.at(-1)?.eventId ?? sendSample(mesh),
    alert?.eventId ?? postWebhook(mesh, 'alertmanager', JSON.stringify(notification), { authorization }),
  ]);
}

/** Opens the pull request whose diff and files the generals can read without a network. */
export async function sendSample(mesh: DevMesh, sample = SAMPLE_PULL): Promise<EventId> {
  const { repository, number, title, body, state, author, association, base, head, url } = sample;
  const changes = (await loadSampleFiles()).flatMap(({ change }) => change ?? []);
  const repo = { full_name: repository, default_branch: base.ref, private: false };
  const user = { login: author, type: 'User' };
  const pull = {
    ...{ number, title, body, state, user, author_association: association, html_url: url },
    base: { ...base, repo },
    head: { ref: head.ref, sha: head.sha, repo },
    updated_at: new Date().toISOString(),
    commits: 1,
    changed_files: changes.length,
    additions: sumBy(changes, ({ additions }) => additions),
    deletions: sumBy(changes, ({ deletions }) => deletions),
  };
  return sendPullRequestEvent(mesh, { action: 'opened', number, pull_request: pull, repository: repo, sender: user });
}

/** Returns a payload that GitHub sent, about a public repository. */
export async function loadExamplePayload(): Promise<Payload> {
  return JSON.parse(await readFile(EXAMPLE_FILE, 'utf8'));
}

/** Sends the payload as GitHub would: signed, with a new delivery id. */
export async function sendPullRequestEvent(mesh: DevMesh, payload: Payload): Promise<EventId> {
  const body = JSON.stringify(payload);
  const signature = createHmac('sha256', mesh.secret).update(body).digest('hex');
  return postWebhook(mesh, 'github', body, {
    'x-github-event': 'pull_request',
    'x-github-delivery': randomUUID(),
    'x-hub-signature-256': `sha256=${signature}`,
  });
}

async function postWebhook(
  mesh: DevMesh,
  source: Source,
  body: string,
  headers: Record<string, string>,
): Promise<EventId> {
  const response = await fetch(`${mesh.url('aggregator')}/webhook/${source}`, {
    method: 'POST',
    body,
    headers: { 'content-type': 'application/json', ...headers },
  });
  if (response.status !== 202)
    throw new Error(`the sample webhook failed with status ${response.status}: ${await response.text()}`);
  return EventIdSchema.parse(asObject(await response.json()).event_id);
}

export interface FollowOptions {
  readonly timeoutMs?: number;
  /** Ends the wait before the event is settled. Is called with each explanation. */
  readonly until?: (view: ExplainView) => boolean;
  readonly signal?: AbortSignal;
}

/** Polls the event's explanation until it is settled; on timeout, returns what is known so far. */
export async function followEvent(
  mesh: DevMesh,
  eventId: EventId,
  { timeoutMs = ANSWER_TIMEOUT_MS, until, signal }: FollowOptions = {},
): Promise<ExplainView | undefined> {
  const deadline = performance.now() + timeoutMs;
  for (;;) {
    const view = await mesh
      .client('orchestrator')
      .explain(eventId)
      .catch(() => undefined);
    if ((view && until?.(view)) || view?.settled !== undefined || performance.now() > deadline) return view;
    await delay(POLL_MS, undefined, { signal });
  }
}
