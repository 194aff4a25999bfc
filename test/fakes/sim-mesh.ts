import assert from 'node:assert/strict';
import { findSupersedingReview, isReview } from '../../agents/review/routing/redundant-review.ts';
import { CAPABILITIES, PROJECTIONS } from '../../daemon/node/agents.ts';
import { MeshError } from '../../protocols/errors.ts';
import type { MeshEvent } from '../../protocols/events/event.ts';
import type { EventId, PeerId } from '../../protocols/ids.ts';
import type { NodeCard } from '../../protocols/presence.ts';
import type { MeshRecord } from '../../protocols/records/record.ts';
import { Announcer } from '../../roles/membership/announcer.ts';
import { MeshRoster } from '../../roles/membership/roster.ts';
import { Orchestrator, type OrchestratorOptions } from '../../roles/orchestrator/orchestrator.ts';
import type { WriterRights } from '../../roles/policy/record-rights.ts';
import type { Dispatcher } from '../../roles/ports/mesh/dispatcher.ts';
import { loadEventHistory, loadFacts } from '../../roles/replica/queries/event-histories.ts';
import type { Replica } from '../../roles/replica/replica.ts';
import type { EventHistory } from '../../roles/replica/tables/event-history.ts';
import { cardOf } from './cards.ts';
import { fakeIdentity } from './fake-identity.ts';
import { GossipBus } from './gossip-bus.ts';
import { HonestReplica } from './honest-replica.ts';
import { countingMeter, ManualClock, type ManualRuntime, manualRuntime, settled } from './manual-runtime.ts';
import { MemoryDisk } from './memory-disk.ts';
import { SimGeneral } from './sim-general.ts';

type CardFields = Parameters<typeof cardOf>[1];

/** The parts of a node between its start and its end. */
interface Boot {
  readonly replica: Replica;
  readonly roster: MeshRoster;
  readonly announcer: Announcer;
  readonly orchestrator: Orchestrator | undefined;
  readonly general: SimGeneral;
}

export interface SimNode {
  readonly card: NodeCard;
  readonly runtime: ManualRuntime;
  disk: MemoryDisk;
  boot: Boot;
  /** Neither gossip, offers nor records get through. */
  isCut: boolean;
}

/**
 * Nodes in one process on one manual clock, with real logs, roster, announcer and orchestrator. Instead of a network,
 * gossip, offers and record batches are passed directly, unless one side is cut off.
 */
export class SimMesh {
  readonly clock = new ManualClock();
  readonly nodes = new Map<string, SimNode>();
  readonly #rights = new Map<PeerId, WriterRights | undefined>();
  readonly #bus = new GossipBus();
  readonly #options: Partial<OrchestratorOptions>;
  readonly #copying = new Map<string, Promise<void>>();

  constructor(options: Partial<OrchestratorOptions> = {}) {
    this.#options = options;
  }

