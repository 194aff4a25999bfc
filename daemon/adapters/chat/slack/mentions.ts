import * as z from 'zod';
import { BoundedMap } from '#lib/bounded-map.ts';
import type { JsonObject } from '#lib/json.ts';
import { SingleFlight } from '#lib/single-flight.ts';
import { MeshError } from '#protocols/errors.ts';
import { MINUTE_MS } from '#protocols/time.ts';
import type {
  ChatMentions,
  Mention,
  MentionHandlers,
  MessageContent,
  ThreadMessage,
} from '#roles/ports/chat-mentions.ts';
import type { Secret } from '../../../node/config/secret.ts';
import { readContent } from './content.ts';
import { MAX_PAGE_SIZE, PageSchema, readPages } from './pages.ts';
import { requestSocketUrl } from './setup.ts';
import { type Clock, getSlackErrorCode, Slack, type SlackOptions } from './slack.ts';
import { holdSocket } from './socket.ts';
import { escapeText } from './text.ts';

const ts = z.string().regex(/^\d+\.\d+$/);
/** Matches neither the message of a bot nor a direct message. */
const MentionSchema = z.object({
  is_ext_shared_channel: z.boolean().default(false),
  event: z.looseObject({
    type: z.literal('app_mention'),
    channel: z.string().regex(/^[CG]/),
    ts,
    thread_ts: ts.optional(),
    user: z.string(),
    bot_id: z.null().optional(),
    edited: z.unknown().optional(),
    text: z.string(),
  }),
});
const RepliesSchema = PageSchema.extend({
  messages: z.array(z.looseObject({ ts, user: z.string().optional(), username: z.string().optional() })),
});
const UserSchema = z.object({ user: z.object({ name: z.string().max(64) }) });
const MembersSchema = z.object({ users: z.array(z.string()) });

/** Somebody who was removed from a user group can ask for this long. Slack allows 20 lookups a minute. */
const GROUP_CACHE_MS = MINUTE_MS;
const MAX_CACHED_NAMES = 1_000;
const MENTIONED_USER = /(?<=@)[UW][A-Z0-9]{8,}\b/g;
/** Further people in a message, and those whose lookup would delay the acknowledgement, keep their ids. */
const NAMING = { people: 10, ms: 500 } as const;

/** The mentions of a Slack app, over Socket Mode. */
export class SlackMentions implements ChatMentions {
  readonly #bot: Slack;
  readonly #app: Slack;
  readonly #clock: Clock;
  readonly #names = new BoundedMap<string, string>(MAX_CACHED_NAMES);
  readonly #nameLookups = new SingleFlight<string>();
  readonly #groups = new Map<string, { readonly users: readonly string[]; readonly until: number }>();
  readonly #lookups = new SingleFlight<z.infer<typeof MembersSchema>>();

  constructor({ appToken, ...options }: SlackOptions & { readonly appToken: Secret }, clock: Clock) {
    this.#bot = new Slack(options, clock);
    this.#app = new Slack({ ...options, token: appToken }, clock);
    this.#clock = clock;
  }

