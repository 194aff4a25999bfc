import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ConcernFacts } from '../../../../operator/health/concerns/concern.ts';
import { checkEndpoints, checkSilentServices } from '../../../../operator/health/concerns/services.ts';
import { HealthChannel, type HealthChannelParts } from '../../../../operator/notices/health/health-channel.ts';
import { MAX_PROBLEMS, ProblemWatch } from '../../../../operator/notices/health/problem-watch.ts';
import type { Concern } from '../../../../protocols/api/operator.ts';
import type { Notice } from '../../../../protocols/effects/notice.ts';
import { MeshError } from '../../../../protocols/errors.ts';
import { MINUTE_MS } from '../../../../protocols/time.ts';
import { cardOf } from '../../../fakes/cards.ts';
import { MemoryTables } from '../../../fakes/journal.ts';
import { manualRuntime } from '../../../fakes/manual-runtime.ts';
import { memberOf } from '../../../fakes/members.ts';

/** In minutes. */
const DAY = 24 * 60;
const CARD = { notices: ['ops'] };
const concern = (id: string, more: Partial<Concern> = {}): Concern => ({
  id,
  level: 'error',
  about: 'test',
  nodes: ['a'],
  problem: id,
  fix: 'Fix it.',
  ...more,
});
const TOKEN = concern('refused-keys/github', { problem: 'token' });

function openChat(...names: string[]) {
  const chat = {
    messages: [] as (Notice & { key: string })[],
    fault: '',
    down: '',
    unproven: '',
    isSplit: false,
    minute: 0,
  };
  const adapter: HealthChannelParts['adapter'] = {
    list: async (_target, key) =>
      chat.messages.filter((each) => each.key === key && chat.fault !== 'busy').map(() => ({ id: key })),
    async write(_target, { key }, notice) {
      if (chat.fault !== 'down') chat.messages.push({ ...(notice as Notice), key });
      if (['down', 'lost'].includes(chat.fault)) throw new Error('no response');
      return { id: key };
    },
  };
  const runtime = { ...manualRuntime(), wall: () => chat.minute * MINUTE_MS };
  const members = new Map(names.map((name) => [name, memberOf(name, CARD)]));
  const listHeardBy = (self: string) =>
    [...members]
      .filter(([name]) => name !== chat.unproven && (name === self || !chat.isSplit))
      .map(([name, each]) => ({ ...each, live: name !== chat.down }));
  const boot = (name: string, tables = new MemoryTables()) => {
    const roster = { members: () => listHeardBy(name) };
    const options = { id: 'ops', target: { channel: '#ops' }, self: cardOf(name, CARD), postIntervalMs: 0 };
    const channel = new HealthChannel(options, { adapter, roster, runtime, tables, note: tables.note });
    return { name, tables, channel, watch: new ProblemWatch() };
  };
  let nodes = names.map((name) => boot(name));
  return Object.assign(chat, {
    titles: () => chat.messages.map(({ title }) => title),
    restart() {
      nodes = nodes.map(({ name, tables }) => boot(name, tables));
    },
    async pass(minutes: number, concerns: readonly Concern[] = [], step = minutes > 120 ? 60 : 1) {
      for (const end = chat.minute + minutes; chat.minute < end; chat.minute += step) {
        for (const { name, channel, watch } of nodes.filter(({ name }) => name !== chat.down)) {
          watch.observe(concerns, runtime.wall());
          await channel.update(watch, new AbortController().signal);
          const health = { boot: '', concerns: [], posted: [...channel.listShared()] };
          members.set(name, memberOf(name, CARD, { presence: { health } }));
        }
      }
    },
  });
}

test('health notices / a lasting problem is posted once with its fix, repeated rarely, and closed, across restarts', async () => {
  const chat = openChat('a');
  await chat.pass(14, [TOKEN]);
  await chat.pass(30);
  assert.deepEqual(chat.titles(), []);
  for (let day = 0; day < 10; day++) await chat.pass(DAY, [{ ...TOKEN, problem: `day ${day}` }]).then(chat.restart);
  await chat.pass(20);
  assert.deepEqual(chat.titles(), [
    'mindmesh error: day 0',
    'Still open: day 1',
    'Still open: day 3',
    'Still open: day 7',
    'Resolved: day 7',
  ]);
  assert.equal(chat.messages[0]?.text, 'On a: day 0\nFix: Fix it.');
});

