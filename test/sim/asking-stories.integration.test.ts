import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatReply } from '../../agents/review/default-workflow/asking/answers.ts';
import { ask } from '../../operator/asking/ask.ts';
import { askFollowUp } from '../../operator/asking/follow-up.ts';
import { Queries } from '../../operator/queries.ts';
import { buildAnswersView } from '../../protocols/api/answers.ts';
import type { AskRequest } from '../../protocols/api/ask.ts';
import { buildSlotId, type EventId } from '../../protocols/ids.ts';
import type { Budget } from '../../protocols/manifest.ts';
import { buildQuestionId } from '../../protocols/work/question.ts';
import { mayUseNodeTools } from '../../roles/policy/allowed-tools.ts';
import { buildOrderRecords } from '../../roles/policy/session-order.ts';
import type { Model, TurnRequest } from '../../roles/ports/models/model.ts';
import { loadEventHistory } from '../../roles/replica/queries/event-histories.ts';
import { askedRecord } from '../fakes/agent-records.ts';
import { issueEvent } from '../fakes/events.ts';
import { manualRuntime } from '../fakes/manual-runtime.ts';
import { ANSWER, replyWith, type Said } from '../fakes/scripted-model.ts';
import { createAskingWorld, describeNode, FIRST, isIdle, SECOND, sendAlert } from './asking/asking-world.ts';
import { doFault } from './whole/do-faults.ts';
import type { NodeSpec } from './whole/schedule.ts';
import { wallAt } from './whole/sim-runtime.ts';

const CORE = [describeNode('agg', 'aggregator', 'us'), describeNode('orc', 'orchestrator', 'us')];
/** Alerts begin in `us`, because only there is the first general. */
const NODES = [...CORE, describeNode('gen-us', 'general', 'us'), withoutFirst(describeNode('gen-eu', 'general', 'eu'))];
const THINKS_MS = 2_000;

function withoutFirst(node: NodeSpec): NodeSpec {
  return { ...node, card: { ...node.card, generals: node.card?.generals?.slice(1) ?? [] } };
}

/** What a general says in its first turn, by its question; `never` does not answer. In later turns it answers. */
type Script = (question: string | undefined) => readonly object[] | 'never' | undefined;

async function start(
  script: Script | undefined,
  options: { nodes?: readonly NodeSpec[]; budget?: Partial<Budget> } = {},
) {
  const { nodes = NODES, budget = { tokens: 400_000, seconds: 600 } } = options;
  const requests: TurnRequest<unknown>[] = [];
  const createModel: Parameters<typeof createAskingWorld>[0]['createModel'] = (clock) => {
    const turn: Model['turn'] = async (request) => {
      requests.push(request);
      const question = /"question": "(.*)"/.exec(request.messages[1]?.text ?? '')?.[1];
      const calls = request.messages.some(({ role }) => role === 'tool') ? undefined : script?.(question);
      await new Promise<void>((resolve) => calls !== 'never' && clock.after(THINKS_MS, resolve));
      const toCall = (args: object, at: number) => ({
        id: `${at}`,
        name: 'ask_general',
        arguments: JSON.stringify(args),
      });
      const said: Said = Array.isArray(calls)
        ? { text: '', calls: calls.map(toCall) }
        : { ...ANSWER, summary: `About ${question ?? 'the alert'}` };
      return replyWith(request, said);
    };
    return script && { turn };
  };
  const asking = createAskingWorld({ seed: 1, nodes, budget, createModel });
  const { world, observer } = asking;
  const advance = (ms: number) => world.clock.runUntil(world.clock.now + ms);
  await advance(10_000);
  const getParts = (name: string) => {
    const { replica, roster, card } = world.host(name).node ?? assert.fail(name);
    const runtime = { ...manualRuntime(), wall: () => wallAt(world.clock.now) };
    return { card, journal: replica, tables: replica.tables, roster, runtime, openEvents: () => 0 };
  };
  const explain = (id: EventId) => new Queries({ self: getParts('orc').card.peer }, getParts('orc')).explain(id);
  return {
    ...asking,
    asking,
    requests,
    advance,
    explain,
    getParts,
    /** Kills a node, and waits until the others have noticed. */
    kill: (name: string) => {
      world.end(world.host(name), 'closed');
      return advance(20_000);
    },
    listChildren: () =>
      observer.listFacts('event').flatMap(({ record: { event } }) => (event.data.question ? [event] : [])),
    /** Results of tools in the last request for an event. */
    listResults: (id: EventId) =>
      (requests.findLast(({ spender }) => spender?.eventId === id)?.messages ?? []).flatMap(({ role, text }) =>
        role === 'tool' ? [text] : [],
      ),
    askAsOperator: async (request: AskRequest, at = 'orc') => {
      const [asked] = await Promise.all([ask(request, getParts(at).card, getParts(at)), advance(20_000)]);
      return buildAnswersView(await explain(asked.eventId), asked);
    },
  };
}

