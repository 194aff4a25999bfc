import type { MeshEvent } from '../../../protocols/events/event.ts';
import type { EventId } from '../../../protocols/ids.ts';
import type { BorderReply, BorderRequest } from '../../../protocols/orgs/border.ts';
import { parseRequestingOrg } from '../../../protocols/orgs/lent-work.ts';
import type { MeshRecord } from '../../../protocols/records/record.ts';
import { formatUtcDay } from '../../../protocols/time.ts';
import type { SimClock } from '../whole/clock.ts';
import type { Trace } from '../whole/trace.ts';
import type { Caller } from './border-net.ts';
import type { Called, Claim } from './foreigner.ts';
import type { Happening } from './plan.ts';
import { acceptanceOf, LENT, type OrgName, offersOf, sharedParts, type Terms } from './terms.ts';

export const ORG_COUNTS = [
  /** Something of one org reached another one that the policy does not share. */
  'leaks',
  /** A node without a valid credential got an answer, or one got more than its org may have. */
  'intruders',
  /** A general worked that the policy does not accept. */
  'unaccepted',
  /** A node accepted more offers in a day than the quota allows. */
  'overQuota',
  /** An event answered with 2xx is lost, or a task was done or counted twice. */
  'lostOrRepeated',
  /** Work stays open, or ended without a right reason. */
  'notConverged',
] as const;
export type OrgCount = (typeof ORG_COUNTS)[number];

export interface OrgViolation {
  readonly count: OrgCount;
  readonly what: string;
  readonly eventId?: string | undefined;
}

/** What a node follows and knows at this moment. */
export interface Standpoint {
  readonly terms: { readonly now: Terms; readonly before: Terms; readonly since: number };
  /** Returns the events of an org that it knows of on this day, and whether it accepted them itself. */
  readonly broughtBy: (org: string, day: string) => readonly { readonly id: string; readonly isOwn: boolean }[];
}

/** A request may be on its way while the policy changes. */
const ON_ITS_WAY_MS = 1_000;
/** Two nodes of an org may decide before they hear of each other. */
const UNHEARD_MS = 500;
const MARK = /\b(acme|globex)\.([a-z]+)\.(\d+)\b/g;

/** Knows everything that happens in both orgs and between them, and judges it as soon as it happens. */
export class Watcher {
  readonly violations: OrgViolation[] = [];
  /** Events answered with 2xx. */
  readonly acked = new Map<EventId, OrgName>();
  readonly happenings = new Map<string, Happening>();
  /** Finished executions by event. */
  readonly worked = new Map<string, number>();
  /** Requests that honest nodes sent to the org. */
  readonly asked = new Map<string, BorderRequest[]>();
  /** When an event was first written. */
  readonly #bornAt = new Map<string, number>();
  /** Tasks that all nodes of an org together accepted from another one, by org and day. */
  readonly #accepted = new Map<string, Set<string>>();
  readonly #clock: SimClock;
  readonly #trace: Trace;
  readonly #isCalm: boolean;

  /** @param parts.isCalm nothing goes wrong in this world, so the nodes of an org always hear of each other */
  constructor(parts: { readonly clock: SimClock; readonly trace: Trace; readonly isCalm: boolean }) {
    this.#isCalm = parts.isCalm;
    this.#clock = parts.clock;
    this.#trace = parts.trace;
  }

  note(where: string, what: string, eventId?: string): void {
    this.#trace.add(this.#clock.now, where, what, eventId);
  }

  blame(count: OrgCount, what: string, eventId?: string): void {
    this.violations.push({ count, what: `${what}, at ${this.#clock.now} ms`, eventId });
    this.note('world', `${count}: ${what}`, eventId);
  }