  async listen({ onConnected, onMention }: MentionHandlers, signal: AbortSignal): Promise<void> {
    const { user_id: self } = await this.#bot.call('auth.test', {}, z.object({ user_id: z.string() }), signal);
    const url = await requestSocketUrl(this.#app, signal);
    const onPayload = async (payload: unknown) => {
      const { event, is_ext_shared_channel: isShared = false } = MentionSchema.safeParse(payload).data ?? {};
      if (event === undefined || event.user === self) return;
      const { channel, ts: id, thread_ts: root = id, user } = event;
      const text = event.text.replaceAll(`<@${self}>`, '');
      const content = await this.#read({ ...event, text }, signal);
      const edit = event.edited ? { isEdited: true } : {};
      await onMention({ channel, id, root, at: toTime(id), user, isShared, ...edit, ...content });
    };
    return holdSocket(url, { onConnected, onPayload }, signal);
  }

  async isAmong(user: string, ids: readonly string[], signal: AbortSignal): Promise<boolean> {
    if (ids.includes(user)) return true;
    const groups = ids.filter((id) => id.startsWith('S'));
    const lists = await Promise.allSettled(groups.map((group) => this.#listMembers(group, signal)));
    if (lists.some((list) => list.status === 'fulfilled' && list.value.includes(user))) return true;
    const failure = lists.find((list) => list.status === 'rejected');
    if (failure !== undefined) throw failure.reason;
    return false;
  }

  async #listMembers(usergroup: string, signal: AbortSignal): Promise<readonly string[]> {
    const known = this.#groups.get(usergroup);
    if (known !== undefined && this.#clock.monotonic() < known.until) return known.users;
    const lookUp = (each: AbortSignal) => this.#bot.call('usergroups.users.list', { usergroup }, MembersSchema, each);
    const { users } = await this.#lookups.run(usergroup, lookUp, signal);
    this.#groups.set(usergroup, { users, until: this.#clock.monotonic() + GROUP_CACHE_MS });
    return users;
  }

  async describeUser(user: string, signal: AbortSignal): Promise<string> {
    const name = await this.#findName(user, signal);
    return name === undefined ? `Slack ${user}` : `${name} (Slack ${user})`;
  }

  async #findName(user: string, signal: AbortSignal): Promise<string | undefined> {
    const lookUp = async (each: AbortSignal) =>
      (await this.#bot.call('users.info', { user }, UserSchema, each)).user.name;
    const name = this.#names.get(user) ?? (await this.#nameLookups.run(user, lookUp, signal).catch(() => undefined));
    if (name !== undefined) this.#names.set(user, name);
    return name;
  }

  /** Reads a message, with the names of the people whom it mentions. */
  async #read(message: JsonObject, signal: AbortSignal): Promise<MessageContent> {
    const content = readContent(message);
    const users = [...new Set(`${content.text} ${content.attached}`.match(MENTIONED_USER))].slice(0, NAMING.people);
    const deadline = AbortSignal.any([signal, AbortSignal.timeout(NAMING.ms)]);
    const names = await Promise.all(users.map((user) => this.#findName(user, deadline)));
    const withNames = (text: string) => text.replaceAll(MENTIONED_USER, (user) => names[users.indexOf(user)] ?? user);
    return { ...content, text: withNames(content.text), attached: withNames(content.attached) };
  }

  async *readThread({ channel, id, root }: Mention, signal: AbortSignal): AsyncIterable<ThreadMessage> {
    const args = { channel, ts: root, latest: id, limit: MAX_PAGE_SIZE };
    let last = '';
    for await (const page of readPages(this.#bot, 'conversations.replies', args, RepliesSchema, signal)) {
      // Each page starts with the thread's first message. Timestamps have a fixed width.
      const messages = page.messages.filter(({ ts }) => ts > last && ts < id);
      last = messages.at(-1)?.ts ?? last;
      yield* await Promise.all(
        messages.map(async (message) => {
          const { ts, user, username } = message;
          const [author, content] = await Promise.all([
            username ?? (user === undefined ? 'a bot' : this.describeUser(user, signal)),
            this.#read(message, signal),
          ]);
          return { id: ts, at: toTime(ts), author, ...content };
        }),
      );
      if (!page.response_metadata?.next_cursor) return;
    }
    throw new MeshError('slack-refused', { request: 'conversations.replies', problem: 'the thread is too long' });
  }

  async react({ channel, id }: Mention, signal: AbortSignal): Promise<void> {
    await this.#bot
      .call('reactions.add', { channel, timestamp: id, name: 'eyes' }, z.unknown(), signal)
      .catch((error: unknown) => {
        if (getSlackErrorCode(error) !== 'already_reacted') throw error;
      });
  }

  async hint({ channel, id, root, user }: Mention, text: string, signal: AbortSignal): Promise<void> {
    // Slack shows it only in a thread that already has replies.
    const args = { channel, user, text: escapeText(text), thread_ts: root === id ? undefined : root, parse: 'none' };
    await this.#bot.call('chat.postEphemeral', args, z.unknown(), signal);
  }
}

function toTime(ts: string): number {
  return Math.floor(Number(ts) * 1_000);
}
