import type { Reconciler } from '#agents/review/reconcile/reconciler.ts';
import type { TrialServer } from '#agents/try/trial-server.ts';
import type { DoctorCheck } from '#operator/doctor.ts';
import { RunChecker } from '#operator/runs/run-checker.ts';
import { MeshError } from '#protocols/errors.ts';
import { findNextTime } from '#protocols/settings/cron.ts';
import { Aggregator } from '#roles/aggregator/aggregator.ts';
import type { Sweeper } from '#roles/aggregator/github/sweeper.ts';
import type { Poller } from '#roles/aggregator/poll/poller.ts';
import type { General } from '#roles/general/general.ts';
import type { EndpointHealth } from '#roles/general/offers/endpoint-health.ts';
import { relayCodeRequests } from '#roles/orchestrator/code-relay.ts';
import { Orchestrator } from '#roles/orchestrator/orchestrator.ts';
import type { RouteSource } from '#roles/orchestrator/routing/definitions/route-source.ts';
import { Schedules } from '#roles/orchestrator/schedules/schedules.ts';
import type { PeopleOptions } from '#roles/policy/approvers.ts';
import { canOffer } from '#roles/policy/pressure.ts';
import type { Dispatcher } from '#roles/ports/mesh/dispatcher.ts';
import type { Model } from '#roles/ports/models/model.ts';
import { CAPABILITIES } from './agents.ts';
import type { Config } from './config/config.ts';
import type { Core } from './core.ts';
import { buildApprovalPolicy, composePermissions } from './forges/approvers.ts';
import { composeListConnected } from './forges/connected.ts';
import { composeOutageChecks } from './forges/outage-checks.ts';
import { composeActMatcher, composePoller } from './forges/poller.ts';
import { composeReconciler } from './forges/reconciler.ts';
import { composeSweeper } from './forges/sweeper.ts';
import type { GeneralDependencies } from './general.ts';
import type { LifecycleStep } from './lifecycle.ts';
import { composeMentions, type MentionsStep } from './mentions.ts';
import { composeAccounts } from './models/accounts.ts';
import { composeNotices, type NoticesStep } from './notices.ts';
import { composePartnerServices, type PartnerServices } from './orgs/border.ts';
import { composeRouteSource } from './route-source.ts';
import type { RunHostQueries } from './runs/host-queries.ts';
import { composeRuns, type Runs } from './runs/runs.ts';
import { composeCompleter } from './webhooks.ts';

/** The roles of this node. Roles that it does not have are undefined. */
export interface Roles {
  readonly aggregator?: Aggregator;
  /** Absent if there is no webhook to sweep. */
  readonly sweeper?: Sweeper;
  readonly poller?: Poller;
  /** Absent without credentials for a forge. */
  readonly reconciler?: Reconciler;
  /** Undefined if notices are disabled. */
  readonly notices?: NoticesStep;
  /** Undefined if nobody may ask in Slack. */
  readonly mentions?: MentionsStep;
  readonly orchestrator?: Orchestrator;
  /** Queries about the jobs of runs. */
  readonly runs?: RunHostQueries;
  readonly runChecker: RunChecker;
  readonly gatewayUrl?: Runs['gatewayUrl'];
  readonly general?: General;
  readonly trials?: TrialServer;
  /** Checks of the cluster, Prometheus and MCP servers that the generals read. */
  readonly toolChecks?: readonly DoctorCheck[];
  readonly endpointHealth?: EndpointHealth;
  /** Undefined if the generals use only the fixed rules. */
  readonly model?: Model;
  /** Human-readable names of the models. */
  readonly models?: string;
  /** Returns why findings are not published on the forge, or undefined if they are. */
  readonly publishProblem?: () =>
    | { readonly subject?: string; readonly text: string; readonly fix: string }
    | undefined;
  /** Absent without a border. */
  readonly partnerServices?: Pick<PartnerServices, 'partners'>;
  /** Routes that an orchestrator with this configuration follows. */
  readonly routes: RouteSource;
  readonly steps: readonly LifecycleStep[];
}

