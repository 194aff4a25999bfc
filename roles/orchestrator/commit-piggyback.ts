import type { MeshEvent } from '#protocols/events/event.ts';
import type { EventId } from '#protocols/ids.ts';
import type { MeshRecord } from '#protocols/records/record.ts';
import type { CommittedRecord } from '../ports/store/journal.ts';
import { foldEventHistory } from '../replica/queries/fold-history.ts';
import { type Fact, getRecordEventId } from '../replica/tables/event-history.ts';
import type { EventWorker } from './event-worker.ts';
import type { OpenEvent, OpenEvents } from './open-events.ts';

export interface CommitPiggybackParts {
  readonly events: OpenEvents;
  readonly worker: Pick<EventWorker, 'decideAhead' | 'endAhead'>;
  /** True if this node decides about the event and the event is the next of its subject. */
  readonly canDecide: (event: MeshEvent, act?: string) => boolean;
  /** True if this node owns the event and is not processing it at the moment. */
  readonly canEnd: (event: OpenEvent) => boolean;
}

/**
 * Lets the owner of an event write a record in the same commit group as its cause: the decision with the event, and the
 * end of the event with the last result, or with a decision that creates no task. This saves one sync each. Failures
 * are left to the steps that follow the commit.
 */
export class CommitPiggyback {
  readonly #parts: CommitPiggybackParts;

  constructor(parts: CommitPiggybackParts) {
    this.#parts = parts;
  }

  buildRecords(entries: readonly CommittedRecord[]): MeshRecord[] {
    const records: MeshRecord[] = [];
    const subjects = new Set<string>();
    const canDecide = !entries.some(affectsDecisions);
    for (const [id, facts] of groupFactsByEvent(entries)) {
      const known = this.#parts.events.get(id);
      if (known === undefined && !canDecide) continue;
      records.push(
        ...(known === undefined ? this.#buildDecision(facts, subjects) : this.#buildSettlement(known, facts)),
      );
    }
    return records;
  }

  /** @param subjects subjects seen in this group: only the first event of each is decided here */
  #buildDecision([fact, ...more]: readonly Fact[], subjects: Set<string>): MeshRecord[] {
    if (fact?.record.type !== 'event' || more.length > 0) return [];
    const { event, at, act } = fact.record;
    if (subjects.has(event.subject)) return [];
    subjects.add(event.subject);
    return this.#parts.canDecide(event, act) ? this.#parts.worker.decideAhead(event, at) : [];
  }

  #buildSettlement(event: OpenEvent, facts: readonly Fact[]): MeshRecord[] {
    if (!facts.some(({ record }) => record.type === 'done') || !this.#parts.canEnd(event)) return [];
    const history = foldEventHistory(event.id, [...this.#parts.events.factsOf(event), ...facts]);
    const end = this.#parts.worker.endAhead(event, history);
    return end === undefined ? [] : [end];
  }
}

/**
 * Decisions read from the tables whether a development begins with an event and who developed a pull request. These
 * records are not in the tables yet, so a decision in the same group would miss them.
 */
function affectsDecisions({ decoded }: CommittedRecord): boolean {
  if (!decoded.ok) return false;
  const { record } = decoded;
  const isBegun = record.type === 'distribution' && record.development !== undefined;
  return isBegun || record.type === 'approval' || record.type === 'code-generation';
}

function groupFactsByEvent(entries: readonly CommittedRecord[]): Map<EventId, Fact[]> {
  const byEvent = new Map<EventId, Fact[]>();
  for (const { position, decoded } of entries) {
    const id = decoded.ok ? getRecordEventId(decoded.record) : undefined;
    if (id === undefined || !decoded.ok) continue;
    const facts = byEvent.get(id);
    if (facts === undefined) byEvent.set(id, [{ position, record: decoded.record }]);
    else facts.push({ position, record: decoded.record });
  }
  return byEvent;
}
