import type { MeshEvent } from '#protocols/events/event.ts';
import type { RunCheckReply } from '#protocols/wire/run-check-frames.ts';
import { deriveEquipment, meetsNeed, parseForge } from '#protocols/work/capabilities.ts';
import { joinRunChecks, toRunCheck } from '#protocols/work/run-check.ts';
import type { DevelopmentParts } from '../../develop/developer/parts.ts';
import { deriveRunBranch } from '../run-branch.ts';
import { requireReadableRepositories } from './awaited-run.ts';
import { resolveRequestedTask } from './requested-task.ts';

/** Returns the run that this node's general would request for an event, and what it would object to. Writes nothing. */
export async function planRun(event: MeshEvent, signal: AbortSignal, parts: DevelopmentParts): Promise<RunCheckReply> {
  const { repository, time } = event;
  const task = resolveRequestedTask(event, parts);
  if (task === undefined) return joinRunChecks();
  const run = { repository, task, branches: [deriveRunBranch(task, time)] };
  const exclusions = await requireReadableRepositories(run, { event, signal }, parts).then(
    () => ({}),
    (error: unknown) => toRunCheck('the excluded files of the repository', error),
  );
  const check = joinRunChecks(exclusions, { warnings: warnOfNoPull(repository, parts) });
  return { ...check, run: { task, cluster: parts.homeOf(repository) } };
}

function warnOfNoPull(repository: string, { self, effects }: DevelopmentParts): string[] {
  const lead = `The agent will push a branch, but there will be no pull request: the node ${self.name}`;
  if (!meetsNeed(deriveEquipment(self), 'forge', parseForge(repository)))
    return [`${lead} has no credential for the forge of ${repository}.`];
  return effects?.serves('pull-request') === true
    ? []
    : [`${lead} may not open one. Set \`effects.pullRequests\` to \`on\` there, and restart the node.`];
}
