import { deriveRunBranch, parseRepositoryUrl } from '#agents/runs/run-branch.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import { createRootEvent } from '#protocols/events/root-event.ts';
import { buildEventId } from '#protocols/ids.ts';
import type { RunTask } from '#protocols/work/run.ts';

export interface RunEventOptions {
  readonly by: string;
  /** Wall-clock milliseconds. */
  readonly at: number;
  readonly org: string;
  /** Makes the event id unique. */
  readonly unique: string;
  /** Hosts of the forges other than GitHub. */
  readonly forges?: readonly string[];
}

/**
 * Returns the event of a person's request for a coding agent. It is routed, ordered and explained like any other event.
 * Its subject is the branch that the agent will write to.
 */
export function createRunEvent(task: RunTask, { by, at, org, unique, forges }: RunEventOptions): MeshEvent {
  const time = new Date(at).toISOString();
  const repository = parseRepositoryUrl(task.spec.repositoryUrl, forges);
  return createRootEvent({
    id: buildEventId('run', unique),
    source: task.spec.repositoryUrl,
    type: `dev.mindmesh.run.${task.kind}`,
    subject: `${repository}@refs/heads/${deriveRunBranch(task, time)}`,
    time,
    kind: 'run_requested',
    org,
    repository,
    actor: by,
    actortype: 'user',
    authorassociation: 'OWNER',
    data: { run: task },
  });
}
