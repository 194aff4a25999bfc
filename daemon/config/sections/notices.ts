import * as z from 'zod';
import { KindSchema } from '../../../protocols/event.ts';
import { listOf } from '../../../protocols/settings/type-hints.ts';
import { SecretRefSchema, secretFile, secretFromEnv } from '../secret.ts';
import type { Section } from '../section.ts';
import { asText, webUrl } from '../values.ts';

const discord = z
  .strictObject({
    baseUrl: webUrl.default('https://discord.com/api').describe('Address of the REST API.'),
    token: SecretRefSchema.exactOptional().describe('Token of the bot.'),
    channelId: z
      .string()
      .regex(/^\d{5,25}$/, 'is not a channel id (digits only); put a name into git.gitlens.notify_to_discord.channel')
      .exactOptional()
      .describe('Id of the channel. Takes precedence over the name in git.gitlens.notify_to_discord.channel.'),
  })
  .prefault({});

export const discordSection = {
  name: 'discord',
  about: 'The Discord bot that posts notices. Used by aggregators: docs/notices.md.',
  schema: discord,
  variables: [
    { name: 'DISCORD_TOKEN', key: 'discord.token', parse: secretFromEnv('DISCORD_TOKEN') },
    { name: 'DISCORD_TOKEN_FILE', key: 'discord.token', parse: secretFile },
    { name: 'PRS_CHANNEL_ID', key: 'discord.channelId', parse: asText },
    { name: 'CH_PRS_ID', key: 'discord.channelId', parse: asText },
  ],
  flags: [],
} as const satisfies Section;

/** These keys have underscores because `discovery.yml` has the same ones. */
const git = z
  .strictObject({
    gitlens: z
      .strictObject({
        edition: z.string().default('pro').describe('Edition of GitLens. Has no effect.'),
        notify_to_discord: z
          .strictObject({
            enabled: z.boolean().default(false).describe('Post notices to Discord.'),
            channel: z
              .string()
              .min(1)
              .default('#prs')
              .describe('Name of the channel; discord.channelId takes precedence.'),
            events: listOf(KindSchema)
              .default(['review_started', 'review_submitted', 'needs_attention'])
              .describe('Kinds of event to post.'),
          })
          .prefault({}),
      })
      .prefault({}),
  })
  .prefault({});

export const gitSection = {
  name: 'git',
  about:
    'Notices about events. The same keys are also read from a `discovery.yml` beside the configuration file; the rest of that file is ignored.',
  schema: git,
  variables: [],
  flags: [],
} as const satisfies Section;
