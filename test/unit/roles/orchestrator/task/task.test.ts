import assert from 'node:assert/strict';
import { test } from 'node:test';
import { buildEventId, buildSlotId } from '../../../../../protocols/ids.ts';
import type { Failure } from '../../../../../protocols/records/record.ts';
import { LEASE_MS, MAX_ATTEMPTS, type OfferReply } from '../../../../../protocols/work/dispatch.ts';
import {
  countPriorAttempts,
  createTaskState,
  nextDueTime,
  type TaskEffect,
  type TaskFact,
  type TaskState,
  type TransitionResult,
} from '../../../../../roles/orchestrator/task/state.ts';
import { transition } from '../../../../../roles/orchestrator/task/transition.ts';
import type { Attempt, Task } from '../../../../../roles/replica/tables/event-history.ts';
import { peerNamed } from '../../../../fakes/cards.ts';

const A = peerNamed('a');
const B = peerNamed('b');
const C = peerNamed('c');
const SLOT = buildSlotId('triage-general');
const HOUR = 3_600_000;
const DAY = 24 * HOUR;
const DEADLINES = { giveUpAt: DAY, abandonAt: 7 * DAY, lastChanceMs: HOUR };
/** Wall-clock time when the monotonic clock is at 0. */
const WALL = 1_700_000_000_000;
const NEWER = buildEventId('github', 'newer');

/** A task as the log describes it. `a` and `b` are ranked in this order. */
function task(fields: Partial<Task> & { ranked?: (typeof A)[] } = {}): Task {
  const { ranked = [A, B], ...rest } = fields;
  const candidates = ranked.map((peer, rank) => ({ peer, cluster: 'prod-us', score: 1, rank, reason: 'free' }));
  const plan = { slot: SLOT, general: 'triage-general', candidates };
  const untouched = { state: 'offered', attempts: [], handedBack: [], effects: [], round: 0 } as const;
  return { slot: SLOT, general: 'triage-general', plan, ...untouched, ...rest };
}

function failed(by: typeof A, number: number, at = 100 * number): Attempt {
  return { number, by, startedAt: at - 50, failed: { at, code: 'internal', message: 'boom' } };
}

/** An execution that only found a service unavailable. */
function waited(by: typeof A, number: number): Attempt {
  const at = 100 * number;
  const failure = {
    at,
    code: 'github-rate-limited',
    message: 'its limit is reached',
    away: 'github',
    notBefore: WALL + HOUR,
  };
  return { number, by, startedAt: at - 50, failed: failure };
}

/** An execution by `a` that failed at 100, with what it says about a retry. */
function failedWith(fields: Partial<Failure>) {
  const attempt = failed(A, 1);
  return recorded({ state: 'failed', attempts: [{ ...attempt, failed: { at: 100, ...SPENT, ...fields } }] });
}
const SPENT = { code: 'budget-exceeded', message: 'all is spent' };
const untilHour = (hour: number) => failedWith({ notBefore: WALL + hour * HOUR });

const running = (by: typeof A, number: number): Attempt => ({ number, by, startedAt: 100 * number });
const view = (askable = [A, B], known = askable) => ({ askable, known });
const go = (askable?: (typeof A)[], known?: (typeof A)[]): TaskFact => ({
  type: 'go',
  view: view(askable, known),
  patient: false,
});
const answer = (peer: typeof A, reply: OfferReply | { type: 'unreachable' }, askable?: (typeof A)[]): TaskFact => ({
  type: 'answered',
  peer,
  answer: reply,
  view: view(askable),
});
const recorded = (fields?: Parameters<typeof task>[0]): TaskFact => ({ type: 'recorded', task: task(fields) });
const BUSY: OfferReply = { type: 'busy', retryAfterMs: 3_000 };
const NEVER: OfferReply = { type: 'refuse', reason: 'not mine', final: true };
const ACCEPT: OfferReply = { type: 'accept' };

