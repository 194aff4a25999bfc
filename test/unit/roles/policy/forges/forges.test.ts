import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { MeshEvent } from '../../../../../protocols/events/event.ts';
import { buildEventId } from '../../../../../protocols/ids.ts';
import * as forges from '../../../../../roles/policy/forges/forges.ts';

const PULL_ACTIONS = ['opened', 'reopened', 'ready_for_review', 'synchronize', 'edited', 'closed'];
const PULL_TYPES = PULL_ACTIONS.map((action) => `pull_request.${action}`);
const TYPES = [
  ...PULL_TYPES,
  'pull_request_review.submitted',
  'pull_request_review_thread.resolved',
  'push',
  'check_suite.requested',
  'check_suite.completed',
  'check_run.completed',
  'status',
  'issues.opened',
  'issues.milestoned',
  'issues.demilestoned',
  'issue_comment.created',
  'repository.renamed',
  'repository.transferred',
  'repository.archived',
  'deployment.created',
  'deployment_status.created',
  'deployment_review.requested',
  'release.published',
];

const CASES: readonly [predicate: (event: Pick<MeshEvent, 'type'>) => boolean, types: readonly string[]][] = [
  [forges.isPullRequestChange, PULL_TYPES],
  [forges.isPullRequestProposed, ['pull_request.opened', 'pull_request.reopened']],
  [forges.isPullRequestResumed, ['pull_request.reopened', 'pull_request.ready_for_review']],
  [forges.isNewHead, ['pull_request.synchronize']],
  [forges.isPush, ['push']],
  [forges.mayFinishChecks, ['check_suite.completed', 'status']],
  [forges.isThreadChange, ['pull_request_review_thread.resolved']],
  [forges.isIssueOnly, ['issues.opened']],
  [forges.isRepositoryRenamed, ['repository.renamed', 'repository.transferred']],
  [forges.requiresWriteAccess, ['push', 'deployment.created', 'deployment_status.created', 'release.published']],
];
for (const [predicate, types] of CASES) {
  test(`policy / forges / ${predicate.name} holds for its types of GitHub, and for no other sender’s`, () => {
    const matching = (prefix: string) => TYPES.filter((type) => predicate({ type: prefix + type }));
    assert.deepEqual(matching('com.github.'), types);
    assert.deepEqual([...matching('com.gitlens.'), ...matching('')], []);
  });
}

test('policy / forges / checks are finished with their suite, or with a final status', () => {
  const isFinished = (type: string, status: 'in_progress' | 'completed') => {
    const check = { name: 'build', status, headSha: 'a'.repeat(40), url: '' };
    return forges.areChecksFinished({ type: `com.github.${type}`, data: { check } });
  };
  assert.equal(isFinished('check_suite.completed', 'completed'), true);
  assert.equal(isFinished('status', 'completed'), true);
  assert.equal(isFinished('status', 'in_progress'), false);
  assert.equal(isFinished('check_run.completed', 'completed'), false);
});

test('policy / forges / only an edit that names the old base is a new base', () => {
  const data = { facts: { oldBase: 'main' } };
  assert.equal(forges.isNewBase({ type: 'com.github.pull_request.edited', data }), true);
  assert.equal(forges.isNewBase({ type: 'com.github.pull_request.edited', data: {} }), false);
  assert.equal(forges.isNewBase({ type: 'com.github.pull_request.closed', data }), false);
});

test('policy / forges / the source in the id tells whether a forge delivered an event', () => {
  const sources = ['github', 'github-mirror', 'gitlens', 'api'];
  assert.deepEqual(
    sources.filter((source) => forges.isFromForge({ id: buildEventId(source, '1') })),
    ['github'],
  );
});

test('policy / forges / events of other senders keep their type, and are opened like the default forge’s', () => {
  assert.equal(forges.shortTypeOf({ type: 'com.github.member.added' }), 'member.added');
  assert.equal(forges.shortTypeOf({ type: 'com.gitlens.pr_created' }), 'com.gitlens.pr_created');
  assert.equal(forges.openedTypeOf({ type: 'com.gitlens.pr_created' }), 'com.github.pull_request.opened');
});

test('policy / forges / routes get a single glob as text, and several as a list', () => {
  assert.equal(forges.listRouteTypes('singleChecks'), 'com.github.check_run.*');
  assert.deepEqual(forges.listRouteTypes('pipelines'), [
    'com.github.check_suite.*',
    'com.github.status',
    'com.gitea.status',
  ]);
});

test('policy / forges / a table names only types of its own forge', () => {
  for (const { typePrefix, openedType, routes } of forges.FORGES) {
    for (const type of [openedType, ...Object.values(routes).flat()]) assert.ok(type.startsWith(typePrefix), type);
  }
});