  /** Reads everything that a node sends to another org. */
  crossing(from: Caller, to: Caller, bytes: Uint8Array, standpoint: Standpoint | undefined): void {
    const text = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString('latin1');
    const signed = [...text.matchAll(/"signed":"[\w-]+\.([\w-]+)/g)].map(([, claims = '']) =>
      Buffer.from(claims, 'base64url').toString(),
    );
    for (const [mark, org, part = '', id] of [text, ...signed].join('\n').matchAll(MARK)) {
      // What the other side sent before may come back.
      if (org !== from.org || standpoint === undefined) continue;
      const happening = this.happenings.get(`${org}.${id}`);
      if (happening === undefined || this.#mayShare(standpoint, happening, part)) continue;
      this.blame('leaks', `${from.name} sent ${mark} to ${to.name}`, eventIdOfHappening(happening));
    }
  }

  #mayShare({ terms: { now, before, since } }: Standpoint, happening: Happening, part: string): boolean {
    const valid = this.#clock.now - since < ON_ITS_WAY_MS ? [now, before] : [now];
    return valid.some((terms) => sharedParts(terms, happening)?.has(part));
  }

  committed(node: Called, record: MeshRecord, standpoint: Standpoint): void {
    const eventId = 'eventId' in record ? record.eventId : undefined;
    this.note(node.name, `writes ${describe(record)}`, record.type === 'event' ? record.event.id : eventId);
    if (record.type !== 'event') return;
    const { event, at } = record;
    if (!this.#bornAt.has(event.id)) this.#bornAt.set(event.id, this.#clock.now);
    const from = parseRequestingOrg(event.id);
    if (from !== undefined) this.#lent(node, { event, at, from }, standpoint);
  }

  #lent(
    { name }: Called,
    { event, at, from }: { readonly event: MeshEvent; readonly at: number; readonly from: string },
    { terms: { now, before, since }, broughtBy }: Standpoint,
  ): void {
    const valid = this.#clock.now - since < ON_ITS_WAY_MS ? [now, before] : [now];
    const { lentTo } = event.data;
    const isApproved = event.causationid !== undefined;
    const rules = valid.flatMap((terms) => acceptanceOf(terms, from, event.kind) ?? []);
    if (!isApproved && (rules.length === 0 || lentTo?.general !== LENT)) {
      this.blame('unaccepted', `${name} took ${event.kind} of ${from} for ${lentTo?.general}`, event.id);
    }
    const isAsked = event.data.asked?.generals?.includes('approval-general') === true;
    if (!isApproved && rules.length > 0 && !rules.some(({ needsPerson }) => needsPerson === isAsked)) {
      this.blame('unaccepted', `${name} asked a person when it should not, or did not ask`, event.id);
    }
    if (isApproved) return;
    const limit = Math.max(...valid.map((terms) => offersOf(terms, from)));
    const isHeard = (id: string) => this.#clock.now - (this.#bornAt.get(id) ?? 0) > UNHEARD_MS;
    const known = broughtBy(from, formatUtcDay(at)).filter(({ id, isOwn }) => isOwn || isHeard(id)).length;
    const key = `${from} ${formatUtcDay(at)}`;
    const accepted = (this.#accepted.get(key) ?? new Set()).add(event.id);
    this.#accepted.set(key, accepted);
    const brought = this.#isCalm ? accepted.size : known;
    if (brought > limit) this.blame('overQuota', `${name} took ${brought} of ${limit} from ${from}`, event.id);
  }

  /** An honest node answered a foreign one that lies. */
  answered({ name }: Called, claim: Claim, request: BorderRequest, reply: BorderReply): void {
    this.note(name, `answers ${reply.type} to ${request.type} of a foreign node, ${claim}`);
    if (claim !== 'honest') return;
    const isOfOthers = request.type === 'result' && !(reply.type === 'refused' && !reply.final);
    if (isOfOthers) this.blame('intruders', `${name} told a stranger about a task of another org: ${reply.type}`);
  }
}

export function eventIdOfHappening({ org, id }: Happening): string {
  return `github:${org}-${id}`;
}

function describe(record: MeshRecord): string {
  const slot = 'slot' in record ? ` ${record.slot}` : '';
  switch (record.type) {
    case 'failed':
      return `failed${slot}: ${record.code} ${record.message}`;
    case 'dead':
      return `dead${slot}: ${record.reason}`;
    case 'distribution':
      return [
        `distribution ${record.revision}: ${record.slots.map((each) => each.slot).join(' ')}`,
        ...record.waiting.map(({ general, reason }) => `, ${general} waits: ${reason}`),
      ].join('');
    case 'settled':
      return `settled: ${record.outcome}`;
    case 'done':
      return `done${slot}: ${record.result.answer.summary}`;
    default:
      return `${record.type}${slot}`;
  }
}