test('sim / asking / a partial answer is not complete, for an operator and for a parent', async () => {
  const mesh = await start(() => undefined);
  const { eventId, asked, notAsked, state } = await mesh.askAsOperator({ question: 'why?', general: SECOND });
  assert.equal(state, 'complete');
  const incomplete = { state: 'partial', cause: 'budget' } as const;
  const story = await mesh.explain(eventId);
  const tasks = story.tasks.map((task) => ({
    ...task,
    ...(task.result && { result: { ...task.result, incomplete } }),
  }));
  const view = buildAnswersView({ ...story, tasks }, { eventId, asked, notAsked });
  assert.equal(view.state, 'partial');
  assert.match(view.answers[0]?.problem ?? '', /^The answer is partial, because/);

  const [task = assert.fail()] = (await loadEventHistory(eventId, mesh.getParts('orc'))).tasks;
  const done = task.done ?? assert.fail();
  const partial = { ...task, done: { ...done, result: { ...done.result, incomplete } } };
  const reply = formatReply({ child: { id: eventId, general: SECOND }, task: partial }, 2_000, String);
  assert.match(reply, /It is partial, because/);
});

const IN_EU = { question: 'the database', general: SECOND, cluster: 'eu' };

test('sim / asking / several questions run at once, and the parent goes on with the answers', async () => {
  const mesh = await start((question) =>
    question
      ? undefined
      : [IN_EU, IN_EU, { question: 'the queue', specialisation: 'Second', cluster: 'us', partner: null }],
  );
  const id = sendAlert(1, mesh.asking);
  await mesh.advance(4 * THINKS_MS);
  assert.equal(mesh.observer.storyOf(id).settled?.outcome, 'done');
  assert.match(
    mesh.requests[0]?.messages[1]?.text ?? '',
    /first-general \(first\) in us\nsecond-general \(second\) in every cluster/,
  );
  const [first, repeated, second] = mesh.listResults(id);
  assert.match(first ?? '', /^Answer of second-general in eu\..*\n<<<ANSWER \w+\nAbout the database\n/);
  assert.equal(repeated, first);
  assert.match(second ?? '', /^Answer of second-general in us\..*About the queue/s);
  const children = mesh.listChildren();
  assert.equal(children.length, 2);
  for (const child of children) {
    assert.partialDeepStrictEqual(child, { causationid: id, hops: 1, data: { asked: { priority: 'critical' } } });
    assert.equal(child.data.question?.tokens, Math.floor((400_000 - 15) / 4));
    assert.ok(mayUseNodeTools(child));
  }
});

test('sim / asking / a circle ends after three questions, and explain shows them with their cost', async () => {
  const mesh = await start((question = '') => [
    { question: `${question}?`, general: question.length % 2 ? FIRST : SECOND },
  ]);
  const id = sendAlert(1, mesh.asking);
  await mesh.advance(60_000);
  // The last general has no tool to ask with, and this model asks all the same.
  const { tree } = (await mesh.explain(id)).tasks[0] ?? {};
  assert.deepEqual(
    tree?.children.map(({ depth, asked, question, state }) => [depth, asked, question, state]),
    [
      [1, 'second-general in us', '?', 'done'],
      [2, 'first-general in us', '??', 'done'],
      [3, 'second-general in us', '???', 'not done'],
    ],
  );
  assert.equal(tree?.tokens, 3 * 30);
  const [child, grandchild] = tree?.children ?? [];
  assert.ok(child && grandchild);
  assert.match(
    mesh.listResults(grandchild.eventId)[0] ?? '',
    /^No answer from second-general in us.*no usable answer/s,
  );
  assert.deepEqual((await mesh.explain(child.eventId)).question?.parent, { eventId: id, slot: FIRST, cluster: 'us' });
});

