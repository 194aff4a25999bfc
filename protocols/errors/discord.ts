import type { ErrorEntry } from './entry.ts';

export const DISCORD_ERRORS = {
  'discord-unauthorized': {
    retryable: true,
    http: 502,
    text: 'Discord rejected the token ({request}): {problem}',
    fix: 'Check discord.token; you can create a new one on the bot’s page in Discord. The request is retried occasionally, in case Discord was at fault.',
  },
  'discord-refused': {
    retryable: false,
    http: 502,
    text: 'Discord refused {request}: {problem}',
    fix: 'Check discord.token, and that the bot may view the channel, read its history and send messages there.',
  },
  'discord-channel-unknown': {
    retryable: false,
    http: 502,
    text: 'the channel {channel} is not visible to the bot, or its name is ambiguous',
    fix: 'Invite the bot to its server and let it view the channel, or set discord.channelId.',
  },
  'discord-unavailable': {
    retryable: true,
    http: 503,
    text: 'Discord is unavailable ({request}): {problem}',
    fix: 'The request is retried. If this persists, check discord.baseUrl and the network.',
  },
} as const satisfies Record<string, ErrorEntry>;
