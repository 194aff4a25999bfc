import type { DefinitionFile } from '../../../protocols/definitions/definitions.ts';
import { type Chance, chanceOf } from '../whole/chance.ts';
import { generateFaults } from '../whole/generate-faults.ts';
import { ONE_OF_THEM } from '../whole/routes.ts';
import type { Delivery, Fault, NodeSpec, Schedule } from '../whole/schedule.ts';

/** One `mindmesh apply`. It does not take place if its node is down. */
export interface Apply {
  readonly at: number;
  readonly node: string;
  readonly by: string;
  readonly generals: readonly AppliedName[];
}

export interface Plan extends Schedule {
  readonly applies: readonly Apply[];
}

/** The generals that a set may have: one for each way to place a task. */
export const APPLIED = {
  anywhere: { kind: 'issue_opened', where: 'any' },
  everywhere: { kind: 'issue_commented', where: 'each-cluster' },
  european: { kind: 'issue_opened', where: '[eu]' },
} as const;
type AppliedName = keyof typeof APPLIED;

export const NODES: readonly NodeSpec[] = [
  describeNode('agg-us', 'aggregator', 'us'),
  describeNode('orc-us', 'orchestrator', 'us'),
  describeNode('orc-eu', 'orchestrator', 'eu'),
  describeNode('gen-us', 'general', 'us'),
  describeNode('gen-eu', 'general', 'eu'),
];

const EVENTS = 40;
/** The mesh is connected by then. */
const FIRST_AT = 5_000;
/** Percentage of worlds without faults, in which nothing excuses a repeat. */
const CALM = 30;

export function drawPlan(seed: number): Plan {
  const chance = chanceOf(seed);
  const deliveries = drawDeliveries(chance.fork('deliveries'));
  const lastAt = deliveries.at(-1)?.at ?? FIRST_AT;
  // Longer than any fault, so that sets are copied and expire while the run lasts.
  const keepMs = chance.percent(30) ? 220_000 : undefined;
  const faults = chance.percent(CALM)
    ? []
    : generateFaults(NODES, { mode: 'copied', keepMs, lastAt }, chance.fork('faults'));
  const applies = drawApplies(lastAt, chance.fork('applies'));
  return { seed, mode: 'copied', keepMs, nodes: NODES, deliveries, faults: faults.filter(keepsDisk), applies };
}

/** Every apply changes the text of each general that it keeps. */
export function toFiles({ by, generals }: Apply): DefinitionFile[] {
  return generals.map((name) => ({
    name: `${name}.md`,
    text: `---\nwhen: ${APPLIED[name].kind}\nwhere: ${APPLIED[name].where}\ntrust: [owner, member, stranger]\n---\nAs ${by} says.\n`,
  }));
}

function describeNode(name: string, role: NodeSpec['role'], cluster: string): NodeSpec {
  return { name, role, cluster, offers: role === 'general' ? [ONE_OF_THEM] : [] };
}

/** Bursts about a few issues, so that tasks are queued when a set changes. */
function drawDeliveries(chance: Chance): Delivery[] {
  let at = FIRST_AT;
  return Array.from({ length: EVENTS }, (_, id) => {
    at += chance.percent(65) ? chance.whole(0, 400) : chance.whole(500, 15_000);
    const kind = chance.pick(['issue_opened', 'issue_commented'] as const);
    return { at, id, kind, subject: `acme/app#${chance.whole(1, 6)}`, to: 'agg-us' };
  });
}

function drawApplies(lastAt: number, chance: Chance): Apply[] {
  const applies: Apply[] = [];
  for (let at = FIRST_AT; at < lastAt; at += chance.percent(20) ? chance.whole(0, 300) : chance.whole(2_000, 30_000)) {
    const generals = (Object.keys(APPLIED) as AppliedName[]).filter(() => chance.percent(60));
    applies.push({ at, node: chance.pick(['orc-us', 'orc-eu']), by: `person-${applies.length}`, generals });
  }
  return applies;
}

/** A set is on one disk when `apply` has written it, so a lost disk may lose it. */
function keepsDisk({ type }: Fault): boolean {
  return type !== 'disk lost' && type !== 'restore';
}