test('sim / asking / the child of an issue has its trust and no tools of its node; a stranger’s has no child (W11)', async () => {
  const mesh = await start((question) => (question ? undefined : [IN_EU]));
  const { type, data } = issueEvent();
  const id = sendAlert(1, mesh.asking, { type, data, authorassociation: 'COLLABORATOR' });
  sendAlert(2, mesh.asking, { type, data, authorassociation: 'CONTRIBUTOR' });
  await mesh.advance(30_000);
  const [child = assert.fail('no child'), ...others] = mesh.listChildren();
  assert.deepEqual([child.causationid, others], [id, []]);
  assert.equal(mesh.observer.storyOf(child.id).distribution?.trust, 'collaborator');
  assert.equal(mayUseNodeTools(child), false);
});

test('sim / asking / the model is told whom it could not ask, and why', async () => {
  const calls = [
    { cluster: 'moon' },
    {},
    { general: 'third' },
    { partner: 'globex' },
    { general: SECOND, cluster: '*' },
  ];
  const down = describeNode('gen-ap', 'general', 'ap');
  const mesh = await start((question) => (question ? undefined : calls.map((call) => ({ question: 'it', ...call }))), {
    nodes: [...NODES, withoutFirst(down)],
    budget: { tokens: 30_000 },
  });
  await mesh.kill('gen-ap');
  const id = sendAlert(1, mesh.asking);
  await mesh.advance(20_000);
  const [moon, self, third, partner, all] = mesh.listResults(id);
  assert.match(moon ?? '', /^Refused: no general runs in the cluster "moon" \(clusters: us, ap, eu\)/);
  assert.match(self ?? '', /^Refused: you cannot ask yourself/);
  assert.match(third ?? '', /^Refused: no general "third" .*first-general, second-general/);
  assert.match(partner ?? '', /^Refused: no partner "globex"/);
  assert.match(all ?? '', /^Answer of second-general in eu.*in ap cannot be asked, because none of its nodes is live/s);
  assert.match(all ?? '', /in us was not asked, because you have too few tokens left/);
});

test('sim / asking / a parent goes on without a cluster that is cut off, and its question is cancelled', async () => {
  const mesh = await start((question) => (question ? 'never' : [IN_EU]));
  const id = sendAlert(1, mesh.asking);
  await mesh.advance(2 * THINKS_MS);
  doFault({ type: 'partition', at: 0, ms: 400_000, nodes: ['gen-eu'], way: 'both' }, mesh.world, mesh.observer);
  await mesh.advance(280_000);
  assert.equal(mesh.observer.storyOf(id).settled, undefined);
  await mesh.advance(40_000);
  assert.equal(mesh.observer.storyOf(id).settled?.outcome, 'done');
  assert.match(mesh.listResults(id)[0] ?? '', /^No answer from second-general in eu.*in time/s);
  const { result, tree } = (await mesh.explain(id)).tasks[0] ?? {};
  assert.equal(tree?.children[0]?.outcome, 'cancelled by its deadline');
  // The child may still be spending it.
  assert.equal(result?.childTokens, mesh.listChildren()[0]?.data.question?.tokens);
});

test('sim / asking / children are cancelled with their parent, to the last level (W11)', async () => {
  const mesh = await start((question) => {
    if (question === 'the disk') return 'never';
    return question ? [{ question: 'the disk', general: SECOND, cluster: 'us' }] : [IN_EU];
  });
  const eventId = sendAlert(1, mesh.asking);
  await mesh.advance(10_000);
  const order = { order: 'cancel', by: 'ada', at: wallAt(mesh.world.clock.now) } as const;
  for (const record of buildOrderRecords({ eventId, slot: buildSlotId(FIRST), round: 0 }, order))
    void mesh.getParts('orc').journal.append(record);
  await mesh.advance(2_000);
  assert.deepEqual(
    mesh.listChildren().map(({ id }) => mesh.observer.storyOf(id).tasks[0]?.dead?.reason),
    ['cancelled by its parent', 'cancelled by its parent'],
  );
  await mesh.advance(200_000);
  assert.ok(isIdle(mesh.asking));
});

