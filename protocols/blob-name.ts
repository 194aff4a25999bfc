import { hash } from 'node:crypto';
import type { BlobName } from './blob.ts';

/** Returns the sha256 of the bytes. */
export function computeBlobName(bytes: Uint8Array): BlobName {
  return hash('sha256', bytes) as BlobName;
}
