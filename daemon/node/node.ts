import { channel } from 'node:diagnostics_channel';
import type { Logger } from '../../roles/ports/runtime.ts';
import type { LoadedConfig } from '../config/load.ts';
import { isForPeople } from '../log.ts';
import { applyNetwork } from '../network/process-wide.ts';
import { type Core, composeCore, coreSteps, endOnFailedDisk } from './core.ts';
import { watchingDamage } from './damage.ts';
import { shedAtRest, tuneHeap } from './heap.ts';
import { createLifecycle, type Lifecycle, type Step } from './lifecycle.ts';
import { requiringCredentials } from './org-nodes.ts';
import { rolesUnlessRevoked } from './retirement.ts';
import { composeRoles } from './roles.ts';
import { composeServers } from './servers.ts';
import { STARTED_CHANNEL } from './started.ts';
import { tellWebhooks } from './told-webhooks.ts';
import { countTransitions } from './transitions.ts';

export interface Daemon extends Lifecycle {
  readonly log: Logger;
  /** Parts of the node, for measurements in the same process. */
  readonly core: Core;
}

/**
 * Builds a node from its configuration. This is the only place that joins its parts. They start in order: disk, roles,
 * mesh, and last the servers. They stop in reverse, so that nothing new arrives while work under way is finished.
 */
export async function composeNode(loaded: LoadedConfig, version: string): Promise<Daemon> {
  const { config } = loaded;
  const { problems } = applyNetwork();
  const core = await composeCore(config, version);
  core.runtime.log.info({ version, roles: config.node.roles }, 'starting');
  for (const { problem, fix } of problems) core.runtime.log.warn({ problem, fix }, 'a network setting is unusable');
  endOnFailedDisk(core);
  const { metrics: meter, runtime, replica: journal, store } = core;
  if (isForPeople(config.log.format)) tellWebhooks(core);
  countTransitions({ meter, runtime, journal, tables: store.tables });
  const roles = await composeRoles(config, core);
  const surfaces = await composeServers(loaded, core, roles);
  const { below, above } = coreSteps(core);
  const required = requiringCredentials(config, core);
  const log = core.runtime.log;
  return {
    log,
    core,
    ...createLifecycle(
      [
        ...below,
        ...above,
        required,
        rolesUnlessRevoked(core, roles),
        watchingDamage(core, roles),
        ...surfaces,
        started(core),
      ],
      log,
    ),
  };
}

function started({ runtime }: Core): Step {
  const start = () => {
    channel(STARTED_CHANNEL).publish({});
    // Last, because V8 refuses code that was compiled with other flags, also that of Node's own modules.
    tuneHeap();
    shedAtRest(runtime);
  };
  return { name: 'started', start };
}
