import { digestOf } from '../../../protocols/ids.ts';
import type { Answer, Finding } from '../../../protocols/result.ts';
import type { Earlier } from './earlier.ts';
import { lineFollower } from './follow-line.ts';
import { isSameProblem, normalised } from './same-problem.ts';

/** Reads a file at a commit; undefined if that is not possible. */
export type ReadFile = (at: { readonly path: string; readonly ref: string }) => Promise<string | undefined>;

export interface RepeatsOptions {
  /** Commit that the answer is about. */
  readonly head: string;
  readonly earlier: readonly Earlier[];
}

/** Index of a finding in its answer → id of a remark. */
type RemarkIds = Readonly<Record<string, string>>;

/**
 * Returns the findings that repeat an earlier remark: the same problem on the same line. Lines that moved and files
 * that were renamed are followed. Findings without a line are compared by their titles.
 */
export async function repeatsOf(
  { findings, settled = [] }: Pick<Answer, 'findings' | 'settled'>,
  { head, earlier }: RepeatsOptions,
  read: ReadFile,
): Promise<RemarkIds> {
  // A fixed problem that comes back is a new remark.
  const known = earlier.filter(({ id, state }) => state !== 'settled' && !settled.includes(id));
  const repeats: Record<string, string> = {};
  for (const [i, finding] of findings.entries()) {
    for (const each of known) {
      if (!(await isSame(finding, each, head, read))) continue;
      repeats[i] = each.id;
      break;
    }
  }
  return repeats;
}

/** Returns ids for findings on lines, so that two problems on one line are two remarks. None is that of an earlier remark. */
export function newIdsOf({ findings }: Pick<Answer, 'findings'>, { head, earlier }: RepeatsOptions): RemarkIds {
  const taken = new Set(earlier.map(({ id }) => id));
  const unused = (id: string): string => (taken.has(id) ? unused(digestOf([id], 6)) : id);
  const ids = findings.flatMap(({ where = '', line, title }, i) =>
    where === '' || line === undefined ? [] : [[i, unused(digestOf([head, where, `${line}`, normalised(title)], 6))]],
  );
  return Object.fromEntries(ids);
}

async function isSame(finding: Finding, earlier: Earlier, head: string, read: ReadFile): Promise<boolean> {
  const { where = '', line, title } = finding;
  const { path = '', pathNow = path } = earlier;
  if (pathNow !== where) return false;
  if (line === undefined || earlier.line === undefined) {
    return line === earlier.line && earlier.isOwn && normalised(title) === normalised(earlier.title);
  }
  if (!isSameProblem(finding, earlier)) return false;
  const place = await placeAt(head, { head: earlier.head, path, pathNow, line: earlier.line }, read);
  return place !== undefined && place.from <= line && line <= place.to;
}

/** Returns the line of a remark at another commit. If a file cannot be read any more, its lines count as unchanged. */
export async function placeAt(
  head: string,
  remark: { readonly head: string; readonly path: string; readonly pathNow?: string; readonly line: number },
  read: ReadFile,
) {
  const { path, pathNow = path, line } = remark;
  const there = { from: line, to: line, isSame: true };
  if (remark.head === head) return there;
  const [before, after] = [await read({ path, ref: remark.head }), await read({ path: pathNow, ref: head })];
  return before === undefined || after === undefined ? there : lineFollower(before, after)(line);
}
