import { MeshError } from '#protocols/errors.ts';
import { toForgeHost } from '#protocols/repositories/repository-name.ts';
import { DEFAULT_FORGE } from '#roles/policy/forges/forges.ts';

/** One interpretation of a name that a user typed or pasted. */
export interface TypedName {
  /** Host of a URL or of a qualified name, in the form that prefixes repository names. */
  readonly host?: string;
  /** `owner/name`, or only `name`. */
  readonly path: string;
  /** `#7`, `@main`, or empty. */
  readonly suffix: string;
  /** The URL leads to something else in the repository, such as a file. */
  readonly isOtherPage?: boolean;
  /** The repository follows a sub-path, under which only Gitea can be installed. */
  readonly hasSubPath?: boolean;
}

/** The host of the repositories whose names have none. */
const PUBLIC_HOST = toForgeHost(DEFAULT_FORGE.publicUrl);

const SCHEME = /^https?:\/\//i;
/** Browsers show a URL without its scheme. An owner on Gitea may have a dot too, but only one segment follows it. */
const HOST_FIRST = /^[^/#@]*[.:][^/#@]*\/[^/#@]+\/[^/#@]/;
const SHORT_NAME = /^((?:[\w.-]+\/)?[\w.~-]+)(#\d+|@\S+)?$/;
/** GitHub writes `pull`, Gitea `pulls`. Both also serve `7.diff`. */
const THREAD = /^(?:pulls?|issues)\/(\d+)(?:[./]|$)/i;
const MAX_SUB_PATH_SEGMENTS = 3;

/** Returns the possible interpretations, the most likely first; none if the text names no repository. */
export function parseTypedName(typed: string): readonly TypedName[] {
  const text = typed.trim();
  if (SCHEME.test(text)) return parseUrl(text);
  if (HOST_FIRST.test(text)) return parseUrl(`https://${text}`);
  const [, path, suffix = ''] = SHORT_NAME.exec(text) ?? [];
  return path === undefined ? [] : [{ path, suffix }];
}

/**
 * Returns the mesh's name for a repository that it does not know.
 * @param hosts the mesh's forges, if it does not use GitHub
 * @throws MeshError `repository-ambiguous`
 */
export function guessRepository(typed: string, hosts: readonly string[] = []): string {
  const [first] = parseTypedName(typed);
  if (first === undefined) return typed;
  const { host, path } = first;
  if (host !== undefined) return host === PUBLIC_HOST ? path : `${host}/${path}`;
  const names = path.includes('/') ? hosts.map((each) => `${each}/${path}`) : [];
  if (names.length > 1) throw new MeshError('repository-ambiguous', { name: path, candidates: names.join(', ') });
  return names[0] ?? path;
}

/** A URL does not show where the sub-path of its server ends. */
function parseUrl(text: string): readonly TypedName[] {
  const url = URL.parse(text);
  if (url === null) return [];
  const named = toForgeHost(url.origin);
  const host = named === `www.${PUBLIC_HOST}` ? PUBLIC_HOST : named;
  const [pathname = '', ...ref] = url.pathname.split('@');
  const segments = pathname.split('/').filter(Boolean);
  const written = ref.length > 0 ? `@${ref.join('@')}` : (/^#\d+$/.exec(url.hash)?.[0] ?? '');
  const readings: TypedName[] = [];
  for (let at = 0; at <= Math.min(MAX_SUB_PATH_SEGMENTS, segments.length - 2); at++) {
    const path = `${segments[at]}/${segments[at + 1]}`.replace(/\.git$/, '');
    const page = segments.slice(at + 2).join('/');
    const number = THREAD.exec(page)?.[1];
    const suffix = number === undefined ? (page === '' ? written : '') : `#${number}`;
    readings.push({ host, path, suffix, isOtherPage: page !== '' && suffix === '', hasSubPath: at > 0 });
  }
  return readings.sort((a, b) => Number(b.suffix !== '') - Number(a.suffix !== ''));
}
