import { test } from 'node:test';
import { buildSettingsCheck } from '../../../agents/context/settings/settings-check.ts';
import { OUTAGE_VERDICT } from '../../../agents/review/merge-check/outage-checks.ts';
import {
  describePause,
  judgeReview,
  MERGED_EARLY,
  type ReviewEvidence,
  toCheckBody,
} from '../../../agents/review/merge-check/verdict.ts';
import { ADVICE } from '../../../agents/review/merge-check/verdict-text.ts';
import type { GeneralProgress } from '../../../agents/review/queries/general-review.ts';
import { buildCheckBody } from '../../../agents/runtime/outputs/check.ts';
import { readRepositorySettings } from '../../../protocols/repositories/read-repository-settings.ts';
import type { Analysis } from '../../../roles/general/workflow/analysis.ts';
import { meshEvent } from '../../fakes/events.ts';
import { FAULT, HEADS } from '../../fakes/reviews.ts';
import { answered, assertPosts, redact } from './posts.ts';

const READ = { state: 'reviewed', read: 'model' } as const;
const STAMP = { id: 'a', version: 3, by: 'ada', at: 0 };

/** The check `mindmesh`, for a pull request with one reviewer. */
function check(progress: Partial<GeneralProgress>, more: Partial<ReviewEvidence> = {}) {
  const common = { state: 'pending', since: 0, attempts: 1, canRetry: false } as const;
  const general = { ...common, general: 'code-review-general', ...progress };
  const state = { ...general, subject: 'acme/app#7', base: 'main', head: HEADS[0], generals: [general] };
  return toCheckBody(judgeReview({ state, generals: [general], findings: { remarks: [] }, ...more }));
}

function excluded(setting: string) {
  return check({ state: 'skipped', reason: 'excluded', cause: setting }, { exclusions: { is: 'holds', setting } });
}

function settings(text: string) {
  const file = { path: '.mindmesh.yaml', read: readRepositorySettings(text) };
  return buildSettingsCheck(file, meshEvent(), HEADS[0], redact);
}

const ownCheck = (analysis: Analysis) => buildCheckBody(analysis, { name: 'licences', redact, isPullRequest: true });

test('posts / checks', () => {
  assertPosts('checks', {
    'In progress': check({ reason: 'running' }),
    Passed: check(READ),
    'Passed without a model': check({ ...READ, read: 'rules' }),
    'Passed with applied instructions': check({ ...READ, definitions: STAMP }),
    'Passed without a requested specialist': check(READ, { unavailable: ['security-general'] }),
    'A minor finding': check(READ, { findings: { remarks: [{ severity: 'medium' }] } }),
    'A serious finding': check(READ, { findings: { remarks: [{ severity: 'high' }] } }),
    'The change breaks the settings': check(READ, { brokenSettings: '.mindmesh.yaml' }),
    Overridden: check(READ, { override: { by: 'ada', reason: 'hotfix' } }),
    'Merged early': toCheckBody(MERGED_EARLY),
    'Excluded by the settings': excluded('reviews.labels'),
    'Excluded for its author': check({ state: 'skipped', reason: 'excluded', cause: 'trust' }),
    'Excluded by the routes': check({ state: 'skipped', reason: 'no-route' }),
    'A draft': excluded('reviews.drafts'),
    'The repository is paused': toCheckBody(describePause(STAMP)),
    'Paused by a person': check({ reason: 'running', cause: 'paused', by: 'ada' }),
    'The model is down': check({ reason: 'retry', cause: 'model' }),
    'The reviewer is offline': check({ reason: 'running', cause: 'offline' }),
    'Every reviewer is offline': toCheckBody(OUTAGE_VERDICT),
    'No reviewer is equipped': check({ reason: 'no-node', cause: 'unequipped' }),
    'The settings cannot be read': check(READ, { exclusions: { is: 'unknown' } }),
    'The review failed': check({ state: 'given-up', reason: 'dead' }),
    'The review was lost': check({ state: 'given-up', reason: 'lost' }),
    'Only fixed rules ran': check({ state: 'given-up', reason: 'incomplete', cause: 'rules' }),
    'No reviewer saw the diff': check({ ...READ, read: 'nothing' }),
    'Earlier findings cannot be read': check(READ, { findings: { remarks: [], isUnreadable: true } }),
    'A team’s own reviewer did not run': [ADVICE.unoffered(['billing']), ADVICE.missed(STAMP)],
    'Valid settings': settings('reviews:\n  drafts: true\n'),
    'Settings that review once': settings('reviews:\n  once: true\n'),
    'Invalid settings': settings('reviews:\n  draft: true\n'),
    'A reviewer’s own check: no findings': ownCheck(answered('Fine.')),
    'A reviewer’s own check: a finding': ownCheck(answered('The login is unsafe.', { findings: [FAULT] })),
    'A reviewer’s own check: not done': ownCheck({
      ...answered(''),
      incomplete: { state: 'not-done', cause: 'answer' },
    }),
  });
});
