import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  judgeReview,
  pickWorst,
  type ReviewEvidence,
  toCheckBody,
  type Verdict,
} from '../../../../../agents/review/merge-check/verdict.ts';
import { describeCoverage, listReviewers } from '../../../../../agents/review/merge-check/verdict-text.ts';
import type { GeneralProgress } from '../../../../../agents/review/queries/general-review.ts';

const HEAD = '0123456789ab'.padEnd(40, 'c');
const LINE = '/mindmesh override 0123456789ab REASON';
const READ = { state: 'reviewed', read: 'model' } as const;
const skippedBy = (cause: string) => ({ state: 'skipped', reason: 'excluded', cause }) as const;
const holds = (setting?: string) => ({ exclusions: { is: 'holds', setting } }) as const;
const open = (...severities: ('low' | 'medium' | 'high' | 'critical')[]) => ({
  findings: { remarks: severities.map((severity) => ({ severity })) },
});

/** The head has the state of the first general. */
function judge(progress: readonly Partial<GeneralProgress>[], more: Partial<ReviewEvidence> = {}): Verdict {
  const common = { state: 'skipped', reason: undefined, since: 0, attempts: 1, canRetry: false } as const;
  const generals = progress.map((each, i) => ({ ...common, general: `general-${i}`, ...each }));
  const state = { ...common, ...generals[0], subject: 'acme/app#7', base: 'main', head: HEAD, generals };
  return judgeReview({ state, generals, ...open(), ...more });
}

function unrouted(reason: 'no-route' | 'not-requested'): Pick<ReviewEvidence, 'state'> {
  const where = { subject: 'acme/app#7', base: 'main', head: HEAD };
  return { state: { ...where, state: 'skipped', reason, since: 0, canRetry: false, generals: [] } };
}

const FIELD = { ...READ, end: { narrowed: { toField: true } } as GeneralProgress['end'] };
const OVERRIDE = { override: { by: 'ada', reason: 'hotfix' } };
const FAILED = { state: 'given-up', reason: 'dead' } as const;
const UNJUDGED = { state: 'pending', reason: 'incomplete', cause: 'fork-binary' } as const;
const ENDED = { exclusions: { is: 'ended', partial: [] } } as const;

