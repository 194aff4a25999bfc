import type { Connection, Stream } from '@libp2p/interface';
import type { OrgBorderParts } from '../../../daemon/adapters/mesh/border/border.ts';
import type { BorderHostParts } from '../../../daemon/adapters/mesh/border/host.ts';
import { PendingHandshakes } from '../../../daemon/adapters/mesh/border/pending-handshakes.ts';
import type { PeerId } from '../../../protocols/ids.ts';
import type { Runtime } from '../../../roles/ports/runtime.ts';
import type { Chance } from '../whole/chance.ts';
import type { SimClock } from '../whole/clock.ts';
import { Wire, type WireEnd } from './wire.ts';

export interface Caller {
  readonly name: string;
  readonly org: string;
  readonly peer: PeerId;
  readonly runtime: Runtime;
}

type Hooks = Pick<BorderHostParts, 'called' | 'refused'>;
type Host = Awaited<ReturnType<OrgBorderParts['openHost']>>;
type Called = Awaited<ReturnType<Host['call']>>;

/** One process at the border. */
export interface Station extends Caller {
  readonly hooks: Hooks | undefined;
  readonly strangers: PendingHandshakes;
  isUp: boolean;
}

export interface BorderNetParts {
  readonly clock: SimClock;
  readonly chance: Chance;
  /** Called with everything that a process sends to another org. */
  readonly onBytes: (from: Caller, to: Caller, bytes: Uint8Array) => void;
}

const HANDSHAKE_MS = { from: 10, to: 120 } as const;
/** When a dead connection is noticed: pings are sent every 10 s and wait 20 s. */
const KEEPALIVE_MS = { from: 20_000, to: 30_000 } as const;
export const PORT = 7947;

/** The internet between the borders. It proves who calls, as the handshake of libp2p does, and nothing else. */
export class BorderNet {
  readonly #parts: BorderNetParts;
  readonly #stations = new Map<string, Station>();
  readonly #wires = new Set<Wire>();
  /** Nodes that nobody outside their org reaches now. */
  readonly #cutOff = new Set<string>();

  constructor(parts: BorderNetParts) {
    this.#parts = parts;
  }

  /** @param hooks absent for a caller that nobody can call */
  join(caller: Caller, hooks?: Hooks): Station {
    const { runtime } = caller;
    const tooSlow = () => hooks?.refused(caller.name, 'too-slow');
    const station = { ...caller, hooks, isUp: true, strangers: new PendingHandshakes({ runtime, tooSlow }) };
    this.#stations.set(caller.name, station);
    return station;
  }

  open(caller: Caller, hooks: Hooks): Host {
    const station = this.join(caller, hooks);
    return {
      addresses: () => [{ host: hostOf(caller), port: PORT }],
      call: ({ host }, signal) => this.call(station, host, signal),
      forgetPeers: async () => 0,
      close: async () => this.#leave(station, 'closed'),
    };
  }

  /** Resolves with a stream to the border at this host. Waits for the signal if nothing answers there. */
  async call(from: Station, host: string, signal: AbortSignal): Promise<Called> {
    const { clock, chance } = this.#parts;
    await new Promise<void>((resolve) => clock.after(chance.whole(HANDSHAKE_MS.from, HANDSHAKE_MS.to), resolve));
    const to = [...this.#stations.values()].find((each) => hostOf(each) === host);
    if (this.#cutOff.has(from.name) || (to !== undefined && this.#cutOff.has(to.name))) await ended(signal);
    signal.throwIfAborted();
    if (to?.hooks === undefined || !to.isUp || !from.isUp) throw new Error('ECONNREFUSED');
    const wire = new Wire([from, to], {
      clock,
      chance,
      isThrough: () => !this.#cutOff.has(from.name) && !this.#cutOff.has(to.name),
      onBytes: this.#parts.onBytes,
      onEnd: () => {
        this.#wires.delete(wire);
        to.strangers.forget(asConnection(wire.ends[1]));
      },
    });
    this.#wires.add(wire);
    const [near, far] = wire.ends;
    const connection = asConnection(far);
    to.strangers.opened(connection);
    to.hooks.called(connection, asStream(far), () => to.strangers.forget(connection));
    return { connection: asConnection(near), stream: asStream(near) };
  }

  /** Ends a process. After a power cut nobody is informed. */
  leave(name: string, how: 'closed' | 'silent'): void {
    const station = this.#stations.get(name);
    if (station !== undefined) this.#leave(station, how);
  }

  /** Breaks all connections of the node. */
  cut(name: string): void {
    for (const wire of this.#of(name)) wire.end(new Error('ECONNRESET'));
  }

  /** Loses everything between the node and other orgs, without informing anyone. */
  cutOff(name: string): void {
    this.#cutOff.add(name);
    for (const wire of this.#of(name)) this.#watch(wire);
  }

  reconnect(name: string): void {
    this.#cutOff.delete(name);
    for (const wire of this.#of(name)) wire.resume();
  }

  #leave(station: Station, how: 'closed' | 'silent'): void {
    station.isUp = false;
    if (this.#stations.get(station.name) === station) this.#stations.delete(station.name);
    for (const wire of this.#of(station.name)) {
      if (!wire.stations.includes(station)) continue;
      if (how === 'closed') wire.end(new Error('ECONNRESET'));
      else this.#watch(wire);
    }
  }

  #watch(wire: Wire): void {
    const { clock, chance } = this.#parts;
    clock.after(chance.whole(KEEPALIVE_MS.from, KEEPALIVE_MS.to), () => {
      if (!wire.isAlive) wire.end(new Error('ETIMEDOUT'));
    });
  }

  #of(name: string): Wire[] {
    return [...this.#wires].filter(({ stations }) => stations.some((station) => station.name === name));
  }
}

/** Returns the name under which a node's border is found. */
export function hostOf({ name }: Pick<Caller, 'name'>): string {
  return `${name}.example`;
}

function ended(signal: AbortSignal): Promise<never> {
  return new Promise((_resolve, reject) => {
    signal.addEventListener('abort', () => reject(signal.reason), { once: true });
  });
}

/** The border uses a small part of libp2p's interfaces, which an end of a wire has. */
function asConnection(end: WireEnd): Connection {
  return end as unknown as Connection;
}

function asStream(end: WireEnd): Stream {
  return end.stream as unknown as Stream;
}
