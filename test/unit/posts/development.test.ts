import { test } from 'node:test';
import { formatFailure } from '../../../agents/develop/developer/failure-notifier.ts';
import {
  describeDecline,
  describeEmptyChange,
  describeStop,
  formatGiveUp,
} from '../../../agents/develop/developer/give-up.ts';
import {
  describeAnswer,
  describeDraft,
  TESTING,
  WRITING,
  withAttempt,
} from '../../../agents/develop/developer/progress.ts';
import { formatPullDescription } from '../../../agents/develop/developer/publish.ts';
import { createDeveloperState, type DeveloperState } from '../../../agents/develop/developer/state.ts';
import { FIX_REFUSALS, STOPS } from '../../../agents/develop/developer/texts.ts';
import {
  formatQuestionsComment,
  formatReadyComment,
  type ReadyIssue,
} from '../../../agents/develop/product-owner/comments.ts';
import { BUILD_AGAIN, formatUnplanned } from '../../../agents/develop/product-owner/split/part.ts';
import { formatProgress, type PartState } from '../../../agents/develop/product-owner/split/progress.ts';
import type { TestReport } from '../../../agents/repository/testing/report.ts';
import { formatTestResults } from '../../../agents/repository/testing/summary.ts';
import { issueEvent } from '../../fakes/events.ts';
import { replyEvent } from '../../fakes/replies.ts';
import { assertPosts, redact, signedBy } from './posts.ts';

const CODE = 'c0dec0dec0de';
const OWNER = signedBy('Product owner');
const MODEL = { engine: 'model' } as const;
const PASSED: TestReport = { end: 'passed', counts: { passed: 12, failed: 0, skipped: 0 } };
const FAILED: TestReport = { end: 'failed', counts: { passed: 11, failed: 1, skipped: 0 }, failing: ['rounds down'] };
const CHANGE = { files: [], tests: [], remove: [], rest: [], confidence: 1 };
const STATE: DeveloperState = {
  ...createDeveloperState({ number: 9, title: 'Discounts', body: '', textHash: CODE }, 'main'),
  model: 'gpt-5',
  changes: [{ ...CHANGE, commitMessage: 'Add discounts', notes: 'Takes a tenth off each total.' }],
};

function ready(more: Partial<ReadyIssue> = {}) {
  const issue = { description: 'Take a tenth off each total.', textHash: CODE, isApprovalWanted: true };
  return formatReadyComment({ ...issue, ...more }, MODEL, OWNER);
}

function progress(states: readonly PartState[], halt?: 'closed' | 'denied') {
  return formatProgress({ parts: states.map((state, i) => ({ number: 10 + i, state })), halt, code: CODE });
}

const runOf = (after: TestReport, before = PASSED) => ({ folder: '', command: 'npm test', before, after });

test('posts / product owner', () => {
  const parts = ['Store discounts', 'Show discounts'].map((title) => ({ title, text: 'As the issue says.' }));
  assertPosts('product-owner', {
    Questions: formatQuestionsComment(['Which totals get the discount?'], MODEL, OWNER),
    'Questions without a model': formatQuestionsComment(['What did you expect?'], { engine: 'offline-rules' }, OWNER),
    Ready: ready(),
    'Ready, and no approval is required': ready({ isApprovalWanted: false }),
    'Its pull request was closed': ready({ closedPull: 10 }),
    'Too long': ready({ textHash: '' }),
    'A plan': ready({ proposal: { plan: { proposedAt: 1, parts } } }),
    'Too large for a plan': ready({ proposal: { isOversized: true } }),
    'A plan in progress': progress(['done', 'planned', 'planned', 'edited', 'discarded', 'gone']),
    'A plan is done': progress(['done', 'done']),
    'A plan is denied': progress(['done', 'planned'], 'denied'),
    'A plan’s issue is closed': progress(['done', 'planned'], 'closed'),
    'On a part': [formatUnplanned(CODE), BUILD_AGAIN],
  });
});

test('posts / developer', () => {
  const obstacles = [
    describeDecline({ kind: 'question', text: '' }),
    describeDecline({ kind: 'not-here', text: '' }),
    describeEmptyChange(STATE),
    describeStop({ reason: 'the budget is used up', cause: 'size' }),
  ];
  const reports: TestReport[] = [
    ...(['none', 'broken', 'late', 'over', 'uncounted', 'contradictory', 'left'] as const).map((end) => ({ end })),
    { end: 'missing', detail: 'pytest' },
    { ...PASSED, end: 'redefined', detail: 'package.json' },
  ];
  assertPosts('developer', {
    Progress: [withAttempt(WRITING, 1), withAttempt(TESTING, 2), describeDraft(10), describeAnswer(10), STOPS.below],
    'A pull request': formatPullDescription({ ...STATE, tests: [runOf(PASSED)], added: ['decimal.js'] }, redact),
    'A pull request that nobody approved, with work left for a person': formatPullDescription(
      {
        ...STATE,
        waivedBy: 'prod-1',
        ruleFiles: [],
        issue: { ...STATE.issue, body: 'Do A.\n\n### To do by hand\n\nDo B.' },
        refused: ['.github/workflows/ci.yml'],
      },
      redact,
    ),
    'Tests failed before too': formatTestResults([runOf(FAILED, FAILED)], [], redact),
    'Tests fail with the change': formatTestResults([runOf(FAILED)], [], redact, true),
    'Tests did not run': formatTestResults(
      reports.map((each) => runOf(each)),
      ['left-pad'],
      redact,
    ),
    'It gives up on an issue': obstacles.map((each) => formatGiveUp(each, 'issue')),
    'It gives up on a review, after "No changes were made:"': obstacles.map((each) => formatGiveUp(each, 'review')),
    'It does not start': [STOPS.edited, STOPS.noBranch('develop'), STOPS.unapproved('acme/app#9'), STOPS.rounds],
    'It does not repair': [STOPS.repairs, STOPS.unapprovedRepair].map((format) => format('the failed check `lint`')),
    'It refuses a fix': Object.values(FIX_REFUSALS),
    'It failed': [
      formatFailure(issueEvent(), 'model-unavailable'),
      formatFailure(replyEvent('Rename it.')),
      formatFailure(replyEvent('/mindmesh prove')),
      STOPS.cancelled,
    ],
  });
});
