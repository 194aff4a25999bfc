import assert from 'node:assert/strict';
import { test } from 'node:test';
import { run } from './whole/run.ts';
import type { Fault, NodeSpec, Schedule } from './whole/schedule.ts';

/** Shortest schedules of the faults that the simulator has found. */
const NODES: readonly NodeSpec[] = [
  { name: 'agg-us', cluster: 'us', role: 'aggregator', offers: [] },
  { name: 'orc-us', cluster: 'us', role: 'orchestrator', offers: [] },
  { name: 'orc-eu', cluster: 'eu', role: 'orchestrator', offers: [] },
  { name: 'gen-us', cluster: 'us', role: 'general', offers: ['review-general', 'product-general'] },
  { name: 'gen-eu', cluster: 'eu', role: 'general', offers: ['review-general', 'product-general'] },
];

/** Returns a schedule in which a first event opens the streams, and a second one meets the fault. */
function oneEvent(at: number, ...faults: readonly Fault[]): Schedule {
  const delivery = { id: 1, kind: 'pr_created', subject: 'acme/app#2', to: 'agg-us' } as const;
  const first = { ...delivery, at: 5_000, id: 0 };
  return { seed: 7, mode: 'swept', nodes: NODES, deliveries: [first, { ...delivery, at }], faults };
}

/**
 * Returns a schedule in which one body arrives with two ids, on both sides of a partition, and one side loses its disk.
 */
function oneBody(): Schedule {
  const { deliveries, nodes, ...rest } = oneEvent(20_000);
  const other: NodeSpec = { name: 'agg-eu', cluster: 'eu', role: 'aggregator', offers: [] };
  const [first, second] = deliveries;
  assert.ok(first && second);
  return {
    ...rest,
    nodes: [...nodes, other],
    deliveries: [
      first,
      { ...second, to: other.name },
      { ...second, at: 21_000, id: 2, repeats: { id: 1, as: 'same body' } },
    ],
    faults: [
      { type: 'partition', at: 10_000, ms: 60_000, nodes: [other.name], way: 'out' },
      { type: 'disk lost', at: 25_000, node: other.name, downMs: 10_000 },
    ],
  };
}

/**
 * Returns a schedule with more events than the general can process at once. After the kill others come first, and the
 * task that was running is handed back when the node stops.
 */
function cutOffAndGivenBack(): Schedule {
  const delivery = { kind: 'pr_created', to: 'agg-us' } as const;
  const others = [10, 11, 12, 13, 14, 15, 16, 17].map((id) => ({
    ...delivery,
    id,
    at: 20_010 + id,
    subject: `acme/app#${id}`,
  }));
  const behind = [98, 99].map((id) => ({ ...delivery, id, at: 20_000 + id / 10, subject: 'acme/app#2' }));
  return {
    ...oneEvent(20_000),
    deliveries: [{ ...delivery, id: 0, at: 5_000, subject: 'acme/app#2' }, ...behind, ...others],
    faults: [
      { type: 'kill', at: 25_000, node: 'gen-us', downMs: 5_000 },
      { type: 'leave', at: 30_200, node: 'gen-us', downMs: 20_000 },
    ],
  };
}

/**
 * Returns a schedule in which a general that is cut off reviews a head, restarts, and is asked for the same review by an
 * owner that knows nothing of the first.
 */
function reviewedBeforeRestart(): Schedule {
  const pull = { kind: 'pr_updated', action: 'synchronize', before: 'head-0', head: 'head-1', at: 102_745 } as const;
  const ask = { kind: 'review_started', action: 'review_requested', head: 'head-1', at: 141_393 } as const;
  const agg: NodeSpec = { name: 'agg-eu', cluster: 'eu', role: 'aggregator', offers: [] };
  const [first, ...rest] = NODES;
  assert.ok(first);
  return {
    seed: 1_600_001_359,
    mode: 'swept',
    nodes: [first, agg, ...rest],
    deliveries: [
      // They open streams, and keep the generals busy.
      { at: 79_802, id: 56, kind: 'pr_created', subject: 'acme/app#9', to: 'agg-eu' },
      { at: 96_827, id: 75, kind: 'issue_commented', subject: 'acme/app#4', to: 'agg-eu' },
      { at: 97_050, id: 76, kind: 'issue_opened', subject: 'acme/app#9', to: 'agg-eu' },
      { at: pull.at, id: 203, kind: pull.kind, subject: 'acme/app#101', to: 'agg-eu', pull },
      { at: ask.at, id: 204, kind: ask.kind, subject: 'acme/app#101', to: 'agg-us', pull: ask },
    ],
    faults: [
      { type: 'partition', at: 93_888, ms: 159_125, nodes: ['agg-us', 'orc-us', 'gen-us'], way: 'out' },
      { type: 'kill', at: 106_727, node: 'gen-us', downMs: 4_105 },
    ],
  };
}