/** Applies facts one after the other, each at its given time (default 0) and with chance ½. */
function after(...facts: (TaskFact | [now: number, fact: TaskFact])[]): TransitionResult {
  const first: TransitionResult = {
    state: createTaskState(task(), DEADLINES, 0),
    effects: [],
  };
  return facts.reduce<TransitionResult>((step, each) => {
    const [now, fact] = Array.isArray(each) ? each : [0, each];
    return transition(step.state, fact, { now, wall: WALL + now, random: 0.5 });
  }, first);
}

const offered = [recorded(), go()] as const;
const held = [...offered, answer(A, ACCEPT)] as const;

interface Case {
  readonly id: string;
  readonly facts: readonly (TaskFact | [number, TaskFact])[];
  readonly phase: TaskState['phase'];
  readonly effects?: readonly TaskEffect[];
  readonly due?: number;
  readonly isUndecided?: true;
}

const CASES: readonly Case[] = [
  { id: 'a planned task is ready', facts: [recorded()], phase: 'ready' },
  {
    id: 'the first ranked node gets the offer',
    facts: offered,
    phase: 'offering',
    effects: [{ type: 'offer', peer: A }],
  },
  {
    id: 'a node that cannot be asked is skipped',
    facts: [recorded(), go([B])],
    phase: 'offering',
    effects: [{ type: 'offer', peer: B }],
  },
  { id: 'an accepted task is held for one lease', facts: held, phase: 'held', due: LEASE_MS },
  {
    id: 'if the first node is busy, the next is asked',
    facts: [...offered, answer(A, BUSY)],
    phase: 'offering',
    effects: [{ type: 'offer', peer: B }],
  },
  {
    id: 'if the first node is unreachable, the next is asked',
    facts: [...offered, answer(A, { type: 'unreachable' })],
    phase: 'offering',
    effects: [{ type: 'offer', peer: B }],
  },
  {
    id: 'if all nodes are unreachable, the task waits with full jitter',
    facts: [...offered, answer(A, { type: 'unreachable' }), answer(B, { type: 'unreachable' })],
    phase: 'waiting',
    due: 500,
  },
  {
    id: 'if all nodes are busy, the task waits at least as long as they ask',
    facts: [...offered, answer(A, BUSY), answer(B, { type: 'busy', retryAfterMs: 9_000 })],
    phase: 'waiting',
    due: 3_000,
  },
  {
    id: 'a temporary refusal counts like busy',
    facts: [
      ...offered,
      answer(A, { type: 'refuse', reason: 'later', final: false }),
      answer(B, { type: 'unreachable' }),
    ],
    phase: 'waiting',
    due: 500,
  },
  {
    id: 'a second round without a taker waits longer',
    facts: [recorded(), go([], [A]), [500, { type: 'due' }], [500, go([], [A])]],
    phase: 'waiting',
    due: 1_500,
  },
  {
    id: 'a timer that fires early changes nothing',
    facts: [recorded(), go([], [A]), [499, { type: 'due' }]],
    phase: 'waiting',
    due: 500,
  },
  {
    id: 'the next round asks busy nodes again',
    facts: [...offered, answer(A, BUSY), answer(B, BUSY), [3_000, { type: 'due' }], [3_000, go()]],
    phase: 'offering',
    effects: [{ type: 'offer', peer: A }],
  },
  {
    id: 'a node that refused for good is not asked again',
    facts: [...offered, answer(A, NEVER), answer(B, BUSY), [3_000, { type: 'due' }], [3_000, go()]],
    phase: 'offering',
    effects: [{ type: 'offer', peer: B }],
  },
  {
    id: 'a task that every node refused for good becomes a dead letter',
    facts: [...offered, answer(A, NEVER), answer(B, NEVER)],
    phase: 'dying',
    effects: [{ type: 'bury', reason: 'every node that runs the general refused the task: not mine' }],
  },
  {
    id: 'if all reachable nodes refused, the task waits for an absent one',
    facts: [...offered, answer(A, NEVER), { type: 'answered', peer: B, answer: NEVER, view: view([A, B], [A, B, C]) }],
    phase: 'waiting',
    due: 500,
  },
  {
    id: 'an unranked node appears: a new decision is requested',
    facts: [recorded(), go([C])],
    phase: 'waiting',
    effects: [{ type: 'replan' }],
    due: 500,
    isUndecided: true,
  },
  {
    id: 'a new decision without more nodes lets the task wait like any other',
    facts: [recorded(), go([C]), recorded()],
    phase: 'waiting',
    due: 500,
  },
  {
    id: 'if no new decision arrives in time, the task is tried again',
    facts: [recorded(), go([C]), [500, { type: 'due' }]],
    phase: 'ready',
  },
  {
    id: 'a new decision that ranks the node makes the task ready at once',
    facts: [recorded(), go([C]), recorded({ ranked: [A, B, C] })],
    phase: 'ready',
  },
  {
    id: 'while a ranked node can be asked, no new decision is requested',
    facts: [recorded(), go([C, B])],
    phase: 'offering',
    effects: [{ type: 'offer', peer: B }],
  },
  {
    id: 'a try in vain when room may have appeared does not change the wait',
    facts: [recorded(), go([], [A]), [100, { type: 'go', view: view([], [A]), patient: true }]],
    phase: 'waiting',
    due: 500,
  },
  {
    id: 'when room appears, the task is offered before its time',
    facts: [recorded(), go([], [A]), [100, { type: 'go', view: view([A]), patient: true }]],
    phase: 'offering',
    effects: [{ type: 'offer', peer: A }],
  },
  {
    id: 'a task blocked by its subject becomes ready for the moment it is unblocked',
    facts: [recorded(), go([]), { type: 'blocked' }],
    phase: 'ready',
  },
  { id: 'blocking a held task changes nothing', facts: [...held, { type: 'blocked' }], phase: 'held', due: LEASE_MS },
  // lease
  {
    id: 'a sign of life renews the lease',
    facts: [...held, [30_000, { type: 'running', peer: A }]],
    phase: 'held',
    due: 30_000 + LEASE_MS,
  },
  {
    id: 'a sign of life from another node does not',
    facts: [...held, [30_000, { type: 'running', peer: B }]],
    phase: 'held',
    due: LEASE_MS,
  },
  {
    id: 'the record of its start renews the lease',
    facts: [...held, [40_000, recorded({ state: 'running', attempts: [running(A, 1)] })]],
    phase: 'held',
    due: 40_000 + LEASE_MS,
  },
  {
    id: 'when the lease runs out, the task is ready again',
    facts: [...held, [LEASE_MS, { type: 'due' }]],
    phase: 'ready',
  },
  {
    id: 'after the lease the other node is asked first',
    facts: [...held, [LEASE_MS, { type: 'due' }], [LEASE_MS, go()]],
    phase: 'offering',
    effects: [{ type: 'offer', peer: B }],
  },
  {
    id: 'a node that went silent is asked if there is no other',
    facts: [...held, [LEASE_MS, { type: 'due' }], [LEASE_MS, go([A])]],
    phase: 'offering',
    effects: [{ type: 'offer', peer: A }],
  },
  {
    id: 'a node that was given up and reports again gets the task back',
    facts: [...held, [LEASE_MS, { type: 'due' }], [LEASE_MS, { type: 'running', peer: A }]],
    phase: 'held',
    due: 2 * LEASE_MS,
  },
  {
    id: 'unless another node has the task',
    facts: [
      ...held,
      [LEASE_MS, { type: 'due' }],
      [LEASE_MS, go()],
      [LEASE_MS, answer(B, ACCEPT)],
      [LEASE_MS, { type: 'running', peer: A }],
    ],
    phase: 'held',
    due: 2 * LEASE_MS,
  },
  {
    id: 'a node that was never ranked cannot take the task by reporting that it runs',
    facts: [recorded(), { type: 'running', peer: C }],
    phase: 'ready',
  },
  // failures
  {
    id: 'a failed execution is followed by a wait',
    facts: [...held, [5_000, recorded({ state: 'failed', attempts: [failed(A, 1)] })]],
    phase: 'put-off',
    due: 5_500,
  },
  {
    id: 'the third failure waits four times as long',
    facts: [...held, [5_000, recorded({ state: 'failed', attempts: [failed(B, 1), failed(B, 2), failed(A, 3)] })]],
    phase: 'put-off',
    due: 7_000,
  },
  {
    id: 'when a service is unavailable to one node, others are asked at once, however often it was tried',
    facts: [
      ...held,
      recorded({ state: 'failed', attempts: [1, 2, 3, 4, 5, 6, 7, 8, 9].map((n) => waited(A, n)) }),
      go(),
    ],
    phase: 'offering',
    effects: [{ type: 'offer', peer: B }],
  },
  {
    id: 'after a failure the node with fewer failures is asked first',
    facts: [...held, recorded({ state: 'failed', attempts: [failed(A, 1)] }), [500, { type: 'due' }], [500, go()]],
    phase: 'offering',
    effects: [{ type: 'offer', peer: B }],
  },
  {
    id: 'a failure of another node does not take the task from its holder',
    facts: [...held, recorded({ state: 'failed', attempts: [failed(B, 1)] })],
    phase: 'held',
    due: LEASE_MS,
  },
  {
    id: 'the eighth failure ends the task',
    facts: [...held, recorded({ state: 'failed', attempts: [1, 2, 3, 4, 5, 6, 7, 8].map((n) => failed(A, n)) })],
    phase: 'dying',
    effects: [{ type: 'bury', reason: '8 attempts failed, the last with internal: boom' }],
  },
  {
    id: 'the eighth execution that goes silent ends the task',
    facts: [
      ...held,
      recorded({ state: 'running', attempts: [...[1, 2, 3, 4, 5, 6, 7].map((n) => failed(B, n)), running(A, 8)] }),
      [LEASE_MS, { type: 'due' }],
    ],
    phase: 'dying',
    effects: [{ type: 'bury', reason: '8 attempts were made, and the last one stopped sending heartbeats' }],
  },
  // records
  { id: 'a done record ends a held task', facts: [...held, recorded({ state: 'done' })], phase: 'ended' },
  { id: 'a done record of any node ends the task at any time', facts: [recorded({ state: 'done' })], phase: 'ended' },
  {
    id: 'after the end nothing changes the state',
    facts: [recorded({ state: 'dead' }), go(), answer(A, ACCEPT), recorded()],
    phase: 'ended',
  },
  {
    id: 'the record of an acceptance counts before the answer arrives',
    facts: [...offered, recorded({ state: 'accepted', accepted: { by: A, at: 50 } })],
    phase: 'held',
    due: LEASE_MS,
  },
  {
    id: 'losing that answer then changes nothing',
    facts: [
      ...offered,
      recorded({ state: 'accepted', accepted: { by: A, at: 50 } }),
      answer(A, { type: 'unreachable' }),
    ],
    phase: 'held',
    due: LEASE_MS,
  },
  {
    id: 'an acceptance by another node does not disturb an open offer',
    facts: [...offered, recorded({ state: 'accepted', accepted: { by: B, at: 50 } })],
    phase: 'offering',
  },
  {
    id: 'an answer from a node that was not asked is ignored',
    facts: [...offered, answer(B, BUSY)],
    phase: 'offering',
  },
  {
    id: 'a late acceptance counts while no other node has the task',
    facts: [recorded(), go([A]), answer(A, { type: 'unreachable' }, [A]), answer(A, ACCEPT)],
    phase: 'held',
    due: LEASE_MS,
  },
  // tasks of a former owner (W5)
  {
    id: 'an inherited accepted task stays with its holder for a new lease, and the holder is reminded',
    facts: [[1_000, recorded({ state: 'accepted', accepted: { by: B, at: 50 } })]],
    phase: 'held',
    effects: [{ type: 'remind', peer: B }],
    due: 1_000 + LEASE_MS,
  },
  {
    id: 'the same goes for an inherited running task',
    facts: [recorded({ state: 'running', accepted: { by: B, at: 50 }, attempts: [running(B, 1)] })],
    phase: 'held',
    effects: [{ type: 'remind', peer: B }],
    due: LEASE_MS,
  },
  {
    id: 'an inherited failed task waits for its next execution',
    facts: [recorded({ state: 'failed', accepted: { by: A, at: 10 }, attempts: [failed(A, 1)] })],
    phase: 'put-off',
    due: 500,
  },
  {
    id: 'an inherited task accepted again after a failure is held',
    facts: [recorded({ state: 'failed', accepted: { by: A, at: 200 }, attempts: [failed(A, 1)] })],
    phase: 'held',
    effects: [{ type: 'remind', peer: A }],
    due: LEASE_MS,
  },
  {
    id: 'an inherited task without executions left ends',
    facts: [recorded({ state: 'failed', attempts: [1, 2, 3, 4, 5, 6, 7, 8].map((n) => failed(A, n)) })],
    phase: 'dying',
    effects: [{ type: 'bury', reason: '8 attempts failed, the last with internal: boom' }],
  },
  // handed back (W8)
  {
    id: 'a task that its holder hands back is ready at once',
    facts: [...held, [5_000, recorded({ handedBack: [A] })]],
    phase: 'ready',
  },
  {
    id: 'and the other node is asked',
    facts: [...held, [5_000, recorded({ handedBack: [A] })], [5_000, go()]],
    phase: 'offering',
    effects: [{ type: 'offer', peer: B }],
  },
  {
    id: 'a hand-back by another node changes nothing',
    facts: [...held, [5_000, recorded({ handedBack: [B] })]],
    phase: 'held',
    due: LEASE_MS,
  },
  {
    id: 'an acceptance that arrives after the hand-back does not count',
    facts: [...offered, recorded({ handedBack: [A] }), answer(A, ACCEPT)],
    phase: 'ready',
  },
  {
    id: 'a task handed back once and accepted again is held',
    facts: [recorded({ handedBack: [A], state: 'accepted', accepted: { by: A, at: 90 } })],
    phase: 'held',
    effects: [{ type: 'remind', peer: A }],
    due: LEASE_MS,
  },
  {
    id: 'an inherited task that was handed back is ready',
    facts: [recorded({ handedBack: [A] })],
    phase: 'ready',
  },
  // what a failure says about a retry
  {
    id: 'a failure that no retry can fix ends the task at once',
    facts: [...held, failedWith({ final: true })],
    phase: 'dying',
    effects: [{ type: 'bury', reason: 'not retryable: budget-exceeded: all is spent' }],
  },
  {
    id: 'but not while another node still works on it',
    facts: [
      ...held,
      recorded({
        state: 'running',
        attempts: [{ ...failed(A, 1), failed: { at: 100, ...SPENT, final: true } }, running(B, 2)],
      }),
    ],
    phase: 'put-off',
    due: 1_000,
  },
  {
    id: 'a postponed task returns after that time, with jitter',
    facts: [...held, untilHour(10)],
    phase: 'put-off',
    due: 10 * HOUR + 150_000,
  },
  {
    id: 'room is not offered to a postponed task',
    facts: [...held, untilHour(10), go()],
    phase: 'put-off',
    due: 10 * HOUR + 150_000,
  },
  {
    id: 'new nodes do not matter to a postponed task',
    facts: [...held, untilHour(10), recorded({ ranked: [A, B, C], state: 'failed', attempts: [failed(A, 1)] })],
    phase: 'put-off',
    due: 10 * HOUR + 150_000,
  },
  {
    id: 'after that time the task is offered again',
    facts: [...held, untilHour(10), [11 * HOUR, { type: 'due' }], [11 * HOUR, go()]],
    phase: 'offering',
    effects: [{ type: 'offer', peer: B }],
  },
  { id: 'a time in the past postpones nothing', facts: [...held, untilHour(-1)], phase: 'put-off', due: 500 },
  {
    id: 'a task postponed beyond its deadline ends at once',
    facts: [...held, untilHour(25)],
    phase: 'dying',
    effects: [{ type: 'bury', reason: 'no retry is possible before the deadline: budget-exceeded: all is spent' }],
  },
  {
    id: 'a node may still report that it runs a postponed task',
    facts: [...held, untilHour(10), { type: 'running', peer: A }],
    phase: 'held',
    due: LEASE_MS,
  },
  // superseded (W2)
  {
    id: 'a newer event makes an untaken task needless',
    facts: [recorded(), go([], [A]), { type: 'superseded', by: NEWER }],
    phase: 'dying',
    effects: [{ type: 'supersede', by: NEWER }],
  },
  { id: 'but not one with an open offer', facts: [...offered, { type: 'superseded', by: NEWER }], phase: 'offering' },
  {
    id: 'nor one that a node holds',
    facts: [...held, { type: 'superseded', by: NEWER }],
    phase: 'held',
    due: LEASE_MS,
  },
  {
    id: 'nor one whose execution has begun',
    facts: [recorded({ state: 'failed', attempts: [failed(A, 1)] }), { type: 'superseded', by: NEWER }],
    phase: 'put-off',
    due: 500,
  },
  {
    id: 'nor one whose holder went silent',
    facts: [...held, [LEASE_MS, { type: 'due' }], [LEASE_MS, { type: 'superseded', by: NEWER }]],
    phase: 'ready',
  },
  { id: 'the superseded record ends the task', facts: [recorded(), recorded({ state: 'superseded' })], phase: 'ended' },
  // end of trying
  {
    id: 'a task that nobody took before its deadline ends',
    facts: [recorded(), [DAY, go()], [DAY, answer(A, BUSY)], [DAY, answer(B, BUSY)]],
    phase: 'dying',
    effects: [{ type: 'bury', reason: 'no node accepted the task before the deadline' }],
  },
  {
    id: 'a wait does not go past the deadline',
    facts: [recorded(), [DAY - 100, go([A])], [DAY - 100, answer(A, BUSY, [A])]],
    phase: 'waiting',
    due: DAY,
  },
  {
    id: 'past the deadline the task still waits while nobody offers the general',
    facts: [recorded(), [DAY, go([], [A])]],
    phase: 'waiting',
    due: DAY + 500,
  },
  {
    id: 'and is offered once a node does',
    facts: [recorded(), [DAY, go([], [A])], [2 * DAY, { type: 'due' }], [2 * DAY, go()]],
    phase: 'offering',
    effects: [{ type: 'offer', peer: A }],
  },
  {
    id: 'a node that returns after the deadline may be busy at first',
    facts: [recorded(), [2 * DAY, go([], [A])], [2 * DAY + 100, go([A])], [2 * DAY + 100, answer(A, BUSY, [A])]],
    phase: 'waiting',
    due: 2 * DAY + 3_100,
  },
  {
    id: 'after seven days without such a node the task ends',
    facts: [recorded(), [7 * DAY, go([], [A])]],
    phase: 'dying',
    effects: [{ type: 'bury', reason: 'no node running the general was available before the deadline' }],
  },
];

