import { runGeneral } from '#agents/automate/campaigns/run-general.ts';
import { runWithTimeout } from '#lib/timeout.ts';
import { ask } from '#operator/asking/ask.ts';
import { askFollowUp } from '#operator/asking/follow-up.ts';
import { createAuditApi } from '#operator/audit/audit.ts';
import { loadEventBody } from '#operator/events/body.ts';
import { LiveFeed } from '#operator/events/live-feed.ts';
import { loadExperimentsView } from '#operator/experiments/experiments-view.ts';
import { runCommand } from '#operator/incidents/commands.ts';
import { createIncidentsApi } from '#operator/incidents/incidents.ts';
import { loadSubjectIncident } from '#operator/incidents/view.ts';
import { createPartnerTextApi } from '#operator/lent-text.ts';
import { NameResolver } from '#operator/names/name-resolver.ts';
import { guessRepository } from '#operator/names/typed-name.ts';
import { recordOperatorAction } from '#operator/people/operator-actions.ts';
import { createPeopleApi } from '#operator/people/people.ts';
import { createResultsApi } from '#operator/results/results.ts';
import type { Summaries } from '#operator/results/summaries.ts';
import { loadAutomations } from '#operator/views/automations-view.ts';
import { loadOutcomesView } from '#operator/views/outcomes-view.ts';
import { loadPartnersView } from '#operator/views/partners-view.ts';
import { loadRepositoriesView, searchDismissedPulls, searchUnfixedPulls } from '#operator/views/repositories-view.ts';
import { loadUsageView } from '#operator/views/usage-view.ts';
import { buildStatusView, type SelfFacts } from '#operator/views/views.ts';
import { RoutingService } from '#operator/work/routing.ts';
import { checkSchedule, schedule } from '#operator/work/schedule.ts';
import { createWorkApi } from '#operator/work/work.ts';
import type { IncidentRequest } from '#protocols/api/incidents.ts';
import type { EventLine, StatusView } from '#protocols/api/operator.ts';
import { MAX_PAGE_ITEMS } from '#protocols/api/page.ts';
import { MeshError } from '#protocols/errors.ts';
import type { RoleName } from '#protocols/names.ts';
import type { ThreadCommand } from '#protocols/work/thread-command.ts';
import { NORMALIZERS } from '#roles/aggregator/normalize.ts';
import { LentTexts } from '#roles/replica/queries/lent-texts.ts';
import { withOfflineNodes } from '#roles/replica/queries/nodes/offline-nodes.ts';
import { SAMPLE_REPOSITORY } from '../../adapters/forges/sample/sample-forge.ts';
import type { OperatorApi } from '../../web/http/routes/operator.ts';
import { buildConfigRows } from '../config/view.ts';
import type { Core } from '../core.ts';
import { createInvitationPredicate } from '../forges/approvers.ts';
import { composeListConnected } from '../forges/connected.ts';
import { loadOnlyHosts } from '../forges/repository-patterns.ts';
import { loadOrgHealth, loadUnheardNodes } from '../health/health.ts';
import type { HealthParts } from '../health/parts.ts';
import { explainUnposted, findOwnUnposted } from '../health/unposted.ts';
import { findOwnRevocation } from '../orgs/retirement.ts';
import { addDefinitionsToStatus, addPauseToSubject, composeDefinitionsApi } from './definitions.ts';
import { composeDoctor } from './doctor.ts';
import { composeMeshApi } from './mesh.ts';
import { composeRoutes, loadVariants } from './routes.ts';
import { composeRunsApi } from './runs.ts';
import { composeTrialApi } from './trials.ts';
import { composeVerifyParts } from './verifying.ts';

export interface OperatorParts extends HealthParts {
  readonly summaries: Summaries;
  readonly servers: ReadonlyMap<RoleName, { readonly url: string | undefined }>;
}

/** Reads may hang with the writes, and `status` must still name the cause. */
const STALLED_READ_MS = 5_000;
const FORGE_LOOKUP_MS = 10_000;