for (const node of ['gen-us', 'gen-eu', 'orc']) {
  test(`sim / asking / whenever ${node} is killed, the question is asked once and answered (W11)`, async () => {
    for (const afterMs of [THINKS_MS + 50, THINKS_MS + 100, THINKS_MS + 200, THINKS_MS + 1_000, 2 * THINKS_MS + 300]) {
      const mesh = await start((question) => (question ? undefined : [IN_EU]));
      const id = sendAlert(1, mesh.asking);
      await mesh.advance(afterMs);
      doFault({ type: 'kill', at: 0, node, downMs: 3_000 }, mesh.world, mesh.observer);
      await mesh.advance(120_000);
      assert.equal(new Set(mesh.listChildren().map((child) => child.id)).size, 1, `after ${afterMs} ms`);
      assert.match(mesh.listResults(id)[0] ?? '', /About the database/, `after ${afterMs} ms`);
      assert.ok(isIdle(mesh.asking), `after ${afterMs} ms`);
    }
  });
}

test('sim / asking / a node that was not given the task cannot ask in its name', async () => {
  const mesh = await start(() => 'never');
  const eventId = sendAlert(1, mesh.asking);
  await mesh.advance(2_000);
  const at = wallAt(mesh.world.clock.now);
  const fields = { eventId, slot: buildSlotId(FIRST), general: SECOND, cluster: 'eu', at, deadline: at + 60_000 };
  void mesh.getParts('gen-eu').journal.append(askedRecord(1, fields));
  void mesh.getParts('gen-us').journal.append(askedRecord(2, fields));
  await mesh.advance(20_000);
  assert.deepEqual(
    mesh.listChildren().map(({ id }) => id),
    [buildQuestionId('2')],
  );
});

test('sim / asking / an operator asks every cluster, and is told which one could not be asked', async () => {
  const mesh = await start(() => undefined, { nodes: [...NODES, describeNode('gen-ap', 'general', 'ap')] });
  await mesh.kill('gen-ap');
  const view = await mesh.askAsOperator({ question: 'checkout', general: 'second', clusters: ['all'] });
  assert.deepEqual(
    view.answers.map(({ from, answer }) => [from, answer?.summary]),
    ['eu', 'us'].map((cluster) => [`second-general in ${cluster}`, 'About checkout']),
  );
  assert.deepEqual(view.notAsked, ['second-general in ap cannot be asked, because none of its nodes is live']);
  assert.equal(view.state, 'partial');
  // Whoever opens the question later has only its id.
  const later = buildAnswersView(await mesh.explain(view.eventId));
  assert.deepEqual([later.state, later.notAsked], ['partial', view.notAsked]);
  const parts = { ...mesh.getParts('orc'), findEvent: async () => view.eventId };
  const request = { question: 'and now?' };
  const [followUp] = await Promise.all([askFollowUp(view.eventId, request, parts.card, parts), mesh.advance(20_000)]);
  assert.deepEqual(followUp.notAsked, view.notAsked);
  await assert.rejects(mesh.askAsOperator({ question: 'checkout' }), /no general "triage-general" runs there/);
});

test('sim / asking / a cluster answers with the node that has tools', async () => {
  const seeing = describeNode('gen-eu-2', 'general', 'eu');
  const mesh = await start(() => undefined, {
    nodes: [...NODES, { ...seeing, card: { ...seeing.card, tools: ['kubernetes'] } }],
  });
  const { eventId } = await mesh.askAsOperator({ question: 'checkout', general: SECOND, clusters: ['eu'] });
  assert.deepEqual(
    mesh.observer.storyOf(eventId).tasks[0]?.plan.candidates.map(({ peer }) => peer),
    [mesh.getParts('gen-eu-2').card.peer],
  );
});

test('sim / asking / without a model a question is not done, and nothing is recorded where it would not count', async () => {
  const mesh = await start(undefined);
  const { state, answers } = await mesh.askAsOperator({ question: 'checkout', general: FIRST });
  assert.deepEqual([state, answers[0]?.problem], ['not-done', 'Not answered, because no model is configured.']);
  await assert.rejects(mesh.askAsOperator({ question: 'checkout', general: FIRST }, 'gen-us'), /only runs generals/);
});
