import { test } from 'node:test';
import { formatCancelledNotice, formatIncompleteNotice } from '../../../agents/context/markdown/incomplete.ts';
import { formatReport } from '../../../agents/proof/mesh/report.ts';
import { formatLiftedRequest } from '../../../agents/review/dismissals/summary-text.ts';
import { LIMIT_NOTICES } from '../../../agents/review/handlers/conversation/limits.ts';
import { formatReply, NO_ALLOWANCE, NO_ANSWER } from '../../../agents/review/handlers/conversation/reply-text.ts';
import { formatProof } from '../../../agents/review/publishing/proof-text.ts';
import {
  formatLineComment,
  formatReviewSummary,
  formatReviewText,
  type SummaryFacts,
} from '../../../agents/review/publishing/summary.ts';
import type { IncompleteCause } from '../../../protocols/work/incomplete.ts';
import type { Proof } from '../../../protocols/work/proof.ts';
import { HEADS, knownRemark, OBSERVED, PROOF } from '../../fakes/reviews.ts';
import { assertPosts, redact } from './posts.ts';

const FACTS: SummaryFacts = {
  open: [],
  settled: [],
  head: HEADS[0],
  repositoryUrl: 'https://github.com/acme/app',
  redact,
  titles: new Map([['security-general', 'Security']]),
  gaps: [],
  hasComplete: true,
  omitted: 0,
};
const SERIOUS = knownRemark({ posted: 'on its line', isBlocking: true });
const MINOR = knownRemark({ id: 'bbbbbb', severity: 'low', title: 'Unused import', detail: 'Remove it.' });
const FIX = { fix: { endLine: 2, replacement: 'safe(a, b)\n' } };
const DISMISSED = { ...SERIOUS, dismissal: { how: 'override', by: 'ada', reason: 'The input is trusted.' } } as const;
const CAUSES: readonly IncompleteCause[] = [
  ...(['model', 'answer', 'budget', 'budget-size', 'size', 'diff', 'settings', 'no-model', 'failures'] as const),
  ...(['shared-size', 'quota', 'quota-size'] as const),
];

const summary = (facts: Partial<SummaryFacts>) => formatReviewSummary({ ...FACTS, ...facts });
const proof = (each: Proof, isTested = false) => formatProof(each, { isTested, hasEvidence: true }, FACTS);

test('posts / reviews', () => {
  const unread = { files: 1, of: 9, paths: ['src/big.ts'] };
  const text = formatIncompleteNotice({ state: 'partial', cause: 'size', unread }, redact);
  assertPosts('reviews', {
    'A finding on its line': formatLineComment(
      { ...SERIOUS, ...FIX, suggestion: { from: 2, to: 2, lines: ['safe(a, b)'] } },
      FACTS,
    ),
    'A fix that the forge cannot commit': formatLineComment({ ...SERIOUS, ...FIX }, FACTS),
    'The review that holds the findings': formatReviewText({ lines: [SERIOUS], blocking: [] }, redact),
    'Summary: open findings': summary({
      open: [SERIOUS, MINOR, knownRemark({ id: 'cccccc', isWish: true, title: 'An empty password' })],
      settled: [MINOR],
      advice: [
        { title: 'Rollout advice', head: HEADS[1], text: 'Migrate first.', needsNotice: true, isRelease: false },
      ],
      omitted: 2,
    }),
    'Summary: all fixed': summary({ settled: [SERIOUS] }),
    'Summary: dismissed': summary({ dismissed: [DISMISSED] }),
    'Summary: overridden': summary({ open: [SERIOUS], override: { by: 'ada', reason: 'hotfix' } }),
    'Summary: a bot resolved the thread': summary({ open: [{ ...SERIOUS, isResolvedByNobody: true }] }),
    'Summary: partly reviewed': summary({
      gaps: [{ title: 'Code review', text, isPartial: true, needsNotice: true }],
    }),
    'Summary: the newest commit is not reviewed': summary({ open: [MINOR], isUnreviewed: true }),
    'Why a review is missing': [
      ...CAUSES.map((cause) => formatIncompleteNotice({ state: 'not-done', cause }, redact)),
      formatIncompleteNotice({ state: 'not-done', cause: 'model', retryAt: 1 }, redact),
      formatIncompleteNotice({ state: 'not-done', cause: 'allowance' }, redact),
      formatIncompleteNotice({ state: 'not-done', cause: 'allowance', retryAt: 1 }, redact),
      formatCancelledNotice('ada', redact),
    ],
    'A request for changes is lifted': [
      formatLiftedRequest([{ ...SERIOUS, isSettled: true }], undefined, redact),
      formatLiftedRequest([DISMISSED], undefined, redact),
      formatLiftedRequest([SERIOUS], { by: 'ada' }, redact),
    ],
  });
});

test('posts / conversations', () => {
  const lesson = { id: 'c0ffee12', text: 'We trust this input.', paths: ['src/login.ts'] };
  assertPosts('conversations', {
    'An objection is accepted': formatReply('You are right.', { remark: 'withdrawn' }, redact),
    'An objection by somebody who may not approve': formatReply('You are right.', { remark: 'kept' }, redact),
    'The same, outside the thread': formatReply('You are right.', { remark: 'kept', finding: 'aaaaaa' }, redact),
    'An objection names no finding': formatReply('You are right.', { remark: 'unknown' }, redact),
    'A lesson is saved': formatReply('Understood.', { lesson: lesson as never }, redact),
    'A lesson is not saved': (['unquoted', 'full'] as const).map((each) => formatReply('', { lesson: each }, redact)),
    'No answer': [NO_ANSWER, NO_ALLOWANCE, ...Object.values(LIMIT_NOTICES)],
  });
});

test('posts / proofs', () => {
  const claims = [{ id: PROOF.remark, title: 'Compares with ==' }] as never;
  assertPosts('proofs', {
    'Below a finding: reproduced, with a tested suggestion': proof(PROOF, true),
    'Below a finding: reproduced, with another fix': proof(PROOF),
    'Below a finding: the base passes': proof({ ...PROOF, passedWith: { kind: 'base', sha: HEADS[2] } }),
    'Reply: reproduced': formatReport({ claims, proofs: [PROOF] }, redact),
    'Reply: the base behaves alike': formatReport({ claims, proofs: [OBSERVED] }, redact),
    'Reply: nothing was proved': formatReport({ claims, proofs: [], obstacle: 'the branch is in a fork' }, redact),
  });
});
