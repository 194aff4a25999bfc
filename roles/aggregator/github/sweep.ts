import type { HookDelivery } from '../../ports/deliveries.ts';

/** An event that was sent to a webhook but is not in the log. */
export interface MissingEvent {
  readonly guid: string;
  /** All known deliveries of the event, oldest first; never empty. */
  readonly tries: readonly HookDelivery[];
}

export interface SweepLimits {
  /** Wall clock, milliseconds. */
  readonly now: number;
  /** Events first sent longer ago than this are given up. Milliseconds. */
  readonly horizonMs: number;
}

/** A delivery this young may still be on its way into the log, and from there to the node that checks. */
const YOUNG_MS = 2 * 60_000;
/**
 * Longest wait between requests for an event that is never accepted, for instance because its secret is wrong. The wait
 * doubles with each try.
 */
const LONGEST_WAIT_MS = 6 * 60 * 60_000;
/** Deliveries of the same moment may be listed in any order, and with a short delay. */
const OVERLAP_MS = 10 * 60_000;

/** Only tests the connection and is never stored. */
const PING = 'ping';
/** The event was stored under its own id. */
const ACCEPTED = 202;
/** The event, or the same body under another id, was already stored. */
const REPEATED = 200;
/** The event is not one that the mesh stores. */
const NOT_OURS = 204;

/**
 * Returns the events that were sent but are not in the log (I3). A 202 settles nothing, because the disk that promised
 * it may be gone. Nor does a later 200, which the same disk has answered.
 * @param isKnown true if the event with this guid is in the log
 */
export function missing(
  deliveries: readonly HookDelivery[],
  isKnown: (guid: string) => boolean,
  { now, horizonMs }: SweepLimits,
): MissingEvent[] {
  return [...Map.groupBy(withoutRepeats(deliveries), ({ guid }) => guid)]
    .map(([guid, tries]) => ({ guid, tries: tries.toSorted((a, b) => a.at - b.at) }))
    .filter(({ guid, tries }) => !isSettled(tries) && firstAt(tries) > now - horizonMs && !isKnown(guid))
    .sort((a, b) => firstAt(a.tries) - firstAt(b.tries));
}

/** True if the event should be requested (again) now. */
export function isDue({ tries }: MissingEvent, now: number): boolean {
  const wait = Math.min(YOUNG_MS * 2 ** (tries.length - 1), LONGEST_WAIT_MS);
  const age = now - lastTry(tries).at;
  // The delivery lies in the future because our clock was set back, so its age is unknown. Requesting it too early only
  // causes a harmless repeat.
  return age >= wait || age < -YOUNG_MS;
}

/** Returns the delivery to repeat: the newest, because GitHub forgets older ones first. */
export function newestId({ tries }: MissingEvent): string {
  return lastTry(tries).id;
}

/**
 * Returns how far back the next pass must go. Everything older has been seen, and missing events among it are
 * remembered.
 */
export function nextSince(listed: readonly HookDelivery[], since: number): number {
  return listed.reduce((newest, { at }) => Math.max(newest, at - OVERLAP_MS), since);
}

function isSettled(tries: readonly HookDelivery[]): boolean {
  const has = (wanted: number) => tries.some(({ status }) => status === wanted);
  return tries.some(({ event }) => event === PING) || has(NOT_OURS) || (has(REPEATED) && !has(ACCEPTED));
}

/** Passes overlap, so a delivery may be listed twice. */
function withoutRepeats(deliveries: readonly HookDelivery[]): HookDelivery[] {
  return [...new Map(deliveries.map((delivery) => [delivery.id, delivery])).values()];
}

function firstAt(tries: readonly HookDelivery[]): number {
  return tries[0]?.at ?? 0;
}

function lastTry(tries: readonly HookDelivery[]): HookDelivery {
  const last = tries.at(-1);
  if (last === undefined) throw new TypeError('a missing event has been tried at least once');
  return last;
}
