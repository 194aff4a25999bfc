import { assertNoFailures, CHECK_TIMEOUT_MS, CheckFailure, type DoctorCheck } from '#operator/doctor.ts';
import { sharedKey } from '#protocols/effects/effects.ts';
import { asMeshError } from '#protocols/errors.ts';
import type { Config } from '../config/config.ts';
import type { Core } from '../core.ts';
import { listAskingChannels, listChannels } from '../notice-channels.ts';
import { NO_APP_TOKEN } from '../notices.ts';

/** Tests every chat channel of an aggregator, without posting. `status` reports a missing token. */
export function buildChannelChecks(config: Config, core: Core): readonly DoctorCheck[] {
  const channels = listChannels(config).filter(({ chat }) => config[chat].token !== undefined);
  if (channels.length === 0 || !config.node.roles.includes('aggregator')) return [];
  const run = async () => {
    const signal = AbortSignal.timeout(CHECK_TIMEOUT_MS);
    const lists = [
      checkSlack(config, core, signal).catch((error: unknown) => [error]),
      checkDiscord(config, core, signal),
    ];
    assertNoFailures((await Promise.all(lists)).flat());
    return `the bot has access to ${channels.map(({ target }) => target.channel).join(', ')}`;
  };
  return [{ name: 'channels', run }];
}

async function checkSlack(config: Config, { runtime }: Core, signal: AbortSignal): Promise<unknown[]> {
  const [{ baseUrl, token, appToken }, channels] = [config.slack, listAskingChannels(config)];
  if (token === undefined || channels.length === 0) return [];
  const { checkSlackChannels } = await import('../../adapters/chat/slack/channel-check.ts');
  const problems = await checkSlackChannels({ baseUrl, token }, channels, runtime, signal);
  const isDeaf = appToken === undefined && channels.some(({ askers }) => askers.length > 0);
  return [
    ...problems.map(
      ({ channel, kind, problem, fix }) =>
        new CheckFailure(`${channel}: ${problem}`, fix, { isWarning: kind === 'public-only' || kind === 'unverified' }),
    ),
    ...(isDeaf ? [new CheckFailure(NO_APP_TOKEN.text, NO_APP_TOKEN.fix)] : []),
  ];
}

async function checkDiscord(config: Config, { card, runtime }: Core, signal: AbortSignal): Promise<unknown[]> {
  const { baseUrl, token } = config.discord;
  if (token === undefined) return [];
  const { createDiscordNotices } = await import('../../adapters/chat/discord/notice-effect.ts');
  const adapter = createDiscordNotices({ baseUrl, token }, runtime);
  const failures: CheckFailure[] = [];
  for (const { target } of listChannels(config).filter(({ chat }) => chat === 'discord')) {
    await adapter.list(target, sharedKey(card.org, 'doctor'), signal).catch((error: unknown) => {
      const { message, fix } = asMeshError(error);
      failures.push(new CheckFailure(`${target.channel}: ${message}`, fix));
    });
  }
  return failures;
}
