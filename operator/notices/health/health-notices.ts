import type { Concern } from '#protocols/api/operator.ts';
import { MINUTE_MS } from '#protocols/time.ts';
import { type QueueRuntime, type Repeater, repeatWork } from '#roles/background/work-queue.ts';
import type { HealthChannel } from './health-channel.ts';
import { ProblemWatch } from './problem-watch.ts';

export interface HealthNoticesParts {
  readonly runtime: QueueRuntime;
  /** Returns what `status` shows on this node, each with its `nodes`. */
  concerns(): Promise<readonly Concern[]>;
}

const LOOK_INTERVAL_MS = MINUTE_MS;

/** Posts each lasting problem of `status` once with its fix, repeats it rarely, and closes it when it ends. */
export function watchHealth(channels: readonly HealthChannel[], { runtime, concerns }: HealthNoticesParts): Repeater {
  const watch = new ProblemWatch();
  const look = async (signal: AbortSignal) => {
    watch.observe(await concerns(), runtime.wall());
    await Promise.all(channels.map((channel) => channel.update(watch, signal)));
  };
  return repeatWork('cannot post problems to the chat', LOOK_INTERVAL_MS, runtime, look);
}
