import { errorMessage } from '#protocols/errors.ts';
import { compareText, type EventId, EventIdSchema } from '#protocols/ids.ts';
import { timestamp } from '#protocols/time.ts';
import { DelayQueue } from '../background/delay-queue.ts';
import type { Runtime } from '../ports/runtime.ts';
import type { Journal } from '../ports/store/journal.ts';
import type { Tables } from '../ports/store/tables.ts';
import { loadEventHistory, loadFacts } from '../replica/queries/event-histories.ts';
import { foldEventHistory } from '../replica/queries/fold-history.ts';
import { type EventHistory, type Fact, filterByType, isEnded, type Task } from '../replica/tables/event-history.ts';
import { listRecordPositions } from '../replica/tables/record-positions.ts';
import { getRow, rangeRows } from '../replica/tables/rows.ts';

export interface EventReopenerParts {
  readonly journal: Journal;
  readonly tables: Tables;
  readonly runtime: Runtime;
  /** Whether this node owns the subject. */
  readonly isOwner: (subject: string) => boolean;
}

/** Number of decisions to scan after a start: far more than are made during a partition. */
const MAX_SCANNED_DECISIONS = 1_000;

/**
 * Reopens events that ended too early. A partitioned owner may end an event without knowing of the tasks that another
 * owner assigned, and nobody would do them any more.
 */
export class EventReopener {
  readonly #graceMs: number;
  readonly #parts: EventReopenerParts;
  readonly #due: DelayQueue;
  #isRunning = false;

  /** @param options.graceMs how long to wait for further records: the tasks may have ended */
  constructor({ graceMs }: { readonly graceMs: number }, parts: EventReopenerParts) {
    this.#graceMs = graceMs;
    this.#parts = parts;
    this.#due = new DelayQueue(parts.runtime, (id) => void this.#check(EventIdSchema.parse(id)));
  }

  start(): void {
    this.#isRunning = true;
    void this.scanRecent();
  }

  stop(): void {
    this.#isRunning = false;
    this.#due.stop();
  }

  /** Call when another node has decided about an event of this owner, or has ended it. */
  scheduleCheck(id: EventId): void {
    if (this.#isRunning) this.#due.set(id, this.#parts.runtime.monotonic() + this.#graceMs);
  }

  /** Checks recent events with several owners, in case a former owner died before it could. */
  async scanRecent(): Promise<void> {
    if (!this.#isRunning) return;
    const { tables, isOwner, runtime } = this.#parts;
    const owners = new Map<EventId, string>();
    try {
      for (const [, { eventId, subject, by }] of await rangeRows(tables, 'distributions', {
        limit: MAX_SCANNED_DECISIONS,
      })) {
        if ((owners.get(eventId) ?? by) !== by && isOwner(subject)) this.scheduleCheck(eventId);
        owners.set(eventId, by);
      }
    } catch (error) {
      runtime.log.error(
        { problem: errorMessage(error) },
        'cannot scan for events that ended too early; some of their tasks may not run',
      );
    }
  }

  async #check(id: EventId): Promise<void> {
    const { tables, runtime, isOwner } = this.#parts;
    try {
      if (getRow(tables, 'settled', id) === undefined) return;
      const facts = await loadFacts(id, this.#parts);
      // Some records are old enough to be dropped. One of them may have ended a task.
      if (facts.length < listRecordPositions(id, tables).length) return;
      const history = foldEventHistory(id, facts);
      if (history.event === undefined || !isOwner(history.event.subject)) return;
      if (isEndInformed(facts) || (history.distribution?.deadline ?? 0) <= runtime.wall()) return;
      const histories = [history, ...(await this.#loadDuplicates(history))];
      await Promise.all(findUndoneTasks(histories).map(([eventId, task]) => this.#reopen(eventId, task)));
    } catch (error) {
      runtime.log.error(
        { eventId: id, problem: errorMessage(error) },
        'cannot reopen event; run `mindmesh replay EVENT` to process it again',
      );
    }
  }

  /** Returns the other events about the same act. Each owner may have left the work to the other's event. */
  async #loadDuplicates({ act, eventId }: EventHistory): Promise<EventHistory[]> {
    const ids = act === undefined ? [] : (getRow(this.#parts.tables, 'acts', act) ?? []);
    return Promise.all(ids.filter((id) => id !== eventId).map((id) => loadEventHistory(id, this.#parts)));
  }

  async #reopen(eventId: EventId, { slot, round, retried }: Task): Promise<void> {
    const { journal, runtime } = this.#parts;
    runtime.log.info({ eventId, slot }, 'reopened an event that ended before its task was done');
    const at = timestamp(runtime);
    const attempts = retried?.attempts ?? 0;
    await journal.append({ type: 'retried', at, eventId, slot, round: round + 1, attempts });
  }
}

/** Whether some end of the event was written with knowledge of every decision about it. */
function isEndInformed(facts: readonly Fact[]): boolean {
  const decisions = filterByType(facts, 'distribution').length;
  return filterByType(facts, 'settled').some(({ record }) => (record.decisions ?? 1) >= decisions);
}

/**
 * Returns the tasks that nobody did or will do, for the first of the events that has each.
 * @param histories events about one act: a task that was done for one of them, or still is to be, is done for all
 */
export function findUndoneTasks(histories: readonly EventHistory[]): readonly (readonly [EventId, Task])[] {
  const tasks = histories
    .toSorted((a, b) => compareText(a.eventId, b.eventId))
    .flatMap((history) => history.tasks.map((task) => ({ task, history, isOpen: !isEnded(task) })));
  return [...Map.groupBy(tasks, ({ task }) => task.slot).values()].flatMap((same) => {
    const first = same.find(({ isOpen }) => isOpen);
    const isCovered = same.some(({ task, history, isOpen }) => task.state === 'done' || (isOpen && !history.settled));
    return first === undefined || isCovered ? [] : [[first.history.eventId, first.task] as const];
  });
}
