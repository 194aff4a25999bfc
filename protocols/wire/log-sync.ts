import * as z from 'zod';
import { EpochSchema, PeerIdSchema } from '../ids.ts';

/**
 * Batches that the sender may send before a `more`: one is in flight while the other is written. Commits that arrive in
 * the meantime are sent together.
 */
export const BATCHES_IN_FLIGHT = 2;

/**
 * The same limit while the receiver catches up, if it asks for it. Reading, sending, verifying and writing batches then
 * overlap; with only two batches, both nodes were idle half of the time.
 */
export const CATCH_UP_WINDOW = 16;

/** Maximum size of these batches together, and so of what a node keeps in memory for each link. */
export const CATCH_UP_BYTES = 4 * 1024 * 1024;

/**
 * Number of partitions of the open logs, by origin, so that nodes that differ in a few logs list only a few partitions.
 */
export const LOG_PARTITIONS = 64;

/** Length of the digest of a kept event's id, and how many of them fit into a frame. */
export const KEPT_DIGEST_LENGTH = 12;
export const MAX_KEPT_DIGESTS = 80_000;

/**
 * Frames on `/mindmesh/log/1` (L6). The receiver opens the stream and lists what it has. The sender sends what is
 * missing in batches, then `caught-up`, and from then on pushes every commit. Another `have` moves the sender's
 * cursors, which closes gaps and serves the periodic exchange.
 */
const logFields = { origin: PeerIdSchema, epoch: EpochSchema };
const length = z.int().nonnegative();

const HaveSchema = z.object({
  type: z.literal('have'),
  /**
   * Logs of the receiver, each with its number of records and the first 16 hex digits of its chain hash, which reveals
   * logs of equal length and different content. A log that is not listed is sent from its start.
   */
  logs: z.array(z.tuple([PeerIdSchema, EpochSchema, length, z.string()])),
  /**
   * Digest of the heads of all closed epochs of the receiver, which are then not listed (L4). An epoch is closed when a
   * newer one of its origin exists. A sender with another digest requests the `list`.
   */
  closed: z.string().optional(),
  /**
   * Short first message of a receiver with many logs. Instead of listing them, it sends the digest of its closed
   * epochs, followed by one for each partition of its open logs, and the sender requests the partitions that differ.
   * `closed` is then empty, which is never a valid digest, so that a sender without this field requests the full list.
   */
  parts: z
    .array(z.string())
    .max(LOG_PARTITIONS + 1)
    .optional(),
  /**
   * Replies to a `list` with partitions: only the open logs of these partitions are listed. In the others, the sender
   * has the same logs.
   */
  only: z.array(z.int().nonnegative()).max(LOG_PARTITIONS).optional(),
  /**
   * Origins to which the receiver has a direct link. Once it has caught up, their commits are not pushed on this
   * stream, so that in a small mesh each record reaches each receiver once. The next `have` is still answered in full.
   */
  except: z.array(PeerIdSchema).optional(),
  /** Batches that the receiver accepts before a `more` until it has caught up. Default `BATCHES_IN_FLIGHT`. */
  batches: z.int().positive().optional(),
});
export type Have = z.infer<typeof HaveSchema>;

/** Parts: signature of the head, its hash, then the records `from` … `length − 1`. */
const BatchHeaderSchema = z.object({ type: z.literal('batch'), ...logFields, from: length, length });
export type BatchHeader = z.infer<typeof BatchHeaderSchema>;

/**
 * Replaces a batch if the log no longer reaches back to what the receiver has. The missing records are settled and old,
 * and the receiver continues after them (L5). Parts: signature of the head at `length`, its hash. Acknowledged by
 * `more`, like a batch.
 */
const FloorHeaderSchema = z.object({
  type: z.literal('floor'),
  ...logFields,
  length,
  /**
   * Digests of the ids of all events that the sender's floors passed although they still wait: `kept` records follow
   * (L10). Absent: as in the last such frame, or none.
   */
  kept: z.array(z.string().max(KEPT_DIGEST_LENGTH)).max(MAX_KEPT_DIGESTS).optional(),
  /** The last credential among the dropped records, with its position. It applies to the records after them (T2). */
  shown: z.object({ seq: z.int().nonnegative(), credential: z.string(), issuer: z.string() }).optional(),
});
export type FloorHeader = z.infer<typeof FloorHeaderSchema>;

/**
 * Asks the receiver to list all its logs, because the closed epochs differ, or only the open logs of some partitions.
 */
const ListSchema = z.object({
  type: z.literal('list'),
  parts: z.array(z.int().nonnegative()).max(LOG_PARTITIONS).optional(),
});

const CaughtUpSchema = z.object({ type: z.literal('caught-up') });

/** Maximum number of log ends in one `more`. Usually there is one, because a batch belongs to one log. */
const MAX_STORED = 16;

/**
 * Flow control: the receiver has written (or dropped) a batch and accepts another, which bounds its memory regardless
 * of buffers in between. `stored`: how much of the batch's log is synced at the receiver, if it is the sender's own log
 * (I1) or the batch answers a `have` (L10).
 */
const MoreSchema = z.object({
  type: z.literal('more'),
  stored: z
    .array(z.tuple([PeerIdSchema, EpochSchema, length]))
    .max(MAX_STORED)
    .optional(),
  /**
   * Origins whose commits arrive sooner on another link. They are not pushed on this one until the next `have`, so that
   * in a large mesh, too, each record reaches each receiver about once. The sender may ignore this hint.
   */
  enough: z.array(PeerIdSchema).max(MAX_STORED).optional(),
});
export type StoredLengths = NonNullable<z.infer<typeof MoreSchema>['stored']>;

/** Length that the receiver reports for a quarantined log, from which it accepts nothing. */
export const QUARANTINED_LENGTH = Number.MAX_SAFE_INTEGER;

/** Length that the receiver reports for a log that it requests from other peers first. */
export const DEFERRED_LENGTH = QUARANTINED_LENGTH - 1;

export const LogFrameSchema = z.discriminatedUnion('type', [
  HaveSchema,
  BatchHeaderSchema,
  FloorHeaderSchema,
  ListSchema,
  CaughtUpSchema,
  MoreSchema,
]);

/**
 * Gossiped on `TOPICS.heads`: lengths of the sender's own logs and of those it holds. Only used to find gaps; no body
 * is gossiped.
 */
export const HeadsSchema = z.object({
  v: z.int().positive(),
  logs: z.array(z.tuple([PeerIdSchema, EpochSchema, length])),
});
export type HeadsMessage = z.infer<typeof HeadsSchema>;
