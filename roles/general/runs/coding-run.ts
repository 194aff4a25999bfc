import type { LastPr } from '../../../protocols/run.ts';
import { branchOfRun } from '../../policy/run-branch.ts';
import type { Row } from '../../replica/tables/rows.ts';
import type { AgentOptions, AgentParts } from '../context/agent-parts.ts';
import { trustBehind } from '../development/grant.ts';
import { noted } from '../workflow/analysis.ts';
import { isWait, type Wait } from '../workflow/waits.ts';
import type { Workflow } from '../workflow/workflow.ts';
import { awaitedRun, type RequestedRun, type RunContext, recordAt } from './awaited-run.ts';
import type { FindTask } from './coding-task.ts';
import { publishRun } from './publish-run.ts';

/** Has a coding agent work on a repository of this org, and publishes what it pushed. */
export function codingRun(findTask: FindTask, options: AgentOptions, parts: AgentParts): Workflow<number> {
  return awaitedRun(
    {
      request: (context) => requestFor(findTask, context, options, parts),
      conclude: async (row, ended, context) => {
        const { agent = 'of the run', model } = ended?.left ?? {};
        const summary = await outcomeOf(row, ended?.left, context, options, parts);
        if (isWait(summary)) return summary;
        // The usage is recorded with each request of the agent.
        return { ...noted(summary), engine: 'model', ...(model !== undefined && { model }), agent };
      },
    },
    parts,
  );
}

async function requestFor(
  findTask: FindTask,
  context: RunContext,
  { self }: AgentOptions,
  parts: AgentParts,
): Promise<RequestedRun | string | Wait> {
  const task = await findTask(context);
  if (typeof task === 'string' || isWait(task)) return task;
  const { event } = context;
  const { repository, time } = event;
  const cluster = parts.homeOf?.(repository) ?? self.cluster;
  const branches = [branchOfRun(task, time)];
  return { kind: task.kind, repository, branches, task, trust: await trustBehind(event, parts), cluster };
}

async function outcomeOf(
  { requested }: Row<'runs'>,
  left: LastPr | undefined,
  context: RunContext,
  options: AgentOptions,
  parts: AgentParts,
): Promise<string | Wait> {
  const request = requested && (await recordAt(requested, 'run-requested', parts));
  const [branch] = request?.branches ?? [];
  if (left === undefined || request?.task === undefined || branch === undefined) {
    return 'The agent found nothing to change: there is no new commit.';
  }
  return publishRun({ left, branch, task: request.task }, context, options, parts);
}
