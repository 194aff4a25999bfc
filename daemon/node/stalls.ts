import { ERRORS } from '#protocols/errors.ts';
import type { Aggregator } from '#roles/aggregator/aggregator.ts';
import type { General } from '#roles/general/general.ts';
import { onceReady } from '#roles/general/tasks/once-ready.ts';
import type { Announcer } from '#roles/membership/announcer.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import type { StallWatch } from '#roles/replica/stall-watch.ts';
import type { LogSync } from '#roles/replica/sync/log-sync.ts';

export interface StallParts {
  readonly stalls: StallWatch;
  readonly runtime: Runtime;
  readonly announcer: Announcer;
  readonly logSync: LogSync;
  readonly aggregator?: Aggregator;
  readonly general?: General;
}

const REFUSAL = 'its disk has stalled';

/**
 * Takes a node out of service while its disk is stalled, and brings it back once it has caught up (L12). Its
 * orchestrator stops by itself: every node, including this one, moves the subjects of a withdrawn node to others.
 */
export function withdrawWhileStalled({ stalls, runtime, announcer, logSync, aggregator, general }: StallParts): void {
  const { log } = runtime;
  const { fix } = ERRORS['disk-stalled'];
  let cancelReturn = () => {};
  stalls.onChange((state) => {
    switch (state) {
      case 'stalled':
        log.error({ fix }, 'the disk has stalled: this node accepts no work until a write completes');
        cancelReturn();
        announcer.withdraw(REFUSAL);
        aggregator?.close(REFUSAL);
        general?.suspend();
        break;
      case 'recovering':
        log.info({}, 'the disk responds again: catching up');
        // Storing a webhook needs no knowledge of the others, and a refused one may not come again.
        aggregator?.open(REFUSAL);
        logSync.askAgain();
        cancelReturn = onceReady(
          () => logSync.isCaughtUp(),
          runtime,
          () => stalls.markCaughtUp(),
        );
        break;
      case 'working':
        log.info({}, 'caught up after the stall: resuming work');
        general?.resume();
        announcer.rejoin(REFUSAL);
        break;
    }
  });
}
