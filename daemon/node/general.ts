import { type RunTerms, resolveRunTerms } from '#agents/context/task/run-terms.ts';
import { SharedReads } from '#agents/context/task/shared-reads.ts';
import { loadCodeKey } from '#agents/develop/tables/code-key.ts';
import type { HandlerParts } from '#agents/handlers.ts';
import { skipRedundantReviews } from '#agents/review/routing/redundant-review.ts';
import { chooseHomeCluster } from '#agents/runs/controller/home-cluster.ts';
import { planRun } from '#agents/runs/handlers/plan-run.ts';
import { createSetHandlers } from '#agents/set-handlers.ts';
import { createServiceSkipCheck } from '#agents/skips-service.ts';
import type { RunCheckerParts } from '#operator/runs/run-checker.ts';
import type { OfferReply } from '#protocols/work/dispatch.ts';
import type { RunSource } from '#protocols/work/run.ts';
import { type BorrowedGenerals, General } from '#roles/general/general.ts';
import { EndpointHealth } from '#roles/general/offers/endpoint-health.ts';
import { copyCheckpoints } from '#roles/general/tasks/checkpoint-copies.ts';
import type { Accounts } from '#roles/models/accounts.ts';
import { MaskingModel } from '#roles/models/masking-model.ts';
import { canAccept } from '#roles/policy/pressure.ts';
import type { Platforms } from '#roles/ports/forge/platform.ts';
import type { Model } from '#roles/ports/models/model.ts';
import { SAMPLE_REPOSITORY } from '../adapters/forges/sample/sample-forge.ts';
import { loadGenerals } from '../adapters/templates/generals.ts';
import { composeAppliedGenerals } from './applied-generals.ts';
import type { Config } from './config/config.ts';
import { listToolNames } from './config/node-tools.ts';
import type { Core } from './core.ts';
import { composeEndpoints } from './endpoints.ts';
import type { ApprovalPolicy } from './forges/approvers.ts';
import { composeCodeSources } from './forges/code-sources.ts';
import { type ComposedEffects, composeEffects } from './forges/effects.ts';
import { composeRepositoryAccess } from './forges/repository-access.ts';
import { createSpareQuotaCheck } from './forges/spare-quota.ts';
import { formatModelNames, listConfiguredProviders } from './models/model-plan.ts';
import type { ComposedNodeTools } from './node-tools.ts';

/** A node that has just joined must not work before it knows the org's exclusions and budgets (T16). */
const NOT_INFORMED: OfferReply = { type: 'busy', retryAfterMs: 1_000 };

export interface ComposedGeneral {
  readonly general: General;
  /** What its tasks run with, apart from applied definitions. */
  readonly handlerParts: HandlerParts;
  readonly planRun: RunCheckerParts['plan'];
  /** Undefined if the generals use only the fixed rules. */
  readonly model?: Model;
  /** Human-readable names of the models. */
  readonly models?: string;
  /** Undefined if findings are not published. */
  readonly effects?: ComposedEffects;
  /** Undefined if no tools are configured. */
  readonly nodeTools?: ComposedNodeTools;
  readonly endpointHealth: EndpointHealth;
}

export interface GeneralDependencies {
  readonly accounts: Accounts;
  readonly approvals: ApprovalPolicy;
  /** Generals of other orgs that this node offers. */
  readonly borrowed?: BorrowedGenerals;
}

