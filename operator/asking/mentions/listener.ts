import { asMeshError, errorMessage, type MeshError } from '#protocols/errors.ts';
import type { PeerId } from '#protocols/ids.ts';
import { WorkQueue } from '#roles/background/work-queue.ts';
import { rendezvousOrder } from '#roles/policy/rendezvous.ts';
import type { ChatMentions, Mention } from '#roles/ports/chat-mentions.ts';
import type { Roster } from '#roles/ports/mesh/roster.ts';
import type { NoticeProblem } from '#roles/ports/notice-channel.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import type { MentionIntake } from './intake.ts';

/** One can fail without a gap. Slack allows ten connections, and each is doubled while it is refreshed. */
const MAX_LISTENERS = 2;
const STANDBY_POLL_MS = 250;
/** Slack's second retry of a mention comes after a minute. */
const MAX_BACKOFF_MS = 30_000;
/** A connection that is lost after this long is opened again at once. */
const STABLE_MS = 10_000;

export interface ListenerParts {
  readonly chat: ChatMentions;
  readonly intake: MentionIntake;
  readonly roster: Roster;
  readonly runtime: Runtime;
}

/** `standby`: this node has not caught up yet, or other aggregators hold the connections. */
export type ListenerState = 'connected' | 'connecting' | 'standby' | MeshError;

/** Keeps this aggregator connected to the chat, while it is one of those that listen. */
export class MentionListener {
  readonly #self: PeerId;
  readonly #parts: ListenerParts;
  readonly #queue: WorkQueue;
  #turn = new AbortController();
  #state: ListenerState = 'standby';
  #hasConnected = false;
  /** Connections of the app that this mesh could not account for, when this node last connected. */
  #foreignConnections = 0;

  constructor(self: PeerId, parts: ListenerParts) {
    this.#self = self;
    this.#parts = parts;
    this.#queue = new WorkQueue('cannot receive questions from Slack', parts.runtime);
    parts.roster.onChange(() => {
      if (!this.#isChosen()) this.#turn.abort();
    });
  }

  get state(): ListenerState {
    return this.#state;
  }

  /** Slack sends each mention to only one connection, whichever program holds it. */
  get problem(): NoticeProblem | undefined {
    if (this.#state !== 'connected' || this.#foreignConnections <= 0) return undefined;
    return {
      text: 'the Slack app has connections that do not belong to this mesh, so some questions do not arrive',
      fix: 'Create a Slack app for each install, and stop other programs that use this one. Then restart this aggregator to count the connections again.',
    };
  }

  start(): void {
    this.#queue.schedule('listen', () => this.#listen(), { maxBackoffMs: MAX_BACKOFF_MS, facts: {} });
  }

  stop(): Promise<void> {
    this.#turn.abort();
    return this.#queue.stop();
  }

  #isChosen(): boolean {
    const able = this.#parts.roster
      .members()
      .filter(({ live, presence: { card, ready, draining } }) => live && ready && !draining && card.takesMentions);
    return rendezvousOrder(
      'mentions',
      able.map(({ peer }) => peer),
    )
      .slice(0, MAX_LISTENERS)
      .includes(this.#self);
  }

  /** Holds one connection. Returns the time until the next. */
  async #listen(): Promise<number> {
    const { chat, roster, runtime } = this.#parts;
    if (!this.#isChosen()) {
      this.#state = 'standby';
      return STANDBY_POLL_MS;
    }
    // The previous connection may still be open, and ends with the same signal.
    if (this.#turn.signal.aborted) this.#turn = new AbortController();
    if (typeof this.#state === 'string') this.#state = 'connecting';
    let stableAt = Number.POSITIVE_INFINITY;
    const onConnected = (connections = 0) => {
      // Slack may still count the previous connection of this node, and that of an aggregator which it replaces.
      const aggregators = roster.members().filter(({ presence }) => presence.card.takesMentions);
      this.#foreignConnections = connections - aggregators.length - (this.#hasConnected ? 1 : 0);
      this.#hasConnected = true;
      this.#state = 'connected';
      stableAt = runtime.monotonic() + STABLE_MS;
    };
    try {
      await chat.listen({ onConnected, onMention: (mention) => this.#take(mention) }, this.#turn.signal);
    } catch (error) {
      if (this.#turn.signal.aborted || runtime.monotonic() >= stableAt) return 0;
      this.#state = asMeshError(error);
      throw error;
    }
    return 0;
  }

  async #take(mention: Mention): Promise<void> {
    try {
      await this.#parts.intake.take(mention, this.#queue.signal);
    } catch (error) {
      this.#parts.runtime.log.warn({ problem: errorMessage(error) }, 'cannot store a question; Slack sends it again');
      throw error;
    }
  }
}
