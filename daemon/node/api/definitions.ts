import { listNarrowedReviews, listReplacedRoutes } from '#agents/review/routing/narrowed-reviews.ts';
import { listArrivalActions } from '#operator/definitions/audit.ts';
import { checkDefinitions } from '#operator/definitions/concerns.ts';
import { createDefinitionsApi } from '#operator/definitions/definitions.ts';
import { selectUnmatched } from '#operator/definitions/repository-checks.ts';
import type { NodeFacts } from '#operator/definitions/rollout.ts';
import type { RoutesInForce } from '#operator/routes/routes-in-force.ts';
import type { StatusView } from '#protocols/api/operator.ts';
import type { SubjectView } from '#protocols/api/results.ts';
import { timestamp } from '#protocols/time.ts';
import { isRepositoryPaused } from '#roles/policy/definitions/pause.ts';
import { hasLeft } from '#roles/replica/queries/nodes/current-members.ts';
import { loadKnownNodes } from '#roles/replica/queries/nodes/known-nodes.ts';
import { selectAbsentNodes } from '#roles/replica/queries/nodes/replaced-nodes.ts';
import { appendOutcomeItems } from '#roles/replica/retention/append-outcome-items.ts';
import { parseLeadingRepository } from '#roles/replica/tables/repository-names.ts';
import { composeListConnected } from '../forges/connected.ts';
import { loadRepositories } from '../forges/repository-patterns.ts';
import type { HealthParts } from '../health/parts.ts';
import { findRights } from '../orgs/org-nodes.ts';

/** Composes the endpoints of `mindmesh apply`. */
export function composeDefinitionsApi(parts: HealthParts, routes: RoutesInForce) {
  const { card, definitions, replica, runtime } = parts.core;
  const api = createDefinitionsApi({
    self: card,
    sets: definitions,
    loadNodes: () => loadNodes(parts),
    loadLocalRoutes: async () => {
      // They are only needed for a warning, so an unreachable orchestrator must not prevent applying.
      const inForce = await routes.list().catch(() => undefined);
      return inForce?.routes.filter(({ source }) => source === 'local') ?? [];
    },
    loadRepositories: () => loadRepositories(parts.core),
    listConnected: composeListConnected(parts.loaded.config, parts.core),
    listNarrowedReviews,
    listReplacedRoutes,
  });
  const applyDefinitions: typeof api.applyDefinitions = async (request) => {
    const applied = await api.applyDefinitions(request);
    // The audit keeps the decision for longer than the mesh keeps a replaced set.
    if (applied.isNew)
      await appendOutcomeItems(
        'decisions',
        listArrivalActions(applied.set.id, definitions),
        timestamp(runtime),
        replica,
      );
    return applied;
  };
  return { ...api, applyDefinitions };
}

/** Adds the applied set with its problems, and the inherited settings. */
export async function addDefinitionsToStatus(status: StatusView, { core, queries }: HealthParts): Promise<StatusView> {
  const { card: self, definitions: sets, runtime } = core;
  const current = sets.current();
  const concerns = status.isRevoked
    ? []
    : checkDefinitions({ self, members: queries.members(), sets, now: runtime.wall() });
  const { inherited } = core.orgSettings.current;
  const paused = current?.definitions.paused ?? [];
  const unmatched = paused.length > 0 ? selectUnmatched(paused, await loadRepositories(core)) : [];
  const replacedRoutes = current === undefined ? [] : listReplacedRoutes(current.definitions);
  return {
    ...status,
    definitions: current?.stamp,
    paused: paused.length > 0 ? paused.map((each) => (each === '**' ? '*' : each)) : undefined,
    unmatchedPauses: unmatched.length > 0 ? unmatched : undefined,
    replacedRoutes: replacedRoutes.length > 0 ? replacedRoutes : undefined,
    inherited: inherited.length > 0 ? [...inherited] : undefined,
    concerns: [...status.concerns, ...concerns],
  };
}

export function addPauseToSubject(view: SubjectView, { core }: HealthParts): SubjectView {
  const name = parseLeadingRepository(view.subject) ?? '';
  const isPaused = view.type !== 'alert' && isRepositoryPaused(core.definitions.current()?.definitions, [name]);
  return isPaused ? { ...view, isPaused } : view;
}

async function loadNodes(parts: HealthParts): Promise<NodeFacts[]> {
  const { card: self, replica, revoked, definitions } = parts.core;
  const heard = parts.queries.members();
  const known = await loadKnownNodes(heard, replica.tables);
  const unheard = selectAbsentNodes(known, heard).map(({ card }) => ({ card, isLive: false }));
  const members = heard.map((member) => {
    const { card, definitions: report, draining, health } = member.presence;
    const isLive = member.live && !draining && !hasLeft(member, replica.tables);
    return {
      card,
      isLive,
      routesDigest: health?.settings?.routes,
      report: card.peer === self.peer ? definitions.report() : report,
    };
  });
  const isRestricted = replica.writers.requirement !== undefined;
  return [...members, ...unheard]
    .filter(({ card }) => card.org === self.org && !revoked.has(card.peer))
    .map((node) => ({ ...node, rights: findRights(replica, node.card.peer), isRestricted }));
}
