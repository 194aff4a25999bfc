import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { JsonObject } from '../../../../../lib/json.ts';
import { buildEventId } from '../../../../../protocols/ids.ts';
import { NORMALIZERS } from '../../../../../roles/aggregator/normalize.ts';
import { isFailedRun } from '../../../../../roles/policy/forges/failed-run.ts';

const SHA = 'c'.repeat(40);
const repository = { id: 1, full_name: 'acme/app', html_url: 'https://forge.test/acme/app', default_branch: 'main' };

function matches(source: 'github' | 'gitea', name: string, payload: JsonObject): boolean {
  const options = { org: 'acme', receivedAt: 0 };
  const sent = { ...payload, repository, sender: { login: 'ada' } };
  const result = NORMALIZERS[source](name, buildEventId(source, '1'), sent, options);
  return result.status === 'event' && isFailedRun(result.event);
}

const completed = (name: string, conclusion: string, branch = 'cart') => ({
  action: 'completed',
  [name]: { status: 'completed', conclusion, head_sha: SHA, head_branch: branch },
});

for (const branch of ['cart', 'main']) {
  test(`failed run / of the events of one Actions run on ${branch}, only its suite matches`, () => {
    const names = ['check_run', 'workflow_job', 'workflow_run', 'check_suite'];
    const matching = names.filter((name) => matches('github', name, completed(name, 'failure', branch)));
    assert.deepEqual(matching, ['check_suite']);
  });
}

test('failed run / a suite must have failed or timed out', () => {
  const all = ['success', 'failure', 'neutral', 'cancelled', 'timed_out', 'action_required', 'stale', 'skipped'];
  const matching = all.filter((each) => matches('github', 'check_suite', completed('check_suite', each)));
  assert.deepEqual(matching, ['failure', 'timed_out']);
});

for (const source of ['github', 'gitea'] as const) {
  test(`failed run / a status on ${source} matches unless it was cancelled or is the mesh's own`, () => {
    const status = (state: string, description = '', url = 'https://ci.test/1') =>
      matches(source, 'status', { sha: SHA, context: 'ci', state, description, target_url: url });
    assert.deepEqual([status('failure', 'Failing after 12s'), status('error', '3 failed, 1 cancelled')], [true, true]);
    const others = [
      status('pending'),
      status('success'),
      status('failure', 'Has been cancelled'),
      status('error', 'Your CircleCI tests were canceled'),
      status('error', 'The build of this commit was aborted'),
      status('failure', '1 serious finding open', `https://forge.test/acme/app/pull/1#mm-${'a'.repeat(20)}`),
    ];
    assert.deepEqual(new Set(others), new Set([false]));
  });
}
