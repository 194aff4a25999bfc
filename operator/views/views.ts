import { omitUndefined } from '#lib/omit-undefined.ts';
import { type StatusView, type UncountedRoute, UncountedRouteSchema } from '#protocols/api/operator.ts';
import type { GeneralLoad, NodeCard } from '#protocols/presence.ts';
import type { RouteRule } from '#protocols/work/route.ts';
import type { Member } from '#roles/ports/mesh/roster.ts';
import type { OrgHealth } from '../health/org-health.ts';

/** What a node knows about itself: everything that `status` shows and the roster does not have. */
export interface SelfFacts extends Pick<StatusView, 'pid' | 'uptimeMs' | 'ready' | 'dataDir' | 'addresses' | 'http'> {
  readonly card: NodeCard;
  readonly log: StatusView['log'];
  readonly events: StatusView['events'];
  readonly isRevoked?: true;
  readonly pendingBodies?: number;
  readonly generals: readonly GeneralLoad[];
  readonly rssBytes: number;
  /** Name of the model, or `offline-rules`. */
  readonly model: string;
  readonly orgs?: NonNullable<StatusView['orgs']>;
}

const BYTES_IN_MB = 1_000_000;

/** @param absent number of absent nodes that are not among the members */
export function buildStatusView(
  facts: SelfFacts,
  members: readonly Member[],
  health: OrgHealth,
  absent = 0,
): StatusView {
  const { card, rssBytes, generals, ...rest } = facts;
  const {
    generals: _,
    forges: _forges,
    models: _models,
    reconcilesSince: _reconcilesSince,
    answersQuestions: _answers,
    level: _level,
    ...node
  } = card;
  const others = members.filter(({ peer }) => peer !== card.peer);
  // `peers` shows a draining node as left.
  const live = others.filter(({ live, presence }) => live && !presence.draining);
  return {
    ...node,
    ...rest,
    roles: [...card.roles],
    generals: [...generals],
    peers: {
      known: others.length + absent,
      live: live.length,
      connected: others.filter(({ connected }) => connected).length,
      ready: live.filter(({ presence }) => presence.ready).length,
    },
    rssMb: Math.round(rssBytes / BYTES_IN_MB),
    ...health,
  };
}

type ListField = 'generals' | 'orgs' | 'alsoAsk' | 'clusters';

/** The displayed fields of a routing rule. */
export interface RouteFacts
  extends Omit<UncountedRoute, ListField | 'match' | 'except' | 'source'>,
    Pick<RouteRule, ListField> {
  readonly match: object;
  /** Each has the form of `match`. */
  readonly except?: readonly object[];
}

/** @param unrouted the general for events that match no rule, shown as the last rule */
export function buildRouteViews(routes: readonly RouteFacts[], unrouted: string): UncountedRoute[] {
  const last: RouteFacts = {
    name: 'unrouted',
    match: {},
    generals: [unrouted],
    strategy: 'round_robin',
    priority: 'low',
    origin: 'default',
  };
  // The schema drops the fields of a rule that are not displayed.
  return [...routes, last].map((route) =>
    UncountedRouteSchema.parse({
      ...route,
      match: omitUndefined(route.match),
      except: route.except?.map(omitUndefined),
      source: route.origin === 'default' ? 'built-in' : route.definitions === undefined ? 'local' : 'applied',
    }),
  );
}
