import { type Chance, chanceOf } from '../whole/chance.ts';
import { doFault } from '../whole/do-faults.ts';
import { generateFaults } from '../whole/generate-faults.ts';
import type { AskingPlant } from '../whole/plants.ts';
import { endOf, type NodeSpec } from '../whole/schedule.ts';
import type { Trace } from '../whole/trace.ts';
import { ASKING_COUNTS, type AskingCount, findViolations } from './asking-checks.ts';
import { type AskingWorld, createAskingWorld, describeNode, isIdle, sendAlert } from './asking-world.ts';
import { CuriousModel } from './curious-model.ts';

/** What one run contributes to the total. Plain values, because they are sent between threads. */
export interface AskingResult {
  readonly seed: number;
  readonly counts: Readonly<Record<AskingCount, number>>;
  readonly violations: readonly string[];
  /** Acknowledged alerts. */
  readonly events: number;
  readonly children: number;
  /** Children for a general and a cluster whose task above them waits. */
  readonly circles: number;
  readonly hash: string;
}

const ALERTS = 8;
const FIRST_ALERT_AT = 5_000;
const FAULTS_UNTIL = 120_000;
/** Few enough tokens that trees run out of them, and so much time that only a deadlock does. */
const BUDGET = { turns: 4, tokens: 400_000, seconds: 3_600 };
/** Less than a parent waits, so that its deadline hides no child that was forgotten. */
const SETTLE_MS = 1_200_000;
const LOOK_EVERY_MS = 3_000;
/** Longer than a node takes to hear of what it has missed. */
const REST_MS = 30_000;

/** Runs a world in which generals ask each other. The same seed gives the same run. */
export async function runAsking(seed: number, plant?: AskingPlant): Promise<{ result: AskingResult; trace: Trace }> {
  const chance = chanceOf(seed);
  const nodes = drawNodes(chance.fork('nodes'));
  let model: CuriousModel | undefined;
  const createModel = (clock: AskingWorld['world']['clock']) =>
    (model ??= new CuriousModel(clock, chance.fork('model')));
  const asking = createAskingWorld({ seed, nodes, budget: BUDGET, createModel, plant });
  const { world, observer, trace } = asking;
  const { clock } = world;
  // Deadlines are in wall-clock time, so with a clock that is off by an hour questions go unanswered.
  const faults = generateFaults(
    nodes,
    { mode: 'copied', keepMs: undefined, lastAt: FAULTS_UNTIL },
    chance.fork('faults'),
  ).filter(({ type }) => type !== 'clock');
  for (let number = 0; number < ALERTS; number++)
    clock.after(chance.whole(FIRST_ALERT_AT, FAULTS_UNTIL * 0.75), () => sendAlert(number, asking));
  for (const fault of faults) clock.after(fault.at, () => doFault(fault, world, observer));
  await clock.runUntil(Math.max(FAULTS_UNTIL, ...faults.map(endOf)));
  world.mend();
  await settle(asking);
  const found = findViolations(asking, createModel(clock), BUDGET.tokens);
  const counts = Object.fromEntries(ASKING_COUNTS.map((name) => [name, found[name].length])) as AskingResult['counts'];
  const violations = Object.values(found).flat();
  const result = {
    seed,
    counts,
    violations,
    events: observer.acked.size,
    ...countChildren(asking),
    hash: trace.hash(),
  };
  return { result, trace };
}

function drawNodes(chance: Chance): NodeSpec[] {
  return [
    describeNode('agg-us', 'aggregator', 'us'),
    describeNode('orc-us', 'orchestrator', 'us'),
    describeNode('orc-eu', 'orchestrator', 'eu'),
    describeNode('gen-us', 'general', 'us'),
    describeNode('gen-eu', 'general', 'eu'),
    ...(chance.percent(50) ? [describeNode('gen-eu-2', 'general', 'eu')] : []),
  ];
}

async function settle(asking: AskingWorld): Promise<void> {
  const { clock } = asking.world;
  const end = clock.now + SETTLE_MS;
  for (let busyAt = clock.now; clock.now < end && clock.now - busyAt < REST_MS;) {
    await clock.runUntil(clock.now + LOOK_EVERY_MS);
    if (!isIdle(asking)) busyAt = clock.now;
  }
}

function countChildren({ observer }: AskingWorld): Pick<AskingResult, 'children' | 'circles'> {
  const asked = new Map(observer.listFacts('asked').map(({ record }) => [record.child, record]));
  const circles = [...asked.values()].filter(({ eventId, general, cluster }) => {
    const above = asked.get(eventId);
    return above?.slot === general && above.from === cluster;
  });
  return { children: asked.size, circles: circles.length };
}
