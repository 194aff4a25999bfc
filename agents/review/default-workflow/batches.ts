import * as z from 'zod';
import { omitUndefined } from '#lib/omit-undefined.ts';
import { SEVERITIES } from '#protocols/events/event-constants.ts';
import type { IncompleteCause } from '#protocols/work/incomplete.ts';
import { type Answer, AnswerSchema, type Incomplete, ROLLOUTS } from '#protocols/work/result.ts';
import { fitAnswer, rankFinding } from '#roles/policy/fit-answer.ts';
import { locateFinding } from '../../repository/diff/locate.ts';
import { CursorSchema, type DiffPage, listUnreadFiles } from '../../repository/diff/pages.ts';
import type { ReviewScope } from '../../repository/diff/scope.ts';
import { describeGap, type SessionBaseline } from '../baseline.ts';
import type { EarlierRemark } from '../remarks/earlier-remarks.ts';

/** Limits of one review: about 40 000 changed lines, and enough batches for a model with a small context window. */
export const MAX_REVIEW_BYTES = 2_000_000;
export const MAX_BATCHES = 200;

/** The answered batches of a diff. Each batch is one conversation, with its page of the diff in the first prompt. */
export const BatchesSchema = z.object({
  count: z.int().positive(),
  bytes: z.int().nonnegative(),
  cursor: CursorSchema,
  /** Their answers, merged. */
  answer: AnswerSchema,
  model: z.string(),
  /** Earlier remarks that remained open after the batch with their file. */
  leftOpen: z.array(z.string()),
  /** Why an automation could not read all that it needed besides the diff. */
  unchecked: z.string().optional(),
});
export type Batches = z.infer<typeof BatchesSchema>;

export interface AnsweredBatch {
  readonly scope: ReviewScope;
  /** The page in the prompt that was answered. */
  readonly page: DiffPage;
  /** The paths of the code outside the diff that the model was shown. */
  readonly seen: readonly string[];
  readonly answer: Answer;
  readonly model: string;
  readonly unchecked?: string;
}

export function withBatch(
  before: Batches | undefined,
  batch: AnsweredBatch,
  earlier: readonly EarlierRemark[],
): Batches {
  const { scope, page, model } = batch;
  const known = [...batch.seen, ...earlier.map(pathOf)];
  const findings = batch.answer.findings.map((each) => locateFinding(each, scope.change, known));
  const answer = { ...batch.answer, findings };
  const leftOpen = earlier.filter((each) => page.paths.includes(pathOf(each)) && !answer.settled?.includes(each.id));
  return {
    count: (before?.count ?? 0) + 1,
    bytes: (before?.bytes ?? 0) + Buffer.byteLength(page.text),
    cursor: page.cursor,
    answer: fitAnswer(before === undefined ? answer : mergeAnswers(before.answer, answer)),
    model,
    leftOpen: [...new Set([...(before?.leftOpen ?? []), ...leftOpen.map(({ id }) => id)])],
    ...omitUndefined({ unchecked: before?.unchecked ?? batch.unchecked }),
  };
}

/** Merges the answers of all batches. Only batches that contain a remark's file can settle it. */
export function buildFinalAnswer(
  { answer, leftOpen, cursor }: Batches,
  scope: ReviewScope | undefined,
  earlier: readonly EarlierRemark[],
) {
  const unread = new Set(listUnreadFiles(scope?.files ?? [], cursor).map(({ path }) => path));
  const isJudged = (each: EarlierRemark) =>
    scope !== undefined && !leftOpen.includes(each.id) && !unread.has(pathOf(each));
  const settled = answer.settled?.filter((id) => earlier.some((each) => each.id === id && isJudged(each)));
  return { ...answer, ...(settled && { settled }) };
}

/**
 * Returns what a review did not cover; undefined if every relevant line was in an answered prompt.
 * @param scope undefined if the forge refused the diff
 * @param cause why the review stopped before the end of the diff
 */
export function assessCompleteness(
  scope: ReviewScope | undefined,
  { cursor, unchecked }: Batches,
  cause?: IncompleteCause,
  baseline?: SessionBaseline,
): Incomplete | undefined {
  if (scope === undefined) return { state: 'partial', cause: cause ?? 'diff' };
  const gap = describeGap(scope, cursor, baseline);
  if (gap !== undefined) return { ...gap, cause: cause ?? gap.cause };
  return unchecked === undefined ? undefined : { state: 'partial', cause: 'unchecked', problem: unchecked };
}

function pathOf({ path = '', pathNow = path }: EarlierRemark): string {
  return pathNow;
}

/**
 * Confidence and data are those of the batch with the most severe finding, which determines the check result. So is the
 * summary, unless the other batch is more cautious about the rollout.
 */
function mergeAnswers(a: Answer, b: Answer): Answer {
  const union = (lists: readonly (readonly string[] | undefined)[]) => [
    ...new Set(lists.flatMap((list) => list ?? [])),
  ];
  const addsAdvice = a.recommendations.length === 0 && b.recommendations.length > 0;
  const isWeightier = computeWeight(b) === computeWeight(a) ? addsAdvice : computeWeight(b) > computeWeight(a);
  const [first, second] = isWeightier ? [b, a] : [a, b];
  const lead = rankCaution(second) > rankCaution(first) ? second : first;
  const omitted = (a.omitted ?? 0) + (b.omitted ?? 0);
  return {
    ...first,
    summary: lead.summary,
    rollout: lead.rollout,
    findings: [...a.findings, ...b.findings],
    recommendations: union([lead.recommendations, first.recommendations, second.recommendations]),
    ...((a.labels ?? b.labels) && { labels: union([first.labels, second.labels]) }),
    ...((a.settled ?? b.settled) && { settled: union([a.settled, b.settled]) }),
    ...(omitted > 0 && { omitted }),
  };
}

function rankCaution({ rollout = 'ship' }: Answer): number {
  return ROLLOUTS.indexOf(rollout);
}

/**
 * Of two answers with serious findings the more confident one wins, so that doubt in one batch does not lift a block.
 */
function computeWeight({ findings, confidence }: Answer): number {
  const worst = Math.max(Number.NEGATIVE_INFINITY, ...findings.map(rankFinding));
  const high = SEVERITIES.indexOf('high');
  return worst >= high ? high + confidence : worst;
}
