import type { GeneralDefinition } from '#protocols/definitions/definitions.ts';
import { MeshError } from '#protocols/errors.ts';
import { formatNames } from '#roles/policy/format-names.ts';
import type { Tables } from '#roles/ports/store/tables.ts';
import type { ConnectedList, ListConnected } from '#roles/replica/queries/connected-repositories.ts';
import { selectsRepository } from '#roles/replica/queries/connected-repositories.ts';

export interface SelectionParts {
  readonly tables: Pick<Tables, 'get'>;
  readonly listConnected: ListConnected;
}

export function startsCampaigns({ isManual, routes }: GeneralDefinition): boolean {
  return isManual === true || routes.some(({ schedule }) => schedule?.repositories !== undefined);
}

/**
 * Returns the repositories for a start by hand.
 * @param typed names or patterns, which narrow `when.repositories`
 * @throws MeshError `usage` if one of them matches nothing
 */
export async function selectRepositories(
  { file, repositories }: GeneralDefinition,
  typed: readonly string[],
  { tables, listConnected }: SelectionParts,
): Promise<ConnectedList> {
  const scope = repositories ?? typed.flatMap((pattern) => (pattern.startsWith('!') ? [] : [pattern, `**/${pattern}`]));
  if (scope.length === 0) {
    const fix = 'Name the repositories, such as acme/api or "acme/*".';
    throw new MeshError('usage', { problem: `${file} has no when.repositories` }, { fix });
  }
  const { names: all, caveat } = await listConnected(scope);
  const select = (patterns: readonly string[]) => all.filter((name) => selectsRepository(patterns, name, tables));
  const named = typed.map((each) => each.replace(/[^!].*/, (short) => completeName(short, select)));
  const names = select(named);
  // A misspelled exclusion would start work on the repository.
  const unmatched = named.find((pattern) => select([pattern.replace(/^!/, '')]).length === 0);
  if (names.length > 0 && unmatched === undefined) {
    if (named.length === 0 || caveat === undefined) return { names, caveat };
    // The caveat may be about repositories that were not requested.
    const isNarrowed = named.some((pattern) => !pattern.startsWith('!'));
    const exclusions = scope.filter((pattern) => pattern.startsWith('!'));
    const requested = isNarrowed ? [...named, ...exclusions] : [...scope, ...named];
    return { names, caveat: (await listConnected(requested)).caveat };
  }
  const wanted = [
    unmatched ?? named.join(', '),
    repositories && `when.repositories of ${file} (${repositories.join(', ')})`,
  ];
  const problem = `no connected repository matches ${wanted.filter(Boolean).join(' and ')}`;
  const fix =
    `Write OWNER/NAME, or HOST/OWNER/NAME on Gitea, and see \`mindmesh repositories\`. ${caveat ?? ''}`.trim();
  throw new MeshError('usage', { problem }, { fix });
}

/** Adds the host or owner that a short name omits, unless it matches as it is. @throws MeshError `repository-ambiguous` */
function completeName(name: string, select: (patterns: readonly string[]) => readonly string[]): string {
  if (select([name]).length > 0) return name;
  const complete = (match: string) => [...match.split('/').slice(0, -name.split('/').length), name].join('/');
  const names = [...new Set(select([`**/${name}`]).map(complete))];
  if (names.length > 1) throw new MeshError('repository-ambiguous', { name, candidates: formatNames(names) });
  return names[0] ?? name;
}
