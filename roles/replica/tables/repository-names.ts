import type { MeshEvent } from '#protocols/events/event.ts';
import { parseRepositoryName, withHostOf, withoutHost } from '#protocols/repositories/repository-name.ts';
import { parseSubjectSuffix } from '#protocols/repositories/subject-name.ts';
import { isRepositoryRenamed } from '../../policy/forges/forges.ts';
import type { Tables } from '../../ports/store/tables.ts';
import { findRepositoryRow, type RepositoryFacts, repositoryIdKey, toIdKey } from './repository-keys.ts';
import { getRow, type Row } from './rows.ts';

type TableReader = Pick<Tables, 'get'>;

/**
 * Returns the event with a subject that uses the first known name of its repository (W1). So a renamed or transferred
 * repository keeps its conversations, approvals and reviews. A new repository under the old name of another gets
 * subjects of its own.
 */
export function withKnownName(event: MeshEvent, tables: TableReader): MeshEvent {
  const { repository, subject, source, data } = event;
  const name = repository === '' ? '' : resolveSubjectName(event, tables);
  if (name === repository) return event;
  const isSource = subject === source && source.endsWith(repository);
  const prefix = isSource ? source.slice(0, -repository.length) : '';
  const hasName = isSource || parseSubjectSuffix(subject, repository) !== undefined;
  const renamed = hasName ? prefix + name + subject.slice(prefix.length + repository.length) : subject;
  return { ...event, subject: renamed, data: { ...data, knownAs: name } };
}

/** Returns the name that subjects use for a repository. */
export function resolveSubjectName(event: RepositoryFacts, tables: TableReader): string {
  const key = repositoryIdKey(event);
  if (key === undefined) return resolveKnownName(event.repository, tables);
  const name = getFormerName(event);
  const known =
    findRepositoryRow(event, (each) => getRow(tables, 'repositories', each)) ?? listHolders(name, tables).get(key);
  if (known !== undefined) return selectSubjectName(key, known, tables);
  // Names on a forge never contain a tilde.
  return listHolders(name, tables).size === 0 ? name : `${name}~${event.data.repositoryId}`;
}

/** Returns the repositories that have had a name, by `repositoryIdKey`, the earliest first. */
function listHolders(name: string, tables: TableReader): ReadonlyMap<string, Row<'repositories'>> {
  const holders = new Map<string, Row<'repositories'>>();
  for (const { repository } of getRow(tables, 'repository_names', name.toLowerCase()) ?? []) {
    const key = toIdKey(name.toLowerCase(), repository);
    const row = getRow(tables, 'repositories', key) ?? getRow(tables, 'repositories', repository);
    if (row !== undefined && !holders.has(key)) holders.set(key, row);
  }
  return holders;
}

/**
 * compat: 0.2.0 names one Gitea repository both `app` and `app~1` if its URLs have two hosts. The name under which
 * the last review was requested continues, because it has the open findings.
 */
function selectSubjectName(key: string, { name, reviewed }: Row<'repositories'>, tables: TableReader): string {
  if (reviewed === undefined || reviewed.name === name) return name;
  const [plain = '', other] = [name, reviewed.name].map((each) => each.replace(/~\d+$/, ''));
  const [firstHolder] = listHolders(plain, tables).keys();
  return plain === other && firstHolder === key ? reviewed.name : name;
}

/**
 * Returns the former name from `repository.renamed` and `repository.transferred`, and the current name from any other
 * event.
 */
function getFormerName({ type, repository, data: { facts = {} } }: RepositoryFacts): string {
  if (!isRepositoryRenamed({ type })) return repository;
  const { owner, name } = parseRepositoryName(repository);
  return withHostOf(repository, `${facts.oldOwner ?? facts.oldOrganization ?? owner}/${facts.oldName ?? name}`);
}

/** Returns the name that subjects use for the repository that now has, or last had, the given name. */
export function resolveKnownName(name: string, tables: TableReader): string {
  const last = [...listHolders(name, tables)].at(-1);
  return last === undefined ? name : selectSubjectName(...last, tables);
}

/** Returns the name that subjects use for the repository with a key of the table `repositories`. */
export function resolveKeyName(key: string, tables: TableReader): string | undefined {
  const stored = getRow(tables, 'repositories', key);
  if (stored === undefined) return undefined;
  const idKey = toIdKey(stored.name, key);
  return selectSubjectName(idKey, getRow(tables, 'repositories', idKey) ?? stored, tables);
}

/**
 * Returns the stored form of a subject such as `acme/app#7`, which people may write with any name of its repository.
 */
export function resolveKnownSubject(subject: string, tables: TableReader): string {
  const name = parseLeadingRepository(subject);
  return name === undefined ? subject : resolveKnownName(name, tables) + subject.slice(name.length);
}

/** Returns the repository with which a subject starts. After a rename, that is the first name of the repository. */
export function parseLeadingRepository(subject: string): string | undefined {
  const path = /^[^/#@\s]+\/[^/#@\s]+/.exec(withoutHost(subject))?.[0];
  return path && withHostOf(subject, path);
}

/** True if something belongs to the repository or owner that people call `name`, whichever name either side uses. */
export function isInRepository(
  item: { readonly repository: string; readonly subject?: string },
  name: string,
  tables: TableReader,
): boolean {
  if (item.repository.toLowerCase() === name.toLowerCase()) return true;
  const known = resolveKnownName(name, tables);
  return parseSubjectSuffix(item.subject ?? resolveKnownName(item.repository, tables), known) !== undefined;
}

/** The name of a repository or an owner, or the names of several repositories. Undefined: all. */
export type RepositoryFilter = string | readonly string[] | undefined;

/** Like `isInRepository`, for many items. */
export function createRepositoryMatcher(
  filter: RepositoryFilter,
  tables: TableReader,
): (item: { readonly repository: string; readonly subject: string }) => boolean {
  if (filter === undefined) return () => true;
  const names = new Set([filter].flat().map((name) => name.toLowerCase()));
  const known = new Set([filter].flat().map((name) => resolveKnownName(name, tables)));
  const [only] = known.size === 1 ? known : [];
  return ({ repository, subject }) =>
    names.has(repository.toLowerCase()) ||
    (only === undefined
      ? known.has(parseLeadingRepository(subject) ?? '')
      : parseSubjectSuffix(subject, only) !== undefined);
}
