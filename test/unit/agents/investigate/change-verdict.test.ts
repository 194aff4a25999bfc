import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CodeQuerySchema } from '../../../../agents/runtime/tools/code-tools.ts';
import { loadGenerals } from '../../../../daemon/adapters/templates/generals.ts';
import { createQuestionEvent } from '../../../../operator/asking/ask.ts';
import { quoteEvent } from '../../../../operator/asking/conversation.ts';
import { formatDiagnosis } from '../../../../operator/notices/messages/alert-notice.ts';
import { buildResultNotice } from '../../../../operator/notices/messages/result-notice.ts';
import { GENERAL_QUESTION_TYPE, INTERNAL_QUESTION_TYPE } from '../../../../protocols/node-tools.ts';
import { HOUR_MS } from '../../../../protocols/time.ts';
import type { CodeRead } from '../../../../protocols/work/code-read.ts';
import { loadEventHistory } from '../../../../roles/replica/queries/event-histories.ts';
import { cardOf } from '../../../fakes/cards.ts';
import { type BootOptions, type GeneralNode, until } from '../../../fakes/general-node.ts';
import { eventRecord } from '../../../fakes/records.ts';
import { ANSWER, ScriptedModel } from '../../../fakes/scripted-model.ts';
import { alertEvent } from '../../../support/alerting/alert-event.ts';
import { answerAlert, awaitResult, bootInvestigator, IssueForge, offerAlert, TRIAGE } from './alert-node.ts';

const { templates, manifests } = await loadGenerals({});

const [from, to] = ['a1'.repeat(20), 'b2'.repeat(20)];
const [repository, path, QUOTE] = ['acme/api', 'src/prices.ts', 'cache[id].price'];
const pull = { number: 1, url: 'https://forge.test/acme/api/pull/1' };
const changes = [{ base: from, head: to, title: 'Cache prices for @everyone', author: '@alice', pull, paths: [path] }];
const READS: readonly CodeRead[] = [
  { kind: 'changes', repository, from, to, paths: [], changes },
  { kind: 'diff', repository, from, to, paths: [path], lines: [{ path, from: 10, to: 14 }] },
];

const READ = {
  text: '',
  calls: ['code_changes', 'code_diff'].map((name) => ({ id: name, name, arguments: JSON.stringify({ from, to }) })),
};

function conclude(change: object) {
  const findings = [{ severity: 'high', title: QUOTE, detail: QUOTE }];
  return { value: { ...ANSWER, summary: `${QUOTE} throws.`, findings, recommendations: [QUOTE], labels: [], change } };
}
const BLAME = conclude({ cause: 'code', reason: `${QUOTE} is in the trace.`, pullRequest: 1, path, line: 12 });

function boot(options: BootOptions, servesCode = [repository]): Promise<GeneralNode> {
  const card = { ...cardOf('node', { cluster: 'eu', offers: [TRIAGE] }), servesCode, asksGitHub: true as const };
  const sources: BootOptions['sources'] = {
    read: async ({ query }) => ({
      text: QUOTE,
      read: READS.find(({ kind }) => kind === CodeQuerySchema.parse(query).kind) ?? assert.fail(),
    }),
  };
  return bootInvestigator({ card, templates, manifests, sources, ...options });
}

async function deploy(node: GeneralNode): Promise<GeneralNode> {
  for (const [index, sha] of [from, to].entries()) {
    const at = Date.parse(alertEvent([{}]).time) - (2 - index) * HOUR_MS;
    const data = { deployment: { environment: 'production', state: 'success', ref: 'main', sha } };
    const event = {
      kind: 'deployment_status',
      type: 'com.github.deployment_status.created',
      repository,
      data,
    } as const;
    await node.replica.append(eventRecord(index, { at }, { ...event, time: new Date(at).toISOString() }));
  }
  return node;
}

test('investigator / verdict / the result and its notice name the suspect, also after a restart', async () => {
  const [event, before] = [alertEvent([{ repository }]), new ScriptedModel(READ, 'hang')];
  const first = await deploy(await boot({ model: before }));
  await offerAlert(first, event);
  await until('the code was read', () => before.requests.length === 2);
  const result = await awaitResult(await boot({ model: new ScriptedModel(BLAME), disk: first.kill() }), event);
  assert.deepEqual([result.change?.suspect?.url, result.codeFrom], [pull.url, [repository]]);
  assert.match(
    buildResultNotice(event, result).text,
    /throws\.\n\nSuspect: pull request acme\/api#1 .* in `src\/prices.ts:12` https:\S+\nEvidence: .*\nNext: .*\n• high/,
  );
});

