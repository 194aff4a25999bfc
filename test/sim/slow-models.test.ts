import assert from 'node:assert/strict';
import { test } from 'node:test';
import { loadTemplates } from '../../daemon/adapters/templates/templates.ts';
import { CAPABILITIES } from '../../daemon/node/agents.ts';
import { MeshError } from '../../protocols/errors.ts';
import type { EventId } from '../../protocols/ids.ts';
import { ManifestSchema } from '../../protocols/manifest.ts';
import { MAX_ATTEMPTS } from '../../protocols/work/dispatch.ts';
import { Orchestrator } from '../../roles/orchestrator/orchestrator.ts';
import type { ModelCall } from '../../roles/ports/models/model-provider.ts';
import { loadEventHistory } from '../../roles/replica/queries/event-histories.ts';
import { cardOf } from '../fakes/cards.ts';
import { issueEvent } from '../fakes/events.ts';
import { bootGeneral } from '../fakes/general-node.ts';
import { choiceOf, governed, saying } from '../fakes/governed.ts';
import { IssueWorld } from '../fakes/issue-world.ts';
import { ManualClock, manualRuntime } from '../fakes/manual-runtime.ts';
import { memberOf } from '../fakes/members.ts';
import { ANSWER } from '../fakes/scripted-model.ts';
import { eventAbout, only } from '../fakes/sim-orchestration.ts';
import { type Behaviour, timedProvider } from '../fakes/timed-provider.ts';

const SECOND = 1_000;
const MINUTE = 60 * SECOND;
const HOUR = 60 * MINUTE;
const TRIAGE = 'triage-general';
const PRODUCT_OWNER = 'product-owner-general';

const answers = (ms = SECOND, value: unknown = ANSWER): Behaviour => ({ ms, result: saying(value) });
const BUSY: Behaviour = {
  ms: 50,
  result: new MeshError('model-unavailable', { model: 'm', problem: 'it answered 503' }),
};
const isAbout = ({ messages }: ModelCall, title: string) => messages.some(({ text }) => text.includes(title));

/** One process with an orchestrator, a general that may work for half an hour, and the governed model. */
async function oneNode(behave: (call: ModelCall, now: number) => Behaviour, general = TRIAGE) {
  const clock = new ManualClock();
  const provider = timedProvider((call) => behave(call, clock.now), clock);
  const small = [choiceOf('a', { timeoutMs: MINUTE })];
  const { model, log } = governed({ small, providers: { a: provider }, runtime: manualRuntime({ clock }) });
  const fields = { offers: [general], roles: ['orchestrator' as const, 'general' as const] };
  const about = { name: general, title: 'A general', specialisations: ['any'], looksAt: ['All'], tools: [] };
  const world = new IssueWorld();
  const node = await bootGeneral({
    card: cardOf('node', fields),
    clock,
    model,
    templates: await loadTemplates({}),
    manifests: new Map([[general, ManifestSchema.parse({ ...about, budget: { seconds: 1_800 } })]]),
    ...(general === PRODUCT_OWNER && { forge: world.forge(), adapters: world.adapters() }),
    onNote: (note) => orchestrator.note(node.card.peer, note),
  });
  const { card, runtime, meter } = node;
  const logs = { journal: node.replica, tables: node.disk };
  const roster = {
    members: () => [memberOf('node', fields, { presence: { load: node.general.load() }, heardAt: clock.now })],
    onChange: (listener: () => void) => node.general.onChange(() => runtime.after(SECOND, listener)),
  };
  const orchestrator: Orchestrator = new Orchestrator(
    { self: card, ...only({ generals: [general] }) },
    {
      ...logs,
      roster,
      runtime,
      meter,
      capabilities: CAPABILITIES,
      dispatcher: { offer: (to, offer) => node.general.offer(to, offer), note() {} },
    },
  );
  await orchestrator.start();
  await node.general.start();
  await clock.advance(3 * SECOND);
  let issues = 0;
  return {
    clock,
    provider,
    usage: log.records,
    rest: () => node.general.load()[0]?.rest,
    open: async (title: string): Promise<EventId> => {
      const { kind, data } = issueEvent({ title, number: ++issues });
      const event = general === PRODUCT_OWNER ? world.opened() : eventAbout(`acme/app#${issues}`, { kind, data });
      await node.replica.append({ type: 'event', at: runtime.wall(), event });
      return event.id;
    },
    taskOf: async (id: EventId) => (await loadEventHistory(id, logs)).tasks[0],
  };
}

