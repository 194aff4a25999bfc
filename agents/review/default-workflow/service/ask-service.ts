import { sleep } from '#lib/sleep.ts';
import { runWithTimeout } from '#lib/timeout.ts';
import { asMeshError, hasCode, MeshError } from '#protocols/errors.ts';
import { isUnavailable, shutdownError } from '#roles/policy/failure.ts';
import type { Endpoint, ServiceReply } from '#roles/ports/endpoints.ts';
import { type StepContext, shouldReadDiff } from '../../../context/task/step-context.ts';
import type { ReviewScope } from '../../../repository/diff/scope.ts';
import { loadChanges, type ThinkResult } from '../analyse.ts';
import { markCheckPending } from '../publish.ts';
import { judgeRelevance } from '../relevance.ts';
import type { AnalysisState } from '../state.ts';
import { NO_DIFF } from '../unread-diff.ts';
import { toServiceAnalysis } from './answer.ts';
import { buildServiceRequest } from './request.ts';

/** A short task is noticed soon, and a long one costs its service few requests. */
const POLL_MS = { first: 50, most: 2_000 } as const;

type RemoteTask = NonNullable<AnalysisState['remote']>;

interface Call {
  readonly name: string;
  readonly endpoint: Endpoint;
  readonly step: StepContext;
}

/**
 * Asks the general's service in place of a model. If the service starts a task, its id is checkpointed first, so that a
 * restarted node, or another one with the same service, waits for that task.
 * @throws MeshError `endpoint-missing`, or the error of the service: the task then waits, or is retried (W4)
 */
export async function askService(before: AnalysisState, name: string, step: StepContext): Promise<ThinkResult> {
  const { task, parts } = step;
  const endpoint = parts.findEndpoint?.(name, task.general.name);
  if (endpoint === undefined) throw new MeshError('endpoint-missing', { endpoint: name, general: task.general.name });
  const { reviewing, remote, ...rest } = before;
  // A service keeps no earlier review, so it always gets the whole change.
  const { scope, unreviewed, judged } = await loadChanges(
    { ...rest, reviewing: reviewing && { ...reviewing, since: undefined } },
    step,
  );
  const { skipped } = judged ? await judgeRelevance(judged, before, step) : {};
  if (skipped !== undefined) return { transcript: before, analysis: skipped };
  const change = scope ?? unreviewed;
  const call = { name, endpoint, step };
  const startedAt = parts.runtime.monotonic();
  const record = (outcome: string) => {
    parts.meter.count('mindmesh_endpoint_calls_total', { endpoint: name, outcome });
    parts.meter.observe('mindmesh_endpoint_call_duration_seconds', (parts.runtime.monotonic() - startedAt) / 1_000, {
      endpoint: name,
    });
  };
  try {
    const { reply, gap } = (remote && (await resume(remote, call))) ?? (await start(change, call));
    if ('remoteId' in reply) {
      const started = { id: reply.remoteId, attempt: task.assignment?.attempt, gap };
      return { to: 'think', transcript: { ...before, turns: 1, remote: started } };
    }
    const unread = change === undefined && shouldReadDiff(step, before) ? NO_DIFF : gap;
    const analysis = await toServiceAnalysis(reply.answer, { endpoint: name, change, reviewing, gap: unread }, step);
    record('answered');
    return { transcript: { ...before, turns: 1 }, analysis };
  } catch (error) {
    if (task.signal.aborted) throw shutdownError({ cause: error });
    record(isUnavailable(error) ? 'unavailable' : 'failed');
    if (isUnavailable(error)) await markCheckPending(reviewing, step);
    throw error;
  }
}

async function start(change: ReviewScope | undefined, call: Call) {
  const { request, gap } = await buildServiceRequest(change, call.step);
  return { reply: await withinBudget((signal) => call.endpoint.send(request, signal), call), gap };
}

/** Returns undefined if the task of an earlier execution has failed, or if this node's service does not know it. */
async function resume({ id, attempt, gap }: RemoteTask, call: Call) {
  const { endpoint, step } = call;
  const { task, parts } = step;
  const poll = async (signal: AbortSignal): Promise<ServiceReply | undefined> => {
    for (let ms: number = POLL_MS.first; ; ms = Math.min(2 * ms, POLL_MS.most)) {
      const reply = await endpoint.poll?.(id, signal);
      if (reply === undefined || 'answer' in reply) return reply;
      await sleep(parts.runtime, ms, signal);
      signal.throwIfAborted();
    }
  };
  try {
    const reply = await withinBudget(poll, call);
    return reply && { reply, gap };
  } catch (error) {
    // After a shutdown or an outage, the next execution waits for the same task. A trial has no next one.
    const mayContinue = task.orders !== undefined && task.orders().state !== 'cancelled';
    if (mayContinue && (task.signal.aborted || isUnavailable(error))) throw error;
    await endpoint.cancel?.(id);
    const isLate = hasCode(error, 'endpoint-failed') && error.facts.reason === 'slow';
    if (attempt !== task.assignment?.attempt && !isLate && !task.signal.aborted) return undefined;
    throw error;
  }
}

async function withinBudget<T>(work: (signal: AbortSignal) => Promise<T>, { name, step }: Call): Promise<T> {
  const { task, manifest, parts } = step;
  const { seconds } = manifest.budget;
  const facts = { endpoint: name, problem: `it did not answer within ${seconds} s`, reason: 'slow' };
  const fix = 'Check the service, or raise `budget.seconds` in the general’s file.';
  const late = () => new MeshError('endpoint-failed', facts, { fix });
  const endSpan = task.assignment && task.tracer?.begin(task.assignment, { type: 'endpoint', endpoint: name });
  try {
    const result = await runWithTimeout(work, { ms: seconds * 1_000, signal: task.signal, late }, parts.runtime);
    endSpan?.();
    return result;
  } catch (error) {
    endSpan?.({ error: asMeshError(error).code });
    throw error;
  }
}
