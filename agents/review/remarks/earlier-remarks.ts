import * as z from 'zod';
import { SEVERITIES } from '#protocols/events/event-constants.ts';
import type { Finding } from '#protocols/work/result.ts';
import type { ReviewThread } from '#roles/ports/forge/review-threads.ts';
import { withCurrentTitle } from '../../runtime/rules/legacy.ts';
import { hasId, type Remark } from './remarks.ts';

/**
 * An earlier remark, as a reviewer sees it. `settled`: fixed by new commits. `closed`: dismissed by a person.
 * `open`: neither.
 */
export const EarlierRemarkSchema = z
  .object({
    id: z.string(),
    head: z.string(),
    path: z.string().optional(),
    /** Set if the file was renamed since. */
    pathNow: z.string().optional(),
    line: z.int().positive().optional(),
    severity: z.enum(SEVERITIES),
    title: z.string(),
    detail: z.string(),
    state: z.enum(['open', 'closed', 'settled']),
    /** Whether the same general made the remark. A failed check belongs to none. */
    isOwn: z.boolean(),
    /** Set if a partner made the remark, and the general only judges whether it is fixed. `isOwn` is then true. */
    isAdopted: z.literal(true).optional(),
    isByRules: z.boolean(),
    /** Set if it should block a merge. */
    isGrave: z.literal(true).optional(),
    /** Set for a suggested test. */
    isWish: z.literal(true).optional(),
    /** Set if people replied. */
    isAnswered: z.literal(true).optional(),
    /** Set if the pull request no longer changes its file, which settles it. */
    isReverted: z.literal(true).optional(),
  })
  // compat: 0.2.0 may have checkpointed the review that this node resumes.
  .overwrite(withCurrentTitle);
export type EarlierRemark = z.infer<typeof EarlierRemarkSchema>;

const MAX_DETAIL_CHARS = 500;
/** Maximum number of remarks that a reviewer gets. */
const MAX_EARLIER_REMARKS = 100;

/**
 * Omits rejected remarks: they were never published, and a later commit may make them true.
 * @param adopted the generals of partners whose remarks this general judges too
 */
export function toEarlierRemarks(
  remarks: readonly Remark[],
  threads: readonly ReviewThread[],
  general: string,
  adopted: readonly string[] = [],
): EarlierRemark[] {
  const known = remarks.filter(({ isRejected }) => !isRejected);
  const all = known.map((remark): EarlierRemark => {
    const { id, head, path, line, severity, title, detail, isByRules, isBlocking, by } = remark;
    const thread = threads.find((each) => hasId(remark, each.remark));
    const isAdopted = !by.includes(general) && by.some((each) => adopted.includes(each));
    return {
      id,
      head,
      severity,
      title,
      detail: detail.slice(0, MAX_DETAIL_CHARS),
      isByRules,
      // Anybody may settle a remark whose author is no longer known.
      isOwn: by.includes(general) || by.length === 0 || isAdopted,
      ...(isAdopted && { isAdopted }),
      path,
      line,
      ...(isBlocking && { isGrave: isBlocking }),
      ...(remark.isWish && { isWish: true }),
      ...(thread?.isAnswered === true && { isAnswered: true }),
      state: deriveState(remark),
    };
  });
  const kept = new Set(all.toSorted((a, b) => retentionRank(a) - retentionRank(b)).slice(-MAX_EARLIER_REMARKS));
  return all.filter((each) => kept.has(each));
}

function deriveState({ isSettled, dismissal }: Remark): EarlierRemark['state'] {
  if (dismissal !== undefined) return 'closed';
  return isSettled ? 'settled' : 'open';
}

/** A general's own open remarks decide its check, so they are dropped last. Ties keep the newest. */
function retentionRank(earlier: EarlierRemark): number {
  return isOwnOpen(earlier) ? 1 + SEVERITIES.indexOf(earlier.severity) : 0;
}

export function isOwnOpen({ isOwn, state }: EarlierRemark): boolean {
  return isOwn && state === 'open';
}

type FindingField = 'severity' | 'title' | 'detail' | 'path' | 'pathNow' | 'line' | 'isWish';

/** Turns an earlier remark into a finding, for a check that covers everything still open. */
export function toFinding(remark: Pick<EarlierRemark, FindingField>): Finding {
  const { severity, title, detail, path, pathNow = path, line, isWish } = remark;
  return {
    severity,
    title,
    detail,
    where: pathNow,
    line,
    ...(isWish && { kind: 'test' }),
  };
}
