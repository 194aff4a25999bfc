import { exponentialBackoff, withEqualJitter } from '#lib/backoff.ts';
import { errorMessage } from '#protocols/errors.ts';
import type { PeerId } from '#protocols/ids.ts';
import { PROTOCOLS } from '#protocols/names.ts';
import type { Mesh } from '../../ports/mesh/links.ts';
import type { Runtime } from '../../ports/runtime.ts';
import { chooseLinks, MAX_LINKS } from './choose-links.ts';
import type { LogReceiver } from './receiver.ts';

/** Backoff after the first failure; doubles up to the cap. */
const RETRY_BASE_MS = 250;
const RETRY_CAP_MS = 15_000;
/** A link that lasted this long resets the backoff. */
const STABLE_AFTER_MS = 10_000;
/** Timeout of a peer's response. A broken link closes after 20–30 s. */
const RESPONSE_TIMEOUT_MS = 15_000;
/** A link whose peer has sent nothing of a response between two checks is closed. */
export const SILENCE_CHECK_MS = 120_000;

export interface LinkManagerParts {
  readonly mesh: Pick<Mesh, 'connected' | 'open'>;
  readonly runtime: Runtime;
  /** Must return a receiver whose `onClosed` calls `onLost`. */
  createReceiver(peer: PeerId): LogReceiver;
  onOpen(receiver: LogReceiver): void;
}

interface LinkState {
  receiver: LogReceiver | undefined;
  openedAt: number;
  failures: number;
  /** The value of `LogReceiver.awaited` when it last changed, and since when. */
  awaited: { readonly frames: number | undefined; readonly since: number };
  cancelRetry: (() => void) | undefined;
}

/** Keeps a receiver open to each chosen peer while that peer is connected. */
export class LinkManager {
  readonly #self: PeerId;
  readonly #parts: LinkManagerParts;
  readonly #links = new Map<PeerId, LinkState>();
  #running = false;

  constructor(self: PeerId, parts: LinkManagerParts) {
    this.#self = self;
    this.#parts = parts;
  }

  start(): void {
    this.#running = true;
    this.choose();
  }

  stop(): void {
    this.#running = false;
    for (const peer of [...this.#links.keys()]) this.#drop(peer, 'this node is stopping');
  }

  receivers(): readonly LogReceiver[] {
    return [...this.#links.values()].map(({ receiver }) => receiver).filter((receiver) => receiver !== undefined);
  }

  /**
   * True if every chosen peer has been asked: its link has caught up, could not be opened, or has timed out. So a
   * broken peer blocks nobody. Must be called regularly to detect timeouts.
   */
  areAllAsked(): boolean {
    return [...this.#links.values()]
      .map((state) => state.receiver?.isLive === true || state.failures > 0 || this.#isUnanswered(state))
      .every(Boolean);
  }

  #isUnanswered(state: LinkState): boolean {
    const now = this.#parts.runtime.monotonic();
    const frames = state.receiver?.awaited;
    if (frames !== state.awaited.frames) state.awaited = { frames, since: now };
    return frames !== undefined && now - state.awaited.since >= RESPONSE_TIMEOUT_MS;
  }

  /** Chooses the peers to read from. Call whenever a peer connects or disconnects. */
  choose(): void {
    if (!this.#running) return;
    const chosen = chooseLinks(this.#self, this.#parts.mesh.connected(), MAX_LINKS);
    for (const peer of [...this.#links.keys()]) if (!chosen.includes(peer)) this.#drop(peer, 'no longer chosen');
    for (const peer of chosen) {
      if (this.#links.has(peer)) continue;
      const awaited = { frames: undefined, since: 0 };
      this.#links.set(peer, { receiver: undefined, openedAt: 0, failures: 0, awaited, cancelRetry: undefined });
      this.#open(peer);
    }
  }

  /** Handles the end of a receiver's link: reopens it with backoff, while the peer is connected and chosen. */
  onLost(receiver: LogReceiver): void {
    const state = this.#links.get(receiver.peer);
    if (state?.receiver !== receiver) return;
    state.receiver = undefined;
    const now = this.#parts.runtime.monotonic();
    state.failures = now - state.openedAt > STABLE_AFTER_MS ? 0 : state.failures + 1;
    const waitMs = reconnectDelayMs(state.failures, this.#parts.runtime.random());
    state.cancelRetry = this.#parts.runtime.after(waitMs, () => this.#open(receiver.peer));
  }

  #open(peer: PeerId): void {
    const state = this.#links.get(peer);
    if (state === undefined) return;
    const receiver = this.#parts.createReceiver(peer);
    state.receiver = receiver;
    state.openedAt = this.#parts.runtime.monotonic();
    state.cancelRetry = undefined;
    closeWhenSilent(receiver, this.#parts.runtime);
    openReceiver(receiver, this.#parts.mesh, () => this.#parts.onOpen(receiver));
  }

  #drop(peer: PeerId, reason: string): void {
    const state = this.#links.get(peer);
    this.#links.delete(peer);
    state?.cancelRetry?.();
    state?.receiver?.close(reason);
  }
}

/** Opens the stream of a receiver. A failure closes the receiver. */
export function openReceiver(receiver: LogReceiver, mesh: Pick<Mesh, 'open'>, onOpen: () => void): void {
  mesh
    .open(PROTOCOLS.log, receiver.peer, receiver)
    .then((link) => {
      receiver.attach(link);
      if (!receiver.isClosed) onOpen();
    })
    .catch((error: unknown) => receiver.close(errorMessage(error)));
}

/** A stream can be dead while its connection is alive, and a receiver sends no second request before the response. */
export function closeWhenSilent(receiver: LogReceiver, runtime: Pick<Runtime, 'after'>): void {
  const before = receiver.awaited;
  const check = () => {
    if (before !== undefined && receiver.awaited === before) receiver.close('the peer does not respond');
    if (!receiver.isClosed) closeWhenSilent(receiver, runtime);
  };
  runtime.after(SILENCE_CHECK_MS, check, 'poll');
}

/** Exponential backoff with equal jitter. */
export function reconnectDelayMs(failures: number, random: number): number {
  return withEqualJitter(exponentialBackoff(failures, RETRY_BASE_MS, RETRY_CAP_MS), random);
}
