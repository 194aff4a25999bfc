import type { FollowRemark } from '../../review/publishing/change-lines.ts';
import type { Remark } from '../../review/remarks/remarks.ts';
import type { Claim } from '../state.ts';

/** Locates a remark at the head. Its suggestion is tried only at the commit for which it was written. */
export async function toClaim(remark: Remark, head: string, follow: FollowRemark): Promise<Claim> {
  const { id, title, detail, path = '', line, fix } = remark;
  if (line === undefined) return { id, title, detail, path };
  const moved = await follow(head, { head: remark.head, path, line });
  const suggestion = fix !== undefined && remark.head === head ? { line, ...fix } : undefined;
  return { id, title, detail, path, line: moved?.from, suggestion };
}
