import type { PeerId, Position } from '../../protocols/ids.ts';
import type { MeshRecord } from '../../protocols/records/record.ts';
import { PROJECTION_TABLES, type TableName } from '../../protocols/tables/tables.ts';
import type { WriterCredentials } from '../../roles/ports/orgs/writer-credentials.ts';
import { LogSync } from '../../roles/replica/sync/log-sync.ts';
import { peerNamed } from './cards.ts';
import { FakeNetwork, type FakeNetworkOptions } from './fake-mesh.ts';
import { ManualClock, manualRuntime } from './manual-runtime.ts';
import { MemoryDisk, type MemoryDiskOptions } from './memory-disk.ts';
import { type ReplicaNode, seedOf, startedNode } from './replica-node.ts';

export interface SimReplica extends ReplicaNode {
  readonly sync: LogSync;
}

export interface SimReplicasOptions extends FakeNetworkOptions {
  readonly disk?: MemoryDiskOptions;
  readonly keepMs?: number;
  /** Credentials of the node with this name. Default: the org has none. */
  readonly credentials?: (name: string) => WriterCredentials | undefined;
}

/** Tables about the node itself, which differ between nodes. */
const OWN_TABLES: readonly TableName[] = ['inbox', 'ended'];

/** Replicas that replicate over a fake network with one manual clock. The tests make the connections. */
export class SimReplicas {
  readonly clock = new ManualClock();
  readonly network: FakeNetwork;
  readonly #nodes = new Map<string, SimReplica>();
  readonly #diskOptions: MemoryDiskOptions;
  readonly #keepMs: number | undefined;
  readonly #credentials: (name: string) => WriterCredentials | undefined;
  #boots = 0;

  constructor(options: SimReplicasOptions = {}) {
    this.network = new FakeNetwork(options);
    this.#credentials = options.credentials ?? (() => undefined);
    this.#diskOptions = options.disk ?? {};
    this.#keepMs = options.keepMs;
  }

  get nodes(): readonly SimReplica[] {
    return [...this.#nodes.values()];
  }

  get names(): readonly string[] {
    return [...this.#nodes.keys()];
  }

  node(name: string): SimReplica {
    const node = this.#nodes.get(name);
    if (node === undefined) throw new Error(`there is no ${name}`);
    return node;
  }

  /** Starts a node from its disk, without connections. */
  async boot(name: string, disk = new MemoryDisk(this.#diskOptions)): Promise<SimReplica> {
    this.#boots += 1;
    const runtime = manualRuntime({ clock: this.clock, seed: seedOf(name) + this.#boots });
    const starting = startedNode(name, {
      disk,
      runtime,
      keepMs: this.#keepMs,
      credentials: this.#credentials(name),
    });
    // A slow disk needs the clock to advance.
    let node: ReplicaNode | undefined;
    void starting.then((started) => {
      node = started;
    });
    while (node === undefined) await this.clock.advance(10);
    const { peer, replica, meter } = node;
    const liveMembers = () => this.peers().filter((each) => each !== peer);
    const sync = new LogSync({ self: peer }, { replica, mesh: this.network.mesh(peer), runtime, meter, liveMembers });
    sync.start();
    const booted = { ...node, sync };
    this.#nodes.set(name, booted);
    return booted;
  }

  async bootAll(...names: readonly string[]): Promise<readonly SimReplica[]> {
    for (const name of names) await this.boot(name);
    this.connectAll();
    await this.clock.advance(1_000);
    return names.map((name) => this.node(name));
  }

  /**
   * Kills a node and cuts its power: connections break, and of the unsynced bytes only `keep` survive. Returns the
   * disk.
   */
  async kill(name: string, keep = 0): Promise<MemoryDisk> {
    const node = this.node(name);
    this.#nodes.delete(name);
    for (const peer of this.network.mesh(node.peer).connected()) this.network.cut(node.peer, peer);
    node.sync.stop();
    this.network.forget(node.peer);
    return node.disk.crash(keep);
  }

  connect(a: string, b: string): void {
    this.network.connect(peerNamed(a), peerNamed(b));
  }

  cut(a: string, b: string): void {
    this.network.cut(peerNamed(a), peerNamed(b));
  }

  connectAll(): void {
    this.network.connectAll(this.nodes.map(({ peer }) => peer));
  }

  /** Appends records and advances the clock for the disk. */
  async append(name: string, ...records: readonly MeshRecord[]): Promise<readonly Position[]> {
    let positions: readonly Position[] | undefined;
    void Promise.all(records.map((record) => this.node(name).replica.append(record))).then((done) => {
      positions = done;
    });
    while (positions === undefined) await this.clock.advance(1);
    return positions;
  }

  /**
   * Returns the contents of each node as text: heads and all tables that are not about the node itself. Identical nodes
   * return identical texts.
   */
  pictures(nodes: readonly SimReplica[] = this.nodes): readonly string[] {
    return nodes.map(({ replica, disk }) => {
      const tables = PROJECTION_TABLES.filter((table) => !OWN_TABLES.includes(table));
      return JSON.stringify([replica.have(), tables.map((table) => disk.rows(table))]);
    });
  }

  isEqual(): boolean {
    return new Set(this.pictures()).size <= 1;
  }

  peers(): readonly PeerId[] {
    return this.nodes.map(({ peer }) => peer);
  }
}
