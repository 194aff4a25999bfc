import type { MeshEvent } from '../../../protocols/events/event.ts';
import { compareText } from '../../../protocols/ids.ts';
import { isFromForge, isPolled } from '../../policy/forges/forges.ts';
import type { Tables } from '../../ports/store/tables.ts';
import { byType, type Projection, put } from './projection.ts';
import { repositoryIdKey } from './repository-names.ts';
import { getRow } from './rows.ts';

/** What a forge last reported of each repository: its name, and when a webhook arrived. */
export const CONNECTIONS: Projection = {
  name: 'connections',
  version: 1,
  tables: ['connections'],
  // One row for each repository. Its former names stay valid longer than the events they come from.
  keeps: () => true,
  ignoresCopies: true,
  project: byType({
    event: ({ record: { event, at } }, rows) => {
      const key = isFromForge(event) && event.causationid === undefined ? repositoryIdKey(event) : undefined;
      if (key === undefined) return [];
      const known = rows.get('connections', key) ?? { name: event.repository, at, webhookAt: 0, names: [] };
      const isNewer = (at - known.at || compareText(event.repository, known.name)) > 0;
      const { name, at: namedAt } = isNewer ? { name: event.repository, at } : known;
      const webhookAt = isPolled(event) ? known.webhookAt : Math.max(known.webhookAt, at);
      const names = known.names.includes(event.repository)
        ? known.names
        : [...known.names, event.repository].sort(compareText);
      return [put('connections', key, { name, at: namedAt, webhookAt, names })];
    },
  }),
};

/** Returns the event with the name that its repository has now. Its subject keeps the first one (W1). */
export function withCurrentName(event: MeshEvent, tables: Pick<Tables, 'get'>): MeshEvent {
  const key = repositoryIdKey(event);
  const name = key === undefined ? undefined : getRow(tables, 'connections', key)?.name;
  if (name === undefined || name === event.repository) return event;
  const { pullRequest, knownAs = event.repository } = event.data;
  const isOwnBranch = pullRequest?.head.repository === event.repository;
  const pull = isOwnBranch && { pullRequest: { ...pullRequest, head: { ...pullRequest.head, repository: name } } };
  return { ...event, repository: name, data: { ...event.data, ...pull, knownAs } };
}

/** Returns all names that events have given to the repository of this one. */
export function listRepositoryNames(event: MeshEvent, tables: Pick<Tables, 'get'>): readonly string[] {
  const key = repositoryIdKey(event);
  return (key === undefined ? undefined : getRow(tables, 'connections', key)?.names) ?? [];
}