const CASES: readonly (readonly [string, Verdict, `${Verdict['is']}${'' | ` ${Verdict['because']}`}`])[] = [
  ['a model read it', judge([READ]), 'passed read'],
  ['fixed rules read it', judge([{ ...READ, read: 'rules' }]), 'passed read'],
  ['one reviewer read it, and another saw no diff', judge([{ ...READ, read: 'nothing' }, READ]), 'passed read'],
  ['one reviewer read it, and another distrusts the author', judge([skippedBy('trust'), READ]), 'passed read'],
  ['a specialist read its field, and nobody the rest', judge([FIELD]), 'given-up'],
  ['a specialist read its field, and another reviewer everything', judge([FIELD, READ]), 'passed read'],
  ['no reviewer saw the diff', judge([{ ...READ, read: 'nothing' }]), 'given-up'],
  [
    'one reviewer saw no diff, and the other does not apply',
    judge([
      { ...READ, read: 'nothing' },
      { ...READ, read: 'nothing', passed: 'x' },
    ]),
    'given-up',
  ],
  ['no reviewer applies to the files', judge([{ ...READ, read: 'nothing', passed: 'x' }]), 'passed excluded'],
  ['every manifest excludes the author', judge([skippedBy('trust')]), 'passed excluded'],
  ['a low finding', judge([READ], open('low')), 'passed read'],
  ['a medium finding', judge([READ], open('low', 'medium')), 'medium read'],
  ['a high finding', judge([READ], open('medium', 'high')), 'serious'],
  ['a critical finding', judge([READ], open('critical')), 'serious'],
  ['a suggested test', judge([READ], { findings: { remarks: [{ severity: 'high', isWish: true }] } }), 'passed read'],
  [
    'an unchecked finding',
    judge([READ], { findings: { ...open('high').findings, areUnchecked: true } }),
    'provisional',
  ],
  ['a finding without a remark', judge([READ], { findings: { remarks: [], hasUnlisted: true } }), 'serious'],
  ['earlier findings are unreadable', judge([READ], { findings: { remarks: [], isUnreadable: true } }), 'given-up'],
  ['another general still works', judge([READ], { findings: { remarks: [], mayGrow: true } }), 'provisional'],
  ['the findings were not read', judge([READ], { findings: undefined }), 'pending'],
  ['a review is running', judge([{ state: 'pending', reason: 'running' }, READ], open('high')), 'pending'],
  ['a reviewer waits for the model', judge([{ state: 'pending', reason: 'unavailable' }, READ]), 'pending'],
  ['a fork has a binary file', judge([UNJUDGED]), 'given-up'],
  ['a reviewer failed', judge([FAILED, READ]), 'given-up'],
  ['a reviewer found it closed', judge([skippedBy('closed'), READ]), 'pending'],
  ['no review was requested', judge([], unrouted('not-requested')), 'pending'],
  ['no route', judge([], { ...unrouted('no-route'), ...holds() }), 'passed excluded'],
  ['no route, before the labels changed', judge([], { ...unrouted('no-route'), ...ENDED }), 'pending'],
  ...['enabled', 'branches', 'authors', 'labels', 'paths'].map(
    (key) =>
      [`reviews.${key}`, judge([skippedBy(`reviews.${key}`)], holds(`reviews.${key}`)), 'passed excluded'] as const,
  ),
  ...['drafts', 'pauseAfterCommits'].map(
    (key) =>
      [`reviews.${key}`, judge([skippedBy(`reviews.${key}`), READ], holds(`reviews.${key}`)), 'pending'] as const,
  ),
  ['a skip that nobody has confirmed', judge([skippedBy('reviews.labels')]), 'pending'],
  ['a skip that has ended', judge([skippedBy('reviews.labels')], ENDED), 'pending'],
  ['files that are no longer excluded', judge([READ], ENDED), 'pending'],
  ['unreadable settings', judge([READ], { exclusions: { is: 'unknown' } }), 'pending'],
  [
    'a skip with a serious finding',
    judge([skippedBy('reviews.labels')], { ...holds('reviews.labels'), ...open('high') }),
    'serious',
  ],
  ['an override of a serious finding', judge([READ], { ...open('critical'), ...OVERRIDE }), 'passed overridden'],
  ['an override of a failed review', judge([FAILED], OVERRIDE), 'passed overridden'],
  ['an override during the review', judge([{ state: 'pending', reason: 'running' }], OVERRIDE), 'passed overridden'],
];

for (const [name, verdict, expected] of CASES) {
  test(`verdict / ${name}: ${expected}`, () => {
    assert.equal([verdict.is, verdict.because].join(' ').trim(), expected);
    const { conclusion, unfinished, summary } = toCheckBody(verdict);
    const isGreen = conclusion !== 'failure' && unfinished === undefined;
    assert.equal(isGreen, verdict.because !== undefined, 'it passes exactly if it has a reason');
    assert.equal(summary.includes(LINE), !isGreen, 'it shows the line to copy exactly if it does not pass');
    assert.equal(conclusion === 'failure', ['serious', 'given-up'].includes(verdict.is));
  });
}

test('verdict / pull requests that share a commit get the worst result, in either order', () => {
  const worstFirst = ['serious', 'provisional', 'given-up', 'pending', 'medium', 'passed'] as const;
  const of = (is: Verdict['is']): Verdict => ({ is, title: is, advice: '', details: '' });
  for (const [i, worse] of worstFirst.entries()) {
    for (const better of worstFirst.slice(i + 1)) {
      for (const [a, b] of [
        [1, 2],
        [2, 1],
      ] as const) {
        const [pull, verdict] =
          pickWorst(
            new Map([
              [b, of(better)],
              [a, of(worse)],
            ]),
          ) ?? [];
        assert.deepEqual([pull, verdict?.is, verdict?.title], [a, worse, `#${a}: ${worse}`]);
        assert.ok(verdict?.details.endsWith(`#${b}: ${better}`));
      }
    }
  }
});

