/** A repository at GitHub is named `owner/name`, one at another forge `host/owner/name`. */
export interface RepositoryName {
  readonly host?: string;
  readonly owner: string;
  readonly name: string;
}

/** A host has a dot, which an owner at GitHub cannot have. */
const HOST = /^[\w-]+(?:\.[\w-]+)+(?=\/[^/#@]+\/)/;

/** Returns the host that begins a repository's name, a pattern or a subject; undefined for GitHub's. */
export function parseForgeHost(text: string): string | undefined {
  return HOST.exec(text)?.[0];
}

export function parseRepositoryName(repository: string): RepositoryName {
  const host = parseForgeHost(repository);
  const [owner = '', name = ''] = withoutHost(repository).split('/');
  return { ...(host !== undefined && { host }), owner, name };
}

/** Returns `owner/name`, by which the forge itself knows the repository. */
export function withoutHost(repository: string): string {
  const host = parseForgeHost(repository);
  return host === undefined ? repository : repository.slice(host.length + 1);
}

/** Puts the host of a repository, if it has one, before another name at the same forge. */
export function withHostOf(repository: string, name: string): string {
  const host = parseForgeHost(repository);
  return host === undefined ? name : `${host}/${name}`;
}

/**
 * Returns what begins the names of a forge's repositories. These are also paths and patterns, so the port is left out,
 * and a host without a dot gets `.local`.
 */
export function toForgeHost(siteUrl: string): string {
  const host = new URL(siteUrl).hostname.replaceAll(/[[\]]|\.$/g, '').replaceAll(':', '-');
  return host.includes('.') ? host : `${host}.local`;
}
