import { MAX_HOPS } from '#protocols/effects/marker.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import { type EventId, EventIdSchema, type SlotId } from '#protocols/ids.ts';
import type { MeshRecord } from '#protocols/records/record.ts';
import { timestamp } from '#protocols/time.ts';
import { isQuestionSubject } from '#protocols/work/question.ts';
import { Follower } from '../../background/follower.ts';
import { isFromOtherOrg } from '../../policy/orgs/questions.ts';
import { buildOrderRecords } from '../../policy/session-order.ts';
import type { Runtime } from '../../ports/runtime.ts';
import type { CommittedRecord } from '../../ports/store/journal.ts';
import { type EventHistoryParts, loadEventHistory, loadFacts } from '../../replica/queries/event-histories.ts';
import { foldEventHistory } from '../../replica/queries/fold-history.ts';
import { selectTasksForOrder } from '../../replica/queries/session-orders.ts';
import { type Fact, filterByType, isEnded } from '../../replica/tables/event-history.ts';
import { getRow } from '../../replica/tables/rows.ts';
import { buildChildEvent } from './child-event.ts';

export interface ChildKeeperParts extends EventHistoryParts {
  readonly runtime: Runtime;
  readonly isOwner: (subject: string) => boolean;
}

/** The task that waits for a child. */
interface Parent {
  readonly eventId: EventId;
  readonly slot: SlotId;
  /** Wall clock. */
  readonly deadline: number;
}

/** How soon a deadline, a new owner or a record that came late is noticed. */
const CHECK_INTERVAL_MS = 5_000;
const ENDINGS: ReadonlySet<string> = new Set(['done', 'dead', 'superseded', 'settled']);

/**
 * Writes the event for each question that a general asks, and cancels it when nobody is waiting for it any more (W11).
 * Every orchestrator tracks all open children, and the owner of a child's subject acts.
 */
export class ChildKeeper extends Follower {
  readonly #parts: ChildKeeperParts;
  readonly #children = new Map<EventId, Parent>();

  constructor(parts: ChildKeeperParts) {
    super('cannot process a question between generals', parts.runtime);
    this.#parts = parts;
  }

  /** Resumes the children that were open before this start. */
  protected async catchUp(): Promise<void> {
    for (const [key] of await this.#parts.tables.range('open')) {
      const types = isQuestionSubject(key) ? (['asked', 'event'] as const) : (['asked'] as const);
      for (const { record } of await loadFacts(EventIdSchema.parse(key), this.#parts, { types })) this.#note(record);
    }
  }

  onCommit({ decoded }: CommittedRecord): void {
    if (!decoded.ok || !this.isRunning) return;
    this.#note(decoded.record.type === 'kept' ? decoded.record.record : decoded.record);
  }

  #note(record: MeshRecord): void {
    if (record.type === 'asked') {
      const { child, eventId, slot, deadline } = record;
      if (isQuestionSubject(child)) this.#follow(child, { eventId, slot, deadline });
    } else if (record.type === 'event') {
      this.#noteEvent(record.event);
    } else if (ENDINGS.has(record.type) && 'eventId' in record) {
      for (const [child, { eventId }] of this.#children) if (eventId === record.eventId) this.#enqueue(child);
    }
  }

  #noteEvent({ id, causationid, data }: MeshEvent): void {
    const { parent, deadline } = data.question ?? {};
    const eventId = parent && EventIdSchema.safeParse(causationid).data;
    if (parent === undefined || deadline === undefined || eventId === undefined) return;
    this.#follow(id, { eventId, slot: parent.slot, deadline });
  }

  #follow(child: EventId, parent: Parent): void {
    this.#children.set(child, parent);
    this.#enqueue(child);
  }

  #enqueue(child: EventId, delayMs = 0): void {
    const check = async () => {
      await this.#check(child);
      if (this.#children.has(child)) this.#enqueue(child, CHECK_INTERVAL_MS);
    };
    this.schedule(child, check, delayMs);
  }

  async #check(child: EventId): Promise<void> {
    const { tables, runtime, isOwner } = this.#parts;
    const parent = this.#children.get(child);
    if (parent === undefined) return;
    const isWritten = getRow(tables, 'ids', child) !== undefined;
    const isLate = runtime.wall() >= parent.deadline;
    // An event that another owner has written is followed again when it arrives.
    const isOver = isWritten ? getRow(tables, 'open', child) === undefined : isLate;
    if (isOver) return void this.#children.delete(child);
    if (!isOwner(child)) return;
    const facts = await loadFacts(parent.eventId, this.#parts);
    const { settled, tasks } = foldEventHistory(parent.eventId, facts);
    const isOrphan = settled !== undefined || tasks.some((task) => task.slot === parent.slot && isEnded(task));
    if (isWritten && (isOrphan || isLate)) await this.#cancel(child, isOrphan ? 'its parent' : 'its deadline');
    if (!isWritten && !isOrphan) await this.#begin(child, parent, facts);
  }

  /** Does nothing while records of the parent are missing, or if its task was never given to the node that asks (W3). */
  async #begin(child: EventId, { eventId, slot }: Parent, facts: readonly Fact[]): Promise<void> {
    const { journal, tables, runtime } = this.#parts;
    const { event: parent, distribution } = foldEventHistory(eventId, facts);
    const assigned = filterByType(facts, 'distribution')
      .flatMap(({ record }) => record.slots.filter((each) => each.slot === slot))
      .flatMap(({ candidates }) => candidates.flatMap(({ peer, rank }) => (rank === undefined ? [] : [peer])));
    const asked = filterByType(facts, 'asked').find(
      ({ record, position }) => record.child === child && record.slot === slot && assigned.includes(position.origin),
    );
    if (asked === undefined || parent === undefined || distribution === undefined) return;
    if (parent.hops >= MAX_HOPS || isFromOtherOrg(parent)) return;
    if (!this.isRunning || getRow(tables, 'ids', child) !== undefined) return;
    const event = buildChildEvent(asked.record, parent, distribution);
    await journal.append({ type: 'event', at: timestamp(runtime), event });
  }

  async #cancel(child: EventId, by: string): Promise<void> {
    const { journal, runtime } = this.#parts;
    const tasks = selectTasksForOrder(await loadEventHistory(child, this.#parts), 'cancel');
    if (!this.isRunning) return;
    const records = tasks.flatMap((task) => buildOrderRecords(task, { order: 'cancel', by, at: timestamp(runtime) }));
    await Promise.all(records.map((record) => journal.append(record)));
  }
}
