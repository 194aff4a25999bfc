import type { ErrorEntry } from './entry.ts';

export const DISCORD_ERRORS = {
  'discord-unauthorized': {
    retryable: true,
    http: 502,
    text: 'Discord rejected the token ({request}): {problem}',
    fix: 'Check discord.token, or create a new token on the bot’s page in Discord. The request is retried occasionally, in case the failure is temporary.',
  },
  'discord-refused': {
    retryable: false,
    http: 502,
    text: 'Discord rejected {request}: {problem}',
    fix: 'Check discord.token, and that the bot may view the channel, read its history and send messages there.',
  },
  'discord-channel-unknown': {
    retryable: false,
    http: 502,
    text: 'the Discord channel {channel} is not visible to the bot, or its name is ambiguous',
    fix: 'Invite the bot to the Discord server and let it view the channel, or set discord.channelId.',
  },
  'discord-unavailable': {
    retryable: true,
    http: 503,
    text: 'Discord is unavailable ({request}): {problem}',
    fix: 'The request is retried. If this persists, check discord.baseUrl and the network.',
  },
} as const satisfies Record<string, ErrorEntry>;
