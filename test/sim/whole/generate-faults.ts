import type { Chance } from './chance.ts';
import { LIES } from './liar.ts';
import type { Fault, Mode, NodeSpec } from './schedule.ts';

type Make = (at: number, nodes: readonly NodeSpec[], chance: Chance) => Fault;

const HOUR_MS = 3_600_000;
/** Average time between two faults in milliseconds. */
const EVERY_MS = 22_000;

/** Each kind of fault with its relative frequency. */
const KINDS: readonly (readonly [weight: number, make: Make])[] = [
  [4, (at, nodes, chance) => ({ type: 'kill', at, node: any(nodes, chance), downMs: downMs(chance) })],
  [4, (at, nodes, chance) => ({ type: 'power cut', at, node: any(nodes, chance), downMs: downMs(chance) })],
  [1, (at, nodes, chance) => ({ type: 'disk full', at, node: any(nodes, chance), downMs: downMs(chance) })],
  [1, (at, nodes, chance) => ({ type: 'disk lost', at, node: any(nodes, chance), downMs: downMs(chance) })],
  [
    2,
    (at, nodes, chance) => ({
      type: 'restore',
      at,
      node: any(nodes, chance),
      downMs: downMs(chance),
      ageMs: chance.whole(2_000, 60_000),
    }),
  ],
  [2, (at, nodes, chance) => ({ type: 'leave', at, node: any(nodes, chance), downMs: 25_000 + downMs(chance) })],
  [4, partition],
  [2, stall],
  [
    1,
    (at, nodes, chance) => ({
      type: 'clock',
      at,
      node: any(nodes, chance),
      byMs: chance.percent(50) ? HOUR_MS : -HOUR_MS,
    }),
  ],
  [
    3,
    (at, _nodes, chance) => ({
      type: 'weather',
      at,
      ms: chance.whole(5_000, 60_000),
      weather: {
        drop: chance.whole(0, 60),
        duplicate: chance.whole(0, 30),
        delay: chance.whole(0, 50),
        refuse: chance.whole(0, 50),
      },
    }),
  ],
];

export interface FaultOptions {
  readonly mode: Mode;
  readonly keepMs: number | undefined;
  readonly lastAt: number;
}

export function generateFaults(
  nodes: readonly NodeSpec[],
  { mode, keepMs, lastAt }: FaultOptions,
  chance: Chance,
): Fault[] {
  const faults: Fault[] = [];
  const victim = any(nodes, chance);
  const total = KINDS.reduce((sum, [weight]) => sum + weight, 0);
  for (let at = chance.whole(3_000, EVERY_MS); at < lastAt; at += chance.whole(1_000, 2 * EVERY_MS)) {
    const fault = drawn(chance.whole(0, total - 1))(at, nodes, chance);
    // A clock that is off by an hour matters little with a retention of a week, but too much with one of minutes.
    if (keepMs !== undefined && fault.type === 'clock') continue;
    faults.push(mode === 'copied' && losesDisk(fault) ? { ...fault, node: victim } : fault);
  }
  return faults;
}

/** Percentage of worlds whose services are sometimes unavailable. */
const WITH_OUTAGES = 50;
const OUTAGE_EVERY_MS = 60_000;

/** Rate limits last longer than outages here: they name their end, so waiting loses nothing. */
export function generateOutages(nodes: readonly NodeSpec[], lastAt: number, chance: Chance): Fault[] {
  const outages: Fault[] = [];
  if (!chance.percent(WITH_OUTAGES)) return outages;
  for (let at = chance.whole(3_000, OUTAGE_EVERY_MS); at < lastAt; at += chance.whole(5_000, 2 * OUTAGE_EVERY_MS)) {
    const service = chance.pick(['github', 'github', 'model'] as const);
    const cluster = chance.percent(50) ? nodes[chance.whole(0, nodes.length - 1)]?.cluster : undefined;
    const ms = chance.whole(2_000, cluster === undefined ? 40_000 : 150_000);
    outages.push({ type: 'away', at, ms, service, ...(cluster !== undefined && { cluster, isLimit: true }) });
  }
  return outages;
}

/** Percentage of worlds in which something stalls amid the other faults. */
const WITH_STALL = 50;

export function generateStalls(nodes: readonly NodeSpec[], lastAt: number, chance: Chance): Fault[] {
  if (!chance.percent(WITH_STALL)) return [];
  // Shorter than the shortest retention, like every other fault.
  return [drawStall({ at: chance.whole(3_000, lastAt), ms: chance.whole(2_000, 60_000) }, nodes, chance)];
}

export function drawStall(
  span: { readonly at: number; readonly ms: number },
  nodes: readonly NodeSpec[],
  chance: Chance,
): Fault {
  const node = any(nodes, chance);
  const what = chance.pick(['disk', 'disk', 'disk', 'peer', 'model', 'github'] as const);
  if (what === 'disk') return { type: 'disk stall', ...span, node };
  if (what !== 'peer') return { type: 'service stall', ...span, service: what };
  const others = nodes.filter(({ name }) => name !== node);
  return { type: 'peer stall', ...span, from: node, to: any(others, chance) };
}

/** Percentage of worlds with a member that lies. */
const WITH_LIAR = 60;

export function generateLies(lastAt: number, chance: Chance): Fault[] {
  if (!chance.percent(WITH_LIAR)) return [];
  const lies = LIES.filter(() => chance.percent(50));
  return (lies.length > 0 ? lies : [chance.pick(LIES)]).map((about) => {
    return { type: 'lie', at: chance.whole(0, lastAt), about };
  });
}

function losesDisk(fault: Fault): fault is Extract<Fault, { type: 'disk lost' | 'restore' }> {
  return fault.type === 'disk lost' || fault.type === 'restore';
}

/** Returns the kind that a number below the total weight falls on. */
function drawn(lot: number): Make {
  let below = 0;
  for (const [weight, make] of KINDS) {
    below += weight;
    if (lot < below) return make;
  }
  return partition;
}

function any(nodes: readonly NodeSpec[], chance: Chance): string {
  return nodes[chance.whole(0, nodes.length - 1)]?.name ?? '';
}

/** Usually a restart; sometimes longer than a lease. */
function downMs(chance: Chance): number {
  return chance.percent(20) ? chance.whole(95_000, 160_000) : chance.whole(500, 20_000);
}

/** Separates one node or a whole cluster. */
function partition(at: number, nodes: readonly NodeSpec[], chance: Chance): Fault {
  const node = nodes[chance.whole(0, nodes.length - 1)];
  const isCluster = chance.percent(50);
  const away = nodes.filter(({ name, cluster }) => (isCluster ? cluster === node?.cluster : name === node?.name));
  return {
    type: 'partition',
    at,
    ms: chance.percent(30) ? chance.whole(95_000, 180_000) : chance.whole(1_000, 40_000),
    nodes: away.map(({ name }) => name),
    way: chance.pick(['both', 'both', 'in', 'out']),
  };
}

function stall(at: number, nodes: readonly NodeSpec[], chance: Chance): Fault {
  const from = any(nodes, chance);
  const others = nodes.filter(({ name }) => name !== from);
  return { type: 'stall', at, from, to: any(others, chance) };
}
