import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { JsonObject } from '../../../../../lib/json.ts';
import { deriveSubject } from '../../../../../roles/aggregator/github/subject.ts';

const SOURCE = 'https://github.com/acme/shop';
const home = { id: 1, default_branch: 'main' };
const pull = (number: number, repository: number) => ({ number, base: { repo: { id: repository } } });
const check = (fields: JsonObject) => ({ repository: home, check_run: fields });

const CASES: { id: string; event: string; payload: JsonObject; subject: string }[] = [
  { id: 'a pull request', event: 'pull_request', payload: { pull_request: { number: 7 } }, subject: 'acme/shop#7' },
  { id: 'an issue', event: 'issues', payload: { issue: { number: 8 } }, subject: 'acme/shop#8' },
  { id: 'a discussion', event: 'discussion', payload: { discussion: { number: 9 } }, subject: 'acme/shop#9' },
  {
    id: 'a comment on a pull request',
    event: 'issue_comment',
    payload: { issue: { number: 7, pull_request: {} }, comment: {} },
    subject: 'acme/shop#7',
  },
  {
    id: 'a check run of a pull request',
    event: 'check_run',
    payload: check({ pull_requests: [pull(7, 1)], check_suite: { head_branch: 'feature' } }),
    subject: 'acme/shop#7',
  },
  {
    id: 'a check run whose pull request only the suite names',
    event: 'check_run',
    payload: check({ pull_requests: [], check_suite: { head_branch: 'feature', pull_requests: [pull(7, 1)] } }),
    subject: 'acme/shop#7',
  },
  {
    id: 'a check of a pull request within a fork',
    event: 'check_run',
    payload: check({ pull_requests: [pull(3, 99)], check_suite: { head_branch: 'main', head_sha: 'a1', after: 'a1' } }),
    subject: 'acme/shop@refs/heads/main',
  },
  ...['check_suite', 'workflow_job'].map((event) => ({
    id: `a ${event} on a main branch that may be a fork's`,
    event,
    payload: { repository: home, [event]: { head_branch: 'main', head_sha: 'f1', pull_requests: [] } },
    subject: 'acme/shop@f1',
  })),
  {
    id: 'a workflow run of a pull request',
    event: 'workflow_run',
    payload: { repository: home, workflow_run: { head_branch: 'feature', pull_requests: [pull(7, 1)] } },
    subject: 'acme/shop#7',
  },
  { id: 'a push', event: 'push', payload: { ref: 'refs/heads/main' }, subject: 'acme/shop@refs/heads/main' },
  { id: 'a push of a tag', event: 'push', payload: { ref: 'refs/tags/v1' }, subject: 'acme/shop@refs/tags/v1' },
  {
    id: 'a workflow run on a branch',
    event: 'workflow_run',
    payload: { workflow_run: { head_branch: 'main' } },
    subject: 'acme/shop@refs/heads/main',
  },
  {
    id: 'a workflow run on the main branch of a fork',
    event: 'workflow_run',
    payload: { repository: home, workflow_run: { head_branch: 'main', head_sha: 'f1', head_repository: { id: 2 } } },
    subject: 'acme/shop@f1',
  },
  {
    id: 'a workflow run of a deleted fork',
    event: 'workflow_run',
    payload: { repository: home, workflow_run: { head_branch: 'main', head_sha: 'f1', head_repository: null } },
    subject: 'acme/shop@f1',
  },
  {
    id: 'a suite without branch',
    event: 'check_suite',
    payload: { check_suite: { head_branch: null, head_sha: 'a1' } },
    subject: 'acme/shop@a1',
  },
  {
    id: 'a status on several branches',
    event: 'status',
    payload: { repository: home, sha: 'a1', branches: [{ name: 'feature' }, { name: 'main' }] },
    subject: 'acme/shop@refs/heads/main',
  },
  {
    id: 'a status without branch',
    event: 'status',
    payload: { repository: home, sha: 'a1', branches: [] },
    subject: 'acme/shop@a1',
  },
  {
    id: 'a deployment of a branch',
    event: 'deployment_status',
    payload: { deployment: { ref: 'main' }, deployment_status: {} },
    subject: 'acme/shop@refs/heads/main',
  },
  {
    id: 'a deployment of a commit',
    event: 'deployment',
    payload: { deployment: { ref: 'a'.repeat(40) } },
    subject: `acme/shop@${'a'.repeat(40)}`,
  },
  {
    id: 'a release',
    event: 'release',
    payload: { release: { tag_name: 'v1' } },
    subject: 'acme/shop@refs/tags/v1',
  },
  {
    id: 'a new tag',
    event: 'create',
    payload: { ref: 'v1', ref_type: 'tag' },
    subject: 'acme/shop@refs/tags/v1',
  },
  {
    id: 'a merge group',
    event: 'merge_group',
    payload: { merge_group: { head_ref: 'refs/heads/gh-readonly-queue/main/pr-1-a' } },
    subject: 'acme/shop@refs/heads/gh-readonly-queue/main/pr-1-a',
  },
  {
    id: 'a comment on a commit',
    event: 'commit_comment',
    payload: { comment: { commit_id: 'a1' } },
    subject: 'acme/shop@a1',
  },
  {
    id: 'an alert, whose number is no issue number',
    event: 'dependabot_alert',
    payload: { alert: { number: 7 } },
    subject: 'acme/shop/dependabot/7',
  },
  {
    id: 'a scanning alert with a ref',
    event: 'code_scanning_alert',
    payload: { alert: { number: 7 }, ref: 'refs/heads/main' },
    subject: 'acme/shop/code-scanning/7',
  },
  {
    id: 'a new sub-issue',
    event: 'sub_issues',
    payload: { action: 'sub_issue_added', parent_issue: { number: 1 }, sub_issue: { number: 2 } },
    subject: 'acme/shop#1',
  },
  {
    id: 'a new parent of an issue',
    event: 'sub_issues',
    payload: { action: 'parent_issue_added', parent_issue: { number: 1 }, sub_issue: { number: 2 } },
    subject: 'acme/shop#2',
  },
  { id: 'a label of the repository', event: 'label', payload: { label: {} }, subject: SOURCE },
];

for (const { id, event, payload, subject } of CASES) {
  test(`aggregator / subject / ${id}: ${subject}`, () => {
    assert.equal(deriveSubject(event, payload, 'acme/shop', SOURCE), subject);
  });
}

test('aggregator / subject / an advisory without repository is identified by its id', () => {
  const payload = { security_advisory: { ghsa_id: 'GHSA-1' } };
  assert.equal(deriveSubject('security_advisory', payload, '', 'https://github.com'), 'advisory/GHSA-1');
});