test('verdict / names who dismissed each serious finding, also in the title', () => {
  const dismissed = [
    { id: 'aaaaaa', severity: 'high', by: 'ada', how: 'override' },
    { id: 'bbbbbb', severity: 'critical', by: 'bob', how: 'resolved' },
    { id: 'cccccc', severity: 'low', by: 'eve', how: 'withdrawn' },
  ] as const;
  const { title, summary } = toCheckBody(judge([READ], { findings: { remarks: [], dismissed } }));
  assert.equal(title, 'Reviewed: no open findings; 2 serious findings dismissed by ada, bob');
  assert.match(
    summary,
    /F-aaaaaa: dismissed by ada with an override\n- F-bbbbbb: dismissed by bob with a resolved thread\n\n/,
  );
});

test('verdict / names who overrode, cancelled or paused, and neutralises the reason', () => {
  const overridden = toCheckBody(judge([READ], { override: { by: 'ada', reason: '<img src=x> for @all' } }));
  assert.equal(overridden.title, 'Overridden by ada: <img src=x> for @all');
  assert.doesNotMatch(overridden.summary, /<img| @all/);
  assert.equal(judge([{ ...FAILED, cause: 'cancelled', by: 'bob' }]).title, 'Review failed: cancelled by bob');
  const paused = judge([{ state: 'pending', reason: 'queued', cause: 'paused', by: 'eve' }]);
  assert.equal(paused.title, 'Review pending: paused by eve');
});

test('verdict / says who read the change, and counts the other files', () => {
  const end = { otherFiles: { excluded: 2, skipped: 1, of: 4 } } as GeneralProgress['end'];
  assert.equal(judge([{ ...READ, end }]).title, 'Reviewed: no open findings; 3 of 4 files not read');
  const vendored = judge([
    { ...READ, end: { otherFiles: { excluded: 0, skipped: 1, of: 1 } } as GeneralProgress['end'] },
  ]);
  assert.deepEqual([vendored.because, vendored.title.split(',')[0]], ['excluded', 'Skipped: nothing was read']);
  assert.match(
    judge([{ ...READ, end }]).advice,
    /model read .* 2 files excluded .* 1 generated, vendored or binary file\./,
  );
  assert.match(judge([{ ...READ, read: 'rules' }]).title, /^Checked by fixed rules only/);
  assert.match(judge([{ ...READ, read: 'rules' }, READ]).title, /^Reviewed/);
});

test('verdict / claims that a model read the change only if a record says so', () => {
  const assumed = { ...READ, isAssumed: true } as const;
  assert.match(judge([assumed]).advice, /did not record whether a model read/);
  assert.match(judge([assumed, READ]).advice, /A model read every line/);
  const byService = { ...READ, end: { isByService: true } as GeneralProgress['end'] };
  assert.match(judge([byService]).advice, /^A service got/);
  assert.match(judge([byService, READ]).advice, /^A model read/);
});

test('verdict / a person’s queued request replaces an earlier skip in the list of reviewers', () => {
  const general = 'security-general';
  const skipped = { general, state: 'reviewed', passed: 'no signal', since: 0, attempts: 1, canRetry: false } as const;
  assert.equal(
    listReviewers([skipped], [], [general]),
    '- Security: requested by a person, and queued until this reviewer is available',
  );
});

const stampOf = (version: number) => ({ id: `set-${version}`, version, by: 'alice', at: 0 });
const decided = (more: object = {}): Partial<ReviewEvidence> => ({
  commit: {
    at: 0,
    requests: {},
    isForAll: true,
    definedReview: { at: 0, reviewers: [], omitted: [], restricted: [], definitions: stampOf(3), ...more },
  },
});
const CODE = { ...READ, general: 'code-review-general' };
const OWN = { ...READ, general: 'style', defined: { general: 'style', isApplied: true } } as const;
const SCOPED = { ...READ, general: 'billing', defined: { general: 'billing', hasPaths: true } } as const;

