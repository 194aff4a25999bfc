import { hasCode } from '#protocols/errors.ts';
import type { TaskId } from '#protocols/ids.ts';
import type { Border } from '../ports/orgs/border.ts';

interface PartnerTask {
  readonly org: string;
  /** Name of the task between the two orgs. */
  readonly task: string;
}

interface PendingApproval extends PartnerTask {
  isPolling: boolean;
  isDecided: boolean;
}

/**
 * Tasks that await a partner org's approval. They are parked here, possibly for days, and resume once that org reports
 * another state.
 */
export class PartnerApprovals {
  readonly #border: Pick<Border, 'ask'>;
  readonly #waiting = new Map<string, PendingApproval>();
  readonly #shutdown = new AbortController();

  constructor(parts: { readonly border: Pick<Border, 'ask'> }) {
    this.#border = parts.border;
  }

  add(task: TaskId, partnerTask: PartnerTask): void {
    this.#waiting.set(keyOf(task), { ...partnerTask, isPolling: false, isDecided: false });
  }

  /** Returns the partner org whose approval this task awaits, if any. */
  awaitedOrg(task: TaskId): string | undefined {
    return this.#waiting.get(keyOf(task))?.org;
  }

  /** Returns the cached state and polls the other org in the background. Meant to be called repeatedly. */
  isDecided(task: TaskId): boolean {
    const waiting = this.#waiting.get(keyOf(task));
    if (waiting === undefined) return true;
    if (waiting.isDecided) this.#waiting.delete(keyOf(task));
    else if (!waiting.isPolling) void this.#poll(waiting);
    return waiting.isDecided;
  }

  stop(): void {
    this.#shutdown.abort();
  }

  async #poll(waiting: PendingApproval): Promise<void> {
    waiting.isPolling = true;
    try {
      const reply = await this.#border.ask(waiting.org, { type: 'result', task: waiting.task }, this.#shutdown.signal);
      waiting.isDecided = reply.type !== 'open' || reply.state !== 'waiting';
    } catch (error) {
      // Any other error means that the org is unreachable now; it is polled again later.
      waiting.isDecided = hasCode(error, 'org-unknown');
    } finally {
      waiting.isPolling = false;
    }
  }
}

function keyOf({ eventId, slot }: TaskId): string {
  return `${eventId}\n${slot}`;
}
