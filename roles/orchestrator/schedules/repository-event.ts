import type { MeshEvent } from '#protocols/events/event.ts';
import {
  buildRepositoryEventId,
  type Campaign,
  GENERALS_INFIX,
  REPOSITORY_TASK_TYPE,
} from '#protocols/work/campaign.ts';

/** Returns the event of one repository in a campaign. The campaigns of a general share its subject, and so its order. */
export function buildRepositoryEvent(
  start: MeshEvent,
  { general, title, clusters }: Campaign,
  repository: string,
): MeshEvent {
  return {
    ...start,
    id: buildRepositoryEventId(start.id, repository),
    type: REPOSITORY_TASK_TYPE,
    subject: `${repository}${GENERALS_INFIX}${general}`,
    kind: 'other',
    repository,
    causationid: start.id,
    data: { asked: { generals: [general], strategy: 'load_balanced', priority: 'low', clusters }, facts: { title } },
  };
}
