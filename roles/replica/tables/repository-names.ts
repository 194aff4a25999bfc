import type { MeshEvent } from '../../../protocols/events/event.ts';
import { parseRepositoryName, withHostOf, withoutHost } from '../../../protocols/repositories/repository-name.ts';
import { parseSubjectSuffix } from '../../../protocols/repositories/subject-name.ts';
import { isRepositoryRenamed } from '../../policy/forges/forges.ts';
import type { Tables } from '../../ports/store/tables.ts';
import { getRow } from './rows.ts';

type TableReader = Pick<Tables, 'get'>;

/** What an event says about its repository. */
type RepositoryFacts = Pick<MeshEvent, 'source' | 'repository' | 'type' | 'data'>;

const HOST = /^https?:\/\/([^/]+)/;

/**
 * Returns `<host>/<id>` of an event's repository, because each server has ids of its own; undefined if the event names
 * none.
 */
export function repositoryIdKey({ source, repository, data }: RepositoryFacts): string | undefined {
  const host = data.repositoryId === undefined || repository === '' ? undefined : HOST.exec(source)?.[1];
  return host && `${host}/${data.repositoryId}`;
}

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
  const known = getRow(tables, 'repositories', key);
  if (known !== undefined) return known.name;
  const name = getFormerName(event);
  const [first] = getRow(tables, 'repository_names', name.toLowerCase()) ?? [];
  // Names on GitHub never contain a tilde.
  return first === undefined || first.repository === key ? name : `${name}~${event.data.repositoryId}`;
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
  const last = getRow(tables, 'repository_names', name.toLowerCase())?.at(-1);
  return (last && getRow(tables, 'repositories', last.repository)?.name) ?? name;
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
