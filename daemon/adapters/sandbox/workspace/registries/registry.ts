import type { Login } from './login.ts';
import { removeLogin } from './login.ts';

/** URLs that a sandbox may read, and where the node fetches them from. */
export interface Registry {
  /** Common prefix of these URLs. */
  readonly prefix: string;
  /** Each replaces the prefix. Tried in order until one has the file. */
  readonly sources: readonly URL[];
  /** File with additional CAs. */
  readonly caFile?: string;
  readonly isUnverified?: boolean;
}

export interface RegistryAccess {
  readonly registries: readonly Registry[];
  /** The only part that holds secrets. */
  readonly logins: readonly Login[];
  /** Variables that point package managers to the registries. */
  readonly env: Readonly<Record<string, string>>;
  /** Settings of package managers, by their path in the sandbox. */
  readonly files?: Readonly<Record<string, string>>;
  /** The settings of the node that allow another registry, and that hold its login. Each follows "set". */
  readonly hints: { readonly allow: string; readonly login: string };
}

export function allow(address: URL | string): Registry {
  const prefix = removeLogin(toFolderUrl(new URL(address)));
  return { prefix, sources: [new URL(prefix)] };
}

/** Serves the URLs below `prefix` from other ones. */
export function redirect(prefix: string, sources: readonly (URL | string)[]): Registry {
  return { prefix, sources: sources.map((each) => new URL(removeLogin(new URL(each)))) };
}

/** Parses a list of directory URLs, and skips other entries. */
export function parseUrls(text: string | undefined): URL[] {
  const urls = splitList(text).flatMap((each) => URL.parse(each) ?? []);
  return urls.filter(({ protocol }) => /^(?:https?|file):$/.test(protocol)).map(toFolderUrl);
}

export function splitList(text = ''): string[] {
  return text.match(/\S+/g) ?? [];
}

export function toFolderUrl(url: URL): URL {
  return url.pathname.endsWith('/') ? url : new URL(`${url.href}/`);
}
