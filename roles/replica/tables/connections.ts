import { omitUndefined } from '#lib/omit-undefined.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import { compareText } from '#protocols/ids.ts';
import { parseForgeHost } from '#protocols/repositories/repository-name.ts';
import { isFromForge, isPolled } from '../../policy/forges/forges.ts';
import type { Tables } from '../../ports/store/tables.ts';
import { byType, type Projection, put } from './projection.ts';
import { findRepositoryRow, findUrlRow, repositoryIdKey, repositoryUrlKey, toIdKey } from './repository-keys.ts';
import { getRow, type Row, rangeRows } from './rows.ts';

/** What a forge last reported of each repository: its name, and when a webhook arrived. */
export const CONNECTIONS: Projection = {
  name: 'connections',
  version: 2,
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
      const older = findUrlRow(event, (each) => rows.get('connections', each))?.names ?? [];
      const names = [...new Set([...known.names, ...older, event.repository])].sort(compareText);
      const ownUrlKey = parseForgeHost(event.repository) && repositoryUrlKey(event);
      const [urlKey] = [known.urlKey, ownUrlKey].flatMap((each) => each ?? []).sort(compareText);
      const latest = (type: RegExp, before?: number) => (type.test(event.type) ? Math.max(at, before ?? 0) : before);
      const closedAt = latest(/\.repository\.(?:archived|deleted)$/, known.closedAt);
      const reopenedAt = latest(/\.repository\.unarchived$/, known.reopenedAt);
      const state = omitUndefined({ closedAt, reopenedAt });
      return [put('connections', key, { name, at: namedAt, webhookAt, names, ...(urlKey && { urlKey }), ...state })];
    },
  }),
};

/** Returns the event with the name that its repository has now. Its subject keeps the first one (W1). */
export function withCurrentName(event: MeshEvent, tables: Pick<Tables, 'get'>): MeshEvent {
  const name = findRepositoryRow(event, (key) => getRow(tables, 'connections', key))?.name;
  if (name === undefined || name === event.repository) return event;
  const { pullRequest, knownAs = event.repository } = event.data;
  const isOwnBranch = pullRequest?.head.repository === event.repository;
  const pull = isOwnBranch && { pullRequest: { ...pullRequest, head: { ...pullRequest.head, repository: name } } };
  return { ...event, repository: name, data: { ...event.data, ...pull, knownAs } };
}

/** Returns all names that events have given to the repository of this one. */
export function listRepositoryNames(event: MeshEvent, tables: Pick<Tables, 'get'>): readonly string[] {
  return findRepositoryRow(event, (key) => getRow(tables, 'connections', key))?.names ?? [];
}

/**
 * Returns one row for each repository, by `repositoryIdKey`.
 * compat: 0.2.0 leaves one row for each address of a Gitea repository.
 */
export async function listConnections(tables: Tables): Promise<(readonly [string, Row<'connections'>])[]> {
  const connections = new Map<string, Row<'connections'>>();
  for (const [stored, row] of (await rangeRows(tables, 'connections')).toSorted(([, a], [, b]) => a.at - b.at)) {
    const key = toIdKey(row.name, stored);
    const older = connections.get(key);
    connections.set(key, {
      ...row,
      webhookAt: Math.max(row.webhookAt, older?.webhookAt ?? 0),
      names: [...new Set([...row.names, ...(older?.names ?? [])])].sort(compareText),
      urlKey: row.urlKey ?? stored,
    });
  }
  return [...connections];
}
