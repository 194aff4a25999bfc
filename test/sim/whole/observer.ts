import { effectKey } from '../../../protocols/effects/effects.ts';
import { type EventId, type LogId, logKey, type PeerId, type Position, type SlotId } from '../../../protocols/ids.ts';
import type { MeshRecord } from '../../../protocols/records/record.ts';
import type { Offer, OfferReply } from '../../../protocols/work/dispatch.ts';
import { foldEventHistory } from '../../../roles/replica/queries/fold-history.ts';
import {
  type EventHistory,
  type Fact,
  type FactOf,
  getRecordEventId,
  isEnded,
} from '../../../roles/replica/tables/event-history.ts';
import { positionKey } from '../../../roles/replica/tables/projection.ts';
import type { SimClock } from './clock.ts';
import type { Probe } from './probe.ts';
import type { Trace } from './trace.ts';

export interface Ended {
  readonly eventId: EventId;
  readonly slot: SlotId;
  /** Whether an execution that ended the task had something to say, so that there is a comment. */
  readonly isToldOf: boolean;
}

export interface OfferSeen {
  /**
   * Number within its subject, as the sender of the offer knew it. If two owners numbered an event, one number remains.
   */
  readonly number: number;
  readonly sentAt: number;
  /** When it was answered. */
  readonly at: number;
  readonly by: string;
  readonly to: string;
  readonly answer: OfferReply['type'] | 'unreachable';
}

/** A decision about an event that a node learned of. */
export interface DecisionHeard {
  readonly at: number;
  readonly fact: FactOf<'distribution'>;
}

/** The start of an execution. */
export interface Begin {
  readonly at: number;
  /** Order within the whole run. */
  readonly order: number;
  readonly node: string;
  readonly eventId: EventId;
  readonly slot: SlotId;
  readonly attempt: number;
  /** The number under which the node accepted the task. */
  readonly number: number | undefined;
  /** Absent if a crash interrupted it. */
  endedAt?: number;
  /** `pauseMs` is how long the node said that it would not try again. */
  failure?: { readonly code: string; readonly isOutage: boolean; readonly pauseMs: number };
}

export interface Promised {
  readonly node: string;
  readonly at: number;
  readonly offer: Offer;
}

/** Warnings caused by the simulated faults themselves. */
const EXPECTED = new Set([
  'execution failed; `mindmesh explain EVENT` shows whether the task is retried',
  'cannot write to the log',
  'the disk has stalled: this node accepts no work until a write completes',
]);

interface Reviewed {
  readonly eventId: EventId;
  readonly slot: SlotId;
  readonly head: string;
  readonly position: Position;
}

/** Records everything that the checks need, and writes the trace. */
export class Observer implements Probe {
  /** Events answered with 2xx, with the time of the first such answer. */
  readonly acked = new Map<EventId, number>();
  /** Events sent to the mesh and not yet answered with 2xx. */
  readonly sent = new Set<EventId>();
  /** Signature of the body of every event sent. */
  readonly #acts = new Map<EventId, string>();
  readonly settledAt = new Map<EventId, number>();
  readonly outcomes = new Map<EventId, string>();
  readonly begins: Begin[] = [];
  /** When a node lost its disk or got an older one. */
  readonly disksLost: { readonly node: string; readonly at: number }[] = [];
  /** Nodes that answered with 2xx, by event. */
  readonly ackedBy = new Map<EventId, Set<string>>();
  /** Events acknowledged by a node whose disk did not contain them after a power cut. */
  readonly unsynced: { readonly node: string; readonly eventId: EventId }[] = [];
  /** Tasks that a node promised to do without a record on its disk. */
  readonly brokenPromises: Promised[] = [];
  /** Offers by event and slot. */
  readonly offers = new Map<string, OfferSeen[]>();
  /** When a node first had the event itself, without which it cannot offer its tasks; by node and event. */
  readonly metAt = new Map<string, number>();
  /** Decisions that a node learned of, by node and event. If two owners numbered an event, there are several. */
  readonly decisions = new Map<string, readonly DecisionHeard[]>();
  /** Number of the last offer that a node accepted, by node, event and slot. */
  readonly #acceptedAs = new Map<string, number>();
  /** When a task was done, superseded or dead-lettered, by event and slot. A dead letter that is retried ends again. */
  readonly ends = new Map<string, number[]>();
  /** Events that an operator found among the dead letters. */
  readonly deadLetters = new Set<EventId>();
  /** The operator's calls of `dlq retry`. */
  readonly retries: { readonly eventId: EventId; readonly at: number }[] = [];
  /** Tasks that have no answer, and of which the mesh does not say why. */
  readonly unaccounted: { readonly eventId: EventId | undefined; readonly what: string }[] = [];
  /** Successful tasks, by the key of their effect. */
  readonly done = new Map<string, Ended>();
  /** When a task was first done, by event and slot. */
  readonly doneAt = new Map<string, number>();
  /** Tasks that began to write an effect, by its key. */
  readonly intended = new Map<string, { readonly eventId: EventId; readonly slot: SlotId }>();
  /** Reviewed heads, by the position of their record. */
  readonly reviewed = new Map<string, Reviewed>();
  readonly troubles: string[] = [];
  /** Called for nodes whose processes ended by themselves, to start them again. */
  onEnded: (node: string) => void = () => {};
  /**
   * Events that ended after every task that any node had given out. An owner restored from a backup may decide about
   * such an event again, until it learns of the end.
   */
  readonly complete = new Set<EventId>();
  /** Every record about an event that any node ever had, by position. */
  readonly #facts = new Map<EventId, Map<string, Fact>>();
  /** Nodes that have stored records of a log and have not lost a disk since, by log. */
  readonly #holders = new Map<string, Set<string>>();
  readonly #clock: SimClock;
  readonly #trace: Trace;
  readonly #names: ReadonlyMap<PeerId, string>;

