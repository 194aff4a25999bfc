import type { FileHandle } from 'node:fs/promises';

/** Bytes that are read and verified at once, which blocks the event loop for about a millisecond. */
export const CHUNK_BYTES = 1024 * 1024;

/** Returns fewer bytes if the file ends before. */
export async function readAt(file: FileHandle, position: number, length: number): Promise<Buffer> {
  const { buffer, bytesRead } = await file.read(Buffer.allocUnsafe(length), 0, length, position);
  return buffer.subarray(0, bytesRead);
}
