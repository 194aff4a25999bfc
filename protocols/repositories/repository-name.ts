/** A repository on GitHub is named `owner/name`, one on another forge `host/owner/name`. */
export interface RepositoryName {
  readonly host?: string;
  readonly owner: string;
  readonly name: string;
}

/** A host has a dot, which a GitHub owner cannot have. */
const HOST = /^[\w-]+(?:\.[\w-]+)+(?=\/[^/#@]+\/)/;

/** Returns the host prefix of a repository name, a pattern or a subject. Undefined for GitHub. */
export function parseForgeHost(text: string): string | undefined {
  return HOST.exec(text)?.[0];
}

export function parseRepositoryName(repository: string): RepositoryName {
  const host = parseForgeHost(repository);
  const [owner = '', name = ''] = withoutHost(repository).split('/');
  return { host, owner, name };
}

/** Returns `owner/name`, the name that the forge itself uses. */
export function withoutHost(repository: string): string {
  const host = parseForgeHost(repository);
  return host === undefined ? repository : repository.slice(host.length + 1);
}

/** Prefixes `name` with the host of `repository`, if it has one. */
export function withHostOf(repository: string, name: string): string {
  const host = parseForgeHost(repository);
  return host === undefined ? name : `${host}/${name}`;
}

/**
 * Returns the host prefix of a forge's repository names. The names are also used as paths and patterns, so the port is
 * omitted, and a host without a dot gets `.local`.
 */
export function toForgeHost(siteUrl: string): string {
  const host = new URL(siteUrl).hostname.replaceAll(/[[\]]|\.$/g, '').replaceAll(':', '-');
  return host.includes('.') ? host : `${host}.local`;
}
