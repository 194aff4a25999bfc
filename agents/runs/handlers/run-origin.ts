import type { RunTask } from '#protocols/work/run.ts';
import type { ForgePullRequest } from '#roles/ports/forge/forge.ts';
import { loadEventHistory } from '#roles/replica/queries/event-histories.ts';
import { loadDecidedEvents } from '#roles/replica/queries/subject-events.ts';
import type { DevelopmentParts } from '../../develop/developer/parts.ts';
import { resolveRequestedTask } from './requested-task.ts';

/** Returns the task that a person requested for the branch of a pull request; undefined if none is stored. */
export async function loadRunOrigin(
  { repository, head }: Pick<ForgePullRequest, 'repository' | 'head'>,
  parts: Pick<DevelopmentParts, 'journal' | 'tables' | 'runTerms'>,
): Promise<RunTask | undefined> {
  const lines = await loadDecidedEvents(`${repository}@refs/heads/${head.ref}`, parts.tables);
  const line = lines.find(({ kind }) => kind === 'run_requested');
  const { event } = line === undefined ? {} : await loadEventHistory(line.eventId, parts);
  return event && resolveRequestedTask(event, parts);
}
