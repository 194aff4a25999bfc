import { MeshError } from '#protocols/errors.ts';
import { isAtLeast } from '#protocols/events/event-constants.ts';
import type { Answer } from '#protocols/work/result.ts';
import { isUnavailable } from '#roles/policy/failure.ts';
import { fitAnswer } from '#roles/policy/fit-answer.ts';
import { type StepContext, shouldReadDiff } from '../../context/task/step-context.ts';
import { createFileReader } from '../../repository/file-reader.ts';
import { askService } from '../../services/ask-service.ts';
import { type EarlierRemark, isOwnOpen } from '../remarks/earlier-remarks.ts';
import { findRepeats } from '../remarks/repeats.ts';
import type { ReviewSession } from '../reviewing.ts';
import { loadChanges, type ThinkResult } from './analyse.ts';
import { markCheckPending } from './publish.ts';
import { judgeRelevance } from './relevance.ts';
import type { AnalysisState } from './state.ts';
import { NO_DIFF } from './unread-diff.ts';

/**
 * Asks the general's service in place of a model.
 * @throws MeshError `endpoint-missing`, or the error of the service: the task then waits, or is retried (W4)
 */
export async function analyseWithService(before: AnalysisState, name: string, step: StepContext): Promise<ThinkResult> {
  const { task, parts } = step;
  const endpoint = parts.findEndpoint?.(name, task.general.name);
  if (endpoint === undefined) throw new MeshError('endpoint-missing', { endpoint: name, general: task.general.name });
  const { reviewing, remote } = before;
  const { change, skipped } = await judgeChange(before, step);
  if (skipped !== undefined) return { transcript: before, analysis: skipped };
  const gap = change === undefined && shouldReadDiff(step, before) ? NO_DIFF : undefined;
  const transcript = { ...before, turns: 1 };
  try {
    const reply = await askService(
      { change, gap, remote, isReview: reviewing !== undefined },
      { name, endpoint, step },
    );
    if ('remote' in reply) return { to: 'think', transcript: { ...transcript, remote: reply.remote } };
    const { answer, incomplete } = reply.analysis;
    const settled = reviewing && incomplete === undefined ? await listFixed(answer, reviewing, step) : [];
    return {
      transcript,
      analysis: { ...reply.analysis, answer: settled.length === 0 ? answer : fitAnswer({ ...answer, settled }) },
    };
  } catch (error) {
    if (isUnavailable(error) && !task.signal.aborted) await markCheckPending(reviewing, step);
    throw error;
  }
}

/** Returns the change for a service, and the result of a general that the change does not concern. */
export async function judgeChange(before: AnalysisState, step: StepContext) {
  // A service keeps no earlier review, so it always gets the whole change.
  const reviewing = before.reviewing && { ...before.reviewing, since: undefined };
  const { scope, unreviewed, judged } = await loadChanges({ ...before, reviewing }, step);
  const { skipped } = judged ? await judgeRelevance(judged, before, step) : {};
  return { change: scope ?? unreviewed, skipped };
}

/** A service always gets the whole change, so an earlier finding that it does not repeat is fixed. */
async function listFixed(answer: Answer, reviewing: ReviewSession, { toolContext }: StepContext): Promise<string[]> {
  const earlier = reviewing.earlier.filter(isOwnOpen);
  const repeats = await findRepeats(answer, { head: reviewing.head, earlier }, createFileReader(toolContext));
  // The least severe findings of a long answer are omitted first.
  const mayBeOmitted = ({ severity }: EarlierRemark) =>
    answer.omitted !== undefined && answer.findings.every((finding) => isAtLeast(finding.severity, severity));
  return earlier.filter((each) => !Object.values(repeats).includes(each.id) && !mayBeOmitted(each)).map(({ id }) => id);
}
