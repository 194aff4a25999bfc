import assert from 'node:assert/strict';
import { test } from 'node:test';
import { TEXT_LIMITS } from '../../../../protocols/events/event-constants.ts';
import { HOUR_MS } from '../../../../protocols/time.ts';
import type { Answer } from '../../../../protocols/work/result.ts';
import { issueTextHash } from '../../../../roles/policy/text-hash.ts';
import { type BootOptions, recordsOn, until } from '../../../fakes/general-node.ts';
import { ANSWER, ScriptedModel } from '../../../fakes/scripted-model.ts';
import { alertEvent } from '../../../support/alerting/alert-event.ts';
import { answerAlert, awaitResult, bootInvestigator, IssueForge, offerAlert } from './alert-node.ts';

const EVIDENCE = { severity: 'high', title: 'Out of memory', detail: 'OOMKilled, ask @alice' } as const;
const SERIOUS: Answer = { ...ANSWER, findings: [EVIDENCE], recommendations: ['Raise the limit.', 'Watch it.'] };
const SHOP = { repository: 'acme/shop' };

function optionsFor(world: IssueForge, more: BootOptions = {}): BootOptions {
  const alerts = { issues: { repositories: ['acme/*'] } };
  return { model: new ScriptedModel(SERIOUS), forge: world.forge(), adapters: world.adapters(), alerts, ...more };
}

test('investigator / issue / has the answer and the alert, mentions nobody, and the answer links to it', async () => {
  const world = new IssueForge();
  const { answer } = await answerAlert(await bootInvestigator(optionsFor(world)), alertEvent([SHOP]));
  const { title, body, labels } = world.issues.get(1) ?? assert.fail();
  assert.deepEqual([title, labels], ['Alert HighErrorRate: api', []]);
  assert.match(
    body,
    /OOMKilled, ask @\u200balice[\s\S]*Raise the limit[\s\S]*service: api[\s\S]*mindmesh explain alertmanager:/,
  );
  const link = 'Issue: https://forge.test/acme/shop/issues/1';
  assert.deepEqual(answer.recommendations, ['Raise the limit.', link, 'Watch it.']);
});

test('investigator / issue / of a wordy model can still be approved; without comments the answer says how', async () => {
  const world = new IssueForge();
  const findings = Array.from({ length: 60 }, () => ({ ...EVIDENCE, detail: 'so it is '.repeat(400) }));
  const { issue } = world.adapters();
  assert.ok(issue);
  const model = new ScriptedModel({ ...SERIOUS, findings });
  const node = await bootInvestigator(optionsFor(world, { model, adapters: { issue } }));
  const { answer } = await answerAlert(node, alertEvent([SHOP]));
  const opened = world.issues.get(1) ?? assert.fail();
  assert.ok(opened.body.length < TEXT_LIMITS.body);
  assert.ok(answer.recommendations[1]?.includes(`/mindmesh ok ${issueTextHash(opened)}`));
});

const NONE: readonly { id: string; labels?: Record<string, string>; more?: BootOptions; says?: RegExp }[] = [
  { id: 'without the setting', more: { alerts: {} } },
  { id: 'for a repository that the setting does not name', labels: { repository: 'globex/shop' } },
  { id: 'for a pattern in the label', labels: { repository: 'acme/*' } },
  { id: 'for noise', more: { model: new ScriptedModel(ANSWER) } },
  {
    id: 'in a public repository',
    labels: { repository: 'acme/web-site' },
    says: /acme\/web-site: the repository is public/,
  },
  { id: 'without effects.issues', more: { adapters: {} }, says: /Set effects\.issues to "on"/ },
];
for (const { id, labels = SHOP, more, says } of NONE) {
  test(`investigator / issue / none is opened ${id}`, async () => {
    const world = new IssueForge();
    const { answer } = await answerAlert(await bootInvestigator(optionsFor(world, more)), alertEvent([labels]));
    assert.equal(world.issues.size, 0);
    assert.match(answer.recommendations.filter((text) => /issue/i.test(text)).join(), says ?? /^$/);
  });
}

test('investigator / issue / of an alert without a repository goes to the fallback', async () => {
  const world = new IssueForge();
  const alerts = { issues: { repositories: [], fallback: 'acme/ops' } };
  await answerAlert(await bootInvestigator(optionsFor(world, { alerts })), alertEvent([{}]));
  assert.equal(world.issues.get(1)?.repository, 'acme/ops');
});

test('investigator / issue / an outage of the forge costs the issue, not the answer', async () => {
  const world = Object.assign(new IssueForge(), { isDown: true });
  const { answer } = await answerAlert(await bootInvestigator(optionsFor(world)), alertEvent([SHOP]));
  assert.match(answer.recommendations[1] ?? '', /Cannot confirm .* Run `mindmesh incident issue .*the forge is down/);
});

test('investigator / issue / another alert name in a group gets its own', async () => {
  const world = new IssueForge();
  const node = await bootInvestigator(optionsFor(world));
  for (const [hours, alertname] of ['JobFailed', 'NoPayments', 'JobFailed'].entries())
    await answerAlert(node, alertEvent([{ ...SHOP, alertname }]), hours * HOUR_MS);
  assert.deepEqual(
    [...world.issues.values()].map(({ title }) => title),
    ['Alert JobFailed: api', 'Alert NoPayments: api'],
  );
});

test('investigator / issue / a group has one open issue, also for a node that has no record of it', async () => {
  const world = new IssueForge();
  const node = await bootInvestigator(optionsFor(world));
  let hours = 0;
  const fire = async (at = node) =>
    (await answerAlert(at, alertEvent([SHOP]), ++hours * HOUR_MS)).answer.recommendations[1] ?? '';
  assert.match(await fire(), /^Issue: .*\/1$/);
  assert.match(await fire(), /^Issue: .*\/1$/);
  world.change(1, { state: 'closed' });
  assert.match(await fire(), /^Issue: .*\/2$/);
  assert.match(await fire(await bootInvestigator(optionsFor(world))), /^Issue: .*\/2$/);
  world.issues.delete(2);
  assert.match(await fire(), /^Issue: .*\/3$/);
  world.change(3, { state: 'closed', isDiscarded: true });
  assert.match(await fire(), /^No new issue: .*\/3 .*not planned/);
  assert.deepEqual([...world.issues.keys()], [1, 3]);
});

// The records of a task: accepted, its answer, two for the issue, two for the comment, done.
for (const when of ['before', 'after'] as const) {
  for (let record = 2; record <= 7; record++) {
    test(`investigator / issue / killed ${when} record ${record}: one issue, one comment, no answer twice`, async () => {
      const [world, model, event] = [new IssueForge(), new ScriptedModel(SERIOUS), alertEvent([SHOP])];
      const first = await bootInvestigator(optionsFor(world, { model, death: { when, record } }));
      await offerAlert(first, event);
      await until('it dies', () => !first.isAlive());
      const second = await bootInvestigator(optionsFor(world, { model, disk: first.kill() }));
      const { answer } = await awaitResult(second, event);
      assert.match(answer.recommendations[1] ?? '', /^Issue: .*\/1$/);
      const comments = (await recordsOn(second.disk)).filter(
        (each) => each.type === 'effect' && each.kind === 'comment',
      );
      assert.deepEqual([world.issues.size, comments.length], [1, 1]);
      assert.equal(model.requests.length, when === 'before' && record === 2 ? 2 : 1);
    });
  }
}
