import { omitUndefined } from '#lib/omit-undefined.ts';
import { SHARED_DIFF_LIMITS, type SharedDiff } from '#protocols/orgs/shared-diff.ts';
import type { Incomplete } from '#protocols/work/result.ts';
import { jsonByteLength } from '../../policy/fit-answer.ts';
import type { ChangedFile, Listing } from '../../ports/forge/forge.ts';
import { classifyGenerated, rankFiles } from '../../text/diff/rank.ts';
import type { Redact } from '../../text/secrets/redact.ts';

type SharedFile = SharedDiff['files'][number];

export interface PackedDiff {
  readonly diff: SharedDiff;
  /** Set if the diff is missing lines that a review must read. */
  readonly gap?: Incomplete;
}

/** Fraction of the size limit that the file list may use. */
const LIST_SHARE = 0.25;
const MAX_UNREAD_PATHS = 10;

/**
 * Masks a change and fits it into `maxBytes` of JSON: whole files, the most relevant first. The others are listed by
 * name, so that the partner's model and its approver know of them.
 */
export function packDiff({ items, cut }: Listing<ChangedFile>, maxBytes: number, redact: Redact): PackedDiff {
  const ranked = rankFiles(items);
  const files: SharedFile[] = [];
  let used = jsonByteLength({ files, isCut: false });
  for (const file of ranked.slice(0, SHARED_DIFF_LIMITS.files)) {
    const entry = toEntry(file, redact);
    if (used + jsonByteLength(entry) + 1 > maxBytes * LIST_SHARE) break;
    used += jsonByteLength(entry) + 1;
    files.push(entry);
  }
  for (const [index, { isOmitted: _, ...entry }] of files.entries()) {
    const file = ranked[index];
    if (file?.patch === undefined || !needsReading(file) || file.patch.length > maxBytes - used) continue;
    const whole = { ...entry, patch: redact(file.patch) };
    const added = jsonByteLength(whole) - jsonByteLength(files[index]);
    if (used + added > maxBytes) continue;
    used += added;
    files[index] = whole;
  }
  const unread = ranked.filter((file, i) => needsReading(file) && (i >= files.length || files[i]?.isOmitted === true));
  const diff = { files, isCut: cut || files.length < ranked.length };
  if (unread.length === 0 && !cut) return { diff };
  const of = ranked.filter(needsReading).length;
  const paths = unread.slice(0, MAX_UNREAD_PATHS).map(({ path }) => path.slice(0, 300));
  const state = unread.length === of ? 'not-done' : 'partial';
  const cause = unread.some(({ patch }) => patch !== undefined) ? 'shared-size' : 'diff';
  return { diff, gap: { state, cause, unread: { files: unread.length, of, paths } } };
}

function needsReading({ path, isBinary }: ChangedFile): boolean {
  return isBinary !== true && classifyGenerated(path) === undefined;
}

/** Returns a file without its patch. */
function toEntry(file: ChangedFile, redact: Redact): SharedFile {
  const { path, previousPath, status, additions, deletions, patch, isBinary, isOmitted } = file;
  const hasLines = patch !== undefined || isOmitted === true || additions + deletions > 0;
  return {
    path: redact(path),
    ...(previousPath !== undefined && { previousPath: redact(previousPath) }),
    status,
    ...omitUndefined({ mode: file.mode, previousMode: file.previousMode }),
    additions,
    deletions,
    isBinary,
    ...(hasLines && { isOmitted: true as const }),
  };
}