  constructor(parts: { readonly clock: SimClock; readonly trace: Trace; readonly names: ReadonlyMap<PeerId, string> }) {
    this.#clock = parts.clock;
    this.#trace = parts.trace;
    this.#names = parts.names;
  }

  note(where: string, what: string, eventId?: EventId): void {
    this.#trace.add(this.#clock.now, where, what, eventId);
  }

  /** Returns what all nodes together know of an event. */
  storyOf(eventId: EventId): EventHistory {
    return foldEventHistory(eventId, [...(this.#facts.get(eventId)?.values() ?? [])]);
  }

  committed(node: string, record: MeshRecord, position: Position, own: boolean): void {
    this.#holders.getOrInsertComputed(logKey(position), () => new Set()).add(node);
    const eventId = getRecordEventId(record);
    if (eventId === undefined) return;
    const { seq } = position;
    const facts = this.#facts.get(eventId) ?? new Map();
    this.#facts.set(eventId, facts.set(positionKey(position), { position, record }));
    if (own && record.type === 'settled' && this.storyOf(eventId).tasks.every(isEnded)) this.complete.add(eventId);
    const at = this.#clock.now;
    const slot = 'slot' in record ? ` ${record.slot}` : '';
    if (own) this.note(node, `writes ${record.type}${slot}${detailOf(record)} as ${seq}`, eventId);
    if (record.type === 'distribution') this.#decided(node, { position, record });
    if (record.type === 'event') this.#met(node, eventId);
    if (record.type === 'settled' && !this.settledAt.has(eventId)) {
      this.settledAt.set(eventId, at);
      this.outcomes.set(eventId, record.outcome);
    }
    if (record.type === 'intended') this.intended.set(record.key, { eventId, slot: record.slot });
    // If a node was killed just after writing this record, only the other nodes report it.
    if (record.type === 'done') {
      const key = effectKey(eventId, record.slot, 'result');
      const isToldOf = this.done.get(key)?.isToldOf === true || speaks(record.result);
      this.done.set(key, { eventId, slot: record.slot, isToldOf });
      this.doneAt.getOrInsertComputed(taskKey(eventId, record.slot), () => at);
      const head = record.result.review?.head;
      if (head !== undefined) this.reviewed.set(positionKey(position), { eventId, slot: record.slot, head, position });
    }
    if (!own) return;
    if (record.type === 'accepted') this.#acceptedAs.set(`${node} ${taskKey(eventId, record.slot)}`, record.number);
    if (record.type === 'started' || (record.type === 'accepted' && record.attempt !== undefined)) {
      const { slot, attempt = 1 } = record;
      const number = this.#acceptedAs.get(`${node} ${taskKey(eventId, slot)}`);
      this.begins.push({ at, order: this.begins.length, node, eventId, slot, attempt, number });
    }
    if (record.type === 'done' || record.type === 'dead' || record.type === 'superseded')
      this.ends.getOrInsertComputed(taskKey(eventId, record.slot), () => []).push(at);
    if (record.type === 'done' || record.type === 'failed') this.#executed(node, record);
  }

  #executed(node: string, record: Extract<MeshRecord, { type: 'done' | 'failed' }>): void {
    const { eventId, slot } = record;
    if (record.type === 'done' && isUnanswered(record.result))
      this.unaccounted.push({ eventId, what: `${slot} ended without an answer: ${record.result.degraded}` });
    const begin = this.begins.findLast((each) => each.node === node && each.eventId === eventId && each.slot === slot);
    if (begin === undefined || begin.endedAt !== undefined) return;
    begin.endedAt = this.#clock.now;
    if (record.type === 'done') return;
    const { code, away, notBefore = record.at } = record;
    begin.failure = { code, isOutage: away !== undefined, pauseMs: notBefore - record.at };
  }

  sends(eventId: EventId, act: string): void {
    this.sent.add(eventId);
    this.#acts.set(eventId, act);
  }

  /** Returns the other ids under which the same body was delivered. */
  twinsOf(eventId: EventId): EventId[] {
    const act = this.#acts.get(eventId);
    return [...this.#acts.keys()].filter((each) => each !== eventId && this.#acts.get(each) === act);
  }

  /** Whether a task was done for another event about the same act, so that this event may end without it. */
  isDoneForTwin(eventId: EventId, slot: SlotId): boolean {
    const tasks = this.twinsOf(eventId).flatMap((twin) => this.storyOf(twin).tasks);
    return tasks.some((task) => task.slot === slot && task.state === 'done');
  }

  /** Whether another owner, or another boot of it, decided about an event with the same body. */
  isDecidedApart(eventId: EventId): boolean {
    const owners = [eventId, ...this.twinsOf(eventId)].flatMap((id) =>
      [...(this.#facts.get(id)?.values() ?? [])]
        .filter(({ record }) => record.type === 'distribution')
        .map(({ position }) => ({ id, log: logKey(position) })),
    );
    return owners.some(
      (ours) => ours.id === eventId && owners.some(({ id, log }) => id !== eventId && log !== ours.log),
    );
  }

  lostDisk(node: string): void {
    this.disksLost.push({ node, at: this.#clock.now });
    for (const holders of this.#holders.values()) holders.delete(node);
  }

  /** Whether every honest node that stored records of the log has lost its disk since. */
  isLost(log: LogId): boolean {
    return (this.#holders.get(logKey(log))?.size ?? 0) === 0;
  }

  answered(node: string, eventId: EventId): void {
    if (!this.acked.has(eventId)) this.acked.set(eventId, this.#clock.now);
    this.ackedBy.set(eventId, (this.ackedBy.get(eventId) ?? new Set()).add(node));
  }

  offering(node: string, to: PeerId, { eventId, slot, number }: Offer): (answer: OfferSeen['answer']) => void {
    const name = this.#names.get(to) ?? to;
    const key = taskKey(eventId, slot);
    const sentAt = this.#clock.now;
    return (answer) => {
      const seen = { sentAt, at: this.#clock.now, by: node, to: name, number, answer };
      this.offers.set(key, [...(this.offers.get(key) ?? []), seen]);
      this.note(node, `offered ${slot} number ${number} to ${name}: ${answer}`, eventId);
    };
  }

  promised(node: string, offer: Offer, isOnDisk: boolean): void {
    if (!isOnDisk) this.brokenPromises.push({ node, offer, at: this.#clock.now });
  }

  trouble(node: string, phrase: string, facts: object): void {
    if (EXPECTED.has(phrase)) return;
    const text = `${phrase} ${JSON.stringify(facts, (_key, value) => (value instanceof Error ? value.message : value))}`;
    this.troubles.push(`${this.#clock.now} ${node} ${text}`);
    this.note(node, `says: ${text}`);
  }

  ended(node: string, problem: string): void {
    this.note(node, `ends: ${problem}`);
    this.onEnded(node);
  }

  #met(node: string, eventId: EventId): void {
    const key = `${node} ${eventId}`;
    if (!this.metAt.has(key)) this.metAt.set(key, this.#clock.now);
  }

  #decided(node: string, fact: FactOf<'distribution'>): void {
    const key = `${node} ${fact.record.eventId}`;
    this.decisions.set(key, [...(this.decisions.get(key) ?? []), { at: this.#clock.now, fact }]);
  }
}

export function taskKey(eventId: EventId, slot: SlotId): string {
  return `${eventId} ${slot}`;
}

function detailOf(record: MeshRecord): string {
  switch (record.type) {
    case 'distribution':
      return ` ${record.revision}, number ${record.number} of ${record.subject}: ${record.slots.map(({ slot }) => slot).join(' ')}`;
    case 'accepted':
      return `, number ${record.number} of ${record.subject}${record.attempt === undefined ? '' : `, and begins ${record.attempt}`}`;
    case 'started':
    case 'done':
      return ` ${record.attempt}`;
    case 'failed':
      return ` ${record.attempt}: ${record.code}`;
    case 'dead':
      return `: ${record.reason}`;
    case 'settled':
      return `: ${record.outcome}`;
    default:
      return '';
  }
}

/**
 * Whether the result leads to a comment. A general with nothing to say posts nothing. Rules find the same in each event
 * of a subject, and need not repeat it.
 */
function speaks({ answer, engine, review }: Extract<MeshRecord, { type: 'done' }>['result']): boolean {
  // At a pull request one node writes for all, and there is none here.
  return review === undefined && engine === 'model' && answer.findings.some(({ severity }) => severity !== 'info');
}

/** Whether the model failed, and the rules had nothing to say. A review that is not done stays pending instead. */
function isUnanswered({ answer, degraded, review }: Extract<MeshRecord, { type: 'done' }>['result']): boolean {
  return degraded !== undefined && answer.findings.length === 0 && review === undefined;
}
