import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  decideOverride,
  listOverrideCommands,
  type OverrideContext,
} from '../../../../../agents/review/overrides/override.ts';
import { createReplayEvent } from '../../../../../operator/events/replay.ts';
import type { MeshEvent } from '../../../../../protocols/events/event.ts';
import { buildEventId } from '../../../../../protocols/ids.ts';
import { OVERRIDE_LIMITS, type OverrideTarget } from '../../../../../protocols/records/override-record.ts';
import type { OverrideRefusal } from '../../../../../protocols/work/override.ts';
import { replyEvent } from '../../../../fakes/replies.ts';

const HEAD = '1a2b3c4d5e6f'.padEnd(40, '0');
const SHORT = HEAD.slice(0, 12);
const TWIN = SHORT.padEnd(40, '9');
const NOW = 1_700_000_000_000;
const COMMIT = { base: 'main', head: HEAD };
const FINDING = { remark: 'abc123' };
const CONTEXT: OverrideContext = {
  ...COMMIT,
  findings: ['abc123'],
  commits: { sharedDigits: 1, cut: false },
  writtenAt: NOW,
  wasChecked: true,
  similarHeads: [],
  waiting: [],
};

function decide(args: string, context: Partial<OverrideContext> = {}) {
  const [command = assert.fail('no command')] = listOverrideCommands(replyEvent(`/mindmesh override ${args}`));
  return decideOverride(command, { ...CONTEXT, ...context });
}

const CASES: readonly (readonly [string, Partial<OverrideContext>, OverrideTarget | OverrideRefusal['code']])[] = [
  ['hotfix', {}, COMMIT],
  ['F3 is the help key', {}, COMMIT],
  ['2024 release', {}, COMMIT],
  ['hotfix', { wasChecked: false }, 'unchecked-head'],
  [`${SHORT} hotfix`, { wasChecked: false }, COMMIT],
  [`\`${SHORT.toUpperCase()}\`: hotfix`, { wasChecked: false }, COMMIT],
  [`${SHORT} F-abc123 is wrong`, {}, COMMIT],
  ['1234567 hotfix', {}, 'other-head'],
  ['defaced page', {}, 'other-head'],
  [`${HEAD} hotfix`, { baseChangedAt: NOW - 1_000 }, COMMIT],
  [`${HEAD} hotfix`, { baseChangedAt: NOW }, 'base-changed'],
  ['hotfix', { baseChangedAt: NOW }, 'base-changed'],
  [`${SHORT} hotfix`, { forcePushedAt: NOW - 1_000 }, COMMIT],
  [`${SHORT} hotfix`, { forcePushedAt: NOW }, 'ambiguous-hash'],
  [`${SHORT} hotfix`, { similarHeads: [TWIN] }, 'ambiguous-hash'],
  [`${SHORT} hotfix`, { commits: { sharedDigits: 11, cut: false } }, COMMIT],
  [`${SHORT} hotfix`, { commits: { sharedDigits: 12, cut: false } }, 'ambiguous-hash'],
  [`${SHORT} hotfix`, { commits: { sharedDigits: 0, cut: true } }, COMMIT],
  [`${SHORT} hotfix`, { commits: { sharedDigits: 0, cut: true }, wasChecked: false }, 'ambiguous-hash'],
  [`${HEAD} hotfix`, { forcePushedAt: NOW, similarHeads: [TWIN], commits: undefined, wasChecked: false }, COMMIT],
  ['F-abc123 wrong', {}, FINDING],
  ['**f-ABC123**, wrong', { thread: { remark: 'dddddd' } }, FINDING],
  ['F-dddddd wrong', {}, 'unknown-finding'],
  ['F-abc12 wrong', {}, 'unclear-target'],
  ['abc123 wrong', {}, 'unclear-target'],
  ['wrong, see F-abc123.', {}, 'unclear-target'],
  ['wrong', { thread: FINDING }, FINDING],
  [`${SHORT} wrong`, { thread: FINDING }, FINDING],
  [`${HEAD} wrong`, { thread: {} }, 'other-thread'],
  ['', {}, 'no-reason'],
  [SHORT, {}, 'no-reason'],
  [`${SHORT} REASON`, {}, 'no-reason'],
  [`${SHORT} \u200b…`, {}, 'no-reason'],
  ['F-abc123', {}, 'no-reason'],
];
for (const [args, context, expected] of CASES) {
  test(`override / ${JSON.stringify(args)} with ${JSON.stringify(context)} gives ${JSON.stringify(expected)}`, () => {
    const decision = decide(args, context);
    assert.deepEqual('code' in decision ? decision.code : decision.target, expected);
  });
}

test('override / the reason is one visible line, and is masked before it is truncated', () => {
  assert.deepEqual(decide(`${SHORT} a\u200b  hot\tfix`), { target: COMMIT, reason: 'a hot fix' });
  const token = `ghp_${'Ab1cD2'.repeat(6)}`;
  const decision = decide(`${'x'.repeat(OVERRIDE_LIMITS.reasonChars - 20)} ${token} ${'y'.repeat(100)}`);
  assert.ok('reason' in decision);
  assert.equal(decision.reason.length, OVERRIDE_LIMITS.reasonChars);
  assert.doesNotMatch(decision.reason, /Ab1cD2/);
});

const LINE = `/mindmesh override ${HEAD} hotfix`;
const IGNORED: Readonly<Record<string, MeshEvent>> = {
  'a bot': replyEvent(LINE, { actortype: 'bot' }),
  'a text that a model wrote': replyEvent(LINE, { hops: 1 }),
  'an edit': replyEvent(LINE, { kind: 'pr_updated' }),
  'the review around a reply': replyEvent(LINE, { kind: 'review_submitted' }),
  'somebody who acts for the author of the comment': { ...replyEvent(LINE), actor: 'mallory' },
  'a replay': createReplayEvent(replyEvent(LINE), { unique: 'again' }),
  'a script': replyEvent(LINE, { id: buildEventId('gitlens', 'posted') }),
  'a quote': replyEvent(`> ${LINE}`),
};
for (const [name, event] of Object.entries(IGNORED)) {
  test(`override / ${name} requests none`, () => assert.deepEqual(listOverrideCommands(event), []));
}
