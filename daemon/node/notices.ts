import { assembleEffects } from '../../roles/effects/assemble.ts';
import { maskingAdapters } from '../../roles/effects/masking-adapters.ts';
import { Notices } from '../../roles/notices/notices.ts';
import type { Config } from '../config/config.ts';
import type { Core } from './core.ts';
import type { Step } from './lifecycle.ts';

export interface NoticesStep extends Step {
  /** Why notices do not reach people; undefined if they do. */
  problem(): { readonly text: string; readonly fix: string } | undefined;
}

/** Posts notices of events at Discord; undefined if that is switched off. */
export async function composeNotices({ discord, git }: Config, core: Core): Promise<NoticesStep | undefined> {
  const { enabled, channel, events } = git.gitlens.notify_to_discord;
  const { baseUrl, channelId, token } = discord;
  if (!enabled) return undefined;
  const name = 'notices';
  if (token === undefined) {
    const fix = 'Set discord.token (DISCORD_TOKEN_FILE) to the token of the bot that posts them.';
    return { name, problem: () => ({ text: 'notices are switched on, but there is no token to post them', fix }) };
  }
  // Few nodes need this package.
  const { discordNotices } = await import('../discord/notice-effect.ts');
  const { card, replica, store, runtime, metrics, redact } = core;
  const parts = { journal: replica, tables: store.tables, runtime, meter: metrics };
  const adapters = maskingAdapters({ notice: discordNotices({ baseUrl, token }, runtime) }, redact);
  const effects = assembleEffects({ self: card.peer }, { adapters, ...parts });
  const target = { channel: channelId ?? channel };
  const notices = new Notices({ self: card.peer, kinds: events, target }, { ...parts, service: effects.service });
  return {
    name,
    problem: () => notices.problem,
    start: async () => {
      await effects.start();
      await notices.start();
    },
    stop: async () => {
      await notices.stop();
      await effects.stop();
    },
  };
}
