import { omitUndefined } from '#lib/omit-undefined.ts';
import type { SetStamp } from '#protocols/definitions/set-stamp.ts';
import { MeshError } from '#protocols/errors.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import type { EventId, PeerId, SlotId, TaskId } from '#protocols/ids.ts';
import type { AcceptedRecord, Failure, NewRecord } from '#protocols/records/record.ts';
import type { Permission } from '#protocols/repositories/permission.ts';
import { timestamp } from '#protocols/time.ts';
import { LEASE_MS, type Offer, type Priority } from '#protocols/work/dispatch.ts';
import type { Result } from '#protocols/work/result.ts';
import type { ReviewTeam } from '#protocols/work/review-team.ts';
import { toFailure, usesAttempt } from '../../policy/failure.ts';
import { parsePriority } from '../../policy/priority.ts';
import { WRITER_ASSOCIATION, withRecordedTrust } from '../../policy/trust.ts';
import type { Runtime } from '../../ports/runtime.ts';
import type { Journal } from '../../ports/store/journal.ts';
import { type Tables, tableKey } from '../../ports/store/tables.ts';
import { loadFacts } from '../../replica/queries/event-histories.ts';
import { type ExecutionStart, findExecutionStarts } from '../../replica/queries/fold-tasks.ts';
import { getSessionOrders, type SessionOrders } from '../../replica/queries/session-orders.ts';
import { type Fact, filterByType } from '../../replica/tables/event-history.ts';
import { getRow, type Row, rangeRows } from '../../replica/tables/rows.ts';

export interface Attempts {
  /** Highest number of an execution that began on any node; 0 before the first. */
  readonly begun: number;
  /**
   * Number of executions that count as attempts. Excludes those that only found a service unavailable, and those before
   * an operator retried the task (W4).
   */
  readonly spent: number;
  /** Highest number of an execution on this node since it last handed the task back. */
  readonly lastOwn?: number;
}

/** A task that this node has accepted. */
export interface InboxTask extends Attempts {
  readonly eventId: EventId;
  readonly slot: SlotId;
  readonly general: string;
  readonly subject: string;
  readonly number: number;
  readonly priority: Priority;
  readonly owner: PeerId;
  /** The event of the task that must not fail before this one starts (W2). */
  readonly after?: EventId;
  /** The only model to ask. */
  readonly model?: string;
  readonly team?: ReviewTeam;
  /** The applied set that it runs with, from its acceptance to its end. */
  readonly definitions?: SetStamp;
  /** The permission of the event's actor, on which the owner based its decision. */
  readonly actorPermission?: Permission;
  readonly event: MeshEvent;
  /** See `QueueItem`. It is not recorded. */
  readonly isExempt?: boolean;
}

export interface InboxParts {
  readonly journal: Journal;
  readonly tables: Tables;
  readonly runtime: Runtime;
}

/** Names a task in memory: one event in one slot. */
export function taskKey({ eventId, slot }: TaskId): string {
  return `${eventId}\n${slot}`;
}

/**
 * Inbox of this node's generals, kept in its own log. `accepted` adds a task; `done`, `failed`, `superseded` and
 * `handed-back` remove it; the table `inbox` is derived from them (W3). Each record is synced before any node acts on
 * it, so kill -9 at any moment loses nothing.
 */
export class Inbox {
  readonly #self: PeerId;
  readonly #parts: InboxParts;

  /** Accepted tasks whose event was missing when they were loaded. */
  readonly #eventless = new Map<EventId, Set<SlotId>>();

  constructor(options: { readonly self: PeerId }, parts: InboxParts) {
    this.#self = options.self;
    this.#parts = parts;
  }

