import type { PeerId } from '../../../protocols/ids.ts';
import { NODE_LEVEL, type NodeCard } from '../../../protocols/presence.ts';
import { digestHookName } from '../../../roles/aggregator/github/sweeper.ts';
import type { Identity } from '../../../roles/ports/runtime.ts';
import { peerNamed } from '../../fakes/cards.ts';

import { type Chance, chanceOf } from './chance.ts';
import type { SimClock } from './clock.ts';
import { SimDisk } from './disk.ts';
import { GithubSide, HOOK } from './github-side.ts';
import { Liar } from './liar.ts';
import { FAIR, SimNetwork } from './network.ts';
import { NEXT_VERSION } from './next-build.ts';
import { Outages } from './outages.ts';
import type { AskingPlant, Plant } from './plants.ts';
import type { Probe } from './probe.ts';
import { EVERYWHERE } from './routes.ts';
import type { FailingWork, Mode, NodeSpec } from './schedule.ts';
import { simIdentity } from './sim-identity.ts';
import { type Office, type OptIn, type SimNode, simNode } from './sim-node.ts';
import type { Trace } from './trace.ts';

/** A machine: its disk and its clock outlive its processes. */
export interface Host {
  /** That of its next process. */
  card: NodeCard;
  readonly offers: readonly string[];
  readonly identity: Identity;
  disk: SimDisk;
  node: SimNode | undefined;
  boots: number;
  aheadMs: number;
  /** A file that one of the plants keeps next to the log. */
  readonly flags: Set<string>;
  /** Length of the write-ahead file over time: what a backup from that moment contains. */
  readonly backups: { readonly at: number; readonly length: number }[];
}

export interface WorldOptions {
  readonly seed: number;
  readonly mode: Mode;
  readonly keepMs?: number | undefined;
  readonly plant?: Plant | AskingPlant | undefined;
  readonly failingWork?: FailingWork | undefined;
  readonly office?: Office | undefined;
  readonly optIn?: OptIn | undefined;
  /** Returns the office of one node. Default: all have the same. */
  readonly equip?: ((name: string, office: Office) => Office) | undefined;
}

export interface WorldParts {
  readonly clock: SimClock;
  readonly probe: Probe;
  readonly trace: Trace;
}

const BACKUP_EVERY_MS = 5_000;
const REPAIR_MS = 8_000;

/** All machines, and the network between them. */
export class World {
  readonly clock: SimClock;
  readonly network: SimNetwork;
  readonly github: GithubSide;
  readonly outages: Outages;
  readonly hosts: ReadonlyMap<string, Host>;
  readonly #options: WorldOptions;
  readonly #chance: Chance;
  #liar: Liar | undefined;
  readonly #probe: Probe;

