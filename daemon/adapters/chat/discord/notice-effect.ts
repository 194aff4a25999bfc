import { DiscordAPIError } from '@discordjs/rest';
import * as z from 'zod';
import type { EffectKey, EffectRef, EffectTarget } from '#protocols/effects/effects.ts';
import type { Marker } from '#protocols/effects/marker.ts';
import { NoticeSchema, NoticeTargetSchema } from '#protocols/effects/notice.ts';
import { MeshError } from '#protocols/errors.ts';
import type { ConvergingAdapter } from '#roles/ports/effects.ts';
import { type Clock, Discord, type DiscordCall, type DiscordOptions } from './discord.ts';
import { buildMessage } from './message.ts';

/** Creates the adapter that posts notices as a bot. */
export function createDiscordNotices(options: DiscordOptions, clock: Clock): ConvergingAdapter {
  return new NoticeEffect(new Discord(options, clock));
}

const IdSchema = z.string().regex(/^\d+$/);
const MessageSchema = z.object({
  id: IdSchema,
  author: z.object({ id: IdSchema }),
  embeds: z.array(z.object({ footer: z.object({ text: z.string() }).optional() })),
});
const NamedSchema = z.object({ id: IdSchema, name: z.string().nullish() });

/** Number of recent messages to search: the most that one request returns. */
const MAX_MESSAGES = '100';

/**
 * Posts messages to a Discord channel (E2). The effect key is the nonce, so Discord deduplicates the message for a few
 * minutes. The key is also in the footer, where later lookups find it.
 * https://discord.com/developers/docs/resources/message#create-message
 */
class NoticeEffect implements ConvergingAdapter {
  readonly class = 'converging';
  readonly #discord: Discord;
  /** Cached ids. They never change, so each is requested once. */
  readonly #idCache = new Map<string, string>();

  constructor(discord: Discord) {
    this.#discord = discord;
  }

  async list(target: EffectTarget, key: EffectKey, signal: AbortSignal): Promise<readonly EffectRef[]> {
    const self = await this.#cachedId('self', async () => (await this.#get('/users/@me', NamedSchema, signal)).id);
    const call = { query: { limit: MAX_MESSAGES }, signal };
    const messages = await this.#withChannel(target, signal, (channel) =>
      this.#discord.request('get', messagesPath(channel), z.array(MessageSchema), call),
    );
    const own = messages.filter(
      ({ author, embeds }) => author.id === self && embeds.some(({ footer }) => footer?.text === key),
    );
    return own.sort(compareByAge).map(({ id }) => ({ id }));
  }

  async write(target: EffectTarget, { key }: Marker, body: unknown, signal: AbortSignal): Promise<EffectRef> {
    const { thread } = NoticeTargetSchema.parse(target);
    const message = {
      ...buildMessage(NoticeSchema.parse(body), key),
      ...(thread !== undefined && { message_reference: { message_id: thread, fail_if_not_exists: false } }),
      nonce: key,
      enforce_nonce: true,
    };
    const { id } = await this.#withChannel(target, signal, (channel) =>
      this.#discord.request('post', messagesPath(channel), MessageSchema, { body: message, signal }),
    );
    return { id };
  }

  rewrite(target: EffectTarget, id: string, { key }: Marker, body: unknown, signal: AbortSignal): Promise<void> {
    return this.#change('patch', target, id, { body: buildMessage(NoticeSchema.parse(body), key), signal });
  }

  remove(target: EffectTarget, id: string, signal: AbortSignal): Promise<void> {
    return this.#change('delete', target, id, { signal });
  }

  /** Does nothing if the message was deleted. */
  async #change(method: 'patch' | 'delete', target: EffectTarget, id: string, call: DiscordCall): Promise<void> {
    const path = `${messagesPath(await this.#resolveChannel(target, call.signal))}/${id}` as const;
    await this.#discord.request(method, path, z.unknown(), call).catch((error: unknown) => {
      if (getDiscordErrorCode(error) !== UNKNOWN_MESSAGE) throw error;
    });
  }

  /** Looks the channel up again if it was deleted and created under the same name, which changes its id. */
  async #withChannel<T>(target: EffectTarget, signal: AbortSignal, send: (channel: string) => Promise<T>): Promise<T> {
    const channelId = await this.#resolveChannel(target, signal);
    try {
      return await send(channelId);
    } catch (error) {
      const { channel } = NoticeTargetSchema.parse(target);
      if (getDiscordErrorCode(error) !== UNKNOWN_CHANNEL || !this.#idCache.delete(channel)) throw error;
      return send(await this.#resolveChannel(target, signal));
    }
  }

  /** Returns the id of a channel that is given by id or by name, such as `#prs`. */
  async #resolveChannel(target: EffectTarget, signal: AbortSignal): Promise<string> {
    const { channel } = NoticeTargetSchema.parse(target);
    if (/^\d+$/.test(channel)) return channel;
    return this.#cachedId(channel, async () => {
      const guilds = await this.#get('/users/@me/guilds', z.array(NamedSchema), signal);
      const lookups = guilds.map(({ id }) => this.#get(`/guilds/${id}/channels`, z.array(NamedSchema), signal));
      const matches = (await Promise.all(lookups)).flat().filter(({ name }) => name === channel.replace(/^#/, ''));
      const [only, another] = matches;
      if (only === undefined || another !== undefined) throw new MeshError('discord-channel-unknown', { channel });
      return only.id;
    });
  }

  #get<T>(path: `/${string}`, schema: z.ZodType<T>, signal: AbortSignal): Promise<T> {
    return this.#discord.request('get', path, schema, { signal });
  }

  async #cachedId(key: string, load: () => Promise<string>): Promise<string> {
    const id = this.#idCache.get(key) ?? (await load());
    this.#idCache.set(key, id);
    return id;
  }
}

function messagesPath(channel: string): `/${string}` {
  return `/channels/${channel}/messages`;
}

/** Compares ids, which grow with time and have no leading zeros. */
function compareByAge(a: { readonly id: string }, b: { readonly id: string }): number {
  return a.id.length - b.id.length || (a.id < b.id ? -1 : 1);
}

/** https://discord.com/developers/docs/topics/opcodes-and-status-codes#json-json-error-codes */
const UNKNOWN_CHANNEL = 10_003;
const UNKNOWN_MESSAGE = 10_008;

function getDiscordErrorCode(error: unknown): unknown {
  return error instanceof MeshError && error.cause instanceof DiscordAPIError ? error.cause.code : undefined;
}
