import * as z from 'zod';
import { type Placement, PlacementSchema } from '#agents/repository/diff/hunk-places.ts';
import { deriveRemarkId, isFact, isOpenRemark, listIds } from '#agents/review/remarks/remarks.ts';
import { SEVERITIES } from '#protocols/events/event-constants.ts';
import { type Proof, ProofSchema } from '#protocols/work/proof.ts';
import { type Finding, type Result, ResultSchema } from '#protocols/work/result.ts';
import { JudgementSchema } from '#protocols/work/verdicts.ts';
import type { ForgePullRequest } from '#roles/ports/forge/forge.ts';
import type { CollectedFindings } from '../findings.ts';
import {
  anchorLines,
  type ChangeAtHead,
  type CitedLine,
  followLines,
  LineAnchorsSchema,
  type MoveLine,
} from './moved-lines.ts';

/** What the models decided about a change. Merging, dismissals and publishing are repeated from it. */
export const SavedReviewSchema = z.object({
  /** The commit that the models read. Absent for uncommitted changes. */
  head: z.string().optional(),
  results: z.array(ResultSchema),
  judgements: z.array(JudgementSchema),
  proofs: z.array(ProofSchema),
  contextLimits: z.array(z.string()).readonly(),
  anchors: LineAnchorsSchema,
  places: z.array(PlacementSchema),
  /** Every remark at the time, including those that the pull request already had. */
  remarks: z.array(
    z.object({
      ids: z.array(z.string()).readonly(),
      severity: z.enum(SEVERITIES),
      isOpen: z.boolean(),
      /** The pull request had it, so the reviewers were instructed not to report it again. */
      isCarried: z.boolean(),
      /** A defect that was too minor for the check of findings. */
      isUnverified: z.boolean(),
    }),
  ),
});
export type SavedReview = z.infer<typeof SavedReviewSchema>;

export interface FinishedReview extends Pick<CollectedFindings, 'all' | 'recorded'> {
  readonly head: string | undefined;
  readonly results: readonly Result[];
  readonly contextLimits: readonly string[];
}

export async function toSavedReview(
  review: FinishedReview,
  change: ChangeAtHead,
  places: readonly Placement[],
): Promise<SavedReview> {
  const { head, all, recorded, contextLimits } = review;
  const results = review.results.map(withRemarkIds);
  const judgements = recorded.judgements.filter(({ remarks, unchecked }) => remarks.length > 0 && !unchecked);
  const skipped = judgements.flatMap(({ remarks, isSkipped }) => (isSkipped ? remarks : []));
  const remarks = all.map((remark) => ({
    ids: listIds(remark),
    severity: remark.severity,
    isOpen: isOpenRemark(remark),
    isCarried: remark.isRestored === true && !remark.isSettled,
    isUnverified: isOpenRemark(remark) && !remark.isWish && !isFact(remark) && skipped.includes(remark.id),
  }));
  // A proof that could not be run is tried again.
  const proofs = recorded.proofs.filter(({ result }) => result !== 'not-run');
  return SavedReviewSchema.parse({
    head,
    results,
    judgements,
    proofs: proofs.map((proof) => ({ ...proof, usage: undefined })),
    contextLimits,
    anchors: await anchorLines(results.flatMap(listCitedLines), change),
    places,
    remarks,
  });
}

/** Some ids are derived from the commit, and must stay the same at the next one. */
function withRemarkIds(result: Result): Result {
  const { general, answer, review: note } = result;
  if (note === undefined) return result;
  const ids = answer.findings.map((finding, i) => [i, deriveRemarkId(finding, { general, note })]);
  return { ...result, review: { ...note, repeats: { ...Object.fromEntries(ids), ...note.repeats }, shown: undefined } };
}

function listCitedLines({ answer }: Result): readonly CitedLine[] {
  return answer.findings.flatMap(({ where: path, line, endLine = line }) =>
    path && line && endLine ? [...new Set([line, endLine])].map((each) => ({ path, line: each })) : [],
  );
}

/** Returns the review as if it were about this head. Undefined if the code of a finding has changed. */
export async function moveToHead(
  saved: SavedReview,
  { base, head }: ForgePullRequest,
  change: ChangeAtHead,
): Promise<SavedReview | undefined> {
  const moveLine = await followLines(saved.anchors, change);
  const offsets = new Map<string, number>();
  const results: Result[] = [];
  for (const { answer, review, ...result } of saved.results) {
    const findings: Finding[] = [];
    for (const [i, finding] of answer.findings.entries()) {
      const { where: path, line, endLine } = finding;
      const offset = path && line ? measureOffset(moveLine, { path, line }, endLine) : 0;
      if (offset === undefined) return undefined;
      offsets.set(review?.repeats?.[i] ?? '', offset);
      findings.push({ ...finding, line: line && line + offset, endLine: endLine && endLine + offset });
    }
    const note = review && { ...review, head: head.sha, base: { ref: base.ref, sha: base.sha } };
    results.push({ ...result, answer: { ...answer, findings }, review: note });
  }
  return { ...saved, results, proofs: saved.proofs.map((each) => moveProof(each, offsets.get(each.remark) ?? 0)) };
}

/** Undefined unless the range has moved as a whole. */
function measureOffset(moveLine: MoveLine, { path, line }: CitedLine, endLine = line): number | undefined {
  const [first, last] = [moveLine({ path, line }), moveLine({ path, line: endLine })];
  return first !== undefined && last === first + endLine - line ? first - line : undefined;
}

/** A proof keeps naming the commit at which its test ran. */
function moveProof(proof: Proof, offset: number): Proof {
  const { passedWith: fix } = proof;
  if (fix?.kind !== 'suggestion') return proof;
  return { ...proof, passedWith: { ...fix, line: fix.line + offset, endLine: fix.endLine + offset } };
}
