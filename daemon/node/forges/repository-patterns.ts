import { findHostProblem, listOnlyHosts } from '#operator/names/forge-hosts.ts';
import type { Concern } from '#protocols/api/operator.ts';
import type { Policy } from '#roles/policy/orgs/schema.ts';
import { loadKnownNodes } from '#roles/replica/queries/nodes/known-nodes.ts';
import { listConnections } from '#roles/replica/tables/connections.ts';
import type { Settings } from '../config/config.ts';
import type { Core } from '../core.ts';

/** Warns of each pattern of the configuration that can match nothing on the mesh's only hosts. */
export function checkConfiguredPatterns(
  { approvals, runs, routes, model }: Settings,
  hosts: readonly string[],
): Concern[] {
  const places = {
    'approvals.autoMerge': approvals.autoMerge,
    'approvals.waive': approvals.waive.flatMap(({ repositories }) => repositories),
    'model.budgets.repositories': Object.keys(model.budgets.repositories),
    routes: routes.flatMap(({ match }) => match.repository ?? []),
    runs: runs.map(({ repository }) => repository),
  };
  return [
    ...checkPatterns('config', 'approvals.always', approvals.always, hosts, 1),
    ...Object.entries(places).flatMap(([place, patterns]) => checkPatterns('config', place, patterns, hosts)),
  ];
}

/** The same for `share` rules. Their exclusions apply on every forge. */
export function checkSharedPatterns(policy: Policy, hosts: readonly string[]): Concern[] {
  return [...policy].flatMap(([org, { share }]) =>
    share.flatMap(({ name, repositories = [] }) => {
      const included = repositories.filter((pattern) => !pattern.startsWith('!'));
      return checkPatterns('policy', `the rule ${name} of orgs.${org}.share`, included, hosts);
    }),
  );
}

function checkPatterns(
  about: Concern['about'],
  place: string,
  patterns: readonly string[],
  hosts: readonly string[],
  depth?: 1,
): Concern[] {
  return [...new Set(patterns)]
    .flatMap((pattern) => findHostProblem(place, pattern, hosts, depth) ?? [])
    .map((found) => ({ level: 'warning', about, ...found }));
}

/** Runs both checks for a running node. It reads the store only if the nodes that it hears give cause for a warning. */
export async function findPatternConcerns(settings: Settings, core: Core): Promise<Concern[]> {
  const check = (hosts: readonly string[]) => [
    ...checkConfiguredPatterns(settings, hosts),
    ...checkSharedPatterns(core.orgPolicy.rules, hosts),
  ];
  const cards = [core.card, ...core.roster.members().map(({ presence }) => presence.card)];
  const isSuspected = check(listOnlyHosts(cards, [])).length > 0 && core.store.damage.problem === undefined;
  return isSuspected ? check(await loadOnlyHosts(core)) : [];
}

/** Returns `listOnlyHosts` of this mesh. A node that is down counts too. */
export async function loadOnlyHosts(core: Core): Promise<string[]> {
  const known = await loadKnownNodes(core.roster.members(), core.store.tables);
  const cards = known
    .filter(({ card, isForgotten }) => card.org === core.card.org && !isForgotten && !core.revoked.has(card.peer))
    .map(({ card }) => card);
  return listOnlyHosts([core.card, ...cards], await loadRepositories(core));
}

/** Returns all names of the repositories from which the mesh has had events. */
export async function loadRepositories({ store }: Core): Promise<string[]> {
  return (await listConnections(store.tables)).flatMap(([, { names }]) => names);
}