test('investigator / verdict / a follow-up is told which commits the diagnosis compared', async () => {
  const [node, event] = [await boot({ model: new ScriptedModel(READ, BLAME) }), alertEvent([{ repository }])];
  await answerAlert(node, event);
  const [quote] = quoteEvent(await loadEventHistory(event.id, { journal: node.replica, tables: node.disk }));
  assert.equal(quote?.text.split('\n')[0], `Compared with code_changes: acme/api from ${from} to ${to}.`);
});

test('investigator / verdict / only an operator’s question has the code tools, not a general’s (T11)', async () => {
  const question = createQuestionEvent({ question: 'What else went out?' }, [], { org: 'acme', at: 0, unique: '1' });
  for (const type of [question.type, GENERAL_QUESTION_TYPE, INTERNAL_QUESTION_TYPE]) {
    const model = new ScriptedModel(READ, { value: ANSWER });
    await answerAlert(await boot({ model }), { ...question, type });
    assert.equal(JSON.stringify(model.requests.at(-1)?.messages).includes(QUOTE), type === question.type, type);
  }
});

test('investigator / verdict / a pull request that was not deployed is not presented as the suspect', async () => {
  const node = await boot({ model: new ScriptedModel(READ, BLAME) });
  const { answer, change } = await answerAlert(node, alertEvent([{ repository }]));
  assert.equal(change?.verdict, 'unconfirmed');
  assert.match(answer.summary, /^No confirmed suspect\. The model blamed pull request 1, but .*\n\n.* throws\.$/);
  assert.doesNotMatch(answer.summary, /alice|https:/);
});

const RELEASED = new Map([...manifests].map(([name, manifest]) => [name, { ...manifest, tools: [] }]));
for (const { id, listed, options, says } of [
  { id: 'only another repository is listed', listed: ['acme/web'], says: /Add acme\/api to alerts\.repositories/ },
  { id: 'the manifest has no code tools', options: { manifests: RELEASED }, says: /Add code_changes and code_diff/ },
]) {
  test(`investigator / verdict / is never "no change" if ${id}`, async () => {
    const node = await boot({ model: new ScriptedModel(conclude({ cause: 'none', reason: '' })), ...options }, listed);
    const { summary } = (await answerAlert(node, alertEvent([{ repository }]))).answer;
    assert.match(summary, /\n\nChanges were not examined\. No code was read\./);
    assert.match(summary, says);
  });
}

for (const [cause, verdict, headline, paragraph] of [
  ['none', 'unexamined', '', ''],
  ['code', 'unexamined', '', ''],
  ['unknown', 'unexamined', '', ''],
  ['rollout', 'rollout', '\nA rollout explains the alert', '\n\nA rollout explains the alert. I looked.'],
]) {
  test(`investigator / verdict / without any repository, only the fields say that no code was read: ${cause}`, async () => {
    const node = await boot({ model: new ScriptedModel(conclude({ cause, reason: 'I looked' })) }, []);
    const result = await answerAlert(node, alertEvent([{ repository }]));
    assert.equal(result.change?.verdict, verdict);
    assert.match(result.change?.problem ?? '', /Add acme\/api to alerts\.repositories/);
    assert.equal(result.answer.summary, `${QUOTE} throws.${paragraph}`);
    assert.equal(formatDiagnosis(result), `Partial diagnosis: ${QUOTE} throws.${headline}`);
  });
}

async function bootWithIssues(fallback: string, model = new ScriptedModel(READ, BLAME)) {
  const world = new IssueForge();
  const alerts = { issues: { repositories: [], fallback } };
  const node = await deploy(await boot({ model, alerts, forge: world.forge(), adapters: world.adapters() }));
  await answerAlert(node, alertEvent([{ repository }]));
  return { world, node };
}

for (const { fallback, hasCode } of [
  { fallback: 'Acme/API', hasCode: true },
  { fallback: 'acme/ops', hasCode: false },
]) {
  test(`investigator / verdict / an issue in ${fallback} names the suspect, pings nobody, and quotes ${hasCode ? 'the' : 'no'} code`, async () => {
    const { body } = (await bootWithIssues(fallback)).world.issues.get(1) ?? assert.fail();
    assert.match(body, /Suspect: pull request .*Cache prices.*alice.*src\/prices\.ts:12/);
    assert.doesNotMatch(body, /@alice|@everyone/);
    assert.deepEqual([body.includes('.price'), body.includes('may quote code from `acme/api`')], [hasCode, !hasCode]);
  });
}

test('investigator / verdict / a later issue quotes no code that the model knows from its earlier answer', async () => {
  const { world, node } = await bootWithIssues('acme/ops');
  world.change(1, { state: 'closed' });
  await answerAlert(node, alertEvent([{ repository }]), HOUR_MS);
  assert.doesNotMatch(world.issues.get(2)?.body ?? assert.fail(), /\.price/);
});

test('investigator / verdict / no public repository gets an issue with a private suspect (T10)', async () => {
  assert.equal((await bootWithIssues('acme/web-site')).world.issues.size, 0);
});
