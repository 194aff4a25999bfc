import type { NamingFields } from '#protocols/api/naming-fields.ts';
import { createNameMatcher } from '#protocols/display/search.ts';
import { MeshError } from '#protocols/errors.ts';
import { toForgeHost, withoutHost } from '#protocols/repositories/repository-name.ts';
import { formatNames } from '#roles/policy/format-names.ts';
import { KEY_SEPARATOR, type Tables } from '#roles/ports/store/tables.ts';
import {
  type RepositoryFilter,
  resolveKnownName,
  resolveKnownSubject,
} from '#roles/replica/tables/repository-names.ts';
import { getRow, rangeRows } from '#roles/replica/tables/rows.ts';
import { guessRepository, parseTypedName, type TypedName } from './typed-name.ts';

interface Resolved extends Pick<TypedName, 'host' | 'suffix' | 'isOtherPage'> {
  readonly repository: string;
  /** False if the name was only derived from a URL. */
  readonly isKnown: boolean;
}

const MAX_NAMED_CANDIDATES = 10;

/**
 * Turns what people copy from a forge into the mesh's names. A name that the mesh has in exactly that form is never
 * reinterpreted, so `acme/shop` stays GitHub's if Gitea has one too.
 */
export class NameResolver {
  readonly #tables: Tables;

  constructor(tables: Tables) {
    this.#tables = tables;
  }

  /** @throws MeshError `repository-ambiguous` */
  async resolve<Request extends NamingFields>(request: Request): Promise<Request> {
    const { repository, subject } = request;
    const resolved = {
      ...request,
      ...(repository && { repository: await this.#resolveRepository(repository) }),
      ...(subject && { subject: await this.#resolveSubject(subject) }),
    };
    return { ...resolved, ...(await this.#extractFilters(resolved)) };
  }

  /** Returns a specific fix for a resolved subject without events, if there is one. */
  async suggestFix(subject: string): Promise<string | undefined> {
    if (getRow(this.#tables, 'repository_names', subject.toLowerCase()) !== undefined)
      return `${subject} is a repository. Add a number, such as ${subject}#7, or run \`mindmesh events --repository ${subject}\`.`;
    const [typed] = parseTypedName(subject);
    if (typed === undefined) return undefined;
    const others = (await this.#listCandidates(typed.path))
      .map((name) => name + typed.suffix)
      .filter((each) => each !== subject.toLowerCase());
    return others.length === 0 ? undefined : `Did you mean ${formatNames(others, MAX_NAMED_CANDIDATES)}?`;
  }

  /** Returns the repositories of which a resolved name is a part, unless it is the whole name of one, or of an owner. */
  async expandRepository(text: string | undefined): Promise<RepositoryFilter> {
    if (text === undefined || getRow(this.#tables, 'repository_names', text.toLowerCase()) !== undefined) return text;
    if (await this.#isRepositoryOrOwner(text)) return text;
    const matches = createNameMatcher(text);
    // Every repository of a forge has its host, so that counts only if it was typed.
    const hasHost = text.split('/').length > 2;
    const names = (await this.#listNames()).filter((name) => matches(hasHost ? name : withoutHost(name)));
    return names.length > 0 ? names : text;
  }

  async #resolveRepository(text: string): Promise<string> {
    return (await this.#isRepositoryOrOwner(text)) ? text : ((await this.find(text))?.repository ?? text);
  }

  async #isRepositoryOrOwner(text: string): Promise<boolean> {
    for (const separator of ['#', '@', '/', KEY_SEPARATOR]) if (await this.#hasEvents(text + separator)) return true;
    return false;
  }

  async #listNames(): Promise<string[]> {
    return (await rangeRows(this.#tables, 'repository_names')).map(([name]) => name);
  }

  async #resolveSubject(text: string): Promise<string> {
    if (await this.#isSubject(text)) return text;
    const found = await this.find(text);
    // `host/owner/name/alert` only looks like a page.
    if (found === undefined || (found.isOtherPage && !text.includes('://'))) return text;
    return found.repository + found.suffix;
  }

  /** A word of a search that names a known subject, or is a known repository's URL, becomes that filter. */
  async #extractFilters({ search, ...filters }: NamingFields): Promise<NamingFields> {
    const words = search?.split(/\s+/) ?? [];
    for (const word of words.filter((each) => /#\d|\/.*\//.test(each))) {
      const found = await this.find(word);
      if (found?.isKnown !== true || found.isOtherPage) continue;
      const { repository, suffix } = found;
      const rest = words.filter((each) => each !== word).join(' ');
      if (suffix === '' && filters.repository === undefined) return { repository, search: rest };
      if (suffix !== '' && filters.subject === undefined && (await this.#isSubject(repository + suffix)))
        return { subject: repository + suffix, search: rest };
    }
    return {};
  }

  /** Returns undefined for a short name that the mesh does not know. @throws MeshError `repository-ambiguous` */
  async find(text: string): Promise<Resolved | undefined> {
    const readings = parseTypedName(text);
    for (const reading of readings) {
      const repository = reading.host === undefined ? await this.#findShort(reading) : this.#findAtHost(reading);
      if (repository !== undefined) return { ...reading, repository, isKnown: true };
    }
    const [first] = readings;
    if (first?.host === undefined) return undefined;
    return { ...first, repository: guessRepository(text), isKnown: false };
  }

  /** The names of GitHub and GitHub Enterprise Server have no host, but the keys of their ids do. */
  #findAtHost({ host, path, hasSubPath }: TypedName): string | undefined {
    const name = path.toLowerCase();
    if (getRow(this.#tables, 'repository_names', `${host}/${name}`) !== undefined) return `${host}/${name}`;
    const holders = hasSubPath ? [] : (getRow(this.#tables, 'repository_names', name) ?? []);
    const isAtHost = (url: string) => URL.canParse(url) && toForgeHost(url) === host;
    return holders.some(({ repository }) => isAtHost(`https://${repository}`)) ? name : undefined;
  }

  async #findShort({ path, suffix }: TypedName): Promise<string | undefined> {
    if (getRow(this.#tables, 'repository_names', path.toLowerCase()) !== undefined) return path;
    const names = await this.#listCandidates(path);
    if (names.length <= 1) return names[0];
    const candidates = formatNames(
      names.map((name) => name + suffix),
      MAX_NAMED_CANDIDATES,
    );
    throw new MeshError('repository-ambiguous', { name: path, candidates });
  }

  /** Returns one name of each repository that has or had this `owner/name` or `name`, on any forge. */
  async #listCandidates(path: string): Promise<string[]> {
    const end = `/${path.toLowerCase()}`;
    const names = (await this.#listNames()).filter((name) => `/${withoutHost(name)}`.endsWith(end));
    return [...new Map(names.map((name) => [resolveKnownName(name, this.#tables), name])).values()];
  }

  #isSubject(text: string): Promise<boolean> {
    return this.#hasEvents(resolveKnownSubject(text, this.#tables) + KEY_SEPARATOR);
  }

  async #hasEvents(prefix: string): Promise<boolean> {
    return (await this.#tables.range('subject_events', { prefix, limit: 1 })).length > 0;
  }
}