export async function composeRoles(config: Config, core: Core): Promise<Roles> {
  const routes = composeRouteSource(config, core);
  const has = (role: string) => config.node.roles.some((each) => each === role);
  const aggregator = has('aggregator') ? await composeAggregator(core) : undefined;
  const sweeper = aggregator && composeSweeper(config, core);
  const poller = aggregator && composePoller(config, core, aggregator);
  const reconciler = composeReconciler(config, core, poller);
  const notices = aggregator && (await composeNotices(config, core));
  const mentions = aggregator && (await composeMentions(config, core, aggregator));
  const approvals = buildApprovalPolicy(config, core);
  const permissions = composePermissions(approvals, core);
  const partnerServices = has('orchestrator') ? composePartnerServices(config, core) : undefined;
  const orchestrator = partnerServices && composeOrchestrator(config, core, { routes, people: approvals });
  const accounts = composeAccounts(config.model, core);
  const runs = partnerServices && (await composeRuns(config, core, { accounts, codes: partnerServices.codes }));
  const { general, trials, planRun, model, models, effects, nodeTools, endpointHealth } = has('general')
    ? await loadGeneral(config, core, { accounts, approvals, borrowed: partnerServices?.borrowed })
    : {};
  return {
    aggregator,
    sweeper,
    poller,
    reconciler,
    notices,
    mentions,
    orchestrator,
    runs: runs?.queries,
    runChecker: new RunChecker({ ...core, plan: planRun, checkHost: runs?.checkHost }),
    gatewayUrl: runs?.gatewayUrl,
    general,
    trials,
    toolChecks: nodeTools?.checks,
    endpointHealth,
    model,
    models,
    publishProblem: effects && (() => effects.problem()),
    partnerServices,
    routes,
    steps: [
      ...(aggregator ? [createAggregatorStep(aggregator)] : []),
      ...toSteps('sweeper', sweeper),
      ...toSteps('poller', poller),
      ...toSteps('reconciler', reconciler),
      ...(notices ? [notices] : []),
      ...(mentions ? [mentions] : []),
      ...(await composeOutageChecks(core)),
      ...(orchestrator
        ? [{ name: 'orchestrator', start: () => orchestrator.start(), stop: () => orchestrator.stop() }]
        : []),
      ...(orchestrator ? [createSchedulesStep(config, routes, orchestrator, core)] : []),
      ...(permissions ? [permissions] : []),
      ...(runs?.steps ?? []),
      ...(nodeTools ? [{ name: 'tools', stop: () => nodeTools.stop() }] : []),
      ...toSteps('endpoints', endpointHealth),
      // Started before the generals and stopped after them, because they perform effects.
      ...(effects ? [{ name: 'effects', start: () => effects.start(), stop: () => effects.stop() }] : []),
      ...(general ? [{ name: 'general', start: () => general.start(), stop: () => general.stop() }] : []),
      ...(trials ? [{ name: 'trials', stop: () => trials.stop() }] : []),
      ...(orchestrator ? [partnerServices.step({ orchestrator, general })] : []),
      // Announced before anything else stops, so that no node offers work to one that is shutting down.
      { name: 'farewell', stop: () => core.announcer.announceShutdown() },
    ],
  };
}

/**
 * Loads the generals' code on demand: templates and the model client are a third of all code, and only nodes with
 * generals need them.
 */
async function loadGeneral(config: Config, core: Core, parts: GeneralDependencies) {
  const [{ composeGeneral }, { composeTrialServer }] = await Promise.all([
    import('./general.ts'),
    import('./trials.ts'),
  ]);
  const composed = await composeGeneral(config, core, parts);
  return { ...composed, trials: composeTrialServer(core, composed.handlerParts) };
}

function toSteps(name: string, service: Sweeper | Poller | Reconciler | EndpointHealth | undefined): LifecycleStep[] {
  return service ? [{ name, start: () => service.start(), stop: () => service.stop() }] : [];
}