export async function composeGeneral(
  config: Config,
  core: Core,
  { accounts, approvals, borrowed }: GeneralDependencies,
): Promise<ComposedGeneral> {
  const { card, replica, store, dispatcher, runtime, metrics, late, announcer, pressure, blobs, redact } = core;
  const { platform } = core;
  const sandbox = core.sandbox.sandboxes;
  const logs = { journal: replica, tables: store.tables, blobs, runtime };
  // Loaded on demand: the model client is a seventh of a node's code.
  const hasModel = listConfiguredProviders(config.model).length > 0;
  const governed = hasModel
    ? (await import('./models/model.ts')).composeModel(config.model, core, accounts)
    : undefined;
  const model = governed && new MaskingModel({ model: governed, redact });
  const folders = await loadGenerals({ own: config.node.generalsDir });
  const access = await composeRepositoryAccess(config, { platform, sandbox, runtime, redact });
  const reads = new SharedReads(logs);
  const reviewing = { model, templates: folders.templates, syntax: access.syntax, reads };
  const effects = await composeEffects(config, core, approvals, reviewing);
  const hasTools = listToolNames(config.tools).length > 0;
  const nodeTools = hasTools
    ? (await import('./node-tools.ts')).composeNodeTools(config.tools, card.version, { runtime, redact })
    : undefined;
  const endpoints = await composeEndpoints(config);
  const endpointHealth = new EndpointHealth(endpoints.all, {
    runtime,
    onChange: (name) => general.endpointChanged(name),
  });
  const applied = composeAppliedGenerals(config, core, folders.localNames, () => general.offersChanged());
  const handlerParts: HandlerParts = {
    ...logs,
    self: card,
    roster: core.roster,
    sets: core.definitions,
    meter: metrics,
    ...folders,
    model,
    offline: config.effects.offline,
    effects: effects?.service,
    forge: platform.client?.forge,
    reviewDefaults: core.orgSettings.reviewDefaults,
    reads,
    sample: SAMPLE_REPOSITORY,
    loadSampleCluster: config.node.demo
      ? async () => (await import('../adapters/kube/sample-incident.ts')).loadSampleCluster()
      : undefined,
    addressesOf: (repository) => platform.of(repository).addresses,
    threads: await platform.client?.loadThreads(),
    ...access,
    nodeTools,
    findEndpoint: endpoints.find,
    redact,
    isApprovalWanted: approvals.isWanted,
    rereadsOn: config.issues.rereadOn,
    isMergeWanted: approvals.isMergeWanted,
    alerts: config.alerts,
    sources: composeCodeSources(config, core, access.git),
    parseFileUrl: platform.parseFileUrl,
    approvers: approvals,
    codeKey: () => loadCodeKey(core.store.tables),
    homeOf: composeHomeClusters(config, core),
    runTerms: composeRunTerms(config, platform),
  };
  const general: General = new General(
    { self: card, generals: card.generals },
    {
      ...logs,
      handlerOf: createSetHandlers(handlerParts),
      skipsService: createServiceSkipCheck(handlerParts),
      redundancy: skipRedundantReviews(card.generals, logs),
      borrowed,
      applied,
      endpointOutages: endpointHealth.outages,
      dispatcher,
      redact,
      meter: metrics,
      hasSpareQuota: createSpareQuotaCheck(platform),
      mayAccept: () => canAccept(pressure.now),
      isReady: () => core.isReady(),
    },
  );
  copyCheckpoints(card.peer, logs);
  late.offer = async (from, offer) => (core.orgSettings.hasHeard() ? general.offer(from, offer) : NOT_INFORMED);
  late.load = () => general.load();
  general.onChange(() => announcer.changed());
  return {
    general,
    handlerParts,
    planRun: (event, signal) => planRun(event, signal, handlerParts),
    nodeTools,
    endpointHealth,
    model,
    models: model && formatModelNames(config.model),
    effects,
  };
}

/** Returns a lookup of which work of a repository goes to coding agents, and under which terms. */
function composeRunTerms({ runs }: Pick<Config, 'runs'>, { of }: Platforms) {
  return (repository: string, source?: RunSource): RunTerms | undefined =>
    resolveRunTerms(repository, source, { rules: runs, gitUrl: of(repository).addresses.siteUrl });
}

/**
 * Returns a lookup of the cluster that runs the coding agents of a repository (E3). Without configured clusters, those
 * that have an orchestrator count.
 */
export function composeHomeClusters({ jobs }: Pick<Config, 'jobs'>, { card, roster }: Pick<Core, 'card' | 'roster'>) {
  return (repository: string): string => {
    const cards = roster.members().map(({ presence }) => presence.card);
    const orchestrators = cards.filter(({ org, roles }) => org === card.org && roles.includes('orchestrator'));
    const clusters = jobs.clusters.length > 0 ? jobs.clusters : orchestrators.map(({ cluster }) => cluster);
    return chooseHomeCluster(repository, clusters, jobs.homes) ?? card.cluster;
  };
}