/**
 * Returns a schedule in which two webhooks report one act on both sides of a partition, and GitHub lets nobody finish
 * before it ends.
 */
function oneActDecidedTwice(): Schedule {
  const comment = { kind: 'issue_commented', subject: 'acme/app#2' } as const;
  const [first, ...rest] = NODES;
  assert.ok(first);
  return {
    seed: 9,
    mode: 'swept',
    nodes: [first, { name: 'agg-eu', cluster: 'eu', role: 'aggregator', offers: [] }, ...rest],
    deliveries: [
      { ...comment, at: 5_000, id: 0, to: 'agg-us' },
      { ...comment, at: 20_000, id: 1, to: 'agg-eu' },
      { ...comment, at: 21_000, id: 2, to: 'agg-us', repeats: { id: 1, as: 'same body' } },
    ],
    faults: [
      { type: 'partition', at: 10_000, ms: 60_000, nodes: ['agg-us', 'orc-us', 'gen-us'], way: 'both' },
      { type: 'away', at: 12_000, ms: 110_000, service: 'github', isLimit: true },
    ],
  };
}

/**
 * Returns a schedule in which both sides of a partition work on one act, and GitHub limits one of them just after it has
 * stored its comment.
 */
function oneActStoppedAfterItsComment(): Schedule {
  return {
    ...oneActDecidedTwice(),
    seed: 1,
    faults: [
      { type: 'partition', at: 10_000, ms: 90_000, nodes: ['agg-us', 'orc-us', 'gen-us'], way: 'both' },
      { type: 'away', at: 23_006, ms: 150_000, service: 'github', cluster: 'eu', isLimit: true },
    ],
  };
}

/** Returns a schedule in which an event stays open for longer than the retention, and a member lies about floors. */
function openBelowFalseFloors(): Schedule {
  return {
    ...oneEvent(
      20_000,
      { type: 'lie', at: 10_000, about: 'floors' },
      { type: 'away', at: 12_000, ms: 150_000, service: 'github', isLimit: true },
      { type: 'partition', at: 100_000, ms: 60_000, nodes: ['agg-us', 'orc-us', 'gen-us'], way: 'both' },
    ),
    mode: 'copied',
    keepMs: 60_000,
  };
}

/**
 * Returns a schedule in which orc-eu, when a partition heals, is still writing its decision about one event when it
 * receives the next one together with the decision of orc-us.
 */
function decidedDuringOwnDecision(seed: number): Schedule {
  const delivery = { kind: 'issue_opened', subject: 'acme/app#1', to: 'agg-us' } as const;
  return {
    seed,
    mode: 'swept',
    nodes: NODES.map((node) => (node.name === 'gen-us' ? { ...node, offers: ['review-general'] } : node)),
    deliveries: [
      // While this event is open, a decision about the next one needs a commit of its own.
      { ...delivery, id: 0, at: 19_000, kind: 'pr_created' },
      { ...delivery, id: 1, at: 20_100 },
      { ...delivery, id: 2, at: 22_000 },
    ],
    faults: [{ type: 'partition', at: 20_000, ms: 20_000, nodes: ['orc-eu', 'gen-eu'], way: 'both' }],
  };
}

