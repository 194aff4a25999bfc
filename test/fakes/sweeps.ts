import type { Member } from '../../roles/ports/mesh/roster.ts';
import type { AppliedSets } from '../../roles/replica/definitions/applied-sets.ts';
import { Retention } from '../../roles/replica/retention/retention.ts';
import { memberOf } from './members.ts';
import type { SimReplica, SimReplicas } from './sim-replicas.ts';

/** Sweeps simulated replicas. Those that run are the members, and one that was killed counts as silent for a day. */
export class Sweeps {
  /** By name: what the card of a node says, where it is not an orchestrator of this build. */
  readonly cards = new Map<string, Parameters<typeof memberOf>[1]>();
  /** The applied sets of the nodes that have any. */
  readonly definitions = new Map<SimReplica, AppliedSets>();
  readonly #sim: SimReplicas;
  readonly #keepMs: number;
  readonly #retentions = new Map<SimReplica, Retention>();

  constructor(sim: SimReplicas, keepMs: number) {
    this.#sim = sim;
    this.#keepMs = keepMs;
  }

  of(node: SimReplica): Retention {
    const { replica, disk, runtime, meter, sync, peer: self } = node;
    const sim = this.#sim;
    const retention =
      this.#retentions.get(node) ??
      new Retention(
        { keepMs: this.#keepMs, self },
        {
          replica,
          disk,
          tables: replica.tables,
          runtime,
          meter,
          definitions: this.definitions.get(node),
          lowestOf: (log) => Math.min(...sim.nodes.map((each) => each.replica.lengthOf(log))),
          isMember: (peer) => sim.peers().includes(peer),
          mesh: {
            roster: { members: () => this.members() },
            sync,
            isReady: () => true,
            expectsPeers: sim.nodes.length > 1,
          },
        },
      );
    this.#retentions.set(node, retention);
    return retention;
  }

  /** Sweeps one node as if its clock showed this time. */
  async sweepAt(node: SimReplica, wall: number): Promise<void> {
    await this.of({ ...node, runtime: { ...node.runtime, wall: () => wall } }).sweep();
  }

  members(): readonly Member[] {
    return this.#sim.names.map((name) => {
      const presence = { definitions: this.definitions.get(this.#sim.node(name))?.report() };
      return memberOf(name, { roles: ['orchestrator'], ...this.cards.get(name) }, { presence });
    });
  }

  /** Lets the retention pass, then sweeps every node until the copies have arrived and their originals are dropped. */
  async later(ms = this.#keepMs): Promise<void> {
    await this.#sim.clock.advance(ms);
    for (let round = 0; round < 3; round++) {
      for (const node of this.#sim.nodes) {
        await this.of(node).sweep();
        await this.#sim.clock.advance(200);
      }
    }
  }
}
