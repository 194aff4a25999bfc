import * as z from 'zod';
import type { EffectKey, EffectRef, EffectTarget } from '#protocols/effects/effects.ts';
import type { Marker } from '#protocols/effects/marker.ts';
import { NoticeSchema, NoticeTargetSchema } from '#protocols/effects/notice.ts';
import { MeshError } from '#protocols/errors.ts';
import { compareText } from '#protocols/ids.ts';
import type { ConvergingAdapter } from '#roles/ports/effects.ts';
import { buildMessage } from './message.ts';
import { type Clock, getSlackErrorCode, Slack, type SlackOptions } from './slack.ts';

/** Creates the adapter that posts notices as a bot. */
export function createSlackNotices(options: SlackOptions, clock: Clock): ConvergingAdapter {
  return new NoticeEffect(options, clock);
}

const PageSchema = z.object({ response_metadata: z.object({ next_cursor: z.string().optional() }).optional() });
const MessagesSchema = PageSchema.extend({
  messages: z.array(z.object({ ts: z.string(), user: z.string().optional(), blocks: z.array(z.unknown()).optional() })),
});
type Message = z.infer<typeof MessagesSchema>['messages'][number];
const ChannelsSchema = PageSchema.extend({ channels: z.array(z.object({ id: z.string(), name: z.string() })) });
const FooterSchema = z.object({ type: z.literal('context'), elements: z.tuple([z.object({ text: z.string() })]) });

/** Number of recent messages to search. Slack may return fewer than requested. */
const MAX_RECENT_MESSAGES = 100;
/** Stays below Slack's per-minute rate limit for listing channels. */
const MAX_PAGES = 15;
const MAX_PAGE_SIZE = 999;

/** Posts messages to a Slack channel (E2). Slack keeps every copy; the key in the footer identifies them. */
class NoticeEffect implements ConvergingAdapter {
  readonly class = 'converging';
  readonly #slack: Slack;
  /** Name → id. */
  readonly #channelIds = new Map<string, string>();
  #userId: string | undefined;

  constructor(options: SlackOptions, clock: Clock) {
    this.#slack = new Slack(options, clock);
  }

  async list(target: EffectTarget, key: EffectKey, signal: AbortSignal): Promise<readonly EffectRef[]> {
    this.#userId ??= (await this.#slack.call('auth.test', {}, z.object({ user_id: z.string() }), signal)).user_id;
    const { thread } = NoticeTargetSchema.parse(target);
    const messages = await this.#withChannel(target, signal, (channel) =>
      thread === undefined ? this.#readRecent(channel, signal) : this.#readThread(channel, thread, signal),
    );
    const own = messages.filter((message) => message.user === this.#userId && readKey(message) === key);
    // Each page of a thread starts with its first message. Timestamps have a fixed width.
    return [...new Set(own.map(({ ts }) => ts))].sort(compareText).map((id) => ({ id }));
  }

  write(target: EffectTarget, { key }: Marker, body: unknown, signal: AbortSignal): Promise<EffectRef> {
    const notice = NoticeSchema.parse(body);
    const message = {
      ...buildMessage(notice, key),
      thread_ts: NoticeTargetSchema.parse(target).thread,
      reply_broadcast: notice.isBroadcast,
      mrkdwn: false,
      // Slack would fetch any URL that a model wrote.
      unfurl_links: false,
      unfurl_media: false,
    };
    return this.#withChannel(target, signal, async (channel) => {
      const args = { channel, ...message };
      const { ts } = await this.#slack.call('chat.postMessage', args, z.object({ ts: z.string() }), signal);
      return { id: ts };
    });
  }

  rewrite(target: EffectTarget, ts: string, { key }: Marker, body: unknown, signal: AbortSignal): Promise<void> {
    return this.#change('chat.update', target, { ts, ...buildMessage(NoticeSchema.parse(body), key) }, signal);
  }

  remove(target: EffectTarget, ts: string, signal: AbortSignal): Promise<void> {
    return this.#change('chat.delete', target, { ts }, signal);
  }

  /** Does nothing if the message was deleted. */
  async #change(method: string, target: EffectTarget, args: object, signal: AbortSignal): Promise<void> {
    await this.#withChannel(target, signal, (channel) =>
      this.#slack.call(method, { channel, ...args }, z.unknown(), signal),
    ).catch((error: unknown) => {
      if (getSlackErrorCode(error) !== 'message_not_found') throw error;
    });
  }

  async #readRecent(channel: string, signal: AbortSignal): Promise<readonly Message[]> {
    const args = { channel, limit: MAX_RECENT_MESSAGES };
    const messages: Message[] = [];
    for await (const page of this.#readPages('conversations.history', args, MessagesSchema, signal)) {
      if (messages.push(...page.messages) >= MAX_RECENT_MESSAGES) break;
    }
    return messages;
  }

  /** A thread is listed oldest first, so all of it is read. */
  async #readThread(channel: string, ts: string, signal: AbortSignal): Promise<readonly Message[]> {
    const args = { channel, ts, limit: MAX_PAGE_SIZE };
    try {
      const pages = await Array.fromAsync(this.#readPages('conversations.replies', args, MessagesSchema, signal));
      return pages.flatMap(({ messages }) => messages);
    } catch (error) {
      if (getSlackErrorCode(error) !== 'thread_not_found') throw error;
      // A reply to a deleted message goes to the channel.
      return this.#readRecent(channel, signal);
    }
  }

  async *#readPages<T extends z.infer<typeof PageSchema>>(
    method: string,
    args: object,
    schema: z.ZodType<T>,
    signal: AbortSignal,
  ): AsyncGenerator<T> {
    let cursor: string | undefined;
    for (let pages = 0; pages < MAX_PAGES && cursor !== ''; pages++) {
      const page = await this.#slack.call(method, { ...args, cursor }, schema, signal);
      yield page;
      cursor = page.response_metadata?.next_cursor ?? '';
    }
  }

  /** Resolves a name again if its channel was deleted or archived: another channel may have the name now. */
  async #withChannel<T>(target: EffectTarget, signal: AbortSignal, send: (id: string) => Promise<T>): Promise<T> {
    const { channel } = NoticeTargetSchema.parse(target);
    const id = await this.#resolveChannel(channel, signal);
    try {
      return await send(id);
    } catch (error) {
      const isGone = ['channel_not_found', 'is_archived'].includes(getSlackErrorCode(error) ?? '');
      if (!isGone || !this.#channelIds.delete(channel)) throw error;
      return send(await this.#resolveChannel(channel, signal));
    }
  }

  /** Only `chat.postMessage` would accept a name. */
  async #resolveChannel(channel: string, signal: AbortSignal): Promise<string> {
    const known = channel.startsWith('#') ? this.#channelIds.get(channel) : channel;
    if (known !== undefined) return known;
    const args = { exclude_archived: true, limit: MAX_PAGE_SIZE };
    for await (const { channels } of this.#readPages('conversations.list', args, ChannelsSchema, signal)) {
      const id = channels.find(({ name }) => `#${name}` === channel.toLowerCase())?.id;
      if (id === undefined) continue;
      this.#channelIds.set(channel, id);
      return id;
    }
    throw new MeshError('slack-channel-unknown', { channel });
  }
}

function readKey({ blocks }: Message): string | undefined {
  return FooterSchema.safeParse(blocks?.at(-1)).data?.elements[0].text;
}
