import { hash } from 'node:crypto';
import * as z from 'zod';
import { EVENT_ID } from './events/event-id.ts';

/**
 * Branded identifiers and how they are derived. A brand keeps a slot from being passed as an event id. Values from
 * outside must pass the schemas.
 */

/** The schemas of ids. A filter for free text, such as the mask for secrets, must not change their values. */
export const ID_SCHEMAS = z.registry<{ isId: true }>();

/** An id without a form of its own, such as a subject or the name of a repository. */
export const IdSchema = z.string().register(ID_SCHEMAS, { isId: true });

const PEER_ID = /^[1-9A-HJ-NP-Za-km-z]{40,64}$/;

/** libp2p peer id in its text form, e.g. `12D3KooW…`. */
export const PeerIdSchema = IdSchema.regex(PEER_ID, 'is not a peer id').brand<'PeerId'>();
export type PeerId = z.infer<typeof PeerIdSchema>;

/** ULID created at the first append after a boot, so that epochs sort by the time of their boot (L1). */
export const EpochSchema = IdSchema.regex(/^[0-9A-HJKMNP-TV-Z]{26}$/, 'is not a ULID').brand<'Epoch'>();
export type Epoch = z.infer<typeof EpochSchema>;

/** `<source>:<delivery id>`, e.g. `github:72d3162e-cc78-11e3-81ab-4c9367dc0958` (I2). */
export const EventIdSchema = IdSchema.regex(EVENT_ID, 'is not an event id like github:72d3162e-…').brand<'EventId'>();
export type EventId = z.infer<typeof EventIdSchema>;

/**
 * The unit of work that must happen once (W6): `<general>@<cluster>` for a broadcast, `<general>` for the other
 * strategies.
 */
export const SlotIdSchema = IdSchema.regex(
  /^[a-z0-9][a-z0-9-]*(@[a-z0-9][a-z0-9.-]*)?$/,
  'is not a task name like security-general',
).brand<'SlotId'>();
export type SlotId = z.infer<typeof SlotIdSchema>;

/** Identifies a task: one event in one slot. */
export interface TaskId {
  readonly eventId: EventId;
  readonly slot: SlotId;
}

export function parsePeerId(text: string): PeerId {
  // Hot path (every frame and presence), so the schema is only used to produce the error.
  return PEER_ID.test(text) ? (text as PeerId) : PeerIdSchema.parse(text);
}

export function parseEpoch(text: string): Epoch {
  return EpochSchema.parse(text);
}

export function buildEventId(source: string, delivery: string): EventId {
  return EventIdSchema.parse(`${source}:${delivery}`);
}

export function buildSlotId(general: string, cluster?: string): SlotId {
  return SlotIdSchema.parse(cluster === undefined ? general : `${general}@${cluster}`);
}

/** Returns the general of a slot, which may have a cluster. */
export function generalOfSlot(slot: SlotId): string {
  return slot.split('@', 1)[0] ?? slot;
}

/** One log: the append-only sequence that one peer wrote during one boot. */
export interface LogId {
  readonly origin: PeerId;
  readonly epoch: Epoch;
}

/** Position of a record. `seq` counts from 0, so a log of length n has 0 … n-1. */
export interface Position extends LogId {
  readonly seq: number;
}

export function logKey(log: LogId): string {
  return `${log.origin}/${log.epoch}`;
}

/**
 * Compares positions as I2 requires: of two copies of an event, the one with the lowest (origin, epoch, seq) counts.
 */
export function comparePositions(a: Position, b: Position): number {
  return compareText(a.origin, b.origin) || compareText(a.epoch, b.epoch) || a.seq - b.seq;
}

/** Compares by code units, which gives the same order on every machine, unlike `localeCompare`. */
export function compareText(a: string, b: string): number {
  return a < b ? -1 : a > b ? 1 : 0;
}

/**
 * Returns the first `length` hex digits of the sha256 of the parts, each terminated by a newline so that parts cannot
 * run together.
 */
export function computeDigest(parts: readonly string[], length = 64): string {
  return hash('sha256', parts.map((part) => `${part}\n`).join(''), 'hex').slice(0, length);
}

/**
 * Returns whether `shortId` abbreviates an id: as a prefix, with or without the part up to the first `:` or `-`, or as
 * a suffix.
 */
export function abbreviatesId(id: string, shortId: string): boolean {
  if (shortId === '') return false;
  const unprefixed = id.slice(id.search(/[:-]/) + 1);
  return id.startsWith(shortId) || unprefixed.startsWith(shortId) || id.endsWith(shortId);
}

/** Returns the only id that `shortId` abbreviates. Among several, a whole name wins: `job-1` is not `github:job-10`. */
export function resolveShortId<Id extends string>(ids: Iterable<Id>, shortId: string): Id | undefined {
  const matches = [...new Set(ids)].filter((id) => abbreviatesId(id, shortId));
  const best = matches.length === 1 ? matches : matches.filter((id) => id.endsWith(`:${shortId}`));
  return best.length === 1 ? best[0] : undefined;
}

export function isSamePosition(row: Position | undefined, position: Position): boolean {
  return row !== undefined && comparePositions(row, position) === 0;
}
