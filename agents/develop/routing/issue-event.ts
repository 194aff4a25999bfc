import { omitUndefined } from '#lib/omit-undefined.ts';
import type { EventData, Issue, MeshEvent } from '#protocols/events/event.ts';

/** Returns an event that the mesh itself reports about an issue in the repository of `cause`. */
export function createIssueEvent(
  cause: Pick<MeshEvent, 'id' | 'source' | 'org' | 'repository' | 'correlationid' | 'data'>,
  fields: Pick<MeshEvent, 'id' | 'type' | 'subject' | 'actor' | 'time'>,
  data: EventData,
): MeshEvent {
  const { source, org, repository, correlationid } = cause;
  const { defaultBranch } = cause.data;
  return {
    specversion: '1.0',
    ...fields,
    source,
    datacontenttype: 'application/json',
    kind: 'issue_updated',
    org,
    repository,
    actortype: 'unknown',
    authorassociation: 'UNKNOWN',
    hops: 0,
    correlationid,
    causationid: cause.id,
    data: { ...data, ...omitUndefined({ defaultBranch }) },
  };
}

/** Generals read the issue's content from the forge. */
export function createBlankIssue(number: number): Issue {
  const texts = { title: '', body: '', url: '', author: '' };
  return { number, ...texts, state: 'open', comments: 0, labels: [], isPullRequest: false };
}
