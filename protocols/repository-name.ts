/** A repository at GitHub is named `owner/name`, one at another forge `host/owner/name`. */
export interface RepositoryName {
  readonly host?: string;
  readonly owner: string;
  readonly name: string;
}

export function parseRepositoryName(repository: string): RepositoryName {
  const [first = '', second = '', third] = repository.split('/');
  return third === undefined ? { owner: first, name: second } : { host: first, owner: second, name: third };
}

/** Returns `owner/name`, by which the forge itself knows the repository. */
export function withoutHost(repository: string): string {
  const { host } = parseRepositoryName(repository);
  return host === undefined ? repository : repository.slice(host.length + 1);
}

/** Returns what begins the names of a forge's repositories. The port is left out: names are also paths and patterns. */
export function toForgeHost(siteUrl: string): string {
  return new URL(siteUrl).hostname;
}
