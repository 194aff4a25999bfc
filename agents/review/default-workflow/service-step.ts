import { MeshError } from '#protocols/errors.ts';
import { isUnavailable } from '#roles/policy/failure.ts';
import { fitAnswer } from '#roles/policy/fit-answer.ts';
import { type StepContext, shouldReadDiff } from '../../context/task/step-context.ts';
import { createFileReader } from '../../repository/file-reader.ts';
import { askService } from '../../services/ask-service.ts';
import { NO_BASELINE } from '../baseline.ts';
import { listFixed } from '../remarks/repeats.ts';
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
    const read = createFileReader(step.toolContext);
    const settled = reviewing && incomplete === undefined ? await listFixed(answer, reviewing, read) : [];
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
  const reviewing = before.reviewing && { ...before.reviewing, ...NO_BASELINE };
  const { scope, unreviewed, judged } = await loadChanges({ ...before, reviewing }, step);
  const { skipped } = judged ? await judgeRelevance(judged, before, step) : {};
  return { change: scope ?? unreviewed, skipped };
}
