import { plural } from '#lib/plural.ts';
import { Queries } from '#operator/queries.ts';
import type { RoleName } from '#protocols/names.ts';
import { isOnOverlay } from '../adapters/mesh/overlay/machines.ts';
import { Tailscaled } from '../adapters/mesh/overlay/tailscaled.ts';
import type { Routes } from '../web/http/app.ts';
import { type Authenticate, createSocketAuth } from '../web/http/auth/auth.ts';
import { createTailnetAuth } from '../web/http/auth/tailnet-auth.ts';
import type { DashboardPort } from '../web/http/dashboard-port.ts';
import type { FrontHandler } from '../web/http/node-server.ts';
import { a2aRoute, cardRoute } from '../web/http/routes/a2a.ts';
import { aggregatorRoutes } from '../web/http/routes/aggregator.ts';
import { backupRoutes } from '../web/http/routes/backup.ts';
import { editorRoutes } from '../web/http/routes/editor.ts';
import { generalRoutes } from '../web/http/routes/general.ts';
import { mcpRoutes } from '../web/http/routes/mcp.ts';
import { operatorRoutes } from '../web/http/routes/operator.ts';
import { type OpsApi, opsRoutes } from '../web/http/routes/ops.ts';
import { orchestratorRoutes } from '../web/http/routes/orchestrator.ts';
import { HttpServer } from '../web/http/server.ts';
import { composeAccess } from './access.ts';
import { composeA2a } from './api/a2a.ts';
import { composeBackup } from './api/backup.ts';
import { followDefinitionsDir } from './api/definitions-dir.ts';
import { composeMcp } from './api/mcp.ts';
import { withResolvedNames } from './api/names.ts';
import { composeOperatorApi } from './api/operator.ts';
import { composeAggregatorApi, composeGeneralApi, composeOrchestratorApi } from './api/roles.ts';
import type { Config } from './config/config.ts';
import type { LoadedConfig } from './config/load.ts';
import type { Core } from './core.ts';
import { Dashboard } from './dashboard.ts';
import { composeConfigMistakes } from './health/config-mistakes.ts';
import { composeHealth } from './health/health.ts';
import { ServiceKeys } from './health/service-keys.ts';
import { combineSteps, type LifecycleStep } from './lifecycle.ts';
import { composeEnrolment, exposeEnrolment, openRefusedJoins } from './orgs/enrolment.ts';
import { findOwnRevocation } from './orgs/retirement.ts';
import type { Roles } from './roles.ts';
import { composeEditors } from './runs/editors.ts';
import { SecretWatch } from './secret-watch.ts';
import { listRotatableSecrets } from './secrets.ts';
import { composeSummaries } from './summaries.ts';
import { registerGauges } from './telemetry/gauges.ts';
import { composeWebhooks, resolveWebhookPaths } from './webhooks.ts';

/** Only the node's own user can connect, so the check for slow clients can be infrequent. */
const SOCKET_LIMITS = { checkMs: 30_000 };