const INFLUENCES: readonly (readonly [string, Verdict, RegExp | undefined])[] = [
  ['changes nothing', judge([CODE], decided()), undefined],
  ['adds a reviewer', judge([CODE, { ...OWN, definitions: stampOf(3) }], decided()), undefined],
  ['omits a reviewer that read all the same', judge([CODE], decided({ omitted: [CODE.general] })), undefined],
  ['omits a reviewer', judge([CODE], decided({ omitted: ['security-general'] })), /not routed to Security/],
  ['chooses a model', judge([CODE], decided({ restricted: [CODE.general] })), /model or the clusters of Code review/],
  [
    'removed an unfinished reviewer',
    judge([CODE], { ...decided(), withdrawn: ['style'] }),
    /no longer waits for style/,
  ],
  ['extends the reader', judge([{ ...CODE, definitions: stampOf(3) }]), /instructions to the reviewer Code review/],
  ['has the only reader', judge([OWN, SCOPED], decided()), /own reviewer style/],
  [
    'has the only reviewer, which skips',
    judge([{ ...OWN, ...skippedBy('trust'), read: undefined }], decided()),
    /style/,
  ],
];

for (const [name, { is, title, advice }, expected] of INFLUENCES) {
  test(`verdict / a pass ${expected ? 'names' : 'does not name'} an applied set that ${name}`, () => {
    assert.equal(is, 'passed');
    assert.equal(title.endsWith('; changed by definitions version 3, applied by alice'), expected !== undefined);
    if (expected !== undefined) assert.match(advice, expected);
  });
}

test('verdict / a Markdown reviewer with paths is no evidence for other files', () => {
  assert.partialDeepStrictEqual(judge([SCOPED]), { because: 'excluded', title: 'Reviewed only the paths of billing' });
  assert.equal(judge([SCOPED, { ...READ, read: 'nothing' }]).is, 'given-up');
  assert.match(judge([SCOPED, { ...READ, read: 'rules' }]).title, /^Checked by fixed rules only/);
});

test('verdict / names the version of an applied general that read the change, and of no other', () => {
  const { title, advice } = judge([CODE, { ...OWN, definitions: stampOf(2) }], decided());
  assert.equal(title, 'Reviewed: no open findings; definitions version 2 by alice');
  assert.match(advice, /The reviewer style used definitions version 2, applied by alice/);
  assert.equal(judge([CODE], decided()).title, 'Reviewed: no open findings');
});

test('verdict / a lock file that only the general for it has read counts as read', () => {
  const skipping = (skipped: number) => ({ otherFiles: { excluded: 0, skipped, of: 1 } }) as GeneralProgress['end'];
  const { title } = judge([
    { ...READ, end: skipping(1) },
    { ...SCOPED, end: skipping(0) },
  ]);
  assert.equal(title, 'Reviewed: no open findings');
});

test('verdict / a stored review that skipped translations says so', () => {
  const reader = { ...READ, end: { narrowed: { toLocale: true } } } as GeneralProgress;
  assert.equal(describeCoverage([reader], [reader]).unread, '; some translations not read');
});

test('verdict / names the files of a fork that fixed rules passed (W12)', () => {
  const ofFork = ['yarn.lock', 'docs/page.png'];
  const judgeFork = (of: number) =>
    judge([{ ...READ, end: { otherFiles: { excluded: 1, skipped: 4, of, ofFork } } as GeneralProgress['end'] }]);
  assert.equal(judgeFork(5).title, 'Passed by fixed rules: no file needs a model');
  assert.equal(judgeFork(6).title, 'Reviewed: no open findings; 5 of 6 files passed by fixed rules');
  for (const total of [5, 6]) assert.match(judgeFork(total).advice, /: `yarn\.lock`, `docs\/page\.png`, and 3 more\./);
});

test('verdict / files for a maintainer are not called a failed review', () => {
  const { title, summary } = toCheckBody(judge([UNJUDGED]));
  assert.match(title, /^Partly reviewed: a maintainer must check the named files, and then override/);
  assert.match(summary, /override 0123456789ab REASON.*partly reviewed, because a change from a fork has binary/s);
});

test('verdict / a reviewer that had no file to read has not reviewed the commit', () => {
  const list = (otherFiles: object) => judge([{ ...READ, end: { otherFiles } as GeneralProgress['end'] }]).details;
  assert.match(list({ excluded: 0, skipped: 1, of: 1, ofFork: ['page.png'] }), /: had no file to read$/);
  assert.match(list({ excluded: 1, skipped: 1, of: 2 }), /: had no file to read$/);
  assert.match(list({ excluded: 1, skipped: 1, of: 3 }), /: reviewed this commit$/);
});
