import { hasCode } from '#protocols/errors.ts';
import type { TaskId } from '#protocols/ids.ts';
import { MINUTE_MS } from '#protocols/time.ts';
import type { Border } from '../ports/orgs/border.ts';
import type { Runtime } from '../ports/runtime.ts';

interface PartnerTask {
  readonly org: string;
  /** Name of the task between the two orgs. */
  readonly task: string;
}

interface PendingApproval extends PartnerTask {
  isPolling: boolean;
  isDecided: boolean;
  /** Monotonic time of the first of consecutive failed polls. */
  unreachableAt?: number;
}

export interface PartnerApprovalsParts {
  readonly border: Pick<Border, 'ask'>;
  readonly runtime: Pick<Runtime, 'monotonic'>;
}

/** Longer than a restart of the partner. */
export const PARTNER_ABSENCE_MS = 2 * MINUTE_MS;

/**
 * Tasks that await a partner org's approval. They are parked here, possibly for days, and resume once that org reports
 * another state. They also resume if it stays unreachable, because no deadline applies to a parked task.
 */
export class PartnerApprovals {
  readonly #parts: PartnerApprovalsParts;
  readonly #waiting = new Map<string, PendingApproval>();
  readonly #shutdown = new AbortController();

  constructor(parts: PartnerApprovalsParts) {
    this.#parts = parts;
  }

  add(task: TaskId, partnerTask: PartnerTask): void {
    this.#waiting.set(keyOf(task), { ...partnerTask, isPolling: false, isDecided: false });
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
    const { border, runtime } = this.#parts;
    waiting.isPolling = true;
    try {
      const reply = await border.ask(waiting.org, { type: 'result', task: waiting.task }, this.#shutdown.signal);
      waiting.isDecided = reply.type !== 'open' || reply.state !== 'waiting';
      waiting.unreachableAt = undefined;
    } catch (error) {
      const now = runtime.monotonic();
      waiting.unreachableAt ??= now;
      waiting.isDecided = hasCode(error, 'org-unknown') || now - waiting.unreachableAt >= PARTNER_ABSENCE_MS;
    } finally {
      waiting.isPolling = false;
    }
  }
}

function keyOf({ eventId, slot }: TaskId): string {
  return `${eventId}\n${slot}`;
}
