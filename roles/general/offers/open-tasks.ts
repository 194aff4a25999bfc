import { errorMessage } from '#protocols/errors.ts';
import { findGeneralKind } from '#protocols/generals.ts';
import { type EventId, EventIdSchema, generalOfSlot } from '#protocols/ids.ts';
import type { MeshRecord } from '#protocols/records/record.ts';
import type { Runtime } from '../../ports/runtime.ts';
import { type EventHistoryParts, loadFacts } from '../../replica/queries/event-histories.ts';
import { getRow, rangeRows } from '../../replica/tables/rows.ts';

export interface OpenTasksParts extends EventHistoryParts {
  readonly runtime: Pick<Runtime, 'log'>;
  /** Called when a general has got a task, or the event of one of its tasks has settled. */
  readonly onChange: (general: string) => void;
}

/** Knows the custom generals that open events need, and the sets with which each got its task. */
export class OpenTasks {
  readonly #parts: OpenTasksParts;
  /** Event → general → ids of the sets, newest first. After a partition, the newest may not have the general. */
  readonly #events = new Map<EventId, Map<string, readonly string[]>>();

  constructor(parts: OpenTasksParts) {
    this.#parts = parts;
  }

  async start(): Promise<void> {
    this.#parts.journal.onCommit((entries) => {
      for (const { decoded } of entries) if (decoded.ok) this.#note(decoded.record);
    });
    for (const [eventId] of await rangeRows(this.#parts.tables, 'open')) await this.#load(EventIdSchema.parse(eventId));
  }

  listSetIds(eventId: EventId, general: string): readonly string[] {
    return this.#events.get(eventId)?.get(general) ?? [];
  }

  list(): readonly (readonly [general: string, setId: string])[] {
    return [...this.#events.values()]
      .flatMap((tasks) => [...tasks])
      .flatMap(([general, ids]) => ids.map((id) => [general, id] as const));
  }

  #note(record: MeshRecord): void {
    if (record.type === 'distribution') {
      const waiting = record.waiting.map(({ general }) => general);
      this.#add(record, [...record.slots.map(({ slot }) => generalOfSlot(slot)), ...waiting]);
    }
    if (record.type === 'accepted') this.#add(record, [record.general]);
    if (record.type === 'settled') this.#remove(record.eventId);
    if (record.type === 'retried') this.#reopen(record.eventId);
  }

  #reopen(eventId: EventId): void {
    this.#load(eventId).catch((error: unknown) =>
      this.#parts.runtime.log.warn(
        { eventId, problem: errorMessage(error) },
        'cannot read a retried event; if its general was removed, this node does not run the task',
      ),
    );
  }

  async #load(eventId: EventId): Promise<void> {
    const facts = await loadFacts(eventId, this.#parts, { types: ['distribution', 'accepted'] });
    for (const { record } of facts) this.#note(record);
  }

  #add(
    { eventId, definitions }: { readonly eventId: EventId; readonly definitions?: { readonly id: string } },
    generals: readonly string[],
  ): void {
    if (definitions === undefined || this.#isSettled(eventId)) return;
    for (const general of generals.filter((name) => findGeneralKind(name) === undefined)) {
      const ids = new Set([definitions.id, ...this.listSetIds(eventId, general)]);
      this.#events.getOrInsertComputed(eventId, () => new Map()).set(general, [...ids]);
      this.#parts.onChange(general);
    }
  }

  #remove(eventId: EventId): void {
    const tasks = this.#events.get(eventId);
    if (tasks === undefined || !this.#isSettled(eventId)) return;
    this.#events.delete(eventId);
    for (const general of tasks.keys()) this.#parts.onChange(general);
  }

  #isSettled(eventId: EventId): boolean {
    return getRow(this.#parts.tables, 'settled', eventId) !== undefined;
  }
}
