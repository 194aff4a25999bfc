import type { NoticeChannel, NoticeProblem } from '../../roles/ports/notice-channel.ts';
import type { Config } from '../config/config.ts';
import type { Clock } from './discord.ts';

/** Returns the configured channel, or what it lacks; undefined if it is switched off. */
export async function createDiscordChannel(
  { discord: { baseUrl, channelId, token }, git }: Pick<Config, 'discord' | 'git'>,
  clock: Clock,
): Promise<NoticeChannel | NoticeProblem | undefined> {
  const { enabled, channel, events } = git.gitlens.notify_to_discord;
  if (!enabled) return undefined;
  if (token === undefined) {
    const fix = 'Set discord.token (DISCORD_TOKEN_FILE) to the token of the bot that posts them.';
    return { text: 'notices are switched on, but there is no token to post them', fix };
  }
  // Few nodes need Discord's package.
  const { createDiscordNotices } = await import('./notice-effect.ts');
  const adapter = createDiscordNotices({ baseUrl, token }, clock);
  return { effect: 'notice', kinds: events, target: { channel: channelId ?? channel }, adapter };
}
