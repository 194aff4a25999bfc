import { errorMessage } from '../../protocols/errors.ts';
import { DAMAGE_FIX } from '../../roles/operator/concerns/store.ts';
import type { Core } from './core.ts';
import type { LifecycleStep } from './lifecycle.ts';
import type { Roles } from './roles.ts';

/**
 * Takes a node with a damaged store out of service (L11). It keeps running, so that it can report the problem, and so
 * that its peers can fetch the records that only it has.
 */
export function createDamageWatchStep(core: Core, { aggregator, general }: Roles): LifecycleStep {
  const { store, runtime, announcer, logSync, retention } = core;
  const withdraw = async (problem: string) => {
    runtime.log.error({ problem, fix: DAMAGE_FIX }, 'the store is damaged: this node takes no work');
    aggregator?.close('the store is damaged');
    announcer.withdraw();
    // Its copy of an event must not count for `ingest.ack: peer`.
    logSync.stopReading();
    await Promise.all([general?.stop(), retention.stop()]);
  };
  const start = () => {
    store.damage.start(runtime);
    store.damage.found
      .then(withdraw)
      .catch((error: unknown) => runtime.log.warn({ problem: errorMessage(error) }, 'work is not handed back'));
  };
  return { name: 'damage', start, stop: () => store.damage.stop() };
}
