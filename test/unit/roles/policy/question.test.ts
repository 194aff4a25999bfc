import assert from 'node:assert/strict';
import { test } from 'node:test';
import { needsPermissionLookup } from '../../../../agents/people/needed-lookups.ts';
import type { MeshEvent } from '../../../../protocols/events/event.ts';
import { parseCommands } from '../../../../roles/policy/commands.ts';
import { parseQuestion } from '../../../../roles/policy/question.ts';
import { replyEvent } from '../../../fakes/replies.ts';

const first = (body: string) => replyEvent(body, {}, {});
const WHY = 'Why?';

const CASES: readonly [id: string, event: MeshEvent, is: 'reply' | 'command' | undefined][] = [
  ['a question', replyEvent(WHY), 'reply'],
  ['an objection', replyEvent('The caller checks that.'), 'reply'],
  ['an objection in Japanese', replyEvent('呼び出し側で確認しています'), 'reply'],
  ['thanks', replyEvent('Good catch, thank you! 👍'), undefined],
  ['a fix', replyEvent('Fixed in 1f0c9a2.'), undefined],
  ['a doubt about a fix', replyEvent('Fixed now?'), 'reply'],
  ['a denied fix', replyEvent('Not fixed.'), 'reply'],
  ['the first comment of a thread', first(WHY), undefined],
  ['ask in the first comment of a thread', first('/mindmesh ask why?'), 'command'],
  ['ask below a pull request', replyEvent('/mindmesh ask why?', { kind: 'pr_commented' }, {}), 'command'],
  ['ask below an issue', replyEvent('/mindmesh ask why?', { kind: 'issue_commented' }, {}), undefined],
  ['a quoted ask', first('> /mindmesh ask why?'), undefined],
  ['ask without a question', replyEvent('/mindmesh ask'), undefined],
  ['another command', replyEvent('/mindmesh pause'), undefined],
  ['ask beside a request to review', replyEvent('/mindmesh review\n/mindmesh ask why?'), undefined],
  ['an edit', replyEvent('/mindmesh ask why?', { kind: 'pr_updated' }), undefined],
  ['a bot', replyEvent(WHY, { actortype: 'bot' }), undefined],
  ['a text with a marker', replyEvent(WHY, { hops: 1 }), undefined],
  ['the account of the mesh', replyEvent(WHY, { actor: 'mesh-bot' }), undefined],
];
for (const [id, event, is] of CASES) {
  test(`policy / question / ${id} is ${is === undefined ? 'no question' : `a ${is}`}`, () => {
    const question = parseQuestion(event, { isOwn: (login) => login === 'mesh-bot' });
    assert.equal(question && (question.isCommand ? 'command' : 'reply'), is);
  });
}

const MENTIONS: readonly [body: string, isAsked: boolean, fields?: Partial<MeshEvent>][] = [
  ['@mesh-bot is this safe to merge?', true],
  ['Is this safe, @Mesh-Bot?', true],
  ['@mesh-bot[bot]: explain the retry.', true],
  ['I changed it.\n\n@mesh-bot explain the retry.', true],
  ['@bob @mesh-bot これは安全ですか？', true],
  ['@mesh-bot thanks!', false],
  ['@mesh-bot', false],
  ['As @mesh-bot said, this is wrong.', false],
  ['As @mesh-bot said in https://example.com/?id=1, this is wrong.', false],
  ['@bob is this safe?', false],
  ['@mesh-bot2 or @mesh-bot/team, is this safe?', false],
  ['Is ops@mesh-bot right?', false],
  ['Why does `npm i @mesh-bot` fail?', false],
  ['> @mesh-bot is this safe?\n\nI wonder too.', false],
  ['```\n@mesh-bot is this safe?\n```', false],
  ['Fine. <!-- @mesh-bot is this safe? -->', false],
  ['/mindmesh pause\n\n@mesh-bot is this safe?', false],
  ['@mesh-bot is this safe?', false, { kind: 'issue_commented' }],
  ['@mesh-bot is this safe?', false, { kind: 'pr_updated' }],
  ['@mesh-bot is this safe?', false, { hops: 1 }],
  ['@mesh-bot is this safe?', false, { actortype: 'bot' }],
  ['@mesh-bot is this safe?', false, { actor: 'mesh-bot' }],
];
test('policy / question / a mention asks only if a person speaks to the mesh’s account', () => {
  const isMesh = (login: string) => login === 'mesh-bot';
  for (const [body, isAsked, fields] of MENTIONS) {
    const event = replyEvent(body, { kind: 'pr_commented', ...fields }, {});
    const question = parseQuestion(event, { isOwn: isMesh, isAskable: isMesh });
    assert.deepEqual(question?.mentions, isAsked ? ['mesh-bot'] : undefined, `${body} ${JSON.stringify(fields)}`);
  }
});

test('policy / question / the forge is asked about the author of a mention only if it is the mesh’s', () => {
  const needsLookup = (isAskable: boolean | undefined) =>
    needsPermissionLookup(first('@mesh-bot is this safe?'), { get: () => undefined }, { isAskable: () => isAskable });
  assert.deepEqual([true, false, undefined].map(needsLookup), [true, false, false]);
});

test('policy / question / a node that does not know the mesh’s account leaves a mention to the general', () => {
  assert.deepEqual(parseQuestion(first('@bob is this safe?'))?.mentions, ['bob']);
});

test('policy / question / forget takes one whole id', () => {
  assert.deepEqual(parseCommands('/mindmesh forget 0123ABCD'), [{ name: 'forget', id: '0123abcd' }]);
  for (const rest of ['', ' it', ' 0123', ' 0123abcd now'])
    assert.deepEqual(parseCommands(`/mindmesh forget${rest}`), []);
});
