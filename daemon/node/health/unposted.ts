import { type Demand, findUnposted, listDemands, type Unposted } from '#operator/unposted.ts';
import { type GeneralTrait, hasTrait } from '#protocols/generals.ts';
import { parseForge } from '#protocols/work/capabilities.ts';
import type { HealthParts } from './parts.ts';

/** Returns what the routes and settings of this node would have generals post, but no node may. */
export function findOwnUnposted(parts: HealthParts): Unposted[] {
  const { approvals, alerts } = parts.loaded.config;
  const { routes, generals } = parts.roles.routes.current();
  const offered = parts.core.card.generals.map(({ name }) => name);
  const want = (trait: GeneralTrait, effect: string): Demand[] =>
    offered.flatMap((general) => (hasTrait(general, trait) ? { general, effects: [effect], isWanted: true } : []));
  return findInOrg(parts, [
    ...(parts.roles.orchestrator ? listDemands(routes, [...generals.values()]) : []),
    ...(approvals.autoMerge.length > 0 ? want('advises-rollout', 'merges') : []),
    ...(alerts.issues.repositories.length > 0 || alerts.issues.fallback ? want('investigates-alerts', 'issues') : []),
  ]);
}

type EventWithTasks = { readonly kind: string; readonly tasks: readonly { readonly general: string }[] };

/** Returns what the generals of these events of a subject may not post there, if there is anything. */
export function explainUnposted(
  subject: string,
  events: readonly EventWithTasks[],
  parts: HealthParts,
): Unposted[] | undefined {
  const routes = events.map(({ kind, tasks }) => ({ match: { kind }, generals: tasks.map(({ general }) => general) }));
  const { generals } = parts.roles.routes.current();
  const defined = routes.flatMap((route) => route.generals.flatMap((name) => generals.get(name) ?? []));
  const found = findInOrg(parts, listDemands(routes, defined)).filter(({ forge }) => forge === parseForge(subject));
  return found.length > 0 ? found : undefined;
}

/** Reads no table, because a node with a damaged store must still report its health. */
function findInOrg({ core }: HealthParts, demands: readonly Demand[]): Unposted[] {
  const current = core.roster.members().filter(({ live, presence }) => live || !presence.draining);
  const cards = current.flatMap(({ presence: { card } }) => (card.org === core.card.org ? card : []));
  return findUnposted(demands, cards);
}
