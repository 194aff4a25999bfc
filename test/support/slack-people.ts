import { isDirectMessage } from './slack-access.ts';
import { SLACK_APP_ID, type SocketModeServer } from './slack-socket.ts';
import type { Args, Message, Person, Workspace } from './slack-workspace.ts';

interface SayOptions {
  readonly by?: Person;
  /** An unknown id creates the channel. One that starts with `D` is a direct message. */
  readonly channel?: string;
  /** The `ts` of the thread's first message. */
  readonly thread?: string;
  /** The name of another app, which posts in place of a person. */
  readonly bot?: string;
  readonly attachments?: readonly object[];
  /** Whether the channel is shared with another organisation. */
  readonly isShared?: boolean;
}

/** What people and other apps do in the workspace. */
export interface SlackPeople {
  /** Posts a message, sends its event, and returns its `ts`. The fraction of a `ts` is a counter. */
  say(text: string, options?: SayOptions): Promise<string>;
  /** Changes a message of `say`, and sends a new event about it. */
  edit(ts: string, text: string): Promise<void>;
}

interface Origin {
  readonly channel: string;
  readonly author: Person | 'apps';
  readonly isShared: boolean;
  /** The arguments that an edit must repeat. */
  readonly kept: Args;
}

export function createPeople(workspace: Workspace, socket: SocketModeServer, defaultChannel: string): SlackPeople {
  const { teamId, botUserId } = workspace;
  const origins = new Map<string, Origin>();
  let eventCount = 0;

  function toEvent(message: Message, channel: string): object | undefined {
    const { ts, text, edited } = message;
    const common = { channel, team: teamId, event_ts: ts };
    if (!isDirectMessage(channel))
      return String(text).includes(`<@${botUserId}>`) ? { ...message, ...common, type: 'app_mention' } : undefined;
    const content = edited === undefined ? message : { subtype: 'message_changed', hidden: true, ts, message };
    return { ...content, ...common, type: 'message', channel_type: 'im' };
  }

  async function write(method: string, args: Args, { channel, author, isShared, kept }: Origin): Promise<string> {
    const { message, error } = await workspace.call(method, { ...args, ...kept, channel }, author);
    if (message === undefined) throw new Error(`${method} as ${author} failed: ${error}`);
    const event = toEvent(message, channel);
    if (event !== undefined)
      socket.deliver(message.ts, {
        type: 'event_callback',
        team_id: teamId,
        api_app_id: SLACK_APP_ID,
        event,
        event_id: `Ev${botUserId.slice(1)}${++eventCount}`,
        event_time: Math.floor(Date.now() / 1_000),
        authorizations: [
          { enterprise_id: null, team_id: teamId, user_id: botUserId, is_bot: true, is_enterprise_install: false },
        ],
        is_ext_shared_channel: isShared,
      });
    return message.ts;
  }

  return {
    async say(text, { by = 'ada', channel = defaultChannel, thread, bot, attachments, isShared = false } = {}) {
      await workspace.ensureChannel(channel, by);
      const kept: Args = {
        ...(bot !== undefined && { username: bot }),
        ...(attachments !== undefined && { attachments: JSON.stringify(attachments) }),
      };
      const origin: Origin = { channel, author: bot === undefined ? by : 'apps', isShared, kept };
      const ts = await write('chat.postMessage', thread === undefined ? { text } : { text, thread_ts: thread }, origin);
      origins.set(ts, origin);
      return ts;
    },
    async edit(ts, text) {
      const origin = origins.get(ts);
      if (origin === undefined) throw new Error(`the message ${ts} was not posted with say`);
      await write('chat.update', { ts, text }, origin);
    },
  };
}