test('slow models / one node / after a second of outage the task is done within seconds', async () => {
  const { open, clock, taskOf } = await oneNode((_, now) => (now < 4 * SECOND ? BUSY : answers()));
  const id = await open('Any');
  await clock.advance(10 * SECOND);
  const task = await taskOf(id);
  assert.equal(task?.done?.result.engine, 'model');
  assert.deepEqual(
    task.attempts.map(({ failed }) => failed?.away),
    ['model', undefined],
  );
});

test('slow models / after a second of outage no task waits for one that reasons', async () => {
  const { open, clock, taskOf } = await oneNode((call, now) => {
    if (now < 4 * SECOND) return BUSY;
    return answers(isAbout(call, 'Hard') ? 10 * MINUTE : SECOND);
  });
  const hard = await open('Hard one');
  await clock.advance(8 * SECOND);
  assert.equal((await taskOf(hard))?.attempts.length, 2);
  const easy = await open('Easy');
  await clock.advance(15 * SECOND);
  assert.equal((await taskOf(easy))?.done?.result.engine, 'model');
});

test('slow models / an outage of an hour costs few requests, however many tasks wait', async () => {
  const { open, clock, provider } = await oneNode(() => BUSY);
  for (let task = 0; task < 8; task++) await open('Any');
  await clock.advance(HOUR);
  assert.ok(provider.calls.length < 60, `${provider.calls.length} requests`);
});

const CLEAR = { needs_clarification: false, questions: [], refined_description: 'As an editor I see all pages.' };
for (const [general, value] of [
  [TRIAGE, ANSWER],
  [PRODUCT_OWNER, CLEAR],
] as const) {
  test(`slow models / ${general} / ten minutes of reasoning take one request and one execution`, async () => {
    const { open, clock, taskOf, provider } = await oneNode(() => answers(10 * MINUTE, value), general);
    const id = await open('Any');
    await clock.advance(11 * MINUTE);
    const task = await taskOf(id);
    assert.deepEqual([task?.done?.result.engine, task?.attempts.length, provider.calls.length], ['model', 1, 1]);
  });
}

test('slow models / product owner / reasoning beyond its time is a booked attempt, and no outage', async () => {
  const { open, clock, taskOf, rest, usage } = await oneNode(() => answers(HOUR, CLEAR), PRODUCT_OWNER);
  const id = await open('Any');
  await clock.advance(31 * MINUTE);
  const failed = (await taskOf(id))?.attempts[0]?.failed;
  assert.match(failed?.fix ?? '', /budget\.seconds/);
  assert.deepEqual([failed?.away, rest(), usage.length], [undefined, undefined, 1]);
});

test('slow models / tasks that time out end as dead letters with their cost, and pause no other', async () => {
  const { open, clock, taskOf, rest, usage } = await oneNode((call) => (isAbout(call, 'Hard') ? 'silent' : answers()));
  const hard = [await open('Hard one'), await open('Hard two'), await open('Hard three')];
  for (let minute = 0; minute < 30; minute++) {
    await clock.advance(MINUTE);
    assert.equal(rest(), undefined);
  }
  for (const id of hard) {
    const task = await taskOf(id);
    assert.match(task?.dead?.reason ?? '', /sent no data for 60000 ms, although the model responds to other requests/);
    assert.match(task?.attempts.at(-1)?.failed?.fix ?? '', /model\.timeout/);
    const booked = usage.filter(({ eventId, promptTokens }) => eventId === id && promptTokens === 1_000);
    assert.equal(booked.length, MAX_ATTEMPTS);
  }
});

test('slow models / an easy task is done at once while a hard one keeps timing out', async () => {
  const { open, clock, taskOf } = await oneNode((call) => (isAbout(call, 'Hard') ? 'silent' : answers()));
  await open('Hard one');
  await clock.advance(5 * MINUTE + 30 * SECOND);
  const easy = await open('Easy');
  await clock.advance(3 * SECOND);
  assert.equal((await taskOf(easy))?.done?.result.engine, 'model');
});

test('slow models / a model that is silent to all costs no attempt, and gets the prompt only once it is back', async () => {
  const { open, clock, taskOf, provider } = await oneNode((_, now) => (now < 2 * HOUR ? 'silent' : answers()));
  const id = await open('Patient');
  await clock.advance(HOUR);
  assert.deepEqual(
    new Set((await taskOf(id))?.attempts.flatMap(({ failed }) => (failed ? [failed.away] : []))),
    new Set(['model']),
  );
  await clock.advance(HOUR + 7 * MINUTE);
  assert.equal((await taskOf(id))?.done?.result.engine, 'model');
  assert.equal(provider.calls.filter((call) => isAbout(call, 'Patient')).length, 2);
});
