import { DiscordAPIError } from '@discordjs/rest';
import * as z from 'zod';
import { withVisibleControls } from '../../protocols/controls.ts';
import type { EffectKey, EffectRef, EffectTarget } from '../../protocols/effects.ts';
import { MeshError } from '../../protocols/errors.ts';
import type { Marker } from '../../protocols/marker.ts';
import { type Notice, NoticeSchema } from '../../protocols/notice.ts';
import type { ConvergingAdapter } from '../../roles/ports/effects.ts';
import { type Clock, Discord, type DiscordOptions } from './discord.ts';

/** Creates the adapter that posts notices as a bot. */
export function discordNotices(options: DiscordOptions, clock: Clock): ConvergingAdapter {
  return new NoticeEffect(new Discord(options, clock));
}

const IdSchema = z.string().regex(/^\d+$/);
const MessageSchema = z.object({
  id: IdSchema,
  author: z.object({ id: IdSchema }),
  embeds: z.array(z.object({ footer: z.object({ text: z.string() }).optional() })),
});
const NamedSchema = z.object({ id: IdSchema, name: z.string().nullish() });
const TargetSchema = z.object({ channel: z.string() });

/** Number of recent messages that are searched: the maximum of one request. */
const MAX_MESSAGES = '100';
/** https://discord.com/developers/docs/resources/message#embed-object-embed-limits */
const TITLE_CHARACTERS = 256;
const TEXT_CHARACTERS = 4_096;

/**
 * Posts messages to a Discord channel (E2). The key is the nonce, which keeps Discord from creating a duplicate for
 * some minutes. It is also in the footer, where it is found later.
 * https://discord.com/developers/docs/resources/message#create-message
 */
class NoticeEffect implements ConvergingAdapter {
  readonly class = 'converging';
  readonly #discord: Discord;
  /** Ids that are requested only once, because they do not change. */
  readonly #known = new Map<string, string>();

  constructor(discord: Discord) {
    this.#discord = discord;
  }

  async list(target: EffectTarget, key: EffectKey, signal: AbortSignal): Promise<readonly EffectRef[]> {
    const self = await this.#once('self', async () => (await this.#ask('/users/@me', NamedSchema, signal)).id);
    const call = { query: { limit: MAX_MESSAGES }, signal };
    const messages = await this.#withChannel(target, signal, (channel) =>
      this.#discord.ask('get', messagesOf(channel), z.array(MessageSchema), call),
    );
    const own = messages.filter(
      ({ author, embeds }) => author.id === self && embeds.some(({ footer }) => footer?.text === key),
    );
    return own.sort(byAge).map(({ id }) => ({ id }));
  }

  async write(target: EffectTarget, { key }: Marker, body: unknown, signal: AbortSignal): Promise<EffectRef> {
    const message = {
      embeds: [embedOf(NoticeSchema.parse(body), key)],
      // A text that a stranger wrote must not mention anyone.
      allowed_mentions: { parse: [] },
      nonce: key,
      enforce_nonce: true,
    };
    const { id } = await this.#withChannel(target, signal, (channel) =>
      this.#discord.ask('post', messagesOf(channel), MessageSchema, { body: message, signal }),
    );
    return { id };
  }

  async remove(target: EffectTarget, id: string, signal: AbortSignal): Promise<void> {
    const channel = await this.#channelOf(target, signal);
    const path = `${messagesOf(channel)}/${id}` as const;
    await this.#discord.ask('delete', path, z.unknown(), { signal }).catch((error: unknown) => {
      if (codeOf(error) !== UNKNOWN_MESSAGE) throw error;
    });
  }

  /** Looks the channel up again if it was deleted and created under the same name, which changes its id. */
  async #withChannel<T>(target: EffectTarget, signal: AbortSignal, ask: (channel: string) => Promise<T>): Promise<T> {
    const known = await this.#channelOf(target, signal);
    try {
      return await ask(known);
    } catch (error) {
      const { channel } = TargetSchema.parse(target);
      if (codeOf(error) !== UNKNOWN_CHANNEL || !this.#known.delete(channel)) throw error;
      return ask(await this.#channelOf(target, signal));
    }
  }

  /** Returns the id of a channel that is given by id or by name, such as `#prs`. */
  async #channelOf(target: EffectTarget, signal: AbortSignal): Promise<string> {
    const { channel } = TargetSchema.parse(target);
    if (/^\d+$/.test(channel)) return channel;
    return this.#once(channel, async () => {
      const guilds = await this.#ask('/users/@me/guilds', z.array(NamedSchema), signal);
      const each = guilds.map(({ id }) => this.#ask(`/guilds/${id}/channels`, z.array(NamedSchema), signal));
      const found = (await Promise.all(each)).flat().filter(({ name }) => name === channel.replace(/^#/, ''));
      const [only, another] = found;
      if (only === undefined || another !== undefined) throw new MeshError('discord-channel-unknown', { channel });
      return only.id;
    });
  }

  #ask<T>(path: `/${string}`, schema: z.ZodType<T>, signal: AbortSignal): Promise<T> {
    return this.#discord.ask('get', path, schema, { signal });
  }

  async #once(what: string, ask: () => Promise<string>): Promise<string> {
    const known = this.#known.get(what) ?? (await ask());
    this.#known.set(what, known);
    return known;
  }
}

function messagesOf(channel: string): `/${string}` {
  return `/channels/${channel}/messages`;
}

function embedOf({ title, text, url, colour }: Notice, key: EffectKey) {
  return {
    title: withVisibleControls(title).slice(0, TITLE_CHARACTERS),
    description: escaped(withVisibleControls(text)).slice(0, TEXT_CHARACTERS),
    color: colour,
    footer: { text: key },
    ...(url !== undefined && { url }),
  };
}

/** Escapes Markdown, so that a stranger's text cannot contain disguised links or headings. */
function escaped(text: string): string {
  return text.replaceAll(/[\\*_~`|>#[\]()<]/g, String.raw`\$&`);
}

/** Compares ids, which grow with time and have no leading zeros. */
function byAge(a: { readonly id: string }, b: { readonly id: string }): number {
  return a.id.length - b.id.length || (a.id < b.id ? -1 : 1);
}

/** https://discord.com/developers/docs/topics/opcodes-and-status-codes#json-json-error-codes */
const UNKNOWN_CHANNEL = 10_003;
const UNKNOWN_MESSAGE = 10_008;

function codeOf(error: unknown): unknown {
  return error instanceof MeshError && error.cause instanceof DiscordAPIError ? error.cause.code : undefined;
}
