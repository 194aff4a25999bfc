import type { LastPr } from '#protocols/work/run.ts';
import { createNoteAnalysis } from '#roles/general/workflow/analysis.ts';
import { isWait, type Wait } from '#roles/general/workflow/waits.ts';
import type { Workflow } from '#roles/general/workflow/workflow.ts';
import { readRecord } from '#roles/replica/queries/stored-records.ts';
import type { Row } from '#roles/replica/tables/rows.ts';
import type { DevelopmentParts } from '../../develop/developer/parts.ts';
import { endProgress, reportProgress, withAttempt } from '../../develop/developer/progress.ts';
import { deriveRunBranch } from '../run-branch.ts';
import { createRunWorkflow, type DelegatedWork, type RequestedRun, type RunContext } from './awaited-run.ts';
import type { FindTask } from './coding-task.ts';
import { publishRun, reportNoChange } from './publish-run.ts';
import { resolveRunTrust } from './run-trust.ts';

/** Delegates work on a repository of this org to a coding agent, and publishes what it pushed. */
export function createCodingRun(findTask: FindTask, parts: DevelopmentParts): Workflow<number> {
  return createPublishedRun((context) => buildRunRequest(findTask, context, parts), parts);
}

export function createPublishedRun(request: DelegatedWork['request'], parts: DevelopmentParts): Workflow<number> {
  return createRunWorkflow(
    {
      request,
      conclude: async (row, ended, context) => {
        const { agent = 'of the run', model } = ended?.left ?? {};
        const summary = await publishOutcome(row, ended?.left, context, parts);
        if (isWait(summary)) return summary;
        // The usage is recorded with each request of the agent.
        return { ...createNoteAnalysis(summary), engine: 'model', model, agent };
      },
    },
    parts,
  );
}

async function buildRunRequest(
  findTask: FindTask,
  context: RunContext,
  parts: DevelopmentParts,
): Promise<RequestedRun | string | Wait> {
  const work = await findTask(context);
  if (typeof work === 'string') await endProgress(work, context, parts);
  if (typeof work === 'string' || isWait(work)) return work;
  await reportProgress(withAttempt('Waiting for a coding agent', context.assignment.attempt), context, parts);
  const { repository, time } = context.event;
  const cluster = parts.homeOf(repository);
  const { task, branch = deriveRunBranch(task, time) } = work;
  const branches = [branch];
  return { kind: task.kind, repository, branches, task, trust: await resolveRunTrust(context, parts), cluster };
}

async function publishOutcome(
  { requested }: Row<'runs'>,
  left: LastPr | undefined,
  context: RunContext,
  parts: DevelopmentParts,
): Promise<string | Wait> {
  const request = await readRecord(requested, 'run-requested', parts);
  const [branch] = request?.branches ?? [];
  if (left === undefined || request?.task === undefined || branch === undefined) {
    return reportNoChange(context, parts);
  }
  return publishRun({ lastPr: left, branch, task: request.task }, context, parts);
}
