import { effectKey } from '../../protocols/effects/effects.ts';
import { buildEventId, buildSlotId, type PeerId, type Position } from '../../protocols/ids.ts';
import type { MeshRecord, NewRecord } from '../../protocols/records/record.ts';
import { withVersion } from '../../protocols/records/version.ts';
import type { TableName } from '../../protocols/tables/tables.ts';
import { type AssembledEffects, assembleEffects } from '../../roles/effects/assemble.ts';
import type { EffectLedger } from '../../roles/effects/ledger.ts';
import type { Effect } from '../../roles/ports/effects.ts';
import type { CommittedRecord, Journal } from '../../roles/ports/store/journal.ts';
import type { KeyRange, Tables } from '../../roles/ports/store/tables.ts';
import { EFFECTS } from '../../roles/replica/tables/effects.ts';
import { getRow } from '../../roles/replica/tables/rows.ts';
import { epochNumber, peerNamed } from './cards.ts';
import { type Door, OutsideWorld, unclear } from './effect-world.ts';
import { countingMeter, ManualClock, manualRuntime, seeded } from './manual-runtime.ts';

export const EFFECT: Omit<Effect, 'isRepeat'> = {
  eventId: buildEventId('github', 'event-1'),
  slot: buildSlotId('security-general'),
  name: 'result',
  kind: 'comment',
  target: { repository: 'acme/app', number: 7 },
  body: 'looked at it',
  hops: 1,
};
export const KEY = effectKey(EFFECT.eventId, EFFECT.slot, EFFECT.name);

interface Stored {
  readonly position: Position;
  readonly record: MeshRecord;
}

/** What a node keeps through a crash: its log, and the records received from others. */
class Memory implements Tables {
  readonly stored: Stored[] = [];
  readonly #rows = new Map<string, string>();

  add(stored: Stored): void {
    this.stored.push(stored);
    const reader = { get: <T extends TableName>(table: T, key: string) => getRow(this, table, key) };
    const { position, record } = stored;
    for (const { key, value } of EFFECTS.project({ position, decoded: { ok: true, record }, mine: true }, reader)) {
      this.#rows.set(key, JSON.stringify(value));
    }
  }

  get(_table: TableName, key: string): unknown {
    const row = this.#rows.get(key);
    return row === undefined ? undefined : JSON.parse(row);
  }

  async range(_table: TableName, _range?: KeyRange) {
    return [...this.#rows].map(([key, row]) => [key, JSON.parse(row)] as const);
  }
}

/** When a node dies relative to one of its steps. */
export type Death = 'before' | 'after' | 'late';

interface Step {
  readonly node: Node;
  readonly boot: number;
  readonly what: string;
  /** Performs the step. `isHeard`: the caller learns the result. */
  readonly take: (isHeard: boolean) => void;
}

interface Node {
  readonly name: string;
  readonly peer: PeerId;
  readonly memory: Memory;
  boot: number;
  isUp: boolean;
  isDone: boolean;
  assembled: AssembledEffects | undefined;
  listeners: ((entries: readonly CommittedRecord[]) => void)[];
}

export interface StepsOptions {
  readonly seed: number;
  /** Step number, counted over all nodes from 0 → how the node that takes it dies. */
  readonly deaths?: ReadonlyMap<number, Death>;
  /** Whether records of other nodes arrive. Default: true. `heal` delivers those held back. */
  readonly isConnected?: boolean;
  /** Share of writes that report a broken connection to their sender, 0–1; half of them arrive. */
  readonly broken?: number;
  /** Remembers effects elsewhere than in the log. */
  readonly ledger?: (node: string) => EffectLedger | undefined;
}

/** Milliseconds after the death of its sender at which a request can still arrive. */
const LATE_MS = 8_000;

/**
 * Two nodes with the same task, and the outside world. Every record and every request is one step. The seed decides
 * which step comes next, so that every interleaving can occur, and a node can die between any two steps.
 */
export class EffectNodes {
  readonly world = new OutsideWorld();
  readonly #options: StepsOptions;
  readonly #clock = new ManualClock();
  readonly #random: () => number;
  readonly #nodes: Node[];
  readonly #steps: Step[] = [];
  #isConnected: boolean;
  /** Number of steps taken. */
  taken = 0;
  readonly trace: string[] = [];

