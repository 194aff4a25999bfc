import { createParser } from '#protocols/compiled-parser.ts';
import { MeshError } from '#protocols/errors.ts';
import type { PeerId } from '#protocols/ids.ts';
import type { SignedHead } from '#protocols/records/log-chain.ts';
import { decodeFrame, encodeFrame } from '#protocols/wire/frames.ts';
import {
  type BatchHeader,
  type FloorHeader,
  type Have,
  LogFrameSchema,
  type StoredLengths,
} from '#protocols/wire/log-sync.ts';
import type { Batch } from '../../ports/store/disk.ts';
import type { Floor } from '../tables/floor-credentials.ts';

/** Messages on `/mindmesh/log/1`. */
export type LogMessage =
  | { readonly type: 'have'; readonly have: Have }
  | { readonly type: 'batch'; readonly batch: Batch }
  | ({ readonly type: 'floor'; readonly kept?: readonly string[] } & Floor)
  | { readonly type: 'more'; readonly stored: StoredLengths; readonly enough: readonly PeerId[] }
  | { readonly type: 'list'; readonly parts: readonly number[] | undefined }
  | { readonly type: 'caught-up' };

const parseFrame = createParser(LogFrameSchema);
const HASH_BYTES = 32;
/** Ed25519. */
const SIGNATURE_BYTES = 64;

/** Maximum number of logs that a `have` lists. About 12 800 fit into a frame. */
const MAX_LISTED_LOGS = 11_000;

/**
 * Returns the logs that fit into one `have`. The shortest are omitted: the sender resends those each time, which costs
 * the least. A mesh has so many logs only while nodes are crash-looping.
 */
export function limitListedLogs(logs: Have['logs']): Have['logs'] {
  if (logs.length <= MAX_LISTED_LOGS) return logs;
  return logs.toSorted(([, , a], [, , b]) => b - a).slice(0, MAX_LISTED_LOGS);
}

export function encodeHave(have: Have): Uint8Array {
  return encodeFrame(have);
}

/** @param parts the partitions whose open logs are requested. Default: every log. */
export function encodeList(parts?: readonly number[]): Uint8Array {
  return encodeFrame({ type: 'list', parts });
}

export function encodeCaughtUp(): Uint8Array {
  return encodeFrame({ type: 'caught-up' });
}

/**
 * @param stored how much of the sender's own log is synced here, if the batch was of that log
 * @param enough origins that must not be pushed here until the next `have`
 */
export function encodeMore(stored: StoredLengths = [], enough: readonly PeerId[] = []): Uint8Array {
  return encodeFrame({ type: 'more', ...(stored.length > 0 && { stored }), ...(enough.length > 0 && { enough }) });
}

export function encodeBatch({ from, records, head }: Batch): Uint8Array {
  const header = { type: 'batch', origin: head.origin, epoch: head.epoch, from, length: head.length };
  return encodeFrame(header, [head.signature, head.hash, ...records]);
}

export function encodeFloor({ head, shown }: Floor, kept?: readonly string[]): Uint8Array {
  const { origin, epoch, length, hash, signature } = head;
  return encodeFrame({ type: 'floor', origin, epoch, length, kept, shown }, [signature, hash]);
}

/** @throws MeshError `frame-malformed`, `version-unknown`. */
export function decodeLogFrame(bytes: Uint8Array, peer: PeerId): LogMessage {
  const { header, parts } = decodeFrame(bytes, peer);
  const parsed = parseFrame(header);
  if (!parsed.success) throw new MeshError('frame-malformed', { peer, problem: parsed.problem });
  const frame = parsed.data;
  switch (frame.type) {
    case 'have':
      return { type: 'have', have: frame };
    case 'list':
      return { type: 'list', parts: frame.parts };
    case 'caught-up':
      return { type: frame.type };
    case 'more':
      return { type: 'more', stored: frame.stored ?? [], enough: frame.enough ?? [] };
    case 'batch':
      return { type: 'batch', batch: decodeBatch(frame, parts, peer) };
    case 'floor':
      return { type: 'floor', head: decodeHead(frame, parts, peer), kept: frame.kept, shown: frame.shown };
  }
}

function decodeBatch(header: BatchHeader, parts: readonly Uint8Array[], peer: PeerId): Batch {
  return { from: header.from, records: parts.slice(2), head: decodeHead(header, parts, peer) };
}

function decodeHead(header: BatchHeader | FloorHeader, parts: readonly Uint8Array[], peer: PeerId): SignedHead {
  const [signature, hash] = parts;
  if (signature?.length !== SIGNATURE_BYTES || hash?.length !== HASH_BYTES) {
    throw new MeshError('frame-malformed', { peer, problem: 'the head has no signature or no hash' });
  }
  const { origin, epoch, length } = header;
  // Copied, because a head is kept until its log grows, and a view would keep its whole frame of up to 1 MiB in memory.
  return { origin, epoch, length, hash: Uint8Array.from(hash), signature: Uint8Array.from(signature) };
}
