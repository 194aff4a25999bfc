import { createHash } from 'node:crypto';
import type { LfsObject } from '../../daemon/adapters/git/origin/origin.ts';

export const LFS_ATTRIBUTES = '*.dat filter=lfs diff=lfs merge=lfs -text\n';

export function toLfsObject(content: string): LfsObject {
  return { oid: createHash('sha256').update(content).digest('hex'), size: Buffer.byteLength(content) };
}

/** Returns what git-lfs commits in place of this content. */
export function toLfsPointer(content: string): string {
  const { oid, size } = toLfsObject(content);
  return `version https://git-lfs.github.com/spec/v1\noid sha256:${oid}\nsize ${size}\n`;
}
