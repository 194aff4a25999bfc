import assert from 'node:assert/strict';
import { test } from 'node:test';
import { loadGenerals } from '../../../../../daemon/adapters/templates/generals.ts';
import { MeshError } from '../../../../../protocols/errors.ts';
import { isNodeTool } from '../../../../../protocols/manifest.ts';
import { GENERAL_QUESTION_TYPE, SCHEDULE_TYPE } from '../../../../../protocols/node-tools.ts';
import { lentEventId } from '../../../../../protocols/orgs/lent-work.ts';
import { summarizeOwnGenerals } from '../../../../../roles/border/own-generals.ts';
import { getChildType } from '../../../../../roles/policy/allowed-tools.ts';
import { OutsideWorld } from '../../../../fakes/effect-world.ts';
import { issueEvent, meshEvent, pullRequestEvent } from '../../../../fakes/events.ts';
import { recordsOn, SECURITY, storyOn, until } from '../../../../fakes/general-node.ts';
import { memberOf } from '../../../../fakes/members.ts';
import { MemoryForge } from '../../../../fakes/memory-forge.ts';
import { eventId } from '../../../../fakes/records.ts';
import { ANSWER, ScriptedModel } from '../../../../fakes/scripted-model.ts';
import { lastPromptOf, ReceivedSets, setOf, startNode } from './applied-node.ts';

const SET = setOf(1, {
  'greedy.md': `---
when: [pull_request, issue, alert]
tools: [read_diff, read_file, recent_changes, kube_list, prometheus_query, mcp, comment, label, check_run]
labels: [billing]
budget: { turns: 12 }
---
Applied text.`,
  'security.md': 'Applied text.',
});
const BUDGET_ERROR = new MeshError('budget-exceeded', {
  whose: 'greedy',
  key: 'model.budgets.perGeneral',
  period: 'day',
  limit: '$1',
  left: '$0.1',
  wanted: '$0.2',
});
const optedIn = () => ({ sets: new ReceivedSets(SET) });
const listTools = ({ requests }: ScriptedModel) => (requests.at(-1)?.tools ?? []).map(({ name }) => name);

test('general / applied / a node that has not opted in runs nothing new, and keeps working (T12)', async () => {
  const model = new ScriptedModel(ANSWER);
  const node = await startNode({ model });
  const reply = await node.offer('greedy', issueEvent(), { definitions: SET.stamp });
  assert.partialDeepStrictEqual(reply, { type: 'refuse', final: true });
  assert.equal((await node.run(SECURITY, issueEvent(), SET)).definitions, undefined);
  assert.doesNotMatch(lastPromptOf(model), /Applied text/);
});

test('general / applied / a node does not offer a general that its credential does not name (T2)', async () => {
  const node = await startNode({ applied: { ...optedIn(), isPermitted: (general) => general === SECURITY } });
  assert.equal(node.findOffer('greedy'), undefined);
  assert.deepEqual(node.card.deniedGenerals, ['greedy']);
  const reply = await node.offer('greedy', issueEvent(), { definitions: SET.stamp });
  assert.partialDeepStrictEqual(reply, { type: 'refuse', final: true });
});

test('general / applied / a general gets only the tools that the node has and the event allows (T10)', async () => {
  const model = new ScriptedModel(ANSWER);
  const node = await startNode({ model, forge: new MemoryForge(), applied: optedIn() });
  const question = { text: 'What changed?' };
  const internal = { repository: '', kind: 'question', data: { question } };
  await node.run('greedy', meshEvent({ ...internal, id: eventId(1), type: SCHEDULE_TYPE }), SET);
  assert.deepEqual(listTools(model), ['recent_changes']);
  await node.run('greedy', pullRequestEvent({}, { id: eventId(2) }), SET);
  assert.deepEqual(listTools(model), ['read_diff', 'read_file']);
  // The general of a pull request asks with `ask_general`.
  const type = getChildType(pullRequestEvent());
  assert.equal(type, GENERAL_QUESTION_TYPE);
  await node.run('greedy', meshEvent({ ...internal, id: eventId(3), type }), SET);
  assert.deepEqual(listTools(model).filter(isNodeTool), []);
});