  /** Returns accepted tasks that have not ended, from this boot and earlier ones. */
  async load(): Promise<InboxTask[]> {
    const rows = await rangeRows(this.#parts.tables, 'inbox');
    const tasks = await Promise.all(rows.map(([, row]) => this.#loadTask(row)));
    return tasks.filter((task) => task !== undefined);
  }

  /** Returns one task; undefined if it was not accepted or has ended. */
  async find({ eventId, slot }: TaskId): Promise<InboxTask | undefined> {
    const row = getRow(this.#parts.tables, 'inbox', tableKey(eventId, slot));
    return row && this.#loadTask(row);
  }

  /** Returns the tasks that could not be loaded because this event was missing. Each is returned once. */
  takeEventless(eventId: EventId): readonly TaskId[] {
    const slots = [...(this.#eventless.get(eventId) ?? [])];
    this.#eventless.delete(eventId);
    return slots.map((slot) => ({ eventId, slot }));
  }

  /**
   * Records the acceptance of a task, and resolves once that is durable. The record carries the event only while the
   * event's own record is missing here.
   * @param attempt the execution that begins at once; without one the task waits
   * @throws MeshError `record-too-large`
   */
  async accept(task: InboxTask, attempt?: number): Promise<void> {
    const { eventId, slot, general, subject, number, priority, owner, model, team, actorPermission, event } = task;
    const { journal, tables } = this.#parts;
    const hasEventRecord = journal.isArriving?.(eventId) === true || getRow(tables, 'ids', eventId) !== undefined;
    const record: NewRecord<AcceptedRecord> = {
      ...this.#recordHeader({ eventId, slot }),
      type: 'accepted',
      general,
      subject,
      number,
      priority,
      owner,
      after: task.after,
      model,
      team,
      definitions: task.definitions,
      actorPermission,
      ...(!hasEventRecord && { event }),
      // After a restart the event is read from its own record, and the decision may not have arrived.
      ...(event.authorassociation === WRITER_ASSOCIATION && { trust: 'collaborator' }),
      attempt,
    };
    await journal.append(record);
  }

  /** Returns the executions that have begun, as far as this node knows. */
  async loadAttempts({ eventId, slot }: TaskId): Promise<Attempts> {
    const types = ['accepted', 'started', 'handed-back', 'failed', 'retried'] as const;
    const facts = await loadFacts(eventId, this.#parts, { types, slot });
    const starts = findExecutionStarts(facts);
    const own = starts
      .filter(({ position, returnedAt }) => position.origin === this.#self && returnedAt === undefined)
      .map(({ attempt }) => attempt);
    return {
      begun: Math.max(0, ...starts.map(({ attempt }) => attempt)),
      spent: countSpentAttempts(facts, starts),
      ...(own.length > 0 && { lastOwn: Math.max(...own) }),
    };
  }

  /** Returns the operators' orders for a task, as far as this node knows. */
  ordersFor(task: TaskId): SessionOrders {
    return getSessionOrders(task, this.#parts.tables);
  }

  /** Returns the record by which the task is done on any node, or else obsolete, as far as this node knows. */
  async findEnd({ eventId, slot }: TaskId) {
    const facts = await loadFacts(eventId, this.#parts, { types: ['done', 'superseded'], slot });
    return (filterByType(facts, 'done')[0] ?? filterByType(facts, 'superseded')[0])?.record;
  }

  /**
   * Whether an offer is for a task that has ended: done or obsolete, as far as this node knows, or failed here so
   * recently that the record may not have reached the owner. The owner counts executions and this node numbers them.
   * After a lost disk the two may differ permanently, so only elapsed time shows that the owner knows.
   */
  async hasEnded({ eventId, slot, attempts }: Pick<Offer, 'eventId' | 'slot' | 'attempts'>): Promise<boolean> {
    const facts = await loadFacts(eventId, this.#parts, { types: ['done', 'superseded', 'failed'], slot });
    const now = this.#parts.runtime.wall();
    return facts.some(({ position, record }) => {
      if (record.type !== 'failed') return true;
      return position.origin === this.#self && record.attempt > attempts && Math.abs(now - record.at) < LEASE_MS;
    });
  }

  /** Ends a task before it began: a newer event covers everything that it would have shown (W2). */
  async superseded(task: TaskId, by: EventId): Promise<void> {
    await this.#parts.journal.append({ ...this.#recordHeader(task), type: 'superseded', by });
  }

  /** Hands a task back, for instance on shutdown (W8). It has not begun, even if `accept` recorded a start. */
  async handBack(task: TaskId): Promise<void> {
    await this.#parts.journal.append({ ...this.#recordHeader(task), type: 'handed-back' });
  }

  /**
   * Records the start of an execution that did not start with `accept`. Only recorded executions count as attempts
   * (W4).
   */
  async started(task: TaskId, attempt: number): Promise<void> {
    await this.#parts.journal.append({ ...this.#recordHeader(task), type: 'started', attempt });
  }

  /** @throws MeshError `record-too-large` */
  async done(task: TaskId, attempt: number, result: Result): Promise<void> {
    await this.#parts.journal.append({ ...this.#recordHeader(task), type: 'done', attempt, result });
  }

  /** @param retryAt wall clock before which this node does not retry */
  async failed(task: TaskId, attempt: number, why: MeshError | Failure, retryAt?: number): Promise<void> {
    const head = this.#recordHeader(task);
    const failure = why instanceof MeshError ? toFailure(why, head.at, retryAt) : why;
    const message = failure.message.slice(0, 2_000);
    await this.#parts.journal.append({ ...head, type: 'failed', attempt, ...failure, message });
  }

  /** Cancels the run of a task. The node that drives the run then removes its job. */
  async cancelRun(task: TaskId, message: string): Promise<void> {
    const { journal, tables } = this.#parts;
    const run = getRow(tables, 'runs', tableKey(task.eventId, task.slot));
    if (run?.requested === undefined || run.ended !== undefined) return;
    const end = { type: 'run-ended', attempt: run.attempt, outcome: 'cancelled', message } as const;
    await journal.append({ ...this.#recordHeader(task), ...end });
  }

  async #loadTask(row: Row<'inbox'>): Promise<InboxTask | undefined> {
    const { journal, runtime } = this.#parts;
    const { eventId, slot, general, subject, number } = row;
    const decoded = await journal.read(row);
    const accepted = decoded?.ok && decoded.record.type === 'accepted' ? decoded.record : undefined;
    // The event's own record has it as it was sent, `accepted` has it with secrets masked.
    const event = (await this.#loadEvent({ eventId, slot })) ?? accepted?.event;
    const isSettled = event === undefined && getRow(this.#parts.tables, 'settled', eventId) !== undefined;
    if (isSettled || accepted === undefined) {
      // After a lost disk, only some records come back: others, even the acceptance, lie below a floor (L5).
      this.#eventless.get(eventId)?.delete(slot);
      if (isSettled || this.#eventless.get(eventId)?.size === 0) this.#eventless.delete(eventId);
      await this.handBack(row);
      return undefined;
    }
    if (event === undefined) {
      // The event may still arrive. If not, the owner's lease expires, and the task is offered again with its event.
      runtime.log.warn(
        { eventId, slot },
        'the event of an accepted task is missing; the task starts when the event arrives',
      );
      return undefined;
    }
    const attempts = await this.loadAttempts(row);
    const priority = parsePriority(row.priority);
    const { owner, after, model, team, definitions, actorPermission, trust } = accepted;
    const task = { eventId, slot, general, subject, number, priority, owner, ...(model && { model }) };
    return {
      ...task,
      ...omitUndefined({ after, team, definitions }),
      actorPermission,
      event: withRecordedTrust(event, trust),
      ...attempts,
    };
  }

  async #loadEvent({ eventId, slot }: TaskId): Promise<MeshEvent | undefined> {
    const position = getRow(this.#parts.tables, 'ids', eventId);
    if (position === undefined) this.#eventless.set(eventId, new Set(this.#eventless.get(eventId)).add(slot));
    const decoded = position && (await this.#parts.journal.read(position));
    return decoded?.ok && decoded.record.type === 'event' ? decoded.record.event : undefined;
  }

  #recordHeader({ eventId, slot }: TaskId) {
    const at = timestamp(this.#parts.runtime);
    return { at, eventId, slot } as const;
  }
}

function countSpentAttempts(facts: readonly Fact[], starts: readonly ExecutionStart[]): number {
  const forgiven = Math.max(0, ...filterByType(facts, 'retried').map(({ record }) => record.attempts));
  const waited = new Set(
    filterByType(facts, 'failed').flatMap(({ record }) => (usesAttempt(record) ? [] : record.attempt)),
  );
  return new Set(starts.map(({ attempt }) => attempt).filter((each) => each > forgiven && !waited.has(each))).size;
}
