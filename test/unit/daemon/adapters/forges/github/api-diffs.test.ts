import assert from 'node:assert/strict';
import { test } from 'node:test';
import { GitHubDiffs } from '../../../../../../daemon/adapters/forges/github/diffs/github-diffs.ts';
import { githubClient } from '../../../../../support/emulated-github.ts';
import { scriptedHttp } from '../../../../../support/scripted-http.ts';

const commits = { base: 'a'.repeat(40), head: 'b'.repeat(40) };
const PULL = { base: { sha: commits.base }, head: { sha: commits.head }, changed_files: 0 };

test('github / diffs / a diff that GitHub did not compute is not an empty change', async (t) => {
  let comparison = { status: 200, json: '{"total_commits": 1, "commits": [], "files": []}' };
  const { url } = await scriptedHttp(t, ({ path }) =>
    path.includes('/compare/') ? comparison : { json: path.includes('/files') ? '[]' : JSON.stringify(PULL) },
  );
  const diffs = new GitHubDiffs({ github: githubClient(url, {}) });
  const read = (number: number) => diffs.changedFiles({ repository: 'acme/app', number, commits }, t.signal);
  assert.deepEqual(await read(1), { items: [], cut: false });
  comparison = { status: 200, json: '{"total_commits": 1, "commits": []}' };
  assert.deepEqual(await read(2), { items: [], cut: true });
  comparison = { status: 422, json: '{"message": "Sorry, this diff is taking too long to generate."}' };
  await assert.rejects(read(3), /taking too long/);
});
