import * as z from 'zod';
import type { EffectKey, EffectRef, EffectTarget } from '#protocols/effects/effects.ts';
import type { Marker } from '#protocols/effects/marker.ts';
import { NoticeSchema, NoticeTargetSchema } from '#protocols/effects/notice.ts';
import { compareText } from '#protocols/ids.ts';
import type { ConvergingAdapter } from '#roles/ports/effects.ts';
import { SlackChannels } from './channels.ts';
import { buildMessage } from './message.ts';
import { MAX_PAGE_SIZE, PageSchema, readPages } from './pages.ts';
import { type Clock, getSlackErrorCode, Slack, type SlackOptions } from './slack.ts';

export interface SlackNotices extends ConvergingAdapter {
  /** Whether the channel is shared with another organisation, or an invitation to one is pending. */
  isShared(target: EffectTarget, signal: AbortSignal): Promise<boolean>;
}

/** Creates the adapter that posts notices as a bot. */
export function createSlackNotices(options: SlackOptions, clock: Clock): SlackNotices {
  return new NoticeEffect(options, clock);
}

const MessagesSchema = PageSchema.extend({
  messages: z.array(z.object({ ts: z.string(), user: z.string().optional(), blocks: z.array(z.unknown()).optional() })),
});
type Message = z.infer<typeof MessagesSchema>['messages'][number];
const FooterSchema = z.object({ type: z.literal('context'), elements: z.tuple([z.object({ text: z.string() })]) });

/** Number of recent messages to search. Slack may return fewer than requested. */
const MAX_RECENT_MESSAGES = 100;

/** Posts messages to a Slack channel (E2). Slack keeps every copy; the key in the footer identifies them. */
class NoticeEffect implements SlackNotices {
  readonly class = 'converging';
  readonly #slack: Slack;
  readonly #channels: SlackChannels;
  #userId: string | undefined;

  constructor(options: SlackOptions, clock: Clock) {
    this.#slack = new Slack(options, clock);
    this.#channels = new SlackChannels(this.#slack);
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

  async isShared(target: EffectTarget, signal: AbortSignal): Promise<boolean> {
    try {
      const channel = await this.#withChannel(target, signal, (id) => this.#channels.get(id, signal));
      return channel.is_ext_shared === true || channel.is_pending_ext_shared === true;
    } catch (error) {
      // An app without `groups:read` can post to a private channel, but never learns this. `doctor` warns about that.
      if (getSlackErrorCode(error) === 'missing_scope') return false;
      throw error;
    }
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
    for await (const page of readPages(this.#slack, 'conversations.history', args, MessagesSchema, signal)) {
      if (messages.push(...page.messages) >= MAX_RECENT_MESSAGES) break;
    }
    return messages;
  }

  /** A thread is listed oldest first, so all of it is read. */
  async #readThread(channel: string, ts: string, signal: AbortSignal): Promise<readonly Message[]> {
    const args = { channel, ts, limit: MAX_PAGE_SIZE };
    try {
      const pages = await Array.fromAsync(
        readPages(this.#slack, 'conversations.replies', args, MessagesSchema, signal),
      );
      return pages.flatMap(({ messages }) => messages);
    } catch (error) {
      if (getSlackErrorCode(error) !== 'thread_not_found') throw error;
      // A reply to a deleted message goes to the channel.
      return this.#readRecent(channel, signal);
    }
  }

  /** Resolves a name again if its channel was deleted or archived: another channel may have the name now. */
  async #withChannel<T>(target: EffectTarget, signal: AbortSignal, send: (id: string) => Promise<T>): Promise<T> {
    const { channel } = NoticeTargetSchema.parse(target);
    const id = await this.#channels.resolve(channel, signal);
    try {
      return await send(id);
    } catch (error) {
      const isGone = ['channel_not_found', 'is_archived'].includes(getSlackErrorCode(error) ?? '');
      if (!isGone || !this.#channels.forget(channel)) throw error;
      return send(await this.#channels.resolve(channel, signal));
    }
  }
}

function readKey({ blocks }: Message): string | undefined {
  return FooterSchema.safeParse(blocks?.at(-1)).data?.elements[0].text;
}
