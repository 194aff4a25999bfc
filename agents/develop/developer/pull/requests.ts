import type { TaskContext } from '#roles/general/workflow/workflow.ts';
import type { IssueRef } from '#roles/ports/forge/forge.ts';
import { loadRequests } from '../../../repository/briefing/requests/load.ts';
import { loadRecordedStatements } from '../../../repository/briefing/requests/recorded.ts';
import type { Requests } from '../../../repository/briefing/requests/text.ts';
import type { ReviewParts } from '../publish.ts';

/**
 * Returns the requests on a pull request, for work that does not answer one of them and must not undo them.
 * @throws MeshError while the forge is unavailable
 */
export async function loadEarlierRequests(
  { repository, number }: IssueRef,
  { event, signal }: TaskContext,
  parts: ReviewParts,
): Promise<Requests> {
  // The event may be about the issue, and subjects keep the first name of a renamed repository.
  const subject = event.subject.replace(/#\d+$/, `#${number}`);
  return loadRequests({ repository, number }, await loadRecordedStatements(subject, event, parts), parts, signal);
}
