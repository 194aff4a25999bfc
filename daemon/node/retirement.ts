import { MeshError } from '../../protocols/errors.ts';
import type { Core } from './core.ts';
import { createLifecycle, type Step } from './lifecycle.ts';
import type { Roles } from './roles.ts';

/** Returns what a revoked node tells its operator; undefined if this one is not revoked. */
export function ownRevocation({ revoked, card }: Core): MeshError | undefined {
  return revoked.listOf(card.peer) && new MeshError('node-revoked', { org: card.org });
}

/**
 * Runs the roles until this node is revoked (T2). Cut off from the others, it would take itself for the owner of every
 * event, repeat their effects, and acknowledge webhooks that reach nobody. Its API stays, and says why.
 */
export function rolesUnlessRevoked(core: Core, roles: Roles): Step {
  const { runtime, record, announcer } = core;
  const lifecycle = createLifecycle(roles.steps, runtime.log);
  let isRetired = false;
  const retireIfRevoked = () => {
    const revocation = ownRevocation(core);
    if (revocation === undefined || isRetired) return;
    isRetired = true;
    runtime.log.error({ problem: revocation.message, fix: revocation.fix }, 'this node is revoked');
    roles.aggregator?.close('this node is revoked');
    announcer.leave();
    void lifecycle.stop();
  };
  return {
    name: 'roles',
    start: async () => {
      if (ownRevocation(core) === undefined) await lifecycle.start();
      record.onAdd(retireIfRevoked);
      retireIfRevoked();
    },
    stop: () => lifecycle.stop(),
  };
}
