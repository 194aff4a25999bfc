import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  deriveApprovalCode,
  type IssueBrief,
  matchesApprovalCode,
} from '../../../../../agents/develop/routing/approval-code.ts';
import { seeded } from '../../../../fakes/manual-runtime.ts';

const HASH = 'ab'.repeat(32);
const CODE = 'cd'.repeat(32);
const BRIEF: IssueBrief = {
  subject: 'acme/app#7',
  textHash: HASH,
  understood: 'All pages.',
  answers: [{ author: 'ada', body: 'For editors.' }],
};

test('policy / approval code / is the same for the same brief and key, and another for anything else', () => {
  const code = deriveApprovalCode('key', BRIEF);
  assert.match(code, /^[0-9a-f]{64}$/);
  assert.equal(deriveApprovalCode('key', structuredClone(BRIEF)), code);
  const others: readonly IssueBrief[] = [
    { ...BRIEF, subject: 'acme/app#8' },
    { ...BRIEF, textHash: CODE },
    { ...BRIEF, understood: 'All pages' },
    { ...BRIEF, answers: [] },
    { ...BRIEF, answers: [{ author: 'eve', body: 'For editors.' }] },
    { ...BRIEF, answers: [...BRIEF.answers, { author: 'ada', body: '' }] },
  ];
  const codes = [deriveApprovalCode('other key', BRIEF), ...others.map((brief) => deriveApprovalCode('key', brief))];
  assert.equal(new Set([code, ...codes]).size, codes.length + 1);
});

test('policy / approval code / what names a text is its whole hash, or the beginning of what people were told', () => {
  const random = seeded(11);
  const statuses = ['analyzing', 'needs_clarification', 'ready_for_dev', 'in_development'];
  for (let i = 0; i < 500; i++) {
    const length = 7 + Math.floor(random() * 57);
    const status = statuses[Math.floor(random() * statuses.length)] ?? '';
    const told = { status, textHash: random() < 0.8 ? HASH : CODE, code: random() < 0.5 ? CODE : undefined };
    const isOfText = told.textHash === HASH;
    assert.equal(matchesApprovalCode(HASH, HASH, told), true);
    assert.equal(matchesApprovalCode(CODE.slice(0, length), HASH, told), isOfText && told.code !== undefined);
    const isOld = isOfText && told.code === undefined && status === 'ready_for_dev';
    assert.equal(matchesApprovalCode(HASH.slice(0, length), HASH, told), isOld, JSON.stringify({ length, told }));
    assert.equal(matchesApprovalCode(HASH.slice(0, length), HASH, undefined), false);
  }
});

test('policy / approval code / the code in a proposal approves only its own text, while the issue is open', () => {
  const analysis = { brief: { general: 'upgrade', digest: '', base: 'main', textHash: HASH, code: CODE } };
  const open = { status: 'ready_for_dev', textHash: HASH, code: CODE, analysis };
  const matches = (changes: object, textHash = HASH) => matchesApprovalCode(CODE, textHash, { ...open, ...changes });
  const edited = 'ef'.repeat(32);
  assert.deepEqual([matches({}), matches({ code: undefined })], [true, true]);
  assert.deepEqual(
    [matches({ status: 'completed' }), matches({}, edited), matches({ textHash: edited }, edited)],
    [false, false, false],
  );
});
