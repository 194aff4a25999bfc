import assert from 'node:assert/strict';
import { test } from 'node:test';
import { IssueEffect } from '../../daemon/forge/effects/issue.ts';
import { SubIssueEffect } from '../../daemon/github/effects/sub-issue.ts';
import { toOwnAccount } from '../../daemon/github/own-login.ts';
import { sharedKey } from '../../protocols/effects.ts';
import { withMarker } from '../../protocols/marker.ts';
import { startGitHubLab } from '../support/github-lab/lab.ts';

const { signal } = new AbortController();
const MARKER = { hops: 1, key: sharedKey('acme/app#1', 'part') };
const PART = { title: 'The store', text: 'Build it.' };

test('contract / issues / only our own are found by their marker, a duplicate is discarded, and a link is made once', async (t) => {
  const lab = await startGitHubLab({ repositories: [{ name: 'acme/app', files: { 'README.md': '# App\n' } }] });
  t.after(() => lab.stop());
  const parts = { github: lab.client('mesh-bot'), self: async () => 'mesh-bot' };
  const issues = new IssueEffect(toOwnAccount(parts));
  const target = { repository: 'acme/app', since: '2020-01-01T00:00:00Z' };
  const parent = await lab.as('alice').openIssue({ title: 'Pages' });
  await lab.as('mallory').openIssue({ title: PART.title, body: withMarker(PART.text, MARKER) });
  const first = await issues.write(target, MARKER, PART, signal);
  const second = await issues.write(target, MARKER, PART, signal);
  assert.deepEqual(await issues.list(target, MARKER.key, signal), [first, second]);

  await issues.remove(target, second.id, signal);
  assert.deepEqual(await issues.list(target, MARKER.key, signal), [first]);
  const removed = await lab
    .as('alice')
    .request('GET /repos/{owner}/{repo}/issues/{issue_number}', { issue_number: second.id });
  assert.deepEqual([removed.state, removed.state_reason], ['closed', 'not_planned']);

  const link = () =>
    new SubIssueEffect(parts).create(
      { repository: 'acme/app', number: parent },
      MARKER,
      { number: Number(first.id) },
      signal,
    );
  assert.deepEqual([(await link()).outcome, (await link()).outcome], ['created', 'exists']);
});
