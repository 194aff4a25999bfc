import type { MeshEvent } from '#protocols/events/event.ts';
import { REVIEW_CHECK } from '#protocols/work/review-state.ts';
import { isFromForge, shortTypeOf } from '#roles/policy/forges/forges.ts';

/**
 * Returns the commit on whose check `mindmesh`, or on whose whole suite, a person clicked "Re-run". GitHub offers that
 * only to people with write permission, and reports it only to the App that wrote the check.
 */
export function findRerunCommit(event: MeshEvent): string | undefined {
  const { check } = event.data;
  if (check === undefined || event.causationid !== undefined || !isFromForge(event)) return undefined;
  const type = shortTypeOf(event);
  const isOwn = type === 'check_suite.rerequested' || (type === 'check_run.rerequested' && check.name === REVIEW_CHECK);
  return isOwn ? check.headSha : undefined;
}
