import { messageOf } from '../../../protocols/errors.ts';
import type { PeerId } from '../../../protocols/ids.ts';
import { PROTOCOLS } from '../../../protocols/names.ts';
import type { Mesh } from '../../ports/links.ts';
import type { Runtime } from '../../ports/runtime.ts';
import { chooseLinks, MAX_LINKS } from './choose-links.ts';
import type { LogReader } from './receiver.ts';

/** Wait after the first failure; doubles up to the cap. */
const RETRY_BASE_MS = 250;
const RETRY_CAP_MS = 15_000;
/** A link that lasted this long was good: after it, waits start at the base again. */
const GOOD_AFTER_MS = 10_000;
/** A peer that leaves a request unanswered for this long is no longer waited for. A broken link ends after 20–30 s. */
const UNANSWERED_MS = 15_000;

export interface LinkKeeperParts {
  readonly mesh: Pick<Mesh, 'connected' | 'open'>;
  readonly runtime: Runtime;
  /** Must return a reader whose `onClosed` calls `lost`. */
  createReader(peer: PeerId): LogReader;
  onOpen(reader: LogReader): void;
}

interface Slot {
  reader: LogReader | undefined;
  openedAt: number;
  failures: number;
  /** What `LogReader.awaited` was when it last changed, and since when. */
  awaited: { readonly frames: number | undefined; readonly since: number };
  cancelRetry: (() => void) | undefined;
}

/** Keeps a reader open to each chosen peer while that peer is connected. */
export class LinkKeeper {
  readonly #self: PeerId;
  readonly #parts: LinkKeeperParts;
  readonly #slots = new Map<PeerId, Slot>();
  #running = false;

  constructor(self: PeerId, parts: LinkKeeperParts) {
    this.#self = self;
    this.#parts = parts;
  }

  start(): void {
    this.#running = true;
    this.choose();
  }

  stop(): void {
    this.#running = false;
    for (const peer of [...this.#slots.keys()]) this.#drop(peer, 'this node is stopping');
  }

  readers(): readonly LogReader[] {
    return [...this.#slots.values()].map(({ reader }) => reader).filter((reader) => reader !== undefined);
  }

  /**
   * True if every chosen peer has been asked: its link has caught up, could not be opened, or is not answered. So a
   * broken peer holds up nobody. Must be called regularly to notice the last.
   */
  areAllAsked(): boolean {
    return [...this.#slots.values()]
      .map((slot) => slot.reader?.isLive === true || slot.failures > 0 || this.#isUnanswered(slot))
      .every(Boolean);
  }

  #isUnanswered(slot: Slot): boolean {
    const now = this.#parts.runtime.monotonic();
    const frames = slot.reader?.awaited;
    if (frames !== slot.awaited.frames) slot.awaited = { frames, since: now };
    return frames !== undefined && now - slot.awaited.since >= UNANSWERED_MS;
  }

  /** Chooses the peers to read from. Call whenever a peer connects or disconnects. */
  choose(): void {
    if (!this.#running) return;
    const chosen = chooseLinks(this.#self, this.#parts.mesh.connected(), MAX_LINKS);
    for (const peer of [...this.#slots.keys()]) if (!chosen.includes(peer)) this.#drop(peer, 'no longer chosen');
    for (const peer of chosen) {
      if (this.#slots.has(peer)) continue;
      const awaited = { frames: undefined, since: 0 };
      this.#slots.set(peer, { reader: undefined, openedAt: 0, failures: 0, awaited, cancelRetry: undefined });
      this.#open(peer);
    }
  }

  /** Handles the end of a reader's link: opens it again after a wait, while the peer is connected and chosen. */
  lost(reader: LogReader): void {
    const slot = this.#slots.get(reader.peer);
    if (slot?.reader !== reader) return;
    slot.reader = undefined;
    const now = this.#parts.runtime.monotonic();
    slot.failures = now - slot.openedAt > GOOD_AFTER_MS ? 0 : slot.failures + 1;
    const waitMs = retryMs(slot.failures, this.#parts.runtime.random());
    slot.cancelRetry = this.#parts.runtime.after(waitMs, () => this.#open(reader.peer));
  }

  #open(peer: PeerId): void {
    const slot = this.#slots.get(peer);
    if (slot === undefined) return;
    const reader = this.#parts.createReader(peer);
    slot.reader = reader;
    slot.openedAt = this.#parts.runtime.monotonic();
    slot.cancelRetry = undefined;
    openReader(reader, this.#parts.mesh, () => this.#parts.onOpen(reader));
  }

  #drop(peer: PeerId, reason: string): void {
    const slot = this.#slots.get(peer);
    this.#slots.delete(peer);
    slot?.cancelRetry?.();
    slot?.reader?.close(reason);
  }
}

/** Opens the stream of a reader. A failure closes the reader. */
export function openReader(reader: LogReader, mesh: Pick<Mesh, 'open'>, onOpen: () => void): void {
  mesh
    .open(PROTOCOLS.log, reader.peer, reader)
    .then((link) => {
      reader.attach(link);
      if (!reader.isClosed) onOpen();
    })
    .catch((error: unknown) => reader.close(messageOf(error)));
}

/** Returns a random wait between half of the doubled base and all of it. */
export function retryMs(failures: number, chance: number): number {
  return Math.min(RETRY_CAP_MS, RETRY_BASE_MS * 2 ** Math.min(failures, 20)) * (0.5 + chance / 2);
}
