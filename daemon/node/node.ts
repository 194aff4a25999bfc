import { channel } from 'node:diagnostics_channel';
import { DAMAGE_FIX } from '#operator/health/concerns/store.ts';
import { errorMessage } from '#protocols/errors.ts';
import type { Logger } from '#roles/ports/runtime.ts';
import { applyNetwork } from '../adapters/network/process-wide.ts';
import { isPrettyFormat } from '../adapters/runtime/log.ts';
import { logEquipment } from './capabilities.ts';
import type { Config } from './config/config.ts';
import type { LoadedConfig } from './config/load.ts';
import { findUnclearValues } from './config/unclear-values.ts';
import { buildCoreSteps, type Core, composeCore, exitOnDiskFailure } from './core.ts';
import { createGoodbyeStep, createSightingsStep } from './departures.ts';
import { createDiskProbe } from './disk-probe.ts';
import { PollListWatch } from './forges/poll-list.ts';
import { changePolledRepositories } from './forges/poller.ts';
import { releaseMemoryWhenIdle, tuneHeap } from './heap.ts';
import { createLifecycle, type Lifecycle, type LifecycleStep } from './lifecycle.ts';
import { createOrgSettingsStep } from './org-settings/announce.ts';
import { createRequireCredentialsStep } from './orgs/required-credentials.ts';
import { createRolesStep } from './orgs/retirement.ts';
import type { Roles } from './roles.ts';
import { composeRoles } from './roles.ts';
import { composeServers } from './servers.ts';
import { withdrawWhileStalled } from './stalls.ts';
import { STARTED_CHANNEL } from './started.ts';
import { logWork } from './telemetry/log-work.ts';
import { composeTracing } from './telemetry/tracing.ts';
import { countTransitions } from './telemetry/transitions.ts';

export interface Daemon extends Lifecycle {
  readonly log: Logger;
  /** Parts of the node, for measurements in the same process. */
  readonly core: Core;
}

/**
 * The composition root: builds a node from its configuration. The parts start in order: disk, roles, mesh, and last the
 * servers. They stop in reverse, so that nothing new arrives while work in progress drains.
 */
export async function composeNode(loaded: LoadedConfig, version: string, commit?: string): Promise<Daemon> {
  const { config } = loaded;
  const { problems } = applyNetwork();
  const { core, steps: tracing } = await composeTracing(await composeCore(loaded, version, commit));
  core.runtime.log.info({ version, commit, roles: config.node.roles }, 'starting');
  logEquipment(config, core.card, core.runtime.log);
  for (const { problem, fix } of problems) core.runtime.log.warn({ problem, fix }, 'invalid network setting');
  for (const { problem, fix } of findUnclearValues(loaded)) core.runtime.log.warn({ problem, fix }, 'unclear setting');
  exitOnDiskFailure(core);
  const { metrics: meter, runtime, replica: journal, store } = core;
  if (isPrettyFormat(config.log.format)) logWork({ runtime, journal, tables: store.tables });
  countTransitions({ meter, runtime, journal, tables: store.tables });
  const roles = await composeRoles(config, core);
  const { poller, aggregator, general } = roles;
  withdrawWhileStalled({ ...core, aggregator, general });
  const probe = createDiskProbe(config.node.dataDir, core.stalls, runtime);
  const pollList =
    poller && new PollListWatch(loaded, { runtime, apply: (list) => changePolledRepositories(core, poller, list) });
  const surfaces = await composeServers(pollList?.loaded ?? loaded, core, roles);
  const { below, above } = buildCoreSteps(core);
  const required = createRequireCredentialsStep(config, core);
  const log = core.runtime.log;
  return {
    log,
    core,
    ...createLifecycle(
      [
        ...below,
        createOrgSettingsStep(config, core),
        ...tracing,
        { name: 'offers', start: () => roles.general?.prepare() },
        ...above,
        required,
        createRolesStep(core, roles),
        createDamageWatchStep(core, roles),
        { name: 'disk probe', ...probe },
        ...(pollList ? [pollList] : []),
        ...surfaces,
        createSightingsStep(core),
        createGoodbyeStep(core),
        createStartedStep(config, core),
      ],
      log,
    ),
  };
}

function createStartedStep(config: Config, { runtime }: Core): LifecycleStep {
  const start = () => {
    channel(STARTED_CHANNEL).publish({});
    // Last, because V8 rejects cached code that was compiled with other flags, including that of Node's own modules.
    tuneHeap(config.node.roles.includes('general'));
    releaseMemoryWhenIdle(runtime);
  };
  return { name: 'started', start };
}

/**
 * Takes a node with a damaged store out of service (L11). It keeps running, so that it can report the problem, and so
 * that its peers can fetch the records that only it has.
 */
function createDamageWatchStep(core: Core, { aggregator, general }: Roles): LifecycleStep {
  const { store, runtime, announcer, logSync, retention } = core;
  const withdraw = async (problem: string) => {
    runtime.log.error({ problem, fix: DAMAGE_FIX }, 'the store is damaged: this node no longer accepts work');
    aggregator?.close('the store is damaged');
    announcer.withdraw('the store is damaged');
    // Its copy of an event must not count for `ingest.ack: peer`.
    logSync.stopReading();
    await Promise.all([general?.stop(), retention.stop()]);
  };
  const start = () => {
    store.damage.start(runtime);
    store.damage.found
      .then(withdraw)
      .catch((error: unknown) =>
        runtime.log.warn(
          { problem: errorMessage(error) },
          'cannot hand back the tasks of this node; they are reassigned when their leases expire',
        ),
      );
  };
  return { name: 'damage', start, stop: () => store.damage.stop() };
}
