import * as z from 'zod';
import { KindSchema } from '#protocols/events/event.ts';
import { MatchersSchema } from '#protocols/settings/matchers.ts';
import { RESTRICTIONS } from '#protocols/settings/off.ts';
import { listOf } from '#protocols/settings/type-hints.ts';
import { THREAD_COMMANDS } from '#protocols/work/thread-command.ts';
import { SecretRefSchema, secretFile, secretFromEnv } from '../secret.ts';
import type { Section } from '../section.ts';
import { asText, webUrl } from '../values.ts';

const MAX_CHANNELS = 20;
const MAX_ASKERS = 100;

const ChannelSchema = z
  .strictObject({
    slack: z
      .string()
      .regex(/^([CG][A-Z0-9]{6,20}|#[^\s#]{1,80})$/, 'is neither an id like C0123ABCDEF nor a name like "#ops"')
      .optional()
      .describe(
        'Id of a Slack channel, or the name of a public one, such as "#ops". In a pattern such as "#inc-*", * matches any text: the askers may ask in every matching channel to which the app is invited, and the entry gets no notices.',
      ),
    discord: z
      .string()
      .regex(/^(\d{1,25}|#[^\s#]{1,100})$/, 'is neither an id (digits only) nor a name like "#ops"')
      .optional()
      .describe('Id or name of a Discord channel.'),
    events: listOf(KindSchema).default(['needs_attention']).describe('Kinds of event that are announced.'),
    results: listOf(KindSchema)
      .default(['needs_attention'])
      .describe('Kinds of event for which the answers of generals are posted.'),
    labels: MatchersSchema.optional()
      .describe(
        'Alertmanager matchers, such as `team="db"`. The channel gets only alerts that satisfy all of them. Default: all alerts.',
      )
      .register(RESTRICTIONS),
    schedules: listOf(z.string().min(1))
      .default(['*'])
      .describe(
        'Names of the scheduled routes, and of the generals with `output: chat` or campaigns, whose answers are posted. * matches any part.',
      )
      .register(RESTRICTIONS),
    waiting: z
      .boolean()
      .default(true)
      .describe(
        'Post items that need a person: approvals, questions, dead letters, and lasting problems of `mindmesh status`.',
      ),
    askers: listOf(
      z
        .string()
        .regex(
          /^[UWS][A-Z0-9]{6,20}$/,
          'is neither a member id like U0123ABCDEF nor the id of a user group like S0123ABCDEF',
        ),
    )
      .refine((askers) => askers.length <= MAX_ASKERS, `has more than ${MAX_ASKERS} entries: use a user group`)
      .default([])
      .describe(
        'Ids of the Slack members and user groups who may ask questions in this channel, by mentioning the app. They can read whatever your generals can. Requires `slack.appToken`.',
      ),
    commands: listOf(z.enum(THREAD_COMMANDS))
      .default(['investigate'])
      .describe(
        'Commands that the askers may use in the thread of an alert. `revert` opens a pull request, and `issue` opens an issue.',
      )
      .register(RESTRICTIONS),
  })
  .refine(
    ({ slack, discord }) => (slack === undefined) !== (discord === undefined),
    'must have either slack or discord',
  )
  .refine(
    ({ discord, askers }) => discord === undefined || askers.length === 0,
    'has askers, which only a Slack channel can have',
  );

const notices = z
  .strictObject({
    channels: listOf(ChannelSchema)
      .refine((channels) => channels.length <= MAX_CHANNELS, `has more than ${MAX_CHANNELS} channels`)
      .refine(
        (channels) => new Set(channels.map(({ slack, discord }) => `${slack} ${discord}`)).size === channels.length,
        'lists a channel twice: merge the two entries',
      )
      .default([])
      .describe(`Chat channels, at most ${MAX_CHANNELS}, and what each one gets.`),
    dashboardUrl: webUrl
      .optional()
      .describe('URL at which readers of the channels open the dashboard. Notices then link to it for details.'),
  })
  .prefault({});

export const noticesSection = {
  name: 'notices',
  about: 'Messages to Slack and Discord. Used by aggregators, which must all have the same list (docs/notices.md).',
  schema: notices,
  variables: [],
  flags: [],
} as const satisfies Section;

const slack = z
  .strictObject({
    baseUrl: webUrl
      .default('https://slack.com/api')
      .describe('URL of Slack’s Web API. Change it only for a proxy or a test server.'),
    token: SecretRefSchema.optional().describe('Bot token, which starts with xoxb-.'),
    appToken: SecretRefSchema.optional().describe(
      'App-level token with the scope `connections:write`, which starts with xapp-. With it, the app receives the questions of `askers`.',
    ),
  })
  .prefault({});

export const slackSection = {
  name: 'slack',
  about: 'The Slack app that posts notices and takes questions. Used by aggregators: docs/notices.md.',
  schema: slack,
  variables: [
    { name: 'MINDMESH_SLACK_TOKEN', key: 'slack.token', parse: secretFromEnv('MINDMESH_SLACK_TOKEN') },
    { name: 'MINDMESH_SLACK_TOKEN_FILE', key: 'slack.token', parse: secretFile },
    { name: 'MINDMESH_SLACK_APP_TOKEN', key: 'slack.appToken', parse: secretFromEnv('MINDMESH_SLACK_APP_TOKEN') },
    { name: 'MINDMESH_SLACK_APP_TOKEN_FILE', key: 'slack.appToken', parse: secretFile },
  ],
  flags: [],
} as const satisfies Section;

const discord = z
  .strictObject({
    baseUrl: webUrl
      .default('https://discord.com/api')
      .describe('URL of Discord’s REST API. Change it only for a proxy or a test server.'),
    token: SecretRefSchema.optional().describe(
      'Token of the bot that posts notices, from its page in the Discord Developer Portal.',
    ),
    channelId: z
      .string()
      .regex(
        /^\d{5,25}$/,
        'is not a channel id (digits only): to use a name, set git.gitlens.notify_to_discord.channel',
      )
      .optional()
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
    'Alternative syntax for one Discord channel in `notices.channels` that gets only events. The same keys are also read from a `discovery.yml` next to the configuration file. The rest of that file is ignored.',
  schema: git,
  variables: [],
  flags: [],
} as const satisfies Section;
