import * as z from 'zod';
import { sleep } from '#lib/sleep.ts';
import { runWithTimeout } from '#lib/timeout.ts';
import { asMeshError, hasCode, MeshError } from '#protocols/errors.ts';
import { IncompleteSchema } from '#protocols/work/result.ts';
import type { Analysis } from '#roles/general/workflow/analysis.ts';
import { isUnavailable, shutdownError } from '#roles/policy/failure.ts';
import type { Endpoint, ServiceReply } from '#roles/ports/endpoints.ts';
import type { StepContext } from '../context/task/step-context.ts';
import type { ReviewScope } from '../repository/diff/scope.ts';
import { type AnswerContext, toServiceAnalysis } from './answer.ts';
import { buildServiceRequest } from './request.ts';

/** A short task is noticed soon, and a long one costs its service few requests. */
const POLL_MS = { first: 50, most: 2_000 } as const;

/** The task that a service is working on, the execution that sent it, and what its request omitted. */
export const RemoteTaskSchema = z.object({
  id: z.string(),
  attempt: z.int().optional(),
  gap: IncompleteSchema.optional(),
});
type RemoteTask = z.infer<typeof RemoteTaskSchema>;

interface Question extends Omit<AnswerContext, 'endpoint'> {
  readonly remote?: RemoteTask;
}

interface Call {
  readonly name: string;
  readonly endpoint: Endpoint;
  readonly step: StepContext;
}

/**
 * Asks a service, or waits for the task that it has started. The caller checkpoints a returned `remote`, so that a
 * restarted node, or another one with the same service, waits for that task.
 * @throws MeshError the error of the service: the task then waits, or is retried (W4)
 */
export async function askService(
  { remote, ...question }: Question,
  call: Call,
): Promise<{ readonly remote: RemoteTask } | { readonly analysis: Analysis }> {
  const { name, step } = call;
  const { task, parts } = step;
  const startedAt = parts.runtime.monotonic();
  const record = (outcome: string) => {
    parts.meter.count('mindmesh_endpoint_calls_total', { endpoint: name, outcome });
    parts.meter.observe('mindmesh_endpoint_call_duration_seconds', (parts.runtime.monotonic() - startedAt) / 1_000, {
      endpoint: name,
    });
  };
  try {
    const { reply, gap } = (remote && (await resume(remote, call))) ?? (await start(question.change, call));
    if ('remoteId' in reply) return { remote: { id: reply.remoteId, attempt: task.assignment?.attempt, gap } };
    const analysis = await toServiceAnalysis(
      reply.answer,
      { ...question, endpoint: name, gap: question.gap ?? gap },
      step,
    );
    record('answered');
    return { analysis };
  } catch (error) {
    if (task.signal.aborted) throw shutdownError({ cause: error });
    record(isUnavailable(error) ? 'unavailable' : 'failed');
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
