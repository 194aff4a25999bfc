import { THREAD_EVENT } from './permissions.ts';

/** A missing subscription that delays or blocks the check `mindmesh`, but no review. */
export interface WebhookGap {
  readonly problem: string;
  readonly fix: string;
}

/**
 * @param hook the start of a sentence, such as `The App`
 * @param isPolled whether a node also polls its repositories, and so finds the commits of merge queues
 */
export function findWebhookGaps(hook: string, events: readonly string[], isPolled: boolean): WebhookGap[] {
  const has = (event: string) => events.includes(event) || events.includes('*');
  const threads = {
    problem: `${hook} is not subscribed to ${THREAD_EVENT}: the check mindmesh may stay failed after a thread is resolved`,
    fix: 'Subscribe it to "Pull request review threads".',
  };
  const queues = {
    problem: `${hook} is subscribed to neither push nor merge_group: a merge queue that requires the check mindmesh merges nothing`,
    fix: 'Subscribe it to "Pushes", or add the repository to ingest.poll.repositories.',
  };
  return [...(has(THREAD_EVENT) ? [] : [threads]), ...(isPolled || has('push') || has('merge_group') ? [] : [queues])];
}
