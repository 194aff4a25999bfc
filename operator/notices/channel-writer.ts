import { BoundedMap } from '#lib/bounded-map.ts';
import { omitUndefined } from '#lib/omit-undefined.ts';
import { sleep } from '#lib/sleep.ts';
import { asMeshError } from '#protocols/errors.ts';
import { computeDigest, type EventId } from '#protocols/ids.ts';
import { backoffMs } from '#roles/policy/backoff.ts';
import type { ConvergingAdapter, EffectService } from '#roles/ports/effects.ts';
import type { NoticeChannel, NoticeProblem } from '#roles/ports/notice-channel.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import type { Tables } from '#roles/ports/store/tables.ts';
import { deriveMessageKey, getMessageRow, type Message, NOTICE_SLOT } from './message.ts';

export interface ChannelWriterOptions {
  readonly channel: NoticeChannel;
  /** Minimum time between two posts. Default 0. */
  readonly postIntervalMs?: number;
}

export interface ChannelWriterParts {
  readonly tables: Tables;
  readonly service: EffectService;
  /** The channel's adapter, for changes that do no harm if they are repeated. */
  readonly adapter: Pick<ConvergingAdapter, 'rewrite'>;
  readonly runtime: Pick<Runtime, 'after' | 'random' | 'wall' | 'monotonic' | 'log'>;
}

/** Average time between edits of live messages. Slack allows about 50 edits a minute. */
const EDIT_INTERVAL_MS = 2_000;
const MAX_EDITS_AT_ONCE = 10;
const MAX_REMEMBERED_TEXTS = 2_000;

/** Effect fields that all messages about one event share. */
interface Posting {
  readonly hops: number;
  /** Another node or boot may have posted them, although no record here says so. */
  readonly isRepeat: boolean;
}

/** Posts and edits the messages of one channel. */
export class ChannelWriter {
  readonly #channel: NoticeChannel;
  readonly #postIntervalMs: number;
  readonly #parts: ChannelWriterParts;
  readonly #signal: AbortSignal;
  /** Id of a live message → digest of its text. An edit can be repeated, so this is not recorded. */
  readonly #texts = new BoundedMap<string, string>(MAX_REMEMBERED_TEXTS);
  /** Monotonic times. */
  #nextPostAt = Number.NEGATIVE_INFINITY;
  #nextEditAt = Number.NEGATIVE_INFINITY;
  #failedEdits = 0;
  #problem: NoticeProblem | undefined;

  constructor({ channel, postIntervalMs = 0 }: ChannelWriterOptions, parts: ChannelWriterParts, signal: AbortSignal) {
    this.#channel = channel;
    this.#postIntervalMs = postIntervalMs;
    this.#parts = parts;
    this.#signal = signal;
  }

  get problem(): NoticeProblem | undefined {
    return this.#problem;
  }

  /** Resolves when the channel accepts the next post, which is the time to choose it. */
  async awaitTurn(): Promise<void> {
    const { runtime } = this.#parts;
    const waitMs = this.#nextPostAt - runtime.monotonic();
    if (waitMs > 0) await sleep(runtime, waitMs, this.#signal);
  }

  /** @returns the id that replies to the message refer to */
  async post(message: Message, posting: Posting): Promise<string> {
    const { eventId, name, key, notice, root, says } = message;
    const known = getMessageRow(message, this.#parts.tables);
    if (known?.done !== undefined) return String(known.target.thread ?? known.done.ref.id);
    const rootId = root && (await this.post(root, posting));
    // An earlier attempt can be found only in the thread where it was posted.
    const thread = known === undefined ? rootId : known.target.thread;
    const { effect: kind, target: channel } = this.#channel;
    const target = message.target ?? { ...channel, ...omitUndefined({ thread }) };
    const effect = {
      eventId,
      slot: NOTICE_SLOT,
      name,
      kind,
      target,
      body: notice,
      key,
      says,
      isUrgent: true,
      ...posting,
    };
    await this.awaitTurn();
    const { ref } = await this.#parts.service.perform(effect, this.#signal).finally(() => {
      this.#nextPostAt = this.#parts.runtime.monotonic() + this.#postIntervalMs;
    });
    this.#problem = undefined;
    // Otherwise an earlier copy may have been found, with another text.
    if (message.isLive === true && known === undefined && !posting.isRepeat)
      this.#texts.set(ref.id, digestText(message));
    return String(thread ?? ref.id);
  }

  /**
   * Edits outdated live messages, as far as the rate allows.
   * @returns the monotonic time at which to continue; undefined if none is left
   */
  async refresh(messages: readonly Message[], hops: number): Promise<number | undefined> {
    const { tables, runtime } = this.#parts;
    const outdated = messages.flatMap((message) => {
      const id = message.isLive === true ? getMessageRow(message, tables)?.done?.ref.id : undefined;
      return id === undefined || this.#texts.get(id) === digestText(message) ? [] : [{ id, message }];
    });
    for (const { id, message } of outdated) {
      if (runtime.monotonic() < this.#nextEditAt || !(await this.#edit(id, message, hops))) return this.#nextEditAt;
    }
    return undefined;
  }

  /** @returns false if the edit must be retried */
  async #edit(id: string, message: Message, hops: number): Promise<boolean> {
    const { adapter, runtime } = this.#parts;
    const marker = { hops, key: deriveMessageKey(message) };
    this.#nextEditAt =
      Math.max(this.#nextEditAt, runtime.monotonic() - MAX_EDITS_AT_ONCE * EDIT_INTERVAL_MS) + EDIT_INTERVAL_MS;
    // A failed request may have arrived.
    this.#texts.delete(id);
    try {
      await adapter.rewrite?.(message.target ?? this.#channel.target, id, marker, message.notice, this.#signal);
      this.#problem = undefined;
      this.#failedEdits = 0;
    } catch (error) {
      if (this.#signal.aborted) return false;
      this.report(error, message.eventId);
      const { retryable, retryAt } = asMeshError(error);
      if (retryable) {
        const waitMs = retryAt ? retryAt - runtime.wall() : backoffMs(++this.#failedEdits, runtime.random());
        this.#nextEditAt = runtime.monotonic() + EDIT_INTERVAL_MS + waitMs;
        return false;
      }
    }
    this.#texts.set(id, digestText(message));
    return true;
  }

  /** For when another node may have edited the messages. */
  forgetTexts(): void {
    this.#texts.clear();
  }

  report(error: unknown, eventId?: EventId): void {
    const { message, fix } = asMeshError(error);
    const { channel } = this.#channel.target;
    this.#problem = { text: `${channel}: ${message}`, fix };
    this.#parts.runtime.log.warn({ eventId, channel, problem: message, fix }, 'cannot send notice');
  }
}

function digestText({ notice }: Message): string {
  return computeDigest([JSON.stringify(notice)], 20);
}
