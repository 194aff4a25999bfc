import { MeshError } from '#protocols/errors.ts';
import type { ChatChannels } from '#roles/ports/chat-channels.ts';
import type { ChatMentions, Mention } from '#roles/ports/chat-mentions.ts';
import type { Runtime } from '#roles/ports/runtime.ts';

/** An entry of `notices.channels` in which somebody may ask. */
export interface AskingChannel {
  readonly entry: string;
  /** Its id or name. */
  readonly channel: string;
  readonly askers: readonly string[];
}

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

  constructor(channels: readonly AskingChannel[], parts: GateParts) {
    this.#channels = channels;
    this.#parts = parts;
  }

  /** @throws MeshError if Slack cannot say now whether the person may ask */
  async authorise({ channel, user, isShared }: Mention, signal: AbortSignal): Promise<AskingChannel | Refusal> {
    if (isShared)
      return {
        hint: 'mindmesh takes no questions in a channel that is shared with another organisation.',
        isLasting: true,
      };
    const { chat, directory, runtime } = this.#parts;
    for (const each of this.#channels) {
      try {
        const isHere = (await directory.resolve(each.channel, signal)) === channel;
        if (isHere && (await chat.isAmong(user, each.askers, signal))) return each;
      } catch (error) {
        if (!(error instanceof MeshError) || error.retryable) throw error;
        runtime.log.warn({ channel: each.channel, problem: error.message, fix: error.fix }, 'cannot check who may ask');
      }
    }
    const hint = `You may not ask mindmesh in this channel. Whoever runs it can add your member id, ${user}, to the channel’s askers.`;
    return { hint, isLasting: true };
  }
}
