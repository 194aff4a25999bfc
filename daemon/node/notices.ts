import { assembleEffects } from '../../roles/effects/assemble.ts';
import { withMasking } from '../../roles/effects/masking-adapters.ts';
import { Notices } from '../../roles/notices/notices.ts';
import type { NoticeProblem } from '../../roles/ports/notice-channel.ts';
import type { Config } from '../config/config.ts';
import { createDiscordChannel } from '../discord/channel.ts';
import type { Core } from './core.ts';
import type { LifecycleStep } from './lifecycle.ts';

const CHANNELS = [createDiscordChannel];

export interface NoticesStep extends LifecycleStep {
  /** Returns the first problem of any channel. */
  problem(): NoticeProblem | undefined;
}

/** Posts notices of events to every channel that is switched on; undefined if none is. */
export async function composeNotices(config: Config, core: Core): Promise<NoticesStep | undefined> {
  const { card, replica, store, runtime, metrics, redact } = core;
  const created = await Promise.all(CHANNELS.map((create) => create(config, runtime)));
  const enabled = created.filter((each) => each !== undefined);
  if (enabled.length === 0) return undefined;
  const name = 'notices';
  const channels = enabled.filter((each) => 'adapter' in each);
  const misconfigured = enabled.find((each) => 'fix' in each);
  if (channels.length === 0) return { name, problem: () => misconfigured };
  const parts = { journal: replica, tables: store.tables, runtime, meter: metrics };
  const adapters = Object.fromEntries(channels.map(({ effect, adapter }) => [effect, adapter]));
  const effects = assembleEffects({ self: card.peer }, { adapters: withMasking(adapters, redact), ...parts });
  // One queue for each, so that an outage of one channel does not delay the others.
  const queues = channels.map(
    (channel) => new Notices({ self: card.peer, channel }, { ...parts, service: effects.service }),
  );
  return {
    name,
    problem: () => misconfigured ?? queues.find(({ problem }) => problem !== undefined)?.problem,
    start: async () => {
      await effects.start();
      await Promise.all(queues.map((queue) => queue.start()));
    },
    stop: async () => {
      await Promise.all(queues.map((queue) => queue.stop()));
      await effects.stop();
    },
  };
}
