import { channel } from 'node:diagnostics_channel';
import type { Logger } from '../../roles/ports/runtime.ts';
import type { LoadedConfig } from '../config/load.ts';
import { isPrettyFormat } from '../log.ts';
import { applyNetwork } from '../network/process-wide.ts';
import { buildCoreSteps, type Core, composeCore, exitOnDiskFailure } from './core.ts';
import { createDamageWatchStep } from './damage.ts';
import { PollListWatch } from './forges/poll-list.ts';
import { changePolledRepositories } from './forges/poller.ts';
import { releaseMemoryWhenIdle, tuneHeap } from './heap.ts';
import { createLifecycle, type Lifecycle, type LifecycleStep } from './lifecycle.ts';
import { createRequireCredentialsStep } from './orgs/org-nodes.ts';
import { createRolesStep } from './orgs/retirement.ts';
import { composeRoles } from './roles.ts';
import { composeServers } from './servers.ts';
import { STARTED_CHANNEL } from './started.ts';
import { logAcceptedEvents } from './telemetry/log-accepted-events.ts';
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
  const { core, steps: tracing } = await composeTracing(await composeCore(config, version, commit));
  core.runtime.log.info({ version, commit, roles: config.node.roles }, 'starting');
  for (const { problem, fix } of problems) core.runtime.log.warn({ problem, fix }, 'a network setting is unusable');
  exitOnDiskFailure(core);
  const { metrics: meter, runtime, replica: journal, store } = core;
  if (isPrettyFormat(config.log.format)) logAcceptedEvents(core);
  countTransitions({ meter, runtime, journal, tables: store.tables });
  const roles = await composeRoles(config, core);
  const { poller } = roles;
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
        ...tracing,
        ...above,
        required,
        createRolesStep(core, roles),
        createDamageWatchStep(core, roles),
        ...(pollList ? [pollList] : []),
        ...surfaces,
        createStartedStep(core),
      ],
      log,
    ),
  };
}

function createStartedStep({ runtime }: Core): LifecycleStep {
  const start = () => {
    channel(STARTED_CHANNEL).publish({});
    // Last, because V8 refuses code that was compiled with other flags, also that of Node's own modules.
    tuneHeap();
    releaseMemoryWhenIdle(runtime);
  };
  return { name: 'started', start };
}
