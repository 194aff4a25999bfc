import { AskingGate } from '#operator/asking/mentions/gate.ts';
import { MentionIntake } from '#operator/asking/mentions/intake.ts';
import { MentionListener } from '#operator/asking/mentions/listener.ts';
import { CHECK_TIMEOUT_MS, CheckFailure, type DoctorCheck } from '#operator/doctor.ts';
import type { Ingest } from '#roles/ports/ingest.ts';
import type { NoticeProblem } from '#roles/ports/notice-channel.ts';
import type { Config } from './config/config.ts';
import type { Core } from './core.ts';
import type { LifecycleStep } from './lifecycle.ts';
import { listAskingChannels } from './notice-channels.ts';

export interface MentionsStep extends LifecycleStep {
  /** Returns the state of the connection, for `status`. */
  describe(): string;
  problems(): readonly NoticeProblem[];
  readonly check: DoctorCheck;
}

const STATES = {
  connected: 'connected',
  connecting: 'connecting',
  standby: 'on standby: this node is not ready, or two other aggregators are connected',
} as const;

/** Receives questions from Slack; undefined unless somebody may ask and both tokens are set. */
export async function composeMentions(config: Config, core: Core, ingest: Ingest): Promise<MentionsStep | undefined> {
  const { baseUrl, token, appToken } = config.slack;
  const { card, replica, store, roster, runtime, redact } = core;
  if (!card.takesMentions || token === undefined || appToken === undefined) return undefined;
  // Loaded on demand, because few nodes need them.
  const { SlackMentions } = await import('../adapters/chat/slack/mentions.ts');
  const { checkSlackApp } = await import('../adapters/chat/slack/setup.ts');
  const { SlackChannels } = await import('../adapters/chat/slack/channels.ts');
  const { Slack } = await import('../adapters/chat/slack/slack.ts');
  const directory = new SlackChannels(new Slack({ baseUrl, token }, runtime));
  const chat = new SlackMentions({ baseUrl, token, appToken }, runtime);
  const channels = listAskingChannels(config);
  const gate = new AskingGate(channels, { chat, directory, runtime });
  const intake = new MentionIntake(
    { self: card, clusterLabel: config.alerts.clusterLabel },
    { journal: replica, tables: store.tables, roster, runtime, redact, chat, gate, ingest },
  );
  const listener = new MentionListener(card.peer, { chat, intake, roster, runtime });
  const describe = () => {
    const { state } = listener;
    return typeof state === 'string' ? STATES[state] : `not connected: ${state.message}`;
  };
  const run = async () => {
    const { state } = listener;
    if (typeof state !== 'string') throw new CheckFailure(describe(), state.fix);
    const signal = AbortSignal.timeout(CHECK_TIMEOUT_MS);
    const everybody = channels.flatMap(({ askers }) => askers);
    const missing = (await checkSlackApp({ baseUrl, token, appToken }, everybody, runtime, signal)).missingScopes.join(
      ', ',
    );
    if (missing !== '')
      throw new CheckFailure(`the Slack app is missing scopes: ${missing}`, 'Grant them, and reinstall the app.');
    // Nobody has this id, so every group is looked up.
    await chat.isAmong('', [...new Set(everybody)], signal);
    return describe();
  };
  return {
    name: 'mentions',
    start: () => listener.start(),
    stop: () => listener.stop(),
    describe,
    problems: () => (listener.problem ? [listener.problem] : []),
    check: { name: 'Slack', run },
  };
}
