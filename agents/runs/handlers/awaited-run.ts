import { MeshError } from '#protocols/errors.ts';
import type { RunEndedRecord, RunRequestedRecord } from '#protocols/records/run-records.ts';
import { timestamp } from '#protocols/time.ts';
import { deriveRunId } from '#protocols/work/run.ts';
import { type Analysis, createNoteAnalysis } from '#roles/general/workflow/analysis.ts';
import { isWait, type Wait } from '#roles/general/workflow/waits.ts';
import type { StepResult, TaskContext, Workflow } from '#roles/general/workflow/workflow.ts';
import { tableKey } from '#roles/ports/store/tables.ts';
import { readRecord } from '#roles/replica/queries/stored-records.ts';
import { getRow, type Row } from '#roles/replica/tables/rows.ts';
import { locateEvent } from '../../context/task/tool-context.ts';
import type { DevelopmentParts } from '../../develop/developer/parts.ts';
import { listGrants } from '../controller/repository-grants.ts';
import { requireNothingHidden } from '../hidden-files.ts';
import { buildNextRequest } from '../queries/run-request.ts';
import { parseRepositoryUrl } from '../run-branch.ts';

/** Number of the execution that requested the run; 0 before that. The records hold everything else. */
type State = number;
export type RunContext = TaskContext & { readonly assignment: NonNullable<TaskContext['assignment']> };

/** The input of a run, and the cluster that executes it. */
export type RequestedRun = Pick<RunRequestedRecord, 'kind' | 'repository' | 'branches' | 'cluster' | 'task' | 'trust'>;

/** Work that a general delegates to a coding agent. */
export interface DelegatedWork {
  /** Returns the run to request, or a sentence that says why there is nothing to do. */
  request(context: RunContext): Promise<RequestedRun | string | Wait>;
  /** Builds the answer for a successful run. */
  conclude(row: Row<'runs'>, ended: RunEndedRecord | undefined, context: RunContext): Promise<Analysis | Wait>;
}

/** Requests a run, parks until it has ended, and concludes. The home cluster executes the run (docs/runs.md). */
export function createRunWorkflow(work: DelegatedWork, parts: DevelopmentParts): Workflow<State> {
  return {
    begin: () => ({ step: 'request', state: 0 }),
    decode: (state) => (typeof state === 'number' ? state : undefined),
    steps: {
      request: (_, context) => request(requireAssignment(context), work, parts),
      conclude: (requestedAttempt, context) => conclude(requestedAttempt, requireAssignment(context), work, parts),
    },
  };
}

function requireAssignment(context: TaskContext): RunContext {
  const { assignment } = context;
  if (assignment === undefined) throw new MeshError('internal', { problem: 'a run was requested without a task' });
  return { ...context, assignment };
}

async function request(context: RunContext, work: DelegatedWork, parts: DevelopmentParts): Promise<StepResult<State>> {
  const { eventId, slot, isRepeat, attempt } = context.assignment;
  const row = getRow(parts.tables, 'runs', tableKey(eventId, slot));
  // A failed run is repeated only by a new execution. Any other run is continued.
  const hasFailed = row?.ended !== undefined && row.ended.outcome !== 'done' && isRepeat;
  if (row === undefined || hasFailed) {
    const run = await work.request(context);
    if (isWait(run)) return run;
    if (typeof run === 'string') return { end: createNoteAnalysis(run) };
    await requireReadableRepositories(run, context, parts);
    const at = timestamp(parts.runtime);
    const header = { type: 'run-requested', at, eventId, slot } as const;
    await parts.journal.append({ ...header, attempt: (row?.attempt ?? 0) + 1, ...run });
  }
  return { to: 'conclude', state: attempt };
}

/** Checks each repository that the run gets a credential for. A partner checks its own, before it shares the code. */
export async function requireReadableRepositories(
  { repository, branches, task }: Pick<RequestedRun, 'repository' | 'branches' | 'task'>,
  { event, signal }: Pick<RunContext, 'event' | 'signal'>,
  { forge, reviewDefaults, self }: DevelopmentParts,
): Promise<void> {
  if (task === undefined) return;
  const source = { forge, reviewDefaults, signal };
  const start = task.kind === 'docs' ? task.spec.sourceBranch : task.spec.targetBranch;
  await requireNothingHidden(
    { ...source, repository, branch: locateEvent(event).branch },
    [...branches, start ?? []].flat(),
  );
  const platform = listGrants(task).find(({ access }) => access === 'read');
  if (platform !== undefined && task.kind === 'code')
    await requireNothingHidden({ ...source, repository: parseRepositoryUrl(platform.url, self.forges) }, [
      task.spec.docsBranch,
    ]);
}

/** @throws MeshError `run-failed` */
async function conclude(
  requestedAttempt: State,
  context: RunContext,
  work: DelegatedWork,
  parts: DevelopmentParts,
): Promise<StepResult<State>> {
  const { eventId, slot, attempt } = context.assignment;
  const run = deriveRunId(eventId, slot);
  const row = getRow(parts.tables, 'runs', tableKey(eventId, slot));
  if (row?.ended === undefined) {
    if (row?.requested === undefined || row.interrupted === undefined) return { wait: 'run' };
    await parts.journal.append(await buildNextRequest(row, row.interrupted.lost, parts));
    // A finished step, so that many lost jobs do not look like a crash loop.
    return { to: 'conclude', state: requestedAttempt };
  }
  // The run failed in an earlier execution, which this one retries.
  if (row.ended.outcome !== 'done' && requestedAttempt !== attempt) return { to: 'request', state: 0 };
  const ended = await readRecord(row.ended, 'run-ended', parts);
  if (row.ended.outcome !== 'done')
    throw new MeshError('run-failed', { run, problem: ended?.message ?? 'no details were recorded' });
  const end = await work.conclude(row, ended, context);
  return isWait(end) ? end : { end };
}
