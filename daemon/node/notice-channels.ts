import type { AskingChannel } from '#operator/asking/mentions/gate.ts';
import { computeDigest } from '#protocols/ids.ts';
import type { NodeCard } from '#protocols/presence.ts';
import { isChannelPattern } from '#roles/ports/chat-channels.ts';
import type { NoticeChannel } from '#roles/ports/notice-channel.ts';
import type { Config } from './config/config.ts';

export type Chat = 'slack' | 'discord';

export interface ConfiguredChannel extends NoticeChannel {
  readonly chat: Chat;
}

type NoticeConfig = Pick<Config, 'notices' | 'slack' | 'discord' | 'git'>;

/** A pattern names no channel to post to, so it gets only the replies to its mentions. */
const NO_NOTICES = { events: [], results: [], schedules: [], waiting: false } as const;

/** Returns the channels of `notices.channels`, and the one of `notify_to_discord` unless the list names it too. */
export function listChannels({ notices, discord, git }: NoticeConfig): readonly ConfiguredChannel[] {
  const listed = notices.channels.map(({ slack, discord: discordChannel, ...wanted }): ConfiguredChannel => {
    const [chat, effect] =
      slack === undefined ? (['discord', 'notice'] as const) : (['slack', 'slack-notice'] as const);
    const channel = slack ?? discordChannel ?? '';
    const name = `${chat} ${channel}`;
    const taken = slack !== undefined && isChannelPattern(slack) ? { ...wanted, ...NO_NOTICES } : wanted;
    return { ...taken, chat, effect, name, id: computeDigest([name], 8), target: { channel } };
  });
  const { enabled, channel: channelName, events } = git.gitlens.notify_to_discord;
  const channel = discord.channelId ?? channelName;
  const isListed = notices.channels.some((each) => each.discord?.replace(/^#/, '') === channel.replace(/^#/, ''));
  if (!enabled || isListed) return listed;
  const wanted = { events, results: [], schedules: [], waiting: false };
  return [...listed, { ...wanted, chat: 'discord', effect: 'notice', name: 'notice', target: { channel } }];
}

/** Returns the Slack channels, also those without askers: they are exceptions to a pattern. */
export function listAskingChannels(config: NoticeConfig): readonly AskingChannel[] {
  return listChannels(config).flatMap(({ id, name, chat, target, askers = [], commands = [], labels }) =>
    id === undefined || chat !== 'slack'
      ? []
      : { entry: id, name, channel: String(target.channel), askers, commands, labels },
  );
}

/** Returns the fields of the card that name the channels to which this node can post, and what they get. */
export function describeChannels(
  config: NoticeConfig & Pick<Config, 'node'>,
): Pick<NodeCard, 'notices' | 'chat' | 'takesMentions'> {
  const usable = listChannels(config).filter(({ chat }) => config[chat].token !== undefined);
  const notices = usable.flatMap(({ id }) => id ?? []);
  const chat = [...new Set(usable.flatMap(({ schedules }) => schedules))];
  const takesMentions = config.slack.appToken !== undefined && usable.some(({ askers }) => askers?.length);
  if (!config.node.roles.includes('aggregator') || notices.length === 0) return {};
  return { notices, chat, ...(takesMentions && { takesMentions }) };
}