/** Composes the handlers of the operator API. */
export function composeOperatorApi(parts: OperatorParts): OperatorApi {
  const { loaded, core, roles, queries, tokens } = parts;
  const { config } = loaded;
  const { card, replica: journal, blobs, runtime } = core;
  const { tables } = core.store;
  const logs = withOfflineNodes({ journal, tables, runtime, roster: core.roster });
  const findEvent = (id: string) => queries.findEvent(id);
  const { addresses } = core.platform;
  const people = createPeopleApi({
    ...logs,
    queries,
    addresses,
    org: card.org,
    isWanted: createInvitationPredicate(core),
  });
  const onEvent = (listener: (line: EventLine) => void) => queries.onEvent(listener);
  const live = new LiveFeed({ journal, roster: core.roster, runtime, onEvent, onConversation: people.onConversation });
  const listConnected = composeListConnected(config, core);
  const routes = composeRoutes(config, core, roles);
  const routing = new RoutingService(card, { ...logs, queries, routes, normalize: NORMALIZERS.github });
  const results = createResultsApi(
    { keepMs: config.node.retention },
    {
      ...logs,
      queries,
      summaries: parts.summaries,
      redact: core.redact,
      forge: core.platform.client?.forge,
      sample: SAMPLE_REPOSITORY,
    },
  );
  const alerts = { ...logs, findEvent, clusterLabel: config.alerts.clusterLabel };
  const { nameOf, findOfflineHolder } = queries;
  const incidents = { ...alerts, nameOf, findOfflineHolder, summaries: parts.summaries, redact: core.redact };
  const command = (name: ThreadCommand) => async (request: IncidentRequest) => {
    core.store.damage.assertNone();
    return runCommand(name, request, card, alerts);
  };
  return {
    status: () => {
      if (core.stalls.state !== 'stalled') return loadStatus(parts);
      const late = () => new MeshError('disk-stalled', {});
      return runWithTimeout(() => loadStatus(parts), { ms: STALLED_READ_MS, late }, runtime);
    },
    config: async () => buildConfigRows(loaded.settings, loaded.sources),
    version: async () => ({ version: card.version, commit: card.commit, node: process.version }),
    ...composeMeshApi(parts),
    ...composeDoctor(parts),
    ...composeDefinitionsApi(parts, routes),
    ...composeTrialApi(parts),
    automations: async () => {
      const { items } = await people.approvals({ limit: MAX_PAGE_ITEMS });
      const period = { now: runtime.wall(), keepMs: config.node.retention };
      return loadAutomations(roles.routes.current(), period, items, logs);
    },
    runGeneral: (request) =>
      runGeneral(request, { self: card, routes: roles.routes, journal, tables, runtime, listConnected }),
    routes: async () => (await routes.list()).routes,
    routing: () => routes.list(),
    repositories: async ({ findings }) => {
      const sources = { ...logs, summaries: parts.summaries };
      const unfixed = findings ? await searchUnfixedPulls(sources) : undefined;
      const dismissed = findings ? await searchDismissedPulls(sources) : undefined;
      const polls = roles.poller?.reports() ?? [];
      return loadRepositoriesView({ self: card, polls, members: core.roster.members(), unfixed, dismissed }, logs);
    },
    names: async ({ repository: typed }) => {
      const hosts = await loadOnlyHosts(core);
      if (typed === undefined) return { hosts };
      const known = await new NameResolver(tables).find(typed);
      return { hosts, repository: known?.repository ?? guessRepository(typed, hosts) };
    },
    routeTest: (request) => routing.test(request),
    ...results,
    subject: async (query) => {
      const view = addPauseToSubject(await results.subject(query), parts);
      const incident = await loadSubjectIncident({ ...query, subject: view.subject }, card, incidents);
      return { ...view, incident, unposted: explainUnposted(view.subject, view.timeline, parts) };
    },
    onEvent,
    schedule: async (request) => {
      core.store.damage.assertNone();
      return schedule(request, buildScheduleContext(core), { ...logs, ...buildCheckParts(parts), onEvent });
    },
    checkSchedule: (target) =>
      checkSchedule(target, buildScheduleContext(core), { ...logs, ...buildCheckParts(parts) }),
    ask: async (request) => {
      core.store.damage.assertNone();
      return request.follows ? askFollowUp(request.follows, request, card, alerts) : ask(request, card, logs);
    },
    ...createIncidentsApi(card, incidents),
    revert: command('revert'),
    issue: command('issue'),
    investigate: command('investigate'),
    follow: (after, listener) => live.follow(after, listener),
    eventBody: (id) => loadEventBody(id, { journal, tables, blobs, findEvent }),
    ...createWorkApi({ ...logs, queries, routing }),
    ...people,
    ...composeRunsApi(core, roles.runChecker, roles.runs),
    usage: (query) => loadUsageView({ ...query, now: runtime.wall() }, tables, journal),
    outcomes: ({ by, since }) => loadOutcomesView({ by, since, now: runtime.wall() }, tables),
    experiments: async ({ since }) =>
      loadExperimentsView({ since, now: runtime.wall(), configured: await loadVariants(routes, roles) }, logs),
    ...createAuditApi({
      ...composeVerifyParts(core, { org: card.org, network: config.mesh.network }),
      replica: journal,
      sets: core.definitions,
      runtime,
    }),
    ...createPartnerTextApi({ ...logs, texts: new LentTexts({ ...logs, blobs }) }),
    partners: async ({ since }) => {
      if (roles.partnerServices === undefined) {
        const facts = { who: 'a node without the role orchestrator', action: 'list partners' };
        throw new MeshError('not-allowed', facts, {
          fix: 'Run this command on an orchestrator (see `mindmesh peers`).',
        });
      }
      const facts = roles.partnerServices.partners();
      return loadPartnersView({ since, now: runtime.wall() }, { ...logs, facts, members: core.roster.members() });
    },
    onAction: async (act) => {
      await recordOperatorAction(act, logs);
      // The request may have created an event, such as a question or a replay (I1).
      await core.acknowledger.waitForAll();
    },
    tokens: async () => tokens.list(),
    createToken: (request) => tokens.create(request),
    revokeToken: (name) => tokens.revoke(name),
  };
}