/** Builds the HTTP server of each role and the operator's socket. They start last and stop first. */
export async function composeServers(
  loaded: LoadedConfig,
  core: Core,
  roles: Roles,
): Promise<readonly LifecycleStep[]> {
  const { config } = loaded;
  const { card, replica, store, roster, runtime, openCount } = core;
  const parts = { journal: replica, tables: store.tables, roster, runtime, openEvents: () => openCount.value };
  const queries = new Queries(
    { self: card.peer, retentionMs: config.node.retention, clusterLabel: config.alerts.clusterLabel },
    { ...parts, orchestrator: roles.orchestrator, inspect: roles.runs?.inspect },
  );
  registerGauges(core, roles, queries);
  const access = await composeAccess(config, core);
  const { token, tokens } = access;
  const authenticate = withTailnetAuth(config, access.authenticate);
  const dashboard = new Dashboard(config, core, access);
  const servers = new Map<RoleName, HttpServer>();
  const editors = editorRoutes(composeEditors(core, roles.runs?.openEditor));
  const webhooks = roles.aggregator && composeWebhooks(config, core, roles.aggregator);
  const refusedJoins = await openRefusedJoins(config, core);
  const keys = new ServiceKeys(config, core);
  const findConfigMistakes = composeConfigMistakes(loaded, token);
  const health = { loaded, core, roles, queries, tokens, webhooks, refusedJoins, keys, findConfigMistakes };
  const { summaries, steps: filling } = composeSummaries(core);
  const handlers = withResolvedNames(composeOperatorApi({ ...health, servers, summaries }), core.store.tables);
  const { api, steps: applying, holdsInstall } = followDefinitionsDir(config.definitions.dir, handlers, core);
  const ops = createOps(core, holdsInstall);
  const operator = operatorRoutes(api, core.redact);
  const serve = (role: RoleName, own: readonly Routes[], front?: FrontHandler) => {
    const routes = [opsRoutes(role, ops), operator, ...own];
    const server = new HttpServer(
      { surface: role, address: { host: config.http.host, port: config.http[role].port }, version: card.version },
      { routes, authenticate, log: runtime.log, meter: core.metrics, redact: core.redact, front },
    );
    servers.set(role, server);
    return server;
  };
  if (roles.aggregator) {
    const routes = aggregatorRoutes(composeAggregatorApi(core, roles.aggregator), resolveWebhookPaths(config));
    serve('aggregator', [routes], webhooks?.front);
  }
  const a2a = composeA2a(api, core);
  let dashboardPort: DashboardPort | undefined;
  const exposed: HttpServer[] = [];
  if (roles.orchestrator) {
    const { orchestrator } = roles;
    const enrolment = composeEnrolment(config, core, refusedJoins, (request) => api.ask(request));
    exposed.push(...exposeEnrolment(config, core, enrolment));
    const server = serve('orchestrator', [
      orchestratorRoutes(composeOrchestratorApi(core, { config, orchestrator, queries, operator: api })),
      enrolment,
      mcpRoutes(composeMcp(api, card.version)),
      cardRoute(a2a),
      a2aRoute(a2a),
      dashboard.page,
      dashboard.signIn,
    ]);
    dashboardPort = dashboard.openPort(server);
  }
  if (roles.general) serve('general', [generalRoutes(composeGeneralApi(core, roles.general)), a2aRoute(a2a)]);
  const secrets = new SecretWatch([token, ...listRotatableSecrets(config)], {
    runtime,
    learn: (secret) => core.secrets.add(secret),
    changed: () => {
      webhooks?.renewSecrets();
      void access.endOrphans();
    },
  });
  const http = combineSteps('http', [
    ...servers.values(),
    ...exposed,
    ...(dashboardPort ? [dashboardPort] : []),
    createOperatorServer(config, core, [operatorRoutes(api, 'unmasked'), editors, dashboard.signIn]),
    { start: () => secrets.start(), stop: () => secrets.stop() },
  ]);
  // Requests in flight still need the reader.
  return [
    composeHealth(health),
    ...filling,
    ...applying,
    ...(webhooks ? [webhooks.reader] : []),
    ...access.steps,
    http,
  ];
}

/** Also accepts the configured tailnet users, who need no token. */
function withTailnetAuth({ http, overlay }: Config, byToken: Authenticate): Authenticate {
  const { people } = http.auth;
  if (overlay.tailscaled === undefined || Object.keys(people).length === 0) return byToken;
  const tailscaled = new Tailscaled(overlay.tailscaled);
  return createTailnetAuth(people, {
    byToken,
    isOnTailnet: isOnOverlay,
    whoIs: (address) => tailscaled.whoIs(address),
  });
}

function createOperatorServer(config: Config, core: Core, routes: readonly Routes[]): HttpServer {
  const { card, runtime, metrics } = core;
  return new HttpServer(
    { surface: 'operator socket', address: { path: config.node.socket }, version: card.version, limits: SOCKET_LIMITS },
    {
      routes: [...routes, backupRoutes(composeBackup(config, core))],
      authenticate: createSocketAuth(),
      redact: core.redact,
      log: runtime.log,
      meter: metrics,
    },
  );
}

function createOps(core: Core, holdsInstall: () => boolean): OpsApi {
  const { card, runtime, metrics, logSync, isReady } = core;
  const { damage } = core.store;
  const startedAt = runtime.monotonic();
  return {
    version: card.version,
    uptimeMs: () => runtime.monotonic() - startedAt,
    checks: () => {
      const detail =
        damage.problem === undefined
          ? `${plural(logSync.stats().behind, 'log is', 'logs are')} behind`
          : 'the store is damaged';
      const revoked = findOwnRevocation(core) ? [{ name: 'org', ok: false, detail: 'this node is revoked' }] : [];
      const disk = core.stalls.state === 'stalled' ? [{ name: 'disk', ok: false, detail: 'the disk has stalled' }] : [];
      const definitions = holdsInstall()
        ? [{ name: 'definitions', ok: false, detail: 'definitions.dir is not applied: run `mindmesh status`' }]
        : [];
      return [...revoked, ...disk, ...definitions, { name: 'log', ok: isReady(), ...(!isReady() && { detail }) }];
    },
    metrics,
  };
}