  constructor(options: StepsOptions) {
    this.#options = options;
    this.#isConnected = options.isConnected ?? true;
    this.#random = seeded(options.seed);
    this.#nodes = ['one', 'two'].map((name) => ({
      name,
      peer: peerNamed(name),
      memory: new Memory(),
      boot: 0,
      isUp: false,
      isDone: false,
      assembled: undefined,
      listeners: [],
    }));
  }

  /** Starts both nodes, restarts any that dies, then reconnects them and lets time pass. */
  async run(): Promise<void> {
    for (const node of this.#nodes) await this.#boot(node);
    await this.#quiet();
    this.#heal();
    await this.#quiet();
  }

  /** Returns what each node knows about the key. */
  standings(): (string | undefined)[] {
    return this.#nodes.map(({ memory }) => {
      const effects = memory.stored.flatMap(({ record }) => (record.type === 'effect' ? [record] : []));
      return effects.at(-1)?.ref.id;
    });
  }

  async #boot(node: Node): Promise<void> {
    node.boot += 1;
    node.isUp = true;
    node.listeners = [];
    const { boot } = node;
    const journal: Journal = {
      epoch: epochNumber(boot),
      append: (record) => this.#step(node, record.type, () => this.#append(node, record)),
      onCommit: (listener) => void node.listeners.push(listener),
      read: async () => undefined,
    };
    const door: Door = { pass: (what, act) => this.#step(node, what, act) };
    const runtime = manualRuntime({ seed: this.#options.seed + boot, clock: this.#clock });
    const after = (ms: number, run: () => void) => runtime.after(ms, () => this.#lives(node, boot) && run());
    const ledger = this.#options.ledger?.(node.name);
    node.assembled = assembleEffects(
      { self: node.peer },
      {
        adapters: { comment: this.world.adapter(door) },
        journal,
        tables: node.memory,
        runtime: { ...runtime, after },
        meter: countingMeter(),
        ...(ledger && { ledger }),
      },
    );
    await node.assembled.start();
    if (!node.isDone) void this.#work(node, boot);
  }

  async #work(node: Node, boot: number): Promise<void> {
    const effect = { ...EFFECT, isRepeat: boot > 1 };
    try {
      await node.assembled?.service.perform(effect, new AbortController().signal);
      node.isDone = true;
    } catch {
      // An effect that stays uncertain fails the execution; the task then starts another.
      this.#clock.after(1_000, () => this.#lives(node, boot) && void this.#work(node, boot));
    }
  }

  #lives(node: Node, boot: number): boolean {
    return node.isUp && node.boot === boot;
  }

  #step<T>(node: Node, what: string, act: () => T): Promise<T> {
    const { boot } = node;
    return new Promise((resolve, reject) => {
      const take = (isHeard: boolean) => {
        if (what === 'write' && isHeard && this.#random() < (this.#options.broken ?? 0)) {
          const fate = this.#random();
          if (fate < 0.5) act();
          else if (fate < 0.75) this.#clock.after(LATE_MS, act);
          reject(unclear());
          return;
        }
        const value = act();
        if (isHeard) resolve(value);
      };
      if (this.#lives(node, boot)) this.#steps.push({ node, boot, what, take });
    });
  }

  #append(node: Node, written: NewRecord): Position {
    const record = withVersion(written);
    const own = node.memory.stored.filter(({ position }) => position.origin === node.peer);
    const stored = { position: { origin: node.peer, epoch: epochNumber(node.boot), seq: own.length }, record };
    node.memory.add(stored);
    this.#tell(node, stored);
    if (this.#isConnected) this.#send(node, [stored]);
    return stored.position;
  }

  #send(node: Node, stored: readonly Stored[]): void {
    for (const other of this.#nodes) {
      if (other === node) continue;
      for (const each of stored) {
        const arrive = () => {
          other.memory.add(each);
          this.#tell(other, each);
        };
        // Replication happens independently: no node can die in it.
        this.#clock.after(Math.floor(this.#random() * 2_000), arrive);
      }
    }
  }

  #tell(node: Node, { position, record }: Stored): void {
    const own = position.origin === node.peer;
    if (node.isUp) for (const listener of node.listeners) listener([{ position, decoded: { ok: true, record }, own }]);
  }

  #heal(): void {
    if (this.#isConnected) return;
    this.#isConnected = true;
    for (const node of this.#nodes) {
      this.#send(
        node,
        node.memory.stored.filter(({ position }) => position.origin === node.peer),
      );
    }
  }

  /** Takes steps until none are left and time brings no new ones. */
  async #quiet(): Promise<void> {
    for (let idle = 0; idle < 40;) {
      // Time also passes between steps, so that arrivals and retries can happen at any point.
      await this.#clock.advance(this.#random() < 0.3 ? 500 : 0);
      const step = this.#steps.splice(Math.floor(this.#random() * this.#steps.length), 1)[0];
      if (step === undefined) {
        await this.#clock.advance(10_000);
        idle = this.#steps.length === 0 ? idle + 1 : 0;
      } else if (this.#lives(step.node, step.boot)) {
        await this.#take(step);
      }
    }
  }

  async #take(step: Step): Promise<void> {
    const death = this.#options.deaths?.get(this.taken);
    this.trace.push(`${step.node.name} ${step.what}${death === undefined ? '' : ` † ${death}`}`);
    this.taken += 1;
    if (death === undefined) return step.take(true);
    const { node } = step;
    node.isUp = false;
    if (death === 'after') step.take(false);
    // Only requests can be in transit; a record is on disk or it is not.
    if (death === 'late' && step.what === 'write') this.#clock.after(LATE_MS, () => step.take(false));
    this.#clock.after(500, () => void this.#boot(node));
  }
}
