import { HealthChannel } from '#operator/notices/health/health-channel.ts';
import { watchHealth } from '#operator/notices/health/health-notices.ts';
import { compareImportance } from '#operator/notices/health/posted-problems.ts';
import { Notices } from '#operator/notices/notices.ts';
import type { PostedProblem } from '#protocols/effects/posted-problem.ts';
import { assembleEffects } from '#roles/effects/assemble.ts';
import { withMasking } from '#roles/effects/masking-adapters.ts';
import type { ConvergingAdapter } from '#roles/ports/effects.ts';
import type { NoticeProblem } from '#roles/ports/notice-channel.ts';
import type { SlackNotices } from '../adapters/chat/slack/notice-effect.ts';
import type { Config } from './config/config.ts';
import type { Core } from './core.ts';
import { createInvitationPredicate } from './forges/approvers.ts';
import type { LifecycleStep } from './lifecycle.ts';
import { type Chat, type ConfiguredChannel, listChannels } from './notice-channels.ts';

export interface NoticesStep extends LifecycleStep {
  /** Returns one problem for each channel that gets no notices. */
  problems(): readonly NoticeProblem[];
  /** Returns the problems of `status` that were posted, for the other aggregators. */
  posted?(): PostedProblem[];
}

const TOKEN_FIXES: Readonly<Record<Chat, string>> = {
  slack: 'Set slack.token (MINDMESH_SLACK_TOKEN_FILE) to the token of the Slack bot.',
  discord: 'Set discord.token (DISCORD_TOKEN_FILE) to the token of the Discord bot.',
};

export const NO_APP_TOKEN: NoticeProblem = {
  text: 'a Slack channel has askers, but no app-level token is configured, so their mentions do not arrive',
  fix: 'Set slack.appToken (MINDMESH_SLACK_APP_TOKEN_FILE) to an app-level token with the scope connections:write.',
};

/** Slack accepts one post a second in a channel. Discord reports its limits in each response. */
const POST_INTERVALS_MS: Readonly<Record<Chat, number>> = { slack: 1_000, discord: 0 };

/** Posts notices to every configured channel; undefined if there is none. */
export async function composeNotices(config: Config, core: Core): Promise<NoticesStep | undefined> {
  const { card, replica, store, roster, runtime, metrics, redact } = core;
  const configured = listChannels(config);
  if (configured.length === 0) return undefined;
  const name = 'notices';
  const channels = configured.filter(({ chat }) => config[chat].token !== undefined);
  const misconfigured = configured.filter((each) => !channels.includes(each)).map(describeMissingToken);
  if (config.slack.appToken === undefined && configured.some(({ askers }) => askers?.length))
    misconfigured.push(NO_APP_TOKEN);
  if (channels.length === 0) return { name, problems: () => misconfigured };
  const parts = { journal: replica, tables: store.tables, runtime, meter: metrics };
  const loaded = await loadAdapters(new Set(channels.map(({ chat }) => chat)), config, core);
  const adapters = withMasking(loaded, redact);
  // The queues retry, so that a more severe alert can go first.
  const effects = assembleEffects({ self: card.peer, tries: 1 }, { ...parts, adapters, stalls: core.stalls });
  const options = {
    self: card.peer,
    needsApproval: createInvitationPredicate(core),
    dashboardUrl: config.notices.dashboardUrl,
    clusterLabel: config.alerts.clusterLabel,
  };
  // One queue per channel, so that an outage of one does not delay the others.
  const queues = channels.flatMap((channel) => {
    const adapter = adapters[channel.effect];
    if (adapter?.class !== 'converging') return [];
    const postIntervalMs = POST_INTERVALS_MS[channel.chat];
    const slack = channel.chat === 'slack' ? loaded['slack-notice'] : undefined;
    const isShared = slack && ((signal: AbortSignal) => slack.isShared(channel.target, signal));
    const { service } = effects;
    return [new Notices({ ...options, channel, postIntervalMs }, { ...parts, roster, adapter, service, isShared })];
  });
  const health = channels.flatMap(({ id, target, effect, chat, waiting }) => {
    const adapter = adapters[effect];
    if (id === undefined || !waiting || adapter?.class !== 'converging') return [];
    const channel = { id, target, self: card, postIntervalMs: POST_INTERVALS_MS[chat] };
    return [new HealthChannel(channel, { ...parts, roster, adapter, note: core.note })];
  });
  const watch = watchHealth(health, { runtime, concerns: async () => core.late.concerns?.() ?? [] });
  return {
    name,
    problems: () => [...misconfigured, ...[...queues, ...health].flatMap(({ problem }) => problem ?? [])],
    posted: () => health.flatMap((channel) => channel.listShared()).sort(compareImportance),
    start: async () => {
      await effects.start();
      for (const queue of queues) queue.start();
      if (health.length > 0) watch.start();
    },
    stop: async () => {
      await Promise.all([...queues, watch].map((each) => each.stop()));
      await effects.stop();
    },
  };
}

function describeMissingToken({ chat, target }: ConfiguredChannel): NoticeProblem {
  return {
    text: `${target.channel}: notices are enabled, but no bot token is configured for ${chat}`,
    fix: TOKEN_FIXES[chat],
  };
}

type ChatAdapters = {
  'slack-notice'?: SlackNotices;
  notice?: ConvergingAdapter;
};

/** Chat clients are loaded on demand, because few nodes need them. */
async function loadAdapters(
  chats: ReadonlySet<Chat>,
  { slack, discord }: Config,
  { runtime }: Core,
): Promise<ChatAdapters> {
  const adapters: ChatAdapters = {};
  if (chats.has('slack') && slack.token !== undefined) {
    const { createSlackNotices } = await import('../adapters/chat/slack/notice-effect.ts');
    adapters['slack-notice'] = createSlackNotices({ baseUrl: slack.baseUrl, token: slack.token }, runtime);
  }
  if (chats.has('discord') && discord.token !== undefined) {
    const { createDiscordNotices } = await import('../adapters/chat/discord/notice-effect.ts');
    adapters.notice = createDiscordNotices({ baseUrl: discord.baseUrl, token: discord.token }, runtime);
  }
  return adapters;
}