for (const { id, facts, phase, effects = [], due, isUndecided } of CASES) {
  test(`orchestrator / task / ${id}`, () => {
    const step = after(...facts);
    assert.equal(step.state.phase, phase);
    assert.deepEqual(step.effects, effects);
    assert.equal(nextDueTime(step.state), due);
    assert.equal(step.state.isUndecided, isUndecided);
  });
}

for (const days of [3, 30]) {
  test(`orchestrator / task / a task that is taken over after ${days} days gets one more attempt, and only one (W4)`, () => {
    const context = { now: days * DAY, wall: WALL + days * DAY, random: 0.5 };
    const apply = (state: TaskState, ...facts: TaskFact[]) =>
      facts.reduce((each, fact) => transition(each, fact, context).state, state);
    const outages = (count: number) => ({
      state: 'failed' as const,
      attempts: Array.from({ length: count }, (_, i) => waited(A, i + 1)),
    });
    const taken = createTaskState(task(outages(1)), DEADLINES, context.now);
    const waiting = apply(taken, recorded(outages(1)), go([A]), answer(A, BUSY, [A]));
    assert.equal(waiting.phase, 'waiting');

    const tried = apply(waiting, go([A]), answer(A, ACCEPT, [A]));
    assert.equal(tried.phase, 'held');
    assert.equal(apply(tried, recorded(outages(2)), go([A])).phase, 'dying');

    context.now += HOUR;
    assert.equal(apply(waiting, go([A]), answer(A, BUSY, [A])).phase, 'dying', 'the wait for it has an end');
  });
}

