import { timestamp } from '#protocols/time.ts';
import { SightingRecorder } from '#roles/membership/sighting-recorder.ts';
import type { Core } from './core.ts';
import type { LifecycleStep } from './lifecycle.ts';

/**
 * Records the shutdown in the log, where nodes that are down now will find it (W8). Must start last: a start that fails
 * is then no goodbye, and the record is replicated while the node drains.
 */
export function createGoodbyeStep({ replica, card, runtime, store }: Core): LifecycleStep {
  const stop = async () => {
    if (store.damage.problem !== undefined) return;
    await replica.append({ type: 'card', at: timestamp(runtime), card, isGoodbye: true });
  };
  return { name: 'goodbye', stop };
}

export function createSightingsStep({ card, roster, runtime, note }: Core): LifecycleStep {
  const recorder = new SightingRecorder({ self: card.peer }, { roster, note, runtime });
  return { name: 'sightings', start: () => recorder.start(), stop: () => recorder.stop() };
}