async function composeAggregator(core: Core): Promise<Aggregator> {
  const { replica, store, blobs, runtime, metrics, acknowledger } = core;
  const parts = { journal: replica, tables: store.tables, blobs, runtime, meter: metrics, acknowledger };
  const aggregator = new Aggregator(
    {},
    { ...parts, completer: composeCompleter(core), matcher: await composeActMatcher(core) },
  );
  closeUnderPressure(aggregator, core);
  return aggregator;
}

/** Refuses webhooks with 503, the last measure against overload (I4). */
function closeUnderPressure(aggregator: Aggregator, { pressure }: Core): void {
  let closedFor: readonly string[] = [];
  pressure.onChange((now) => {
    for (const reason of closedFor) aggregator.open(reason);
    for (const reason of now.closedFor) aggregator.close(reason);
    closedFor = now.closedFor;
  });
}

function createSchedulesStep(
  config: Config,
  routes: RouteSource,
  orchestrator: Orchestrator,
  core: Core,
): LifecycleStep {
  const { card, replica, store, runtime, isReady, note } = core;
  const isOwner = (subject: string) => orchestrator.ownerOf(subject) === card.peer;
  const parts = { journal: replica, tables: store.tables, runtime, findNextTime, isOwner, isReady, note };
  const schedules = new Schedules(
    { org: card.org, routes, retentionMs: config.node.retention },
    { ...parts, listConnected: composeListConnected(config, core) },
  );
  return { name: 'schedules', start: () => schedules.start(), stop: () => schedules.stop() };
}

function createAggregatorStep(aggregator: Aggregator): LifecycleStep {
  return {
    name: 'aggregator',
    stop: () => {
      aggregator.close('this node is shutting down');
      return aggregator.drained();
    },
  };
}

/**
 * Backpressure: makes no new offers, the first measure against overload. They are retried with backoff, like offers to
 * an unavailable node (I4).
 */
function createThrottledDispatcher({ dispatcher, pressure, orgSettings }: Core): Dispatcher {
  return {
    offer: async (peer, offer) => {
      // Held here, so that the task does not even begin, whatever it reads and whichever version its node runs (T16).
      if (orgSettings.unapplied.length > 0 && offer.event.repository !== '')
        return { type: 'refuse', reason: 'definitions.dir has files that were never applied', final: false };
      if (canOffer(pressure.now)) return dispatcher.offer(peer, offer);
      throw new MeshError(
        'overloaded',
        { reason: 'its disk is nearly full, so it dispatches no new tasks' },
        { fix: 'Free up disk space or enlarge the volume; the node then resumes automatically.' },
      );
    },
    note: (peer, note) => dispatcher.note(peer, note),
  };
}

function composeOrchestrator(
  config: Config,
  core: Core,
  { routes, people }: { readonly routes: RouteSource; readonly people: PeopleOptions },
): Orchestrator {
  const { card, replica, store, roster, runtime, metrics, late, orgSettings } = core;
  const { clusterLabel, incidents, investigationsPerHour } = config.alerts;
  const orchestrator = new Orchestrator(
    {
      self: card,
      routes,
      get unrouted() {
        return orgSettings.current.routing.unrouted;
      },
      get nearFirst() {
        return orgSettings.current.routing.nearFirst;
      },
      get deadlineMs() {
        return orgSettings.current.routing.deadline;
      },
      get waitingDeadlineMs() {
        return orgSettings.current.routing.waitingDeadline;
      },
      clusterLabel,
      alerts: {
        incidents: incidents === 'on',
        investigationsPerHour: investigationsPerHour === 'unlimited' ? Number.POSITIVE_INFINITY : investigationsPerHour,
      },
      retentionMs: config.node.retention,
      people,
    },
    {
      journal: replica,
      tables: store.tables,
      roster,
      dispatcher: createThrottledDispatcher(core),
      runtime,
      meter: metrics,
      capabilities: CAPABILITIES,
      share: (org, general, event) =>
        core.orgPolicy.rules.has(org) ? core.orgPolicy.share(org, general, event) : undefined,
    },
  );
  relayCodeRequests({ self: card, mesh: core.mesh, roster, runtime });
  late.note = (from, note) => orchestrator.note(from, note);
  replica.floors.onForgotten((events) => orchestrator.forget(events));
  return orchestrator;
}
