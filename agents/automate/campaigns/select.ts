import type { GeneralDefinition } from '../../../protocols/definitions/definitions.ts';
import { MeshError } from '../../../protocols/errors.ts';
import type { Tables } from '../../../roles/ports/store/tables.ts';
import type { ConnectedList, ListConnected } from '../../../roles/replica/queries/connected-repositories.ts';
import { selectsRepository } from '../../../roles/replica/queries/connected-repositories.ts';

export interface SelectionParts {
  readonly tables: Pick<Tables, 'get'>;
  readonly listConnected: ListConnected;
}

export function startsCampaigns({ isManual, routes }: GeneralDefinition): boolean {
  return isManual === true || routes.some(({ schedule }) => schedule?.repositories !== undefined);
}

/**
 * Returns the repositories for a start by hand.
 * @param named names or patterns, which narrow `when.repositories`
 * @throws MeshError `usage` if one of them matches nothing
 */
export async function selectRepositories(
  { file, repositories }: GeneralDefinition,
  named: readonly string[],
  { tables, listConnected }: SelectionParts,
): Promise<ConnectedList> {
  const scope = repositories ?? named.filter((pattern) => !pattern.startsWith('!'));
  if (scope.length === 0) {
    const fix = 'Name the repositories, such as acme/api or "acme/*".';
    throw new MeshError('usage', { problem: `${file} has no when.repositories` }, { fix });
  }
  const { names: all, caveat } = await listConnected(scope);
  const select = (patterns: readonly string[]) => all.filter((name) => selectsRepository(patterns, name, tables));
  const names = select(named);
  // A misspelled exclusion would start work on the repository.
  const unmatched = named.find((pattern) => select([pattern.replace(/^!/, '')]).length === 0);
  if (names.length > 0 && unmatched === undefined) return { names, caveat };
  const wanted = [
    unmatched ?? named.join(', '),
    repositories && `when.repositories of ${file} (${repositories.join(', ')})`,
  ];
  const problem = `no connected repository matches ${wanted.filter(Boolean).join(' and ')}`;
  const fix = `Write OWNER/NAME, or HOST/OWNER/NAME on Gitea, and see \`mindmesh repos\`. ${caveat ?? ''}`.trim();
  throw new MeshError('usage', { problem }, { fix });
}