test('health notices / a service that is down and one that hangs are each named once', async () => {
  const error = new MeshError('endpoint-unavailable', { endpoint: 'lint', problem: 'ECONNREFUSED' });
  const facts = {
    endpointOutages: new Map([['lint', { error }]]),
    serviceBacklogs: ['lint', 'scan'].map((name) => ({ general: name, endpoint: name, silentMs: MINUTE_MS })),
  } as unknown as ConcernFacts;
  const chat = openChat('a');
  await chat.pass(20, [...checkEndpoints(facts), ...checkSilentServices(facts)]);
  assert.deepEqual(
    chat.titles().map((title) => /service \w+ (is unavailable|has not answered)/.exec(title)?.[0]),
    ['service lint is unavailable', 'service scan has not answered'],
  );
});

test('health notices / a warning that becomes an error, and a second problem, are posted', async () => {
  const chat = openChat('a');
  await chat.pass(20, [{ ...TOKEN, level: 'warning' }]);
  await chat.pass(20, [TOKEN, concern('token/other')]);
  assert.deepEqual(chat.titles(), ['mindmesh warning: token', 'mindmesh error: token', 'mindmesh error: token/other']);
});

for (const other of [
  concern('cause', { explains: ['refused-keys'] }),
  concern('absence', { explains: ['unheard/worker'] }),
]) {
  test(`health notices / a problem that ${other.id} hides is not called resolved`, async () => {
    const chat = openChat('a');
    await chat.pass(20, [{ ...TOKEN, nodes: ['worker'] }]);
    await chat.pass(60, [other]);
    assert.doesNotMatch(chat.titles().join(), /Resolved/);
    await chat.pass(20);
    assert.ok(chat.titles().includes('Resolved: token'));
  });
}

for (const minutes of [5, 40, 180, DAY]) {
  test(`health notices / two aggregators that take turns post few messages about a problem that flaps every ${minutes} minutes`, async () => {
    const chat = openChat('a', 'b');
    // Earlier messages have scrolled out of reach.
    chat.fault = 'busy';
    for (let flap = 0; flap < 30; flap++) {
      chat.down = ['a', '', 'b', ''][flap % 4] ?? '';
      await chat.pass(minutes, [TOKEN]);
      await chat.pass(minutes);
    }
    await chat.pass(8 * DAY);
    assert.match(
      chat
        .titles()
        .map(([first]) => first)
        .join(''),
      /^(mS{0,5}R){1,5}$/,
    );
  });
}

test('health notices / an outage of the chat, a lost response and a partition lead to one message', async () => {
  const chat = openChat('a', 'b');
  chat.isSplit = true;
  for (chat.fault of ['down', 'lost', '']) await chat.pass(20, [TOKEN]).then(chat.restart);
  assert.deepEqual(chat.titles(), ['mindmesh error: token']);
});

test('health notices / a node without a credential posts nothing (T2)', async () => {
  const chat = openChat('a');
  chat.unproven = 'a';
  await chat.pass(20, [TOKEN]);
  assert.deepEqual(chat.titles(), []);
});

test('health notices / a problem that a restart hides is closed, but not called resolved', async () => {
  const chat = openChat('a');
  const ids = ['model/model/call', 'refused-keys/model', 'unknown'];
  await chat.pass(
    20,
    ids.map((id) => concern(id)),
  );
  await chat.pass(20);
  assert.deepEqual(
    chat.titles().slice(ids.length),
    ids.map((id) => `No longer reported: ${id}`),
  );
});

test('health notices / the chat is told if there are too many problems to post', async () => {
  const chat = openChat('a');
  await chat.pass(
    20,
    Array.from({ length: 2 * MAX_PROBLEMS }, (_, index) => concern(`polls/${index}`)),
  );
  assert.equal(chat.messages.length, MAX_PROBLEMS + 1);
  assert.match(chat.messages.at(-1)?.text ?? '', /^there are more than 30 problems.*mindmesh status/s);
});