test('orchestrator / task / an offer counts every execution that began', () => {
  const { state } = after(recorded({ state: 'failed', attempts: [failed(A, 1), failed(B, 2)] }));
  assert.equal(countPriorAttempts(state, A), 2);
});

test('orchestrator / task / a node with an execution in progress gets the number it accepted, so that it does not start again', () => {
  const attempts = [failed(B, 1), running(A, 2), running(B, 3)];
  const { state } = after(recorded({ state: 'running', attempts }));
  assert.equal(countPriorAttempts(state, A), 1);
  assert.equal(countPriorAttempts(state, B), 2);
  assert.equal(countPriorAttempts(state, C), 3);
});

test('orchestrator / task / after an operator’s retry earlier executions do not count', () => {
  const failures = (count: number) => Array.from({ length: count }, (_, i) => failed(A, i + 1));
  const again = (count: number) =>
    recorded({ state: 'failed', round: 1, retried: { at: 1, attempts: 8 }, attempts: failures(count) });
  const begin = { ...task(), round: 1, retried: { at: 1, attempts: 8 } };
  const first = createTaskState(begin, DEADLINES, 0);
  const step = (count: number) => transition(first, again(count), { now: 0, wall: WALL, random: 0.5 });
  assert.deepEqual([step(8).state.phase, step(8).state.dueAt], ['put-off', 500]);
  assert.deepEqual([step(10).state.phase, step(10).state.dueAt], ['put-off', 1_000]);
  assert.equal(countPriorAttempts(step(10).state, B), 10, 'but the numbering continues');
  assert.deepEqual(step(16).effects, [{ type: 'bury', reason: '8 attempts failed, the last with internal: boom' }]);
});

