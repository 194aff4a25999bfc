import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { MeshEvent } from '../../../../../protocols/events/event.ts';
import { GENERAL_QUESTION_TYPE, INTERNAL_QUESTION_TYPE } from '../../../../../protocols/node-tools.ts';
import { buildQuestionId, getQuestionText } from '../../../../../protocols/work/question.ts';
import { shareEvent } from '../../../../../roles/policy/orgs/decide.ts';
import type { OrgRules, ShareRule } from '../../../../../roles/policy/orgs/schema.ts';
import { maskSecrets } from '../../../../../roles/text/secrets/redact.ts';
import { issueEvent } from '../../../../fakes/events.ts';

const TEXT = 'Is md5 safe for these tokens?';
const RULE: Partial<ShareRule> = { kinds: ['question'], fields: ['text'], private: true };

function share(rule: object, type = GENERAL_QUESTION_TYPE) {
  const id = buildQuestionId('1');
  const question = { text: TEXT, deadline: 1, tokens: 9_000 };
  const event: MeshEvent = { ...issueEvent(), id, subject: id, kind: 'question', type, data: { question } };
  const rules: OrgRules = Object({ share: [{ name: 'questions', ...rule }] });
  return shareEvent(new Map([['globex', rules]]), { org: 'globex', general: 'security-general', event }, maskSecrets);
}

test('policy / orgs / a question / leaves as its text alone, in fields that every build of a partner knows', () => {
  const shared = share(RULE);
  assert.ok(shared.allowed);
  assert.equal(shared.event.kind, 'other');
  assert.deepEqual(Object.keys(shared.event.data).sort(), ['comment', 'facts']);
  assert.equal(getQuestionText(shared.event), TEXT);
});

for (const [what, rule] of Object.entries({
  'shares all kinds without naming it': { ...RULE, kinds: undefined },
  'shares no text': { ...RULE, fields: [] },
  'excludes labels, which a question does not have': { ...RULE, labels: ['!secret'] },
  'excludes its repository': { ...RULE, repositories: ['*/*', `!${issueEvent().repository}`] },
})) {
  test(`policy / orgs / a question / does not leave by a rule that ${what}`, () => {
    assert.equal(share(rule).allowed, false);
  });
}

test('policy / orgs / a question / never leaves if its task may have used the tools of a node', () => {
  assert.equal(share(RULE, INTERNAL_QUESTION_TYPE).allowed, false);
});
