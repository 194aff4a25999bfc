import { test } from 'node:test';
import {
  buildAlertLists,
  buildAlertNotice,
  buildEndNotice,
  buildLimitNotice,
  type InvestigationState,
} from '../../../operator/notices/messages/alert-notice.ts';
import { buildCampaignNotice } from '../../../operator/notices/messages/campaign-notice.ts';
import { withDetails } from '../../../operator/notices/messages/details.ts';
import { buildNotice } from '../../../operator/notices/messages/event-notice.ts';
import { buildHealthNotice } from '../../../operator/notices/messages/health-notice.ts';
import { buildResultNotice } from '../../../operator/notices/messages/result-notice.ts';
import {
  buildApprovalNotice,
  buildDeadLetterNotice,
  buildQuestionsNotice,
  buildUnansweredNotice,
} from '../../../operator/notices/messages/waiting-notice.ts';
import type { CampaignRow } from '../../../protocols/api/campaign.ts';
import { CAMPAIGN_SKIPS } from '../../../protocols/display/campaign-rules.ts';
import type { PostedProblem } from '../../../protocols/effects/posted-problem.ts';
import { formatCause } from '../../../protocols/work/incomplete.ts';
import { issueEvent, pullRequestEvent } from '../../fakes/events.ts';
import { FAULT } from '../../fakes/reviews.ts';
import { ALERT, answered, assertPosts } from './posts.ts';

const PULL = pullRequestEvent({}, { kind: 'pr_created' });
const COST = { tokens: 9_000, nanoUsd: 40_000_000, isUnpriced: false };
const SUSPECT = { repository: 'acme/app', number: 7, sha: 'a', title: 'Cache prices', author: 'ada', path: 'a.ts' };
const DIAGNOSIS = {
  ...answered('The new cache returns no prices.', { recommendations: ['Run kubectl rollout undo deploy/shop.'] }),
  general: 'deployment-general',
  change: { verdict: 'suspect', suspect: SUSPECT },
} as const;

function alertOf(investigation: InvestigationState = {}, end?: 'resolved' | 'gone') {
  const name = 'HighErrorRate';
  const shown = { identity: name, name, caption: `${name} service=shop`, severityWord: 'critical' };
  return {
    ...shown,
    labels: { alertname: name },
    severity: 'high',
    investigation,
    end: end && { state: end },
  } as const;
}

function firing(...investigations: InvestigationState[]) {
  return buildAlertNotice('firing', { alerts: investigations.map((each) => alertOf(each)), event: ALERT });
}

function table(rows: readonly (Pick<CampaignRow, 'state'> & Partial<CampaignRow>)[]) {
  return buildCampaignNotice('campaign:1', {
    general: 'node-upgrade',
    title: 'Node upgrade',
    state: 'waiting-for-approval',
    rows: rows.map((row, i) => ({ repository: `acme/app-${i}`, isNew: true, cost: COST, ...row })),
    cost: COST,
    approvalCode: 'c0de',
  });
}

function health(state: PostedProblem['state'], reminders = 0, id = 'disk/prod-1') {
  const concern = { level: 'error', about: 'disk', problem: 'the disk is full', fix: 'Free some space.' } as const;
  const posted = { id, state, summary: concern.problem, reminders } as PostedProblem;
  return buildHealthNotice(posted, [{ ...concern, nodes: ['prod-1'] }]);
}

test('posts / chat', () => {
  const url = 'https://github.com/acme/app/issues/9';
  const digest = { ...answered('Three issues were closed.', { findings: [FAULT] }), chat: { title: 'Digest' } };
  const causes = ['elsewhere', 'uncovered', 'no-tools', 'text-only', 'declined', 'cancelled'];
  assertPosts('chat', {
    'An event': buildNotice(PULL),
    'An answer': withDetails(buildResultNotice(PULL, digest), PULL.id, undefined),
    'An answer, with a dashboard': withDetails(buildResultNotice(PULL, digest), PULL.id, 'https://mesh.example'),
    'An answer without a model': buildResultNotice(PULL, { ...digest, engine: 'offline-rules' }),
    'No answer yet': buildUnansweredNotice(PULL, ['security-general'], 10),
    'Work failed': buildDeadLetterNotice(PULL, 'security-general', 'the deadline passed'),
    'An approval is required': buildApprovalNotice(issueEvent(), 'development of issue #9', true),
    'Answers are needed': buildQuestionsNotice(issueEvent(), ['Which totals get the discount?']),
    'The table of an automation': table([
      { state: 'waiting-for-approval', url, detail: 'Uses Node 22.' },
      { state: 'issue', url, needsPerson: true },
      { state: 'draft', url, isUntested: true },
      { state: 'nothing-to-do', detail: 'Uses Node 24.' },
      ...Object.values(CAMPAIGN_SKIPS).map((detail) => ({ state: 'skipped', detail }) as const),
    ]),
    'An alert fires': firing({ pending: 'scheduled for 10:05 UTC, to include further alerts' }),
    'An alert has a diagnosis': firing({ result: DIAGNOSIS }),
    'The diagnosis in its thread': buildResultNotice(ALERT, DIAGNOSIS),
    'Why an answer is partial': causes.map((cause) => formatCause({ cause })),
    'Several alerts': firing({ result: DIAGNOSIS }, { skipped: { reason: 'no model answered', eventId: ALERT.id } }),
    'The list of alerts': buildAlertLists([alertOf(), alertOf({}, 'resolved')])[0],
    'Too many alerts': buildLimitNotice(alertOf(), ALERT.id, { limit: 20 }),
    'An alert is resolved': buildEndNotice([alertOf({}, 'resolved')]),
    'An alert is no longer reported': buildEndNotice([alertOf({}, 'gone')]),
    'Health: a problem': health('error'),
    'Health: a reminder': health('error', 1),
    'Health: it has ended': health('closed'),
  });
});
