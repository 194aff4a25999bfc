import type { PeerId } from '../../../protocols/ids.ts';
import { BORDER_PROTOCOL } from '../../../protocols/orgs/border.ts';
import type { Chance } from '../whole/chance.ts';
import type { SimClock } from '../whole/clock.ts';
import type { Caller } from './border-net.ts';

type End = Caller & { readonly isUp: boolean };

export interface WireParts {
  readonly clock: SimClock;
  readonly chance: Chance;
  /** Whether anything arrives now. */
  readonly isThrough: () => boolean;
  readonly onBytes: (from: Caller, to: Caller, bytes: Uint8Array) => void;
  readonly onEnd: () => void;
}

const HOP_MS = { from: 2, to: 25 } as const;
/** What may be on its way or unread before the sender has to wait: little, so that few messages fill it. */
const WINDOW_BYTES = 2 * 1024;

/** A connection between two orgs with its only stream. */
export class Wire {
  readonly ends: readonly [WireEnd, WireEnd];
  readonly stations: readonly [End, End];
  readonly #parts: WireParts;
  #isOpen = true;

  constructor(stations: readonly [End, End], parts: WireParts) {
    const [near, far] = stations;
    this.stations = stations;
    this.#parts = parts;
    const ends = [new WireEnd(this, near, far), new WireEnd(this, far, near)] as const;
    ends[0].stream.far = ends[1].stream;
    ends[1].stream.far = ends[0].stream;
    this.ends = ends;
  }

  get isAlive(): boolean {
    return this.stations.every(({ isUp }) => isUp) && this.#parts.isThrough();
  }

  /** Delivers after the frames before it. */
  carry(from: WireStream, bytes: Uint8Array): void {
    const { clock, chance, onBytes } = this.#parts;
    if (!this.#isOpen || !from.self.isUp) return;
    onBytes(from.self, from.other, bytes);
    const { far } = from;
    far.dueAt = Math.max(far.dueAt, clock.now + chance.whole(HOP_MS.from, HOP_MS.to));
    far.inbox.push({ bytes, dueAt: far.dueAt });
    clock.after(far.dueAt - clock.now, () => this.#deliver(far));
  }

  resume(): void {
    for (const { stream } of this.ends) this.#deliver(stream);
  }

  /** Ends the connection for both sides. The other side learns of an orderly end after everything sent before. */
  end(error?: Error): void {
    if (!this.#isOpen) return;
    this.#isOpen = false;
    this.#parts.onEnd();
    const { clock, chance } = this.#parts;
    for (const { stream } of this.ends) {
      const lastAt = error === undefined ? stream.dueAt - clock.now : 0;
      clock.after(Math.max(lastAt, chance.whole(HOP_MS.from, HOP_MS.to)), () => {
        if (!stream.self.isUp) return;
        if (error === undefined) stream.read(clock.now);
        stream.closed(error);
      });
    }
  }

  #deliver(to: WireStream): void {
    if (this.isAlive) to.read(this.#parts.clock.now);
  }
}

/** One side of a wire, as the border sees a connection of libp2p. */
export class WireEnd {
  readonly stream: WireStream;
  readonly remotePeer: PeerId;
  readonly remoteAddr: { getComponents(): readonly { name: string; value: string }[] };
  readonly #wire: Wire;

  constructor(wire: Wire, self: End, other: End) {
    this.#wire = wire;
    this.stream = new WireStream(wire, self, other);
    this.remotePeer = other.peer;
    this.remoteAddr = { getComponents: () => [{ name: 'dns', value: other.name }] };
  }

  abort(error: Error): void {
    this.#wire.end(error);
  }

  async close(): Promise<void> {
    this.#wire.end();
  }
}

type Listener = (event: { readonly data?: Uint8Array; readonly error?: Error | undefined }) => void;

/** The part of a libp2p stream that links use. */
export class WireStream {
  readonly protocol = BORDER_PROTOCOL;
  readonly self: End;
  readonly other: End;
  /** Arrived, or on its way. */
  readonly inbox: { readonly bytes: Uint8Array; readonly dueAt: number }[] = [];
  /** When the last bytes arrive. */
  dueAt = 0;
  far: WireStream = this;
  status: 'open' | 'closed' = 'open';
  readStatus: 'readable' | 'paused' = 'readable';
  readonly #wire: Wire;
  readonly #listeners = new Map<string, Set<Listener>>();

  constructor(wire: Wire, self: End, other: End) {
    this.#wire = wire;
    this.self = self;
    this.other = other;
  }

  get writableNeedsDrain(): boolean {
    return this.far.inbox.reduce((sum, { bytes }) => sum + bytes.length, 0) > WINDOW_BYTES;
  }

  addEventListener(type: string, listener: Listener): void {
    this.#listeners.set(type, (this.#listeners.get(type) ?? new Set()).add(listener));
  }

  removeEventListener(type: string, listener: Listener): void {
    this.#listeners.get(type)?.delete(listener);
  }

  send(bytes: Uint8Array): boolean {
    if (this.status === 'closed') throw new Error('the stream is closed');
    this.#wire.carry(this, bytes);
    return !this.writableNeedsDrain;
  }

  pause(): void {
    this.readStatus = 'paused';
  }

  resume(): void {
    this.readStatus = 'readable';
    this.#wire.resume();
  }

  /** Hands on what has arrived, unless the reader pauses. */
  read(now: number): void {
    while (this.readStatus === 'readable' && this.status === 'open') {
      const [next] = this.inbox;
      if (next === undefined || next.dueAt > now) return;
      this.inbox.shift();
      this.#emit('message', { data: next.bytes });
      if (this.far.self.isUp) this.far.#emit('drain', {});
    }
  }

  async close(): Promise<void> {
    this.#wire.end();
  }

  abort(error: Error): void {
    this.#wire.end(error);
  }

  closed(error: Error | undefined): void {
    this.status = 'closed';
    this.#emit('close', { error });
  }

  #emit(type: string, event: Parameters<Listener>[0]): void {
    for (const listener of [...(this.#listeners.get(type) ?? [])]) listener(event);
  }
}
