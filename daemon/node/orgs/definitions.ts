import { errorMessage } from '#protocols/errors.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import type { AppliedSets } from '#roles/replica/definitions/applied-sets.ts';
import type { Membership } from '../../adapters/credentials/membership.ts';
import type { LifecycleStep } from '../lifecycle.ts';

interface DefinitionsParts {
  readonly definitions: AppliedSets;
  readonly membership: Membership;
  readonly runtime: Runtime;
}

/** Loads the applied sets before the roles start, and judges them again after new keys or revocations (T12). */
export function createDefinitionsStep({ definitions, membership, runtime }: DefinitionsParts): LifecycleStep {
  let isRunning = false;
  let loading: Promise<void> = Promise.resolve();
  membership.credentials.onChange(() => {
    if (!isRunning) return;
    loading = loading
      .then(() => definitions.load())
      .catch((error: unknown) => runtime.log.error({ problem: errorMessage(error) }, 'cannot read the applied sets'));
  });
  return {
    name: 'definitions',
    start: () => {
      isRunning = true;
      return definitions.load();
    },
    stop: () => {
      isRunning = false;
      return loading;
    },
  };
}