const STORIES: readonly { readonly id: string; readonly schedule: Schedule }[] = [
  {
    id: 'a restored general completes the tasks that it accepted after its backup',
    schedule: oneEvent(20_000, { type: 'restore', at: 20_300, node: 'gen-us', downMs: 10_000, ageMs: 4_000 }),
  },
  {
    id: 'a general that lost its disk completes the tasks that it had accepted',
    schedule: oneEvent(20_000, { type: 'disk lost', at: 20_300, node: 'gen-us', downMs: 10_000 }),
  },
  {
    id: 'a node whose clock was set back by an hour is recognised again after a restart',
    schedule: oneEvent(
      40_000,
      { type: 'clock', at: 10_000, node: 'gen-eu', byMs: -3_600_000 },
      { type: 'kill', at: 12_000, node: 'gen-eu', downMs: 2_000 },
    ),
  },
  {
    id: 'offers on a stalled stream continue on another one',
    schedule: oneEvent(
      20_600,
      { type: 'stall', at: 20_500, from: 'orc-us', to: 'gen-us' },
      { type: 'stall', at: 20_500, from: 'orc-eu', to: 'gen-us' },
    ),
  },
  {
    id: 'a sweeper whose clock was set back by an hour still requests missed deliveries',
    schedule: oneEvent(
      20_000,
      { type: 'clock', at: 18_000, node: 'agg-us', byMs: -3_600_000 },
      { type: 'kill', at: 19_000, node: 'agg-us', downMs: 3_000 },
    ),
  },
  { id: 'a body that was received twice, once on a lost disk, exists as one event', schedule: oneBody() },
  {
    id: 'an execution interrupted by a kill counts as ended once its node hands the task back, and another one starts',
    schedule: cutOffAndGivenBack(),
  },
  {
    id: 'a general that was cut off and restarted does not review the same head again',
    schedule: reviewedBeforeRestart(),
  },
  {
    id: 'two owners that each leave an act to the other end neither event before the work is done',
    schedule: oneActDecidedTwice(),
  },
  {
    id: 'of two events that a partition made of one act, one may end between a comment and its record',
    schedule: oneActStoppedAfterItsComment(),
  },
  {
    id: 'nodes have the same records although only some of them believe in a log that a liar alone has',
    schedule: oneEvent(
      20_000,
      { type: 'partition', at: 10_000, ms: 60_000, nodes: ['gen-us'], way: 'both' },
      { type: 'kill', at: 30_000, node: 'gen-us', downMs: 2_000 },
      { type: 'lie', at: 35_000, about: 'floors' },
      { type: 'lie', at: 42_000, about: 'silence' },
      { type: 'disk lost', at: 50_000, node: 'gen-us', downMs: 30_000 },
    ),
  },
  {
    id: 'an event that stays open for longer than the retention is kept although a member says that it has ended',
    schedule: openBelowFalseFloors(),
  },
];

const MINUTE_MS = 60_000;
const AWAY: readonly { readonly id: string; readonly fault: Fault; readonly mostRequests: number }[] = [
  {
    id: 'GitHub limits both clusters for 50 minutes: no request is sent before the reset',
    fault: { type: 'away', at: 10_000, ms: 50 * MINUTE_MS, service: 'github', isLimit: true },
    // One request per general of the event.
    mostRequests: 2,
  },
  {
    id: 'GitHub is unavailable for an hour: requests become less and less frequent',
    fault: { type: 'away', at: 10_000, ms: 60 * MINUTE_MS, service: 'github' },
    mostRequests: 160,
  },
];
for (const { id, fault, mostRequests } of AWAY) {
  test(`simulator / an unavailable service / ${id}, and afterwards everything is done once`, async () => {
    const { violations, trace } = await run(oneEvent(20_000, fault));
    assert.deepEqual(violations, []);
    const refused = trace.lines.filter(({ what }) => what.includes('refuses a request')).length;
    assert.ok(refused > 0 && refused <= mostRequests, `${refused} requests`);
  });
}

test('simulator / regression / when a partition heals, the tasks of a subject keep their order (W2)', async () => {
  // The seed decides which records share a commit. About three in four make the later event ready first.
  for (const seed of [1, 2, 3, 4]) {
    const { violations, trace } = await run(decidedDuringOwnDecision(seed));
    assert.deepEqual(violations, []);
    // The simulator excuses an offer that is sent in the millisecond in which its owner learns of an earlier task.
    const done = trace.lines.filter(({ what }) => what.startsWith('writes done product-general'));
    assert.deepEqual(
      done.map(({ eventId }) => eventId),
      ['github:event-1', 'github:event-2'],
      `seed ${seed}`,
    );
  }
});

for (const { id, schedule } of STORIES) {
  test(`simulator / regression / ${id}`, async () => {
    const { violations, events, trace } = await run(schedule);
    assert.deepEqual(violations, []);
    assert.equal(events, schedule.deliveries.length);
    assert.ok(trace.lines.some(({ what }) => /^writes (started|accepted .* and begins)/.test(what)));
  });
}
