import type { MeshEvent } from '#protocols/events/event.ts';
import { parseForgeHost } from '#protocols/repositories/repository-name.ts';

/** What an event says about its repository. */
export type RepositoryFacts = Pick<MeshEvent, 'source' | 'repository' | 'type' | 'data'>;

const HOST = /^https?:\/\/([^/]+)/;

/**
 * Returns `<host>/<id>` of an event's repository, because each server has ids of its own; undefined if the event names
 * none. The host is the configured one from the repository's name: Gitea builds its URLs from the address of each
 * request. Names on GitHub have no host, and its URLs always have the same one.
 */
export function repositoryIdKey(event: RepositoryFacts): string | undefined {
  const key = repositoryUrlKey(event);
  return key && toIdKey(event.repository, key);
}

/** compat: 0.2.0 keys a Gitea repository by the address in its URL, and its rows outlive their events. */
export function repositoryUrlKey({ source, repository, data }: RepositoryFacts): string | undefined {
  const host = data.repositoryId === undefined || repository === '' ? undefined : HOST.exec(source)?.[1];
  return host && `${host}/${data.repositoryId}`;
}

/** Returns the `repositoryIdKey` of the repository that has this name, from a key of either kind. */
export function toIdKey(name: string, key: string): string {
  const host = parseForgeHost(name);
  return host === undefined ? key : host + key.slice(key.lastIndexOf('/'));
}

/** compat: 0.2.0. Returns the row that it wrote for the address of a Gitea event. */
export function findUrlRow<Row extends { readonly name: string }>(
  event: RepositoryFacts,
  read: (key: string) => Row | undefined,
): Row | undefined {
  const key = parseForgeHost(event.repository) && repositoryUrlKey(event);
  const row = key === undefined ? undefined : read(key);
  // A URL in a payload may name the host of GitHub.
  return row && parseForgeHost(row.name) !== undefined ? row : undefined;
}

/** Returns the row of an event's repository. */
export function findRepositoryRow<Row extends { readonly name: string }>(
  event: RepositoryFacts,
  read: (key: string) => Row | undefined,
): Row | undefined {
  const key = repositoryIdKey(event);
  return key === undefined ? undefined : (read(key) ?? findUrlRow(event, read));
}
