import type { ExplainView, TaskView } from '#protocols/api/operator.ts';
import { formatCause } from '#protocols/work/incomplete.ts';
import { hasSkippedFiles } from '#protocols/work/review-team.ts';
import type { Settings } from '../../../../node/config/config.ts';
import type { StepState } from './checklist.ts';

/**
 * An event is answered when all its work is complete and posted. Returns undefined if no general handles the event, or
 * if the answer belongs to another event.
 * @param hasOpenFindings whether the subject has open findings from any event
 */
export function checkAnswered(
  view: ExplainView,
  { comments, reviews }: Pick<Settings['effects'], 'comments' | 'reviews'>,
  hasOpenFindings: boolean,
): StepState | undefined {
  const { subject, waiting, settled } = view;
  const tasks = view.tasks.filter(({ supersededBy }) => supersededBy === undefined);
  if (settled !== undefined && tasks.length + waiting.length === 0) return undefined;
  const explain = `mindmesh explain ${view.eventId}`;
  const blocked = (...reasons: string[]) => ({ blockers: [...new Set(reasons), `Details: ${explain}`] });
  const problems = [...waiting.map(({ general, reason }) => `${general}: ${reason}`), ...tasks.flatMap(listProblems)];
  if (problems.length > 0) return blocked(...problems);
  if (settled === undefined) return blocked(`The generals are working on ${subject}.`);
  if (settled.outcome !== 'done') return blocked(`The work on ${subject} ended with the outcome "${settled.outcome}".`);

  const texts = [view, ...tasks]
    .flatMap(({ effects = [] }) => effects)
    .filter(({ kind }) => kind === 'review' || kind === 'comment');
  const dropped = (view.judgements ?? [])
    .flatMap(({ verdicts }) => verdicts)
    .filter(({ outcome }) => outcome !== 'wrong-fix');
  const hasFindings = tasks.flatMap(({ result }) => result?.answer.findings ?? []).length > dropped.length;
  const isPending = texts.length === 0 && hasFindings && (comments !== 'off' || reviews !== 'off');
  if (isPending || texts.some(({ doneAt }) => doneAt === undefined))
    return blocked(`The findings for ${subject} have not been posted yet.`);
  if (texts.length > 0) return { done: `Posted a response on ${subject}: ${texts[0]?.ref?.url ?? explain}` };
  const requested = tasks.flatMap(({ result }) => result?.requested ?? []).map(({ general }) => general);
  // The specialist reads in an event of its own, which has the answer.
  if (
    tasks.some(({ general, result }) => result && hasSkippedFiles(result, result.review) && requested.includes(general))
  )
    return blocked(`The generals are working on ${subject}.`);
  if (!hasFindings && (hasOpenFindings || (view.reviewedFor ?? []).length > 0)) return undefined;
  const leftOut = tasks.find(({ result }) => result?.leftOut)?.result?.leftOut;
  if (leftOut !== undefined) return blocked(`${subject} was skipped (${leftOut}). Open another pull request.`);
  return {
    done: `Processed ${subject} without posting a comment, because ${hasFindings ? 'comments and reviews are disabled' : 'there were no findings'}: ${explain}`,
  };
}

function listProblems({ result, dead, attempts, waitsFor, fix }: TaskView): string[] {
  if (result?.incomplete) return [`The work is incomplete, because ${formatCause(result.incomplete)}.`];
  if (result) return [];
  const problem =
    dead ?? attempts.at(-1)?.error ?? (waitsFor?.service && `The task is waiting for ${waitsFor.service}.`);
  return problem ? [problem, ...(fix === undefined ? [] : [fix])] : [];
}