test('general / applied / a general has only the effects of the node (T12)', async () => {
  const label = { text: '', calls: [{ id: 'call-1', name: 'label', arguments: '{"add":["billing"]}' }] };
  const [model, world] = [new ScriptedModel(label, ANSWER), new OutsideWorld()];
  const node = await startNode({ model, world, forge: new MemoryForge(), applied: optedIn() });
  await node.run('greedy', issueEvent(), SET);
  assert.deepEqual(listTools(model), ['read_diff', 'read_file', 'comment']);
  const effects = (await recordsOn(node.disk)).flatMap((each) => (each.type === 'effect' ? each.kind : []));
  assert.deepEqual(effects, ['comment']);
});

test('general / applied / the budget of the node stops a general that has turns left (T9)', async () => {
  const model = new ScriptedModel(BUDGET_ERROR);
  const node = await startNode({ model, applied: optedIn() });
  await node.offer('greedy', issueEvent(), { definitions: SET.stamp });
  await until('the task waits', async () => (await storyOn(node.disk)).includes('failed'));
  const codes = (await recordsOn(node.disk)).flatMap((record) => (record.type === 'failed' ? record.code : []));
  assert.deepEqual([codes, model.requests.length], [['budget-exceeded'], 1]);
});

test('general / applied / an extension keeps the approvals of its general (T12)', async () => {
  const { manifests } = await loadGenerals();
  const security = manifests.get(SECURITY) ?? assert.fail();
  const world = new OutsideWorld();
  const node = await startNode({
    model: new ScriptedModel(ANSWER),
    world,
    manifests: new Map([[SECURITY, { ...security, approval: ['comment'] }]]),
    applied: optedIn(),
  });
  await node.offer(SECURITY, issueEvent(), { definitions: SET.stamp });
  await until('it asks a person', async () => (await storyOn(node.disk)).includes('approval-asked'));
  assert.deepEqual(world.items, []);
});

test('general / applied / a secret of the node reaches neither the model nor the answer (T7)', async () => {
  const secret = 'the-password-of-this-node';
  const model = new ScriptedModel({ ...ANSWER, summary: `It is ${secret}.` });
  const redact = (text: string) => text.replaceAll(secret, '***');
  const node = await startNode({ model, redact, applied: optedIn() });
  const { answer } = await node.run('greedy', issueEvent({ body: `Is it ${secret}?` }), SET);
  assert.equal(answer.summary, 'It is ***.');
  assert.match(lastPromptOf(model), /Is it \*\*\*\?/);
});

test('general / applied / a general starts no coding agent, even if it gets the request for one (T12)', async () => {
  const node = await startNode({ model: new ScriptedModel(ANSWER), applied: optedIn() });
  const spec = {
    repositoryUrl: 'https://github.com/acme/app',
    workingDirectory: '.',
    sourceBranch: 'main',
    githubUser: 'octocat',
  };
  const result = await node.run('greedy', meshEvent({ data: { run: { kind: 'docs', spec } } }), SET);
  assert.equal(result.engine, 'model');
  assert.doesNotMatch(await storyOn(node.disk), /run-requested/);
});

test('general / applied / a partner is neither offered a general nor given instructions (T12)', async () => {
  const model = new ScriptedModel(ANSWER);
  const node = await startNode({ model, applied: optedIn() });
  const members = [memberOf('node', { generals: node.card.generals })];
  const lendable = summarizeOwnGenerals(members, { org: 'acme', others: [] }).map(({ name }) => name);
  assert.deepEqual(lendable, [SECURITY, 'metrics-general']);
  // An older orchestrator cannot tell an applied general from a local one.
  const event = pullRequestEvent({}, { id: lentEventId('initech', '1') });
  const reason = 'greedy is an applied general, which is never lent';
  assert.deepEqual(await node.offer('greedy', event), { type: 'refuse', reason, final: true });
  assert.equal((await node.run(SECURITY, event, SET)).definitions, undefined);
  assert.doesNotMatch(lastPromptOf(model), /Applied text/);
});
