import { errorMessage } from '#protocols/errors.ts';
import type { PeerId, TaskId } from '#protocols/ids.ts';
import type { Logger } from '../../ports/runtime.ts';
import type { CommittedRecord } from '../../ports/store/journal.ts';
import type { Inbox, InboxTask } from './inbox.ts';

export interface ReturningTasksParts {
  readonly inbox: Inbox;
  readonly log: Logger;
  /** Continues a task of the inbox, unless it runs already. */
  readonly takeUp: (task: InboxTask) => Promise<void>;
}

/**
 * Continues tasks of the inbox that could not run so far: their event was missing, or this node accepted them before it
 * lost its disk or was restored, and other nodes return those records while it runs (L1).
 */
export class ReturningTasks {
  readonly #self: PeerId;
  readonly #parts: ReturningTasksParts;

  constructor(self: PeerId, parts: ReturningTasksParts) {
    this.#self = self;
    this.#parts = parts;
  }

  /** Resumes the tasks that a new record unblocks. */
  note({ decoded, own, position }: CommittedRecord): void {
    if (!decoded.ok) return;
    const { inbox } = this.#parts;
    const { record } = decoded;
    if (record.type === 'kept') this.note({ decoded: { ok: true, record: record.record }, own, position: record.of });
    // Logs arrive in any order: a task may be here before its event.
    if (record.type === 'event') for (const task of inbox.takeEventless(record.event.id)) this.resume(task);
    // An event that never arrived has ended: there is nothing left to do for it.
    if (record.type === 'settled') {
      for (const task of inbox.takeEventless(record.eventId)) void this.#tryOrDefer(task, () => inbox.handBack(task));
    }
    if (record.type === 'accepted' && !own && position.origin === this.#self) this.resume(record);
  }

  /** Continues a task, if it is still in the inbox. */
  resume(id: TaskId): void {
    void this.#tryOrDefer(id, async () => {
      const task = await this.#parts.inbox.find(id);
      if (task !== undefined) await this.#parts.takeUp(task);
    });
  }

  /** Never rejects: the task then stays in the inbox for the next start. */
  async #tryOrDefer({ eventId, slot }: TaskId, work: () => Promise<void>): Promise<void> {
    try {
      await work();
    } catch (error) {
      this.#parts.log.warn(
        { eventId, slot, problem: errorMessage(error), retryMs: Number.POSITIVE_INFINITY },
        'cannot resume a returned task; will retry when this node restarts',
      );
    }
  }
}