test('orchestrator / task / an operator’s retry ends a postponement', () => {
  const attempts = [{ ...failed(A, 1), failed: { at: 100, ...SPENT, notBefore: WALL + HOUR } }];
  const retried = { round: 1, retried: { at: 1, attempts: 1 } };
  const first = createTaskState({ ...task(), ...retried }, DEADLINES, 0);
  const again = recorded({ state: 'failed', ...retried, attempts });
  const { state } = transition(first, again, { now: 0, wall: WALL, random: 0.5 });
  assert.deepEqual([state.phase, state.dueAt], ['put-off', 500]);
});

test('orchestrator / task / at most eight executions begin, in whatever order nodes fail', () => {
  let step = after(recorded());
  const attempts: Attempt[] = [];
  for (let round = 0; round < 50 && step.state.phase !== 'dying'; round++) {
    const now = round * 1_000_000;
    step = transition(step.state, { type: 'due' }, { now, wall: WALL + now, random: 0.5 });
    step = transition(step.state, go(), { now, wall: WALL + now, random: 0.5 });
    const peer = step.state.offeredTo;
    assert.ok(peer);
    step = transition(step.state, answer(peer, ACCEPT), { now, wall: WALL + now, random: 0.5 });
    attempts.push(failed(peer, attempts.length + 1));
    step = transition(step.state, recorded({ state: 'failed', attempts: [...attempts] }), {
      now,
      wall: WALL + now,
      random: 0.5,
    });
  }
  assert.equal(attempts.length, MAX_ATTEMPTS);
});
