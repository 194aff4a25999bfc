import { BoundedMap } from '#lib/bounded-map.ts';
import { SingleFlight } from '#lib/single-flight.ts';
import { MeshError } from '#protocols/errors.ts';
import { MINUTE_MS } from '#protocols/time.ts';
import type { ThreadCommand } from '#protocols/work/thread-command.ts';
import { type ChatChannels, isChannelPattern } from '#roles/ports/chat-channels.ts';
import type { ChatMentions, Mention } from '#roles/ports/chat-mentions.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import { matchesName } from '#roles/text/patterns/glob.ts';

/** A Slack entry of `notices.channels`. */
export interface AskingChannel {
  readonly entry: string;
  /** The names of its messages start with this. */
  readonly name: string;
  /** Its id, its name, or a pattern of names. */
  readonly channel: string;
  readonly askers: readonly string[];
  readonly commands: readonly ThreadCommand[];
  /** They select the alerts that it gets. */
  readonly labels?: readonly string[];
}

/** A renamed channel is judged by its previous name for this long. */
export const CHANNEL_NAME_CACHE_MS = MINUTE_MS;
const MAX_CACHED_NAMES = 1_000;

/** Why a mention is no question. `isLasting`: it applies to the person's next mentions too, so it is said only once. */
export interface Refusal {
  readonly hint: string;
  readonly isLasting?: true;
}

export interface GateParts {
  readonly chat: Pick<ChatMentions, 'isAmong'>;
  readonly directory: ChatChannels;
  readonly runtime: Runtime;
}

/** Decides who may ask in which channel (T15). */
export class AskingGate {
  readonly #channels: readonly AskingChannel[];
  readonly #parts: GateParts;
  /** By channel id. The times are monotonic. */
  readonly #names = new BoundedMap<string, { readonly name: string; readonly until: number }>(MAX_CACHED_NAMES);
  readonly #lookups = new SingleFlight<string>();

  constructor(channels: readonly AskingChannel[], parts: GateParts) {
    this.#channels = channels;
    this.#parts = parts;
  }

  /** @throws MeshError if Slack cannot say now whether the person may ask */
  async authorise(mention: Mention, signal: AbortSignal): Promise<AskingChannel | Refusal> {
    const { channel, user, isShared } = mention;
    if (isShared)
      return {
        hint: 'mindmesh takes no questions in a channel that is shared with another organisation.',
        isLasting: true,
      };
    // An entry with the id needs no name, for which a private channel would require another scope.
    const byId = await this.#findListing(mention, this.#selectEntries(channel), signal);
    if (byId !== undefined) return byId;
    const name = await this.#getName(channel, signal).catch((error: unknown) => this.#keepRejection(error, channel));
    const entries = this.#selectEntries(channel, name instanceof MeshError ? undefined : name);
    const byName = await this.#findListing(mention, entries, signal);
    if (byName !== undefined) return byName;
    if (entries.some(({ askers }) => askers.length > 0)) {
      const hint = `You may not ask mindmesh in this channel. Whoever runs it can add your member id, ${user}, to the channel’s askers.`;
      return { hint, isLasting: true };
    }
    const mayMatch = entries.length === 0 && this.#channels.some((each) => isChannelPattern(each.channel));
    const cause = name instanceof MeshError && mayMatch ? ` The channel’s name could not be read. ${name.fix}` : '';
    const hint = `mindmesh takes no questions in this channel. Whoever runs it can list the channel, ${channel}, with askers in notices.channels.${cause}`;
    return { hint, isLasting: true };
  }

  /** Returns the entries with the channel's id or name, or else the longest pattern that matches. */
  #selectEntries(id: string, name?: string): readonly AskingChannel[] {
    const matching = this.#channels.filter(
      ({ channel }) => channel === id || (name !== undefined && matchesName(channel, name)),
    );
    const exact = matching.filter(({ channel }) => !isChannelPattern(channel));
    return exact.length > 0 ? exact : matching.sort((a, b) => b.channel.length - a.channel.length).slice(0, 1);
  }

  async #findListing(
    { channel, user }: Mention,
    entries: readonly AskingChannel[],
    signal: AbortSignal,
  ): Promise<AskingChannel | undefined> {
    for (const each of entries) {
      const isListed = this.#parts.chat.isAmong(user, each.askers, signal);
      if ((await isListed.catch((error: unknown) => this.#keepRejection(error, channel))) === true) return each;
    }
    return undefined;
  }

  async #getName(id: string, signal: AbortSignal): Promise<string> {
    const { directory, runtime } = this.#parts;
    const known = this.#names.get(id);
    if (known !== undefined && runtime.monotonic() < known.until) return known.name;
    const name = await this.#lookups.run(id, (each) => directory.getName(id, each), signal);
    this.#names.set(id, { name, until: runtime.monotonic() + CHANNEL_NAME_CACHE_MS });
    return name;
  }

  /** Returns an error that a retry would not fix, and throws any other. */
  #keepRejection(error: unknown, channel: string): MeshError {
    if (!(error instanceof MeshError) || error.retryable) throw error;
    this.#parts.runtime.log.warn({ channel, problem: error.message, fix: error.fix }, 'cannot check who may ask');
    return error;
  }
}
