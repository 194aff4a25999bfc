import { omitUndefined } from '../../lib/omit-undefined.ts';
import type { RouteView, StatusView } from '../../protocols/api/operator.ts';
import type { GeneralLoad, NodeCard } from '../../protocols/presence.ts';
import type { Member } from '../../roles/ports/mesh/roster.ts';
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
    knowsAsking: _knowsAsking,
    models: _models,
    opensTexts: _opensTexts,
    readsSharedDiffs: _readsDiffs,
    readsKept: _readsKept,
    reconcilesSince: _reconcilesSince,
    answersQuestions: _answers,
    level: _level,
    sharesSignIns: _sharesSignIns,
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

type MatchFacts = Readonly<Record<string, string | readonly string[] | undefined>>;

/** The displayed fields of a routing rule. */
export interface RouteFacts {
  readonly name: string;
  readonly match: MatchFacts;
  readonly schedule?: RouteView['schedule'];
  /** Each has the form of `match`. */
  readonly except?: readonly object[];
  readonly generals: readonly string[];
  readonly orgs?: readonly string[];
  readonly alsoAsk?: readonly string[];
  readonly asOpened?: true;
  readonly oneReviewer?: true;
  readonly oneOf?: true;
  readonly variants?: RouteView['variants'];
  readonly strategy: string;
  readonly priority: string;
  readonly origin: 'default' | 'file';
  readonly clusters?: readonly string[];
  readonly everyHead?: true;
  readonly incidents?: RouteView['incidents'];
  readonly file?: string;
  readonly definitions?: RouteView['definitions'];
}

/** @param unrouted the general for events that match no rule, shown as the last rule */
export function buildRouteViews(routes: readonly RouteFacts[], unrouted: string): RouteView[] {
  const last: RouteFacts = {
    name: 'unrouted',
    match: {},
    generals: [unrouted],
    strategy: 'round_robin',
    priority: 'low',
    origin: 'default',
  };
  return [...routes, last].map(
    ({
      name,
      match,
      schedule,
      except,
      generals,
      orgs,
      alsoAsk,
      asOpened,
      oneReviewer,
      oneOf,
      variants,
      strategy,
      priority,
      origin,
      clusters,
      everyHead,
      incidents,
      file,
      definitions,
    }) => ({
      name,
      match: toMatchView(match),
      schedule,
      ...(except && { except: except.map((each) => toMatchView({ ...each })) }),
      generals: [...generals],
      ...(orgs && { orgs: [...orgs] }),
      ...(alsoAsk && { alsoAsk: [...alsoAsk] }),
      asOpened,
      oneReviewer,
      oneOf,
      variants,
      strategy,
      priority,
      origin,
      source: origin === 'default' ? 'built-in' : definitions === undefined ? 'local' : 'applied',
      ...omitUndefined({ clusters: clusters && [...clusters], everyHead, incidents, file, definitions }),
    }),
  );
}

function toMatchView(match: MatchFacts): RouteView['match'] {
  const named = Object.entries(match).flatMap(([key, wanted]) => {
    if (wanted === undefined) return [];
    return [[key, typeof wanted === 'string' ? wanted : [...wanted]] as const];
  });
  return Object.fromEntries(named);
}
