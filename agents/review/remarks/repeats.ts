import { isAtLeast } from '#protocols/events/event-constants.ts';
import { computeDigest } from '#protocols/ids.ts';
import { type Answer, type Finding, isTestSuggestion } from '#protocols/work/result.ts';
import type { ReadFile } from '../../repository/file-reader.ts';
import { isWorse } from '../dismissals/dismissed.ts';
import { type EarlierRemark, isOwnOpen } from './earlier-remarks.ts';
import { createLineMapper } from './follow-line.ts';
import { isSameProblem, normalizeText } from './same-problem.ts';

export interface RepeatsOptions {
  /** Commit that the answer is about. */
  readonly head: string;
  readonly earlier: readonly EarlierRemark[];
}

/** Index of a finding in its answer → id of a remark. */
type RemarkIds = Readonly<Record<string, string>>;

/**
 * Returns the findings that repeat an earlier remark: the same problem on the same line. Lines that moved and files
 * that were renamed are followed. Findings without a line are compared by their titles.
 */
export async function findRepeats(
  { findings, settled = [] }: Pick<Answer, 'findings' | 'settled'>,
  { head, earlier }: RepeatsOptions,
  read: ReadFile,
): Promise<RemarkIds> {
  // A fixed problem that comes back is a new remark.
  const known = earlier.filter(({ id, state }) => state !== 'settled' && !settled.includes(id));
  const repeats: Record<string, string> = {};
  for (const [i, finding] of findings.entries()) {
    // One line may have several remarks that read alike.
    const isNamesake = ({ title }: EarlierRemark) => Number(normalizeText(title) === normalizeText(finding.title));
    for (const each of known.toSorted((a, b) => isNamesake(b) - isNamesake(a))) {
      if (!(await isRepeatOf(finding, each, head, read))) continue;
      repeats[i] = each.id;
      break;
    }
  }
  return repeats;
}

/**
 * Returns the ids of the remarks that a complete review by a service or a partner has fixed. Both get the whole change
 * and no earlier remark, so their own finding is fixed if they do not repeat it.
 */
export async function listFixed(answer: Answer, { head, earlier }: RepeatsOptions, read: ReadFile): Promise<string[]> {
  const own = earlier.filter((each) => isOwnOpen(each) && !each.isAdopted);
  const repeated = Object.values(await findRepeats(answer, { head, earlier: own }, read));
  // The least severe findings of a long answer are omitted first.
  const mayBeOmitted = ({ severity }: EarlierRemark) =>
    answer.omitted !== undefined && answer.findings.every((finding) => isAtLeast(finding.severity, severity));
  return own.filter((each) => !repeated.includes(each.id) && !mayBeOmitted(each)).map(({ id }) => id);
}

/**
 * Returns ids for findings with a line, so that two problems on one line are two remarks. Never reuses an earlier id.
 */
export function assignRemarkIds({ findings }: Pick<Answer, 'findings'>, { head, earlier }: RepeatsOptions): RemarkIds {
  const taken = new Set(earlier.map(({ id }) => id));
  const makeUnique = (id: string): string => (taken.has(id) ? makeUnique(computeDigest([id], 6)) : id);
  const ids = findings.flatMap(({ where = '', line, title }, i) =>
    where === '' || line === undefined
      ? []
      : [[i, makeUnique(computeDigest([head, where, `${line}`, normalizeText(title)], 6))]],
  );
  return Object.fromEntries(ids);
}

async function isRepeatOf(finding: Finding, earlier: EarlierRemark, head: string, read: ReadFile): Promise<boolean> {
  const { where = '', line, title } = finding;
  const { path = '', pathNow = path } = earlier;
  if (pathNow !== where) return false;
  // People have not dismissed what they did not know.
  const weight = { severity: finding.severity, isWish: isTestSuggestion(finding) || undefined };
  if (earlier.state === 'closed' && isWorse(weight, earlier)) return false;
  if (line === undefined || earlier.line === undefined) {
    return line === earlier.line && earlier.isOwn && normalizeText(title) === normalizeText(earlier.title);
  }
  if (!isSameProblem(finding, earlier)) return false;
  const mapping = await mapRemarkLine(head, { head: earlier.head, path, pathNow, line: earlier.line }, read);
  return mapping !== undefined && mapping.from <= line && line <= mapping.to;
}

/** Returns the line of a remark at another commit. If a file cannot be read any more, its lines count as unchanged. */
export async function mapRemarkLine(
  head: string,
  remark: { readonly head: string; readonly path: string; readonly pathNow?: string; readonly line: number },
  read: ReadFile,
) {
  const { path, pathNow = path, line } = remark;
  const unchanged = { from: line, to: line, isSame: true };
  if (remark.head === head) return unchanged;
  const [before, after] = [await read({ path, ref: remark.head }), await read({ path: pathNow, ref: head })];
  return before === undefined || after === undefined ? unchanged : createLineMapper(before, after)(line);
}