  async add(name: string, fields: CardFields = {}, rights?: WriterRights): Promise<SimNode> {
    const card = cardOf(name, fields);
    this.#rights.set(card.peer, rights);
    const runtime = manualRuntime({ clock: this.clock, seed: this.nodes.size + 1 });
    const disk = new MemoryDisk();
    const node: SimNode = { card, runtime, disk, isCut: false, boot: this.#build(card, runtime, disk) };
    this.nodes.set(name, node);
    await this.#start(node);
    return node;
  }

  /** Adds `desk`, whose credential is that of an orchestrator, but which never owns an event. */
  addDesk(): Promise<SimNode> {
    return this.add('desk', { roles: ['aggregator'] }, { roles: ['aggregator', 'orchestrator'], generals: [] });
  }

  node(name: string): SimNode {
    const node = this.nodes.get(name);
    assert.ok(node, name);
    return node;
  }

  general(name: string): SimGeneral {
    return this.node(name).boot.general;
  }

  orchestrator(name: string): Orchestrator {
    const { orchestrator } = this.node(name).boot;
    assert.ok(orchestrator, name);
    return orchestrator;
  }

  /** Disconnects a node, which keeps running. */
  cut(name: string): void {
    const node = this.node(name);
    node.isCut = true;
    for (const other of this.nodes.values()) if (other !== node) this.#bus.disconnect(node.card.peer, other.card.peer);
  }

  async mend(name: string): Promise<void> {
    const node = this.node(name);
    node.isCut = false;
    await this.#connect(node);
  }

  /** Kills a node as `kill -9` does. */
  async crash(name: string): Promise<void> {
    this.cut(name);
    const node = this.node(name);
    node.disk = node.disk.crash();
    await node.boot.orchestrator?.stop();
    node.boot.announcer.stop();
    node.boot.roster.stop();
  }

  /** Starts the node again from its disk. */
  async restart(name: string): Promise<void> {
    const node = this.node(name);
    node.boot = this.#build(node.card, node.runtime, node.disk);
    node.isCut = false;
    await this.#start(node);
  }

  async emit(event: MeshEvent, by = 'agg'): Promise<EventId> {
    await this.append(by, { v: 1, type: 'event', at: Math.round(this.node(by).runtime.wall()), event });
    return event.id;
  }

  async append(by: string, record: MeshRecord): Promise<void> {
    await this.node(by).boot.replica.append(record);
    await settled();
  }

  advance(ms: number): Promise<void> {
    return this.clock.advance(ms);
  }

  /** Advances the clock until the condition holds; fails after `limitMs` of simulated time. */
  async until(what: string, isSo: () => boolean | Promise<boolean>, limitMs = 120_000, stepMs = 250): Promise<void> {
    const end = this.clock.now + limitMs;
    await settled();
    while (!(await isSo())) {
      assert.ok(this.clock.now < end, `not so in ${limitMs} ms: ${what}`);
      await this.clock.advance(stepMs);
    }
  }

  async settle(id: EventId, limitMs?: number, stepMs?: number): Promise<EventHistory> {
    await this.until(`${id} is settled`, async () => (await this.story(id)).settled !== undefined, limitMs, stepMs);
    return this.story(id);
  }

  /** Returns an event's story as one node's logs tell it. */
  story(id: EventId, at = 'agg'): Promise<EventHistory> {
    const { boot, disk } = this.node(at);
    return loadEventHistory(id, { journal: boot.replica, tables: disk });
  }

  async records<T extends MeshRecord['type']>(
    id: EventId,
    type: T,
    at = 'agg',
  ): Promise<Extract<MeshRecord, { type: T }>[]> {
    const { boot, disk } = this.node(at);
    const facts = await loadFacts(id, { journal: boot.replica, tables: disk });
    return facts
      .map(({ record }) => record)
      .filter((each): each is Extract<MeshRecord, { type: T }> => each.type === type);
  }

  /** Returns the name of a node. */
  nameOf(peer: PeerId | undefined): string | undefined {
    return [...this.nodes].find(([, { card }]) => card.peer === peer)?.[0];
  }

  /** Returns the nodes that executed tasks, in the order of their start. */
  executions(id?: EventId): string[] {
    return [...this.nodes]
      .flatMap(([name, { boot }]) => boot.general.executions.map((each) => ({ name, ...each })))
      .filter(({ eventId }) => id === undefined || eventId === id)
      .sort((a, b) => a.at - b.at)
      .map(({ name, slot }) => `${name} ${slot}`);
  }

  #build(card: NodeCard, runtime: ManualRuntime, disk: MemoryDisk): Boot {
    const meter = countingMeter();
    const identity = fakeIdentity(card.peer);
    const replica = new HonestReplica(
      { card, waitingRows: 0, rights: this.#rights.get(card.peer) },
      { disk, tables: disk, identity, runtime, projections: PROJECTIONS, meter, redact: (text: string) => text },
    );
    const mesh = this.#bus.mesh(card.peer);
    const roster = new MeshRoster({ self: card.peer }, { mesh, runtime });
    const dispatcher = this.#dispatcher(card.peer);
    const general = new SimGeneral(card, {
      append: (record) => replica.append(record),
      note: dispatcher.note,
      instead: async (offer) =>
        isReview(offer, card.generals)
          ? findSupersedingReview(offer, [], { journal: replica, tables: disk })
          : undefined,
      runtime,
      changed: () => announcer.changed(),
    });
    const status = () => ({ ready: true, load: general.load() });
    const announcer = new Announcer({ self: card }, { mesh, roster, runtime, status });
    const parts = { journal: replica, tables: disk, roster, dispatcher, runtime, meter, capabilities: CAPABILITIES };
    const isOrchestrator = card.roles.includes('orchestrator');
    const orchestrator = isOrchestrator ? new Orchestrator({ self: card, ...this.#options }, parts) : undefined;
    replica.onGrowth(() => this.#spread(card.peer));
    return { replica, roster, announcer, orchestrator, general };
  }

  async #start(node: SimNode): Promise<void> {
    await node.boot.replica.start();
    // The card comes first, because absent nodes are remembered by it.
    await node.boot.replica.append({ type: 'card', at: Math.round(node.runtime.wall()), card: node.card });
    await node.boot.orchestrator?.start();
    node.boot.announcer.start();
    await this.#connect(node);
  }

  async #connect(node: SimNode): Promise<void> {
    for (const other of this.nodes.values()) {
      if (other === node || other.isCut) continue;
      this.#bus.connect(node.card.peer, other.card.peer);
      this.#copy(node, other);
      this.#copy(other, node);
    }
    await settled();
  }

  #dispatcher(self: PeerId): Dispatcher {
    const reach = (peer: PeerId): SimNode => {
      const [from, to] = [this.#byPeer(self), this.#byPeer(peer)];
      if (from && to && !from.isCut && !to.isCut) return to;
      throw new MeshError('peer-unreachable', { peer, problem: 'it is cut off' });
    };
    return {
      offer: async (peer, offer) => {
        const reply = await reach(peer).boot.general.offer(self, structuredClone(offer));
        reach(peer);
        return reply;
      },
      note: (peer, note) => {
        if (!this.#byPeer(peer)?.isCut && !this.#byPeer(self)?.isCut)
          this.#byPeer(peer)?.boot.orchestrator?.note(self, note);
      },
    };
  }

  #byPeer(peer: PeerId): SimNode | undefined {
    return [...this.nodes.values()].find(({ card }) => card.peer === peer);
  }

  #spread(from: PeerId): void {
    const node = this.#byPeer(from);
    if (node === undefined) return;
    for (const other of this.nodes.values()) if (other !== node) this.#copy(node, other);
  }

  /** Copies missing records, one batch at a time. */
  #copy(from: SimNode, to: SimNode): void {
    const key = `${from.card.peer} ${to.card.peer}`;
    // A side that was killed in the meantime accepts nothing; the next copy continues here.
    const copy = () => this.#copyAll(from, to).catch(() => undefined);
    const next = (this.#copying.get(key) ?? Promise.resolve()).then(copy);
    this.#copying.set(key, next);
  }

  async #copyAll(from: SimNode, to: SimNode): Promise<void> {
    for (const [origin, epoch, length] of from.boot.replica.have()) {
      const log = { origin, epoch };
      while (!from.isCut && !to.isCut && to.boot.replica.expectedLengthOf(log) < length) {
        const batch = await from.boot.replica.readBatch(log, to.boot.replica.expectedLengthOf(log));
        if (batch === undefined) break;
        await to.boot.replica.apply(batch, from.card.peer);
      }
    }
  }
}
