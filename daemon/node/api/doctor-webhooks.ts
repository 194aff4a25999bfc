import { assertNoFailures, CheckFailure } from '#operator/doctor.ts';
import { parseForgeHost } from '#protocols/repositories/repository-name.ts';
import { digestRepositoryName } from '#roles/policy/repository-digest.ts';
import type { Subscriptions } from '#roles/ports/forge/platform.ts';
import type { Tables } from '#roles/ports/store/tables.ts';
import { listConnections } from '#roles/replica/tables/connections.ts';
import { findWebhookGaps, type WebhookGap } from '../../adapters/forges/github/setup/webhook-gaps.ts';

const MAX_CHECKED_WEBHOOKS = 10;
const TIMEOUT_MS = 15_000;

export interface WebhookFacts {
  /** Where this node receives GitHub's webhooks. */
  readonly paths: readonly string[];
  /** Digests of the repositories that any node polls. */
  readonly polls: readonly string[];
}

/** Checks that the App, or else each repository that has delivered, sends the events that the check depends on. */
export async function checkWebhookEvents(
  { paths, polls }: WebhookFacts,
  { subscriptions, tables }: { readonly subscriptions: Subscriptions; readonly tables: Tables },
): Promise<string> {
  const repositories = (await listConnections(tables))
    .map(([, row]) => row)
    .filter(({ name, webhookAt }) => webhookAt > 0 && parseForgeHost(name) === undefined)
    .sort((a, b) => b.webhookAt - a.webhookAt)
    .map(({ name }) => name);
  const isPolled = (name: string) => polls.includes(digestRepositoryName(name));
  const appEvents = await subscriptions.ofApp();
  if (appEvents.length > 0) {
    assertNoGaps(findWebhookGaps('the App', appEvents, polls.length > 0 && repositories.every(isPolled)));
    return 'the App sends resolved threads and merge queues';
  }
  if (repositories.length === 0) return 'not checked: no repository has sent a webhook yet';
  const signal = AbortSignal.timeout(TIMEOUT_MS);
  const checked: string[] = [];
  const gaps: WebhookGap[] = [];
  for (const name of repositories.slice(0, MAX_CHECKED_WEBHOOKS)) {
    const events = await subscriptions.ofRepository(name, paths, signal);
    if (events === undefined || events.length === 0) continue;
    checked.push(name);
    gaps.push(...findWebhookGaps(`the webhook of ${name}`, events, isPolled(name)));
  }
  assertNoGaps(gaps);
  const others = repositories.length - checked.length;
  const count = `checked ${checked.length} of ${repositories.length}`;
  return others === 0
    ? `${count}: they send resolved threads and merge queues`
    : `${count}; make sure that the others send "Pushes" and "Pull request review threads"`;
}

function assertNoGaps(gaps: readonly WebhookGap[]): void {
  assertNoFailures(gaps.map(({ problem, fix }) => new CheckFailure(problem, fix)));
}