function buildScheduleContext({ card, runtime, orgPolicy }: Core) {
  const partners = orgPolicy.orgs().map(({ name }) => name);
  return { org: card.org, partners, unique: runtime.ulid() };
}

function buildCheckParts({ core, roles }: OperatorParts) {
  return { platform: core.platform, checker: roles.runChecker, signal: AbortSignal.timeout(FORGE_LOOKUP_MS) };
}

async function loadStatus(parts: OperatorParts): Promise<StatusView> {
  const [facts, health] = [await collectSelfFacts(parts), await loadOrgHealth(parts)];
  const unheard = await loadUnheardNodes(parts);
  const view = buildStatusView(facts, parts.queries.members(), health, unheard.length);
  const unposted = findOwnUnposted(parts).filter(({ isWanted }) => !isWanted);
  return addDefinitionsToStatus(
    { ...view, slack: parts.roles.mentions?.describe(), ...(unposted.length > 0 && { unposted }) },
    parts,
  );
}

async function collectSelfFacts({ loaded, core, roles, queries, servers }: OperatorParts): Promise<SelfFacts> {
  const { config } = loaded;
  const { card, replica, mesh } = core;
  const orgs = (roles.partnerServices?.partners()?.states ?? []).map(({ name, connections }) => ({
    name,
    connected: connections > 0,
  }));
  const isRevoked = findOwnRevocation(core) && true;
  return {
    card,
    pid: process.pid,
    uptimeMs: Math.round(process.uptime() * 1_000),
    ready: core.isReady() && !isRevoked,
    isRevoked,
    ...(core.bodies.pending > 0 ? { pendingBodies: core.bodies.pending } : {}),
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
