import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MeshError } from '../../../../protocols/errors.ts';
import { type SharedWork, StandbyRunner } from '../../../../roles/background/standby-runner.ts';
import { peerNamed } from '../../../fakes/cards.ts';
import { ManualClock, manualRuntime } from '../../../fakes/manual-runtime.ts';

const TURN_MS = 1_000;
const order = ['a', 'b', 'c'].map(peerNamed);
const away = new MeshError('github-unavailable', { request: 'POST', problem: 'down' });

/** Nodes that take turns on one clock, and what each did at which time. */
function nodesOf(names: readonly string[]) {
  const clock = new ManualClock();
  const done: string[] = [];
  const nodes = names.map((name) => {
    const runtime = manualRuntime({ clock });
    const turns = new StandbyRunner({ self: peerNamed(name), turnMs: TURN_MS, failure: 'not done' }, { runtime });
    const add = (fields: Partial<SharedWork> = {}) =>
      turns.add({
        key: 'work',
        order,
        facts: { subject: 'acme/app#7' },
        run: async ({ isFirst }) => {
          done.push(`${name} ${clock.now}${isFirst ? ' first' : ''}`);
          return undefined;
        },
        ...fields,
      });
    return { runtime, turns, add };
  });
  return { clock, done, nodes, node: nodes[0] ?? assert.fail('no node') };
}

test('policy / turn taking / the first node works at once, each other one turn later, a node outside the order never', async () => {
  const { clock, done, nodes } = nodesOf(['c', 'a', 'x', 'b']);
  for (const { add } of nodes) add();
  await clock.advance(10 * TURN_MS);
  assert.deepEqual(done, ['a 0 first', 'b 1000', 'c 2000']);
});

test('policy / turn taking / newer work replaces what waits under its key, and no other', async () => {
  const { clock, done, node } = nodesOf(['b']);
  node.add();
  node.add({ key: 'other' });
  await clock.advance(TURN_MS / 2);
  node.add();
  await clock.advance(10 * TURN_MS);
  assert.deepEqual(done, ['b 1000', 'b 1500']);
});

test('policy / turn taking / work of one group runs one after another, other groups beside it', async () => {
  const { clock, node } = nodesOf(['a']);
  const events: string[] = [];
  const gates = new Map<string, () => void>();
  const add = (key: string, group: string) =>
    node.add({
      key,
      group,
      run: async () => {
        events.push(`${key} begins`);
        await new Promise<void>((resolve) => gates.set(key, resolve));
        events.push(`${key} ends`);
        return undefined;
      },
    });
  add('1', 'same');
  add('2', 'same');
  add('3', 'other');
  await clock.advance(0);
  assert.deepEqual(events, ['1 begins', '3 begins']);
  gates.get('1')?.();
  await clock.advance(0);
  assert.deepEqual(events.slice(2), ['1 ends', '2 begins']);
});

test('policy / turn taking / of the work that arrives under one key during a run, only the newest follows it', async () => {
  const { clock, node } = nodesOf(['a']);
  const started: number[] = [];
  const gate = Promise.withResolvers<undefined>();
  for (const number of [1, 2, 3, 4]) {
    node.add({
      run: () => {
        started.push(number);
        return gate.promise;
      },
    });
    await clock.advance(1);
  }
  gate.resolve(undefined);
  await clock.advance(TURN_MS);
  assert.deepEqual(started, [1, 4]);
});

test('policy / turn taking / work that is too early runs again when it asks to', async () => {
  const { clock, node } = nodesOf(['a']);
  const times: number[] = [];
  node.add({ run: async () => (times.push(clock.now) < 3 ? 250 : undefined) });
  await clock.advance(10 * TURN_MS);
  assert.deepEqual(times, [0, 250, 500]);
});

test('policy / turn taking / a transient error is retried with backoff, a final one is not, and both are logged', async () => {
  for (const [error, tries] of [
    [away, 4],
    [new MeshError('github-forbidden', { request: 'POST', problem: 'no' }), 1],
  ] as const) {
    const { clock, node } = nodesOf(['a']);
    let tried = 0;
    const run = async () => {
      tried += 1;
      if (tried < 4) throw error;
      return undefined;
    };
    node.add({ run });
    // Backoff after three failures is at most 2, 4 and 8 s.
    await clock.advance(14_000);
    assert.equal(tried, tries, error.message);
    const [{ level, phrase, facts } = assert.fail('nothing was logged'), ...more] = node.runtime.lines;
    assert.deepEqual(
      [level, phrase, Object(facts).subject, more.length],
      [
        'warn',
        `not done; ${tries > 1 ? 'will retry' : 'this attempt is not retried'}`,
        'acme/app#7',
        Math.min(tries, 3) - 1,
      ],
    );
  }
});

test('policy / turn taking / a service that says when it returns is not asked before', async () => {
  const { clock, node } = nodesOf(['a']);
  const times: number[] = [];
  const retryAt = node.runtime.wall() + 60_000;
  node.add({
    run: async () => {
      times.push(clock.now);
      if (times.length > 1) return undefined;
      throw new MeshError('github-rate-limited', { request: 'POST', seconds: 60 }, { retryAt });
    },
  });
  await clock.advance(600_000);
  assert.deepEqual(times, [0, 60_000]);
});

test('policy / turn taking / newer work that came meanwhile takes the place of a retry', async () => {
  const { clock, done, node } = nodesOf(['b']);
  const run = async () => {
    node.add();
    throw away;
  };
  node.add({ run });
  await clock.advance(600_000);
  assert.deepEqual(done, ['b 2000']);
});

test('policy / turn taking / a stop drops what waits, aborts what runs and waits for its end', async () => {
  const { clock, done, node } = nodesOf(['a']);
  let hasEnded = false;
  node.add({
    run: async ({ signal }) => {
      await new Promise((resolve) => signal.addEventListener('abort', resolve));
      hasEnded = true;
      throw away;
    },
  });
  await clock.advance(0);
  node.add();
  await node.turns.stop();
  assert.equal(hasEnded, true);
  node.add({ key: 'late' });
  await clock.advance(600_000);
  assert.deepEqual([done, node.runtime.lines], [[], []]);
});

test('policy / turn taking / has work from its arrival until its last run ends', async () => {
  const { clock, node } = nodesOf(['b']);
  const seen: boolean[] = [];
  const look = () => seen.push(node.turns.has('work'));
  node.add({ run: async () => (look() === 2 ? TURN_MS : undefined) });
  look();
  await clock.advance(TURN_MS);
  look();
  await clock.advance(TURN_MS);
  look();
  assert.deepEqual(seen, [true, true, true, true, false]);
});
