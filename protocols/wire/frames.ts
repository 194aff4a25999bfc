import type * as z from 'zod';
import { createParser } from '../compiled-parser.ts';
import { errorMessage, MeshError } from '../errors.ts';
import { LIMITS, OLDEST_WIRE_VERSION, WIRE_VERSION } from '../names.ts';

/**
 * A frame has a JSON header, for people and programs, and binary parts that are never re-encoded (records, signatures).
 *
 *     u8 version | u32 header length | u32 number of parts | u32 length of each part | header (UTF-8 JSON) | parts
 *
 * All integers are big-endian. The stream puts a length before each frame; a frame is at most `LIMITS.frameBytes`.
 */
export interface Frame {
  readonly version: number;
  readonly header: unknown;
  readonly parts: readonly Uint8Array[];
}

const FIXED_BYTES = 9;
const MAX_PARTS = LIMITS.groupRecords + 8;

export function encodeFrame(header: unknown, parts: readonly Uint8Array[] = []): Uint8Array {
  const head = JSON.stringify(header);
  const headLength = Buffer.byteLength(head);
  const tableLength = FIXED_BYTES + 4 * parts.length;
  const frame = Buffer.allocUnsafe(parts.reduce((sum, part) => sum + part.length, tableLength + headLength));
  frame.writeUInt8(WIRE_VERSION, 0);
  frame.writeUInt32BE(headLength, 1);
  frame.writeUInt32BE(parts.length, 5);
  frame.write(head, tableLength);
  let offset = tableLength + headLength;
  for (const [i, part] of parts.entries()) {
    frame.writeUInt32BE(part.length, FIXED_BYTES + 4 * i);
    frame.set(part, offset);
    offset += part.length;
  }
  return frame;
}

/** @throws MeshError `version-unknown` if this node does not support the sender's version, else `frame-malformed` */
export function decodeFrame(bytes: Uint8Array, peer: string): Frame {
  const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  const malformed = (problem: string) => new MeshError('frame-malformed', { peer, problem });
  if (buffer.length < FIXED_BYTES) throw malformed('the frame is too short');
  if (buffer.length > LIMITS.frameBytes) throw malformed('the frame exceeds the size limit');
  const version = buffer.readUInt8(0);
  if (version < OLDEST_WIRE_VERSION || version > WIRE_VERSION) {
    throw new MeshError('version-unknown', { version, oldest: OLDEST_WIRE_VERSION, newest: WIRE_VERSION });
  }
  const headerLength = buffer.readUInt32BE(1);
  const count = buffer.readUInt32BE(5);
  if (count > MAX_PARTS) throw malformed(`the frame has too many parts (${count})`);
  const start = FIXED_BYTES + 4 * count;
  if (buffer.length < start + headerLength) throw malformed('the header is truncated');
  const parts: Uint8Array[] = [];
  let offset = start + headerLength;
  for (let i = 0; i < count; i++) {
    const length = buffer.readUInt32BE(FIXED_BYTES + 4 * i);
    if (buffer.length < offset + length) throw malformed('a part is truncated');
    parts.push(buffer.subarray(offset, offset + length));
    offset += length;
  }
  if (offset !== buffer.length) throw malformed('trailing bytes after the last part');
  return { version, header: parseHeader(buffer.subarray(start, start + headerLength), malformed), parts };
}

/** @throws MeshError `frame-malformed`, `version-unknown` */
export type FrameDecoder<T> = (bytes: Uint8Array, peer: string) => T;

/** The decoder reads a frame without binary parts, and validates its header. */
export function createFrameDecoder<T extends z.ZodType>(schema: T): FrameDecoder<z.output<T>> {
  const parse = createParser(schema);
  return (bytes, peer) => {
    const parsed = parse(decodeFrame(bytes, peer).header);
    if (parsed.success) return parsed.data;
    throw new MeshError('frame-malformed', { peer, problem: parsed.problem });
  };
}

function parseHeader(bytes: Buffer, malformed: (problem: string) => MeshError): unknown {
  try {
    return JSON.parse(bytes.toString('utf8'));
  } catch (error) {
    throw malformed(`the header is not JSON: ${errorMessage(error)}`);
  }
}
