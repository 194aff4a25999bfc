import { exponentialBackoff } from '#lib/backoff.ts';
import type { HookDelivery } from '../../ports/forge/deliveries.ts';

/** An event that was sent to a webhook but is not in the log. */
export interface MissingEvent {
  readonly guid: string;
  /** All known deliveries of the event, oldest first; never empty. */
  readonly attempts: readonly HookDelivery[];
}

export interface SweepLimits {
  /** Wall clock, milliseconds. */
  readonly now: number;
  /** Events first sent longer ago than this are no longer requested. Milliseconds. */
  readonly horizonMs: number;
}

/** A more recent delivery may still be on its way into the log, and from there to the node that checks. */
const MIN_DELIVERY_AGE_MS = 2 * 60_000;
/**
 * Maximum backoff between requests for an event that is never accepted, for instance because its secret is wrong. The
 * backoff doubles with each attempt.
 */
const MAX_BACKOFF_MS = 6 * 60 * 60_000;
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
 * Returns the events that were sent but are not in the log (I3). A 202 proves nothing, because the disk that
 * acknowledged it may be gone. Nor does a later 200 from the same disk.
 * @param isKnown true if the event with this guid is in the log
 */
export function findMissingEvents(
  deliveries: readonly HookDelivery[],
  isKnown: (guid: string) => boolean,
  { now, horizonMs }: SweepLimits,
): MissingEvent[] {
  return [...Map.groupBy(dedupeDeliveries(deliveries), ({ guid }) => guid)]
    .map(([guid, attempts]) => ({ guid, attempts: attempts.toSorted((a, b) => a.at - b.at) }))
    .filter(
      ({ guid, attempts }) => !isSettled(attempts) && firstAttemptTime(attempts) > now - horizonMs && !isKnown(guid),
    )
    .sort((a, b) => firstAttemptTime(a.attempts) - firstAttemptTime(b.attempts));
}

/** True if the event should be requested (again) now. */
export function isDue({ attempts }: MissingEvent, now: number): boolean {
  const wait = exponentialBackoff(attempts.length - 1, MIN_DELIVERY_AGE_MS, MAX_BACKOFF_MS);
  const age = now - lastAttempt(attempts).at;
  // The delivery lies in the future because our clock was set back, so its age is unknown. Requesting it too early only
  // causes a harmless repeat.
  return age >= wait || age < -MIN_DELIVERY_AGE_MS;
}

/** Returns the delivery to redeliver: the newest, because GitHub expires older ones first. */
export function newestDeliveryId({ attempts }: MissingEvent): string {
  return lastAttempt(attempts).id;
}

/**
 * Returns how far back the next pass must go. Everything older has been seen, and missing events among it are
 * remembered.
 */
export function computeNextSince(listed: readonly HookDelivery[], since: number): number {
  return listed.reduce((newest, { at }) => Math.max(newest, at - OVERLAP_MS), since);
}

function isSettled(attempts: readonly HookDelivery[]): boolean {
  const has = (wanted: number) => attempts.some(({ status }) => status === wanted);
  return attempts.some(({ event }) => event === PING) || has(NOT_OURS) || (has(REPEATED) && !has(ACCEPTED));
}

/** Passes overlap, so a delivery may be listed twice. */
function dedupeDeliveries(deliveries: readonly HookDelivery[]): HookDelivery[] {
  return [...new Map(deliveries.map((delivery) => [delivery.id, delivery])).values()];
}

function firstAttemptTime(attempts: readonly HookDelivery[]): number {
  return attempts[0]?.at ?? 0;
}

function lastAttempt(attempts: readonly HookDelivery[]): HookDelivery {
  const last = attempts.at(-1);
  if (last === undefined) throw new TypeError('a missing event has been tried at least once');
  return last;
}
