import type { EventLine, StatusView } from '../../../protocols/api/operator.ts';
import type { RoleName } from '../../../protocols/names.ts';
import { NORMALIZERS } from '../../../roles/aggregator/normalize.ts';
import { auditApi } from '../../../roles/operator/audit/audit.ts';
import { eventBody } from '../../../roles/operator/events/body.ts';
import { LiveFeed } from '../../../roles/operator/events/live-feed.ts';
import { readPartnerTextApi } from '../../../roles/operator/lent-text.ts';
import { recordAct } from '../../../roles/operator/people/acts.ts';
import { peopleApi } from '../../../roles/operator/people/people.ts';
import { usageView } from '../../../roles/operator/usage-view.ts';
import { type RouteFacts, routeViews, type SelfFacts, statusView } from '../../../roles/operator/views.ts';
import { Routing } from '../../../roles/operator/work/routing.ts';
import { schedule } from '../../../roles/operator/work/schedule.ts';
import { workApi } from '../../../roles/operator/work/work.ts';
import type { Route } from '../../../roles/orchestrator/routing/routes.ts';
import { LentTexts } from '../../../roles/replica/queries/lent-texts.ts';
import { configRows } from '../../config/view.ts';
import type { OperatorApi } from '../../http/routes/operator.ts';
import { approvalWanted } from '../approvers.ts';
import type { Core } from '../core.ts';
import { healthOfOrg } from '../health/health.ts';
import type { HealthParts } from '../health/parts.ts';
import { composeDoctor } from './doctor.ts';
import { composePeers } from './peers.ts';
import { composeRunsApi } from './runs.ts';
import { verifyingParts } from './verifying.ts';

export interface OperatorParts extends HealthParts {
  readonly servers: ReadonlyMap<RoleName, { readonly url: string | undefined }>;
}

/** Joins what answers the operator API. */
export function composeOperatorApi(parts: OperatorParts): OperatorApi {
  const { loaded, core, roles, queries, tokens } = parts;
  const { config, settings, sources } = loaded;
  const { card, replica: journal, blobs, runtime } = core;
  const { tables } = core.store;
  const logs = { journal, tables, runtime };
  const findEvent = (id: string) => queries.findEvent(id);
  const { orchestrator } = roles;
  const { addresses } = core.platform;
  const people = peopleApi({ ...logs, queries, addresses, org: card.org, isWanted: approvalWanted(config) });
  const onEvent = (listener: (line: EventLine) => void) => queries.onEvent(listener);
  const live = new LiveFeed(
    {},
    { journal, roster: core.roster, runtime, onEvent, onConversation: people.onConversation },
  );
  const routing = new Routing(card, { ...logs, queries, orchestrator, normalize: NORMALIZERS.github });
  return {
    status: () => status(parts),
    config: async () => configRows(settings, sources),
    version: async () => ({ version: card.version, node: process.version }),
    ...composePeers(core, queries),
    generals: async () => queries.generals(),
    ...composeDoctor(parts),
    routes: async () => routeViews(roles.routes.map(routeFacts), config.routing.unrouted),
    routeTest: (request) => routing.test(request),
    events: (filter) => queries.events(filter),
    onEvent,
    schedule: async (request) => {
      core.store.damage.assertNone();
      return schedule(request, { ...scheduleContext(core), obstacle: roles.runObstacle?.() }, { ...logs, onEvent });
    },
    follow: (after, listener) => live.follow(after, listener),
    explain: (id) => queries.explain(id),
    eventBody: (id) => eventBody(id, { journal, tables, blobs, findEvent }),
    ...workApi({ ...logs, queries, routing }),
    ...people,
    ...composeRunsApi(core, roles.runs),
    usage: ({ by, since }) => usageView({ by, since, now: runtime.wall() }, tables),
    ...auditApi({
      ...verifyingParts(core, { org: card.org, network: config.mesh.network }),
      replica: journal,
      runtime,
    }),
    ...readPartnerTextApi({ ...logs, texts: new LentTexts({ ...logs, blobs }) }),
    acted: (act) => recordAct(act, logs),
    tokens: async () => tokens.list(),
    createToken: (request) => tokens.create(request),
    revokeToken: (name) => tokens.revoke(name),
  };
}

function scheduleContext({ card, runtime, orgPolicy, platform }: Core) {
  const partners = orgPolicy.orgs().map(({ name }) => name);
  return { org: card.org, partners, gitUrl: platform.addresses.siteUrl, unique: runtime.ulid() };
}

async function status(parts: OperatorParts): Promise<StatusView> {
  return statusView(await selfFacts(parts), parts.core.roster.members(), await healthOfOrg(parts));
}

async function selfFacts({ loaded, core, roles, queries, servers }: OperatorParts): Promise<SelfFacts> {
  const { config } = loaded;
  const { card, replica, mesh } = core;
  const orgs = (roles.others?.partners()?.states ?? []).map(({ name, connections }) => ({
    name,
    connected: connections > 0,
  }));
  return {
    card,
    pid: process.pid,
    uptimeMs: Math.round(process.uptime() * 1_000),
    ready: core.isReady(),
    dataDir: config.node.dataDir,
    addresses: [...mesh.addresses()],
    http: Object.fromEntries([...servers].map(([role, server]) => [role, server.url ?? 'closed'])),
    log: replica.stats(),
    events: await queries.eventCounts(),
    generals: roles.general?.load() ?? [],
    rssBytes: process.memoryUsage.rss(),
    model: roles.models ?? 'offline-rules',
    ...(orgs.length > 0 && { orgs }),
  };
}

function routeFacts(route: Route): RouteFacts {
  return { ...route, match: { ...route.match } };
}