  constructor(nodes: readonly NodeSpec[], options: WorldOptions, parts: WorldParts) {
    this.#options = options;
    this.#probe = parts.probe;
    this.clock = parts.clock;
    this.#chance = chanceOf(options.seed).fork('world');
    const { clock } = this;
    const places = new Map<PeerId, number>();
    this.network = new SimNetwork({
      clock,
      chance: this.#chance.fork('network'),
      onFrame: (from, to, bytes) => parts.trace.frame(clock.now, places.get(from) ?? 0, places.get(to) ?? 0, bytes),
    });
    this.outages = new Outages(clock, parts.trace);
    const isReliable = options.failingWork !== undefined;
    this.github = new GithubSide({ clock, isReliable, outages: this.outages, chance: this.#chance.fork('github') });
    this.hosts = new Map(nodes.map((spec) => [spec.name, this.#host(spec)]));
    for (const { card } of this.hosts.values()) places.set(card.peer, places.size);
    this.#backUp();
  }

  host(name: string): Host {
    const host = this.hosts.get(name);
    if (host === undefined) throw new Error(`there is no ${name}`);
    return host;
  }

  /** A member that lies. It joins when it is first needed. */
  get liar(): Liar {
    const { clock, network } = this;
    const cards = [...this.hosts.values()].map(({ card }) => card);
    this.#liar ??= new Liar({ clock, network, cards, chance: this.#chance.fork('liar') });
    return this.#liar;
  }

  /** Returns the running processes. */
  running(): SimNode[] {
    return [...this.hosts.values()].map(({ node }) => node).filter((node) => node !== undefined);
  }

  boot(host: Host): void {
    if (host.node !== undefined) return;
    host.boots += 1;
    const { clock, network, github, outages } = this;
    const { mode, keepMs, plant, office, equip, optIn, failingWork } = this.#options;
    const chance = this.#chance.fork(`${host.card.name} ${host.boots}`);
    const { disk, identity, card, flags } = host;
    const parts = {
      office: office && (equip?.(card.name, office) ?? office),
      clock,
      chance,
      disk,
      network,
      github,
      outages,
      identity,
      flags,
      aheadMs: () => host.aheadMs,
      probe: this.#probe,
    };
    const node = simNode({ card, offers: host.offers, mode, keepMs, plant, optIn, failingWork }, parts);
    host.node = node;
    node.start().catch((error: unknown) => {
      if (node.isAlive()) this.#probe.trouble(card.name, 'the node could not start', { error });
    });
  }

  /** Ends a process; the machine and its disk remain. */
  end(host: Host, how: 'closed' | 'silent'): void {
    host.node?.kill();
    host.node = undefined;
    this.network.leave(host.card.peer, how);
  }

  /** Restarts a node that ended because of its disk, after someone has fixed that. */
  endedByItself(name: string): void {
    const host = this.host(name);
    this.end(host, 'closed');
    host.disk = host.disk.afterKill();
    this.clock.after(REPAIR_MS, () => this.boot(host));
  }

  /** Returns the length of a backup of this age. */
  backupOf(host: Host, ageMs: number): number {
    return host.backups.findLast(({ at }) => at <= this.clock.now - ageMs)?.length ?? 0;
  }

  mendWeather(): void {
    this.network.weather = FAIR;
  }

  /** Repairs all connections and starts all processes. */
  mend(): void {
    this.mendWeather();
    for (const a of this.hosts.values()) {
      for (const b of this.hosts.values()) if (a !== b) this.network.unblock(a.card.peer, b.card.peer);
      this.boot(a);
    }
  }

  #host({ name, cluster, role, offers, isNext = false, card: own }: NodeSpec): Host {
    const peer = peerNamed(name);
    const generals = offers.map((general) => ({
      name: general,
      specialisations: [],
      concurrency: 3,
      capacity: 12,
      ...(general === EVERYWHERE && { reviews: true as const }),
    }));
    const sweeps = role === 'aggregator' && this.#options.mode === 'swept' ? { sweeps: [digestHookName(HOOK)] } : {};
    const card = {
      peer,
      name,
      org: 'acme',
      cluster,
      region: cluster,
      roles: [role],
      generals,
      ...sweeps,
      ...(this.#options.office && role === 'general' && { writes: Object.keys(this.#options.office.adapters) }),
      version: isNext ? NEXT_VERSION : '0.1.0',
      level: NODE_LEVEL,
      ...own,
    };
    const honest = this.#options.plant !== 'no sync';
    const disk = new SimDisk({ honest }, { clock: this.clock, chance: this.#chance.fork(`disk of ${name}`) });
    return {
      card,
      offers,
      identity: simIdentity(peer),
      disk,
      node: undefined,
      boots: 0,
      aheadMs: 0,
      flags: new Set(),
      backups: [],
    };
  }

  #backUp(): void {
    for (const host of this.hosts.values()) host.backups.push({ at: this.clock.now, length: host.disk.backupLength });
    this.clock.after(BACKUP_EVERY_MS, () => this.#backUp());
  }
}
