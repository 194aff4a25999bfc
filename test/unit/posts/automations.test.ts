import { test } from 'node:test';
import { OBSOLETE_NOTE } from '../../../agents/automate/proposals/obsolete.ts';
import { formatIssueBody } from '../../../agents/automate/proposals/text.ts';
import { formatComment } from '../../../agents/context/markdown/result-comment.ts';
import { formatProgress, formatUpdatedComment } from '../../../agents/develop/ci/comment.ts';
import { formatFollowUp } from '../../../agents/develop/product-owner/follow-proposal.ts';
import { formatIssue } from '../../../agents/investigate/issue-text.ts';
import { formatExplanation } from '../../../agents/runtime/outputs/explanation.ts';
import { formatDeploymentNotice } from '../../../agents/runtime/outputs/release/deployment-notice.ts';
import { formatRevert } from '../../../agents/runtime/outputs/release/revert-change.ts';
import type { Analysis } from '../../../roles/general/workflow/analysis.ts';
import { issueEvent } from '../../fakes/events.ts';
import { FAULT, HEADS } from '../../fakes/reviews.ts';
import { ALERT, answered, assertPosts, redact, signedBy } from './posts.ts';

const UPGRADE = { title: 'Upgrade to Node 24', text: 'Set `engines.node` to `24` in `package.json`.' };
const MANUAL = 'Add `24.x` to the matrix in `.github/workflows/ci.yml`.';
const FOOTER = { general: 'node-upgrade' };
const BUILD = { code: 'c0dec0dec0de', branch: 'develop', after: [] };

test('posts / automations', () => {
  const answer = answered('This is a bug in the login.', { findings: [FAULT], recommendations: ['Add a test.'] });
  assertPosts('automations', {
    'A proposal': formatIssueBody(UPGRADE, { ...FOOTER, build: BUILD }),
    'A proposal with work for a person': formatIssueBody(
      { ...UPGRADE, manual: MANUAL },
      { ...FOOTER, build: { ...BUILD, after: [8] } },
    ),
    'A proposal with only work for a person': formatIssueBody({ ...UPGRADE, text: '', manual: MANUAL }, FOOTER),
    'An incomplete report that an issue started': formatIssueBody(
      { title: 'Digest', text: 'Three issues were closed.' },
      { general: 'digest', origin: issueEvent(), isPartial: true },
    ),
    'A proposal was edited': formatFollowUp(BUILD.code),
    'A proposal’s pull request was closed': formatFollowUp(BUILD.code, 10),
    'A proposal is obsolete': `${OBSOLETE_NOTE} Node 24 is in use.`,
    'An answer': formatComment(answer, signedBy('Triage')),
    'An answer without a model': formatComment({ ...answer, engine: 'offline-rules' }, signedBy('Triage')),
    'An incomplete answer': formatComment(
      { ...answered('No duplicate was found.'), incomplete: { state: 'partial', cause: 'unchecked' } },
      signedBy('Triage'),
    ),
  });
});

test('posts / CI, deployments and alerts', () => {
  const explanation = formatExplanation(answered('The test of the total expects the old price.'), redact);
  const ci = (passing: string[], failing: string[], others: string[]) => {
    const isFixed = failing.length === 0;
    const news = formatProgress({ head: HEADS[1], passing, failing, others, isFixed }, HEADS[0], redact);
    return formatUpdatedComment({ heading: '### CI', commit: HEADS[0] } as never, news, explanation, isFixed);
  };
  const deployment = { environment: 'production', sha: HEADS[0], ref: 'main', url: 'https://ci.example/7' } as never;
  const deployed = (state: string) => formatDeploymentNotice({ ...Object(deployment), state }, redact);
  const about = { reason: '1111111 failed its health check in production.', warnings: [], isPrivate: true };
  const revert = formatRevert({ name: '#7', title: 'Cache prices' }, about, redact);
  const issue = (analysis: Analysis) => {
    const step = { task: { event: ALERT }, toolContext: { redact }, parts: { self: { cluster: 'prod' } } };
    const { title, text } = formatIssue(analysis, 'acme/app', step as never);
    return `**${title}**\n\n${text}`;
  };
  const diagnosis = answered('The new cache returns no prices.', { recommendations: ['Roll back.'] });
  assertPosts('operations', {
    'CI still fails': ci(['lint'], ['unit'], ['e2e']),
    'CI passes again': ci(['unit'], [], []),
    Deployments: [deployed('success'), deployed('failure')],
    'A revert': `**${revert.title}**\n\n${revert.text}`,
    'The issue of an alert': issue(diagnosis),
    'The same, partial, with code of another repository': issue({
      ...diagnosis,
      incomplete: { state: 'partial', cause: 'text-only' },
      codeFrom: ['acme/prices'],
    }),
  });
});
