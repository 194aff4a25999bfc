import type { MeshEvent } from '#protocols/events/event.ts';
import { type RunTask, SCHEDULED_ENV } from '#protocols/work/run.ts';
import type { DevelopmentParts } from '../../develop/developer/parts.ts';
import { isHostedAt } from '../controller/repository-grants.ts';

/** Returns the task that a person requested. A scheduled task gets the terms of this node's `runs`. */
export function resolveRequestedTask(
  { repository, data: { run: task, facts } }: MeshEvent,
  parts: Pick<DevelopmentParts, 'runTerms'>,
): RunTask | undefined {
  if (task?.kind !== 'code' || facts?.scheduled !== true) return task;
  const terms = parts.runTerms(repository);
  const { repositoryUrl } = task.spec;
  // A node that is not configured for the repository's forge has terms for GitHub, whose URL must not be used.
  const url = terms && isHostedAt(terms.repositoryUrl, repositoryUrl) ? terms.repositoryUrl : repositoryUrl;
  return { ...task, spec: { ...task.spec, ...terms, repositoryUrl: url, docsRepositoryUrl: url, env: SCHEDULED_ENV } };
}
