import type { RoleName } from '../../../protocols/names.ts';
import type { NodeCard } from '../../../protocols/presence.ts';
import { type Chance, chanceOf } from './chance.ts';
import { generateFaults, generateLies, generateOutages, generateStalls } from './generate-faults.ts';
import type { Lie } from './liar.ts';
import type { Weather } from './network.ts';
import type { OutsideService } from './outages.ts';
import { type PullEvent, pullsOf } from './pulls.ts';
import { DRAWN_KINDS, EVERYWHERE, type KINDS, ONE_OF_THEM } from './routes.ts';

export interface NodeSpec {
  readonly name: string;
  readonly cluster: string;
  readonly role: RoleName;
  readonly offers: readonly string[];
  /** The node runs the next version, so that all others are one version behind. */
  readonly isNext?: boolean;
  /** Replaces these fields of its card. */
  readonly card?: Partial<NodeCard>;
}

/** A single webhook. */
export interface Delivery {
  /** Milliseconds since the start of the world. */
  readonly at: number;
  readonly id: number;
  readonly kind: (typeof KINDS)[number] | PullEvent['kind'];
  readonly subject: string;
  /** Set if it concerns a pull request. */
  readonly pull?: PullEvent;
  /** The model and the service reject it every time. */
  readonly isBad?: boolean;
  /** The aggregator that receives it. */
  readonly to: string;
  /** Repeats an earlier delivery: manually with the same id, or the same body with another id. */
  readonly repeats?: { readonly id: number; readonly as: 'same id' | 'same body' };
}

export type Fault =
  /** kill -9: everything written is on the disk. */
  | { readonly type: 'kill'; readonly at: number; readonly node: string; readonly downMs: number }
  /** Unsynced data are lost, the last write may be torn, and peers do not notice at once. */
  | { readonly type: 'power cut'; readonly at: number; readonly node: string; readonly downMs: number }
  | { readonly type: 'disk full'; readonly at: number; readonly node: string; readonly downMs: number }
  | { readonly type: 'disk lost'; readonly at: number; readonly node: string; readonly downMs: number }
  /** The disk is replaced by a copy of this age. */
  | {
      readonly type: 'restore';
      readonly at: number;
      readonly node: string;
      readonly downMs: number;
      readonly ageMs: number;
    }
  /** SIGTERM. */
  | { readonly type: 'leave'; readonly at: number; readonly node: string; readonly downMs: number }
  /** Separates these nodes from all others. `in`: they receive nothing; `out`: they are not heard. */
  | {
      readonly type: 'partition';
      readonly at: number;
      readonly ms: number;
      readonly nodes: readonly string[];
      readonly way: 'both' | 'in' | 'out';
    }
  /** The streams from one node to another stall, and stay open. */
  | { readonly type: 'stall'; readonly at: number; readonly from: string; readonly to: string }
  /** No write of the node returns for this long. Reads come from the cache, and the process keeps running. */
  | { readonly type: 'disk stall'; readonly at: number; readonly ms: number; readonly node: string }
  /** Nothing that one node sends reaches another for this long. Their connection stays open, and loses nothing. */
  | {
      readonly type: 'peer stall';
      readonly at: number;
      readonly ms: number;
      readonly from: string;
      readonly to: string;
    }
  /** An external service accepts requests, but handles them only after this time. */
  | { readonly type: 'service stall'; readonly at: number; readonly ms: number; readonly service: OutsideService }
  /**
   * An external service is unavailable, or its rate limit is reached, which names its end. With a cluster, only for
   * that cluster's key.
   */
  | {
      readonly type: 'away';
      readonly at: number;
      readonly ms: number;
      readonly service: OutsideService;
      readonly cluster?: string;
      readonly isLimit?: boolean;
    }
  /** The model rejects the key of one cluster, or of all. Then an operator replaces it. */
  | { readonly type: 'key rejected'; readonly at: number; readonly ms: number; readonly cluster?: string | undefined }
  /** The budget of a repository covers only a few answers. Then an operator raises it. */
  | { readonly type: 'budget'; readonly at: number; readonly ms: number; readonly repository: string }
  /** A node that has the mesh's secret, but no credential, announces itself as an orchestrator. */
  | { readonly type: 'uninvited'; readonly at: number; readonly ms: number }
  /** A further member of the org lies about this from now on, until the end. */
  | { readonly type: 'lie'; readonly at: number; readonly about: Lie }
  | { readonly type: 'clock'; readonly at: number; readonly node: string; readonly byMs: number }
  | { readonly type: 'weather'; readonly at: number; readonly ms: number; readonly weather: Weather };

/**
 * What an answer with 2xx guarantees, and whether missed events are requested again.
 * - swept: the event is on one disk, and the sweeper recovers what a lost disk contained
 * - copied: the event is on two disks (`ack: peer`), there is no sweeper, and only one particular machine loses its
 *   disk
 */
export type Mode = 'swept' | 'copied';

/** Everything that will happen to a world, as data generated from the seed in advance, so that it can be shrunk. */
export interface Schedule {
  readonly seed: number;
  readonly mode: Mode;
  /** Milliseconds after which ended events are dropped from the logs. Undefined: never. */
  readonly keepMs?: number | undefined;
  readonly nodes: readonly NodeSpec[];
  readonly deliveries: readonly Delivery[];
  readonly faults: readonly Fault[];
  /** All faults are stalls, and none overlap. Stricter checks then apply. */
  readonly hasOnlyStalls?: boolean;
  readonly failingWork?: FailingWork;
}

