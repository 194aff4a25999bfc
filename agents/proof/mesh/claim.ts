import type { ReadFile } from '../../repository/file-reader.ts';
import type { Remark } from '../../review/remarks/remarks.ts';
import { mapRemarkLine } from '../../review/remarks/repeats.ts';
import type { Claim } from '../state.ts';

/** Locates a remark at the head. Its suggestion is tried only at the commit for which it was written. */
export async function toClaim(remark: Remark, head: string, read: ReadFile): Promise<Claim> {
  const { id, title, detail, path = '', line, fix } = remark;
  if (line === undefined) return { id, title, detail, path };
  const moved = await mapRemarkLine(head, { head: remark.head, path, line }, read);
  const suggestion = fix !== undefined && remark.head === head ? { line, ...fix } : undefined;
  return { id, title, detail, path, line: moved?.from, suggestion };
}
