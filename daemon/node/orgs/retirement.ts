import { MeshError } from '#protocols/errors.ts';
import type { Core } from '../core.ts';
import { createLifecycle, type LifecycleStep } from '../lifecycle.ts';
import type { Roles } from '../roles.ts';

const NO_CREDENTIAL = 'this node has no credential';

/** Returns the error that a revoked node reports to its operator; undefined if this node is not revoked. */
export function findOwnRevocation({ revoked, card }: Core): MeshError | undefined {
  return revoked.findList(card.peer) && new MeshError('node-revoked', { org: card.org });
}

/**
 * Runs the roles until this node is revoked (T2). Partitioned from the others, it would consider itself the owner of
 * every event, repeat their effects, and acknowledge webhooks that reach nobody. Its API stays up and reports the
 * reason.
 */
export function createRolesStep(core: Core, roles: Roles): LifecycleStep {
  const { runtime, record, announcer, roster, card } = core;
  const lifecycle = createLifecycle(roles.steps, runtime.log);
  let isRetired = false;
  const retireIfRevoked = () => {
    const revocation = findOwnRevocation(core);
    if (revocation === undefined || isRetired) return;
    isRetired = true;
    runtime.log.error({ problem: revocation.message, fix: revocation.fix }, 'this node is revoked');
    roles.aggregator?.close('this node is revoked');
    announcer.announceShutdown();
    void lifecycle.stop();
  };
  // The events that a node stores without a credential never count, not even after it has got one.
  const closeIfUnproven = () => {
    if (roster.unproven().some(({ peer }) => peer === card.peer)) roles.aggregator?.close(NO_CREDENTIAL);
    else roles.aggregator?.open(NO_CREDENTIAL);
  };
  return {
    name: 'roles',
    start: async () => {
      if (findOwnRevocation(core) === undefined) await lifecycle.start();
      record.onAdd(retireIfRevoked);
      retireIfRevoked();
      roster.onChange(closeIfUnproven);
      closeIfUnproven();
    },
    stop: () => lifecycle.stop(),
  };
}