/** The generals have budgets and a service, and work fails only as scheduled. */
export interface FailingWork {
  /** `routing.deadline`. */
  readonly deadlineMs?: number;
}

export interface ScheduleOptions {
  readonly seed: number;
  readonly events: number;
}

/** The mesh is connected by then. */
const FIRST_AT = 5_000;
/** Repeats are recent: a repeat that arrives after its event was forgotten is a new event. */
const RECENT = 10;
/** Percentage of deliveries that are repeats. */
const REPEATS = 4;
/** Percentage of worlds with a node of the next version. */
const UPGRADES = 30;

/** Smaller seeds keep the schedules that they had before anyone lied or stalled. */
export const FIRST_SEED_WITH_LIES = 2 ** 31;

export function scheduleOf({ seed, events }: ScheduleOptions): Schedule {
  const chance = chanceOf(seed);
  const mode = chance.percent(60) ? 'swept' : 'copied';
  // Longer than anything is open or unavailable, as a configuration requires (`node.retention` at least the longest
  // deadline).
  const keepMs = mode === 'copied' && chance.percent(60) ? chance.whole(150_000, 220_000) : undefined;
  const nodes = upgraded(nodesOf(chance.fork('nodes')), chance.fork('upgrade'));
  const others = deliveriesOf(events, nodes, chance.fork('deliveries'));
  const lastAt = Math.max(60_000, others.at(-1)?.at ?? 0);
  const deliveries = [...others, ...pullsOf(others, lastAt, chance.fork('pulls'))].sort((a, b) => a.at - b.at);
  const faults = [
    ...generateFaults(nodes, { mode, keepMs, lastAt }, chance.fork('faults')),
    ...generateOutages(nodes, lastAt, chance.fork('outages')),
    ...(seed < FIRST_SEED_WITH_LIES ? [] : generateLies(lastAt, chance.fork('lies'))),
    ...(seed < FIRST_SEED_WITH_LIES ? [] : generateStalls(nodes, lastAt, chance.fork('stalls'))),
  ].sort((a, b) => a.at - b.at);
  return { seed, mode, keepMs, nodes, deliveries, faults };
}

/** Returns when a fault is over: its node is back, or its connection is repaired. */
export function endOf(fault: Fault): number {
  if ('downMs' in fault) return fault.at + fault.downMs;
  return 'ms' in fault ? fault.at + fault.ms : fault.at;
}

/** These faults harm no node and no connection. */
const FAULTS_OF_WORK: readonly Fault['type'][] = ['away', 'key rejected', 'budget', 'uninvited', 'lie'];
/** Two leases: by then the mesh has noticed a fault, and made up for it. */
const AFTERMATH_MS = 180_000;

/** Whether the nodes, their clocks and the network were in order during this time. */
export function isCalm({ faults }: Schedule, from: number, to: number): boolean {
  return faults.every(
    (fault) =>
      FAULTS_OF_WORK.includes(fault.type) ||
      fault.at > to ||
      (fault.type !== 'clock' && endOf(fault) + AFTERMATH_MS < from),
  );
}

/** The middle of a rolling upgrade. */
function upgraded(nodes: readonly NodeSpec[], chance: Chance): readonly NodeSpec[] {
  if (!chance.percent(UPGRADES)) return nodes;
  const next = chance.whole(0, nodes.length - 1);
  return nodes.map((node, i) => (i === next ? { ...node, isNext: true } : node));
}

function nodesOf(chance: Chance): NodeSpec[] {
  const clusters = chance.percent(25) ? ['us', 'eu', 'ap'] : ['us', 'eu'];
  const node = (role: RoleName, cluster: string, offers: readonly string[] = []): NodeSpec => ({
    name: `${role.slice(0, 3)}-${cluster}`,
    cluster,
    role,
    offers,
  });
  return [
    node('aggregator', 'us'),
    ...(chance.percent(35) ? [node('aggregator', 'eu')] : []),
    node('orchestrator', 'us'),
    node('orchestrator', 'eu'),
    ...clusters.map((cluster) => node('general', cluster, cluster === 'ap' ? [EVERYWHERE] : [EVERYWHERE, ONE_OF_THEM])),
  ];
}

/** Deliveries come in bursts about a few subjects, so that order matters. */
function deliveriesOf(events: number, nodes: readonly NodeSpec[], chance: Chance): Delivery[] {
  const aggregators = nodes.filter(({ role }) => role === 'aggregator').map(({ name }) => name);
  const subjects = chance.whole(4, 12);
  let at = FIRST_AT;
  return Array.from({ length: events }, (_, id) => {
    at += chance.percent(70) ? chance.whole(0, 400) : chance.whole(500, 6_000);
    const repeats =
      id > 0 && chance.percent(REPEATS)
        ? { id: chance.whole(Math.max(0, id - RECENT), id - 1), as: chance.pick(REPEAT_AS) }
        : undefined;
    return {
      at,
      id,
      kind: chance.pick(DRAWN_KINDS),
      subject: `acme/app#${chance.whole(1, subjects)}`,
      to: aggregators[chance.whole(0, aggregators.length - 1)] ?? '',
      ...(repeats && { repeats }),
    };
  });
}

const REPEAT_AS = ['same id', 'same body'] as const;
