import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readBaseLag } from '../../daemon/adapters/forges/github/base-lag.ts';
import { readCheckOutput } from '../../daemon/adapters/forges/github/check-output.ts';
import { startGitHubLab } from '../support/github-lab/lab.ts';

test('forge / github / what keeps a pull request from being merged', async (t) => {
  const repository = 'acme/app';
  const lab = await startGitHubLab({ repositories: [{ name: repository, files: { 'a.txt': 'a\n' } }] });
  t.after(() => lab.stop());
  const [alice, github] = [lab.as('alice'), lab.client('app')];
  const mergeBase = await lab.bare().tip('main');
  const sha = await alice.push({ branch: 'topic', files: { 'a.txt': 'b\n' } });
  const number = await alice.openPull({ head: 'topic' });

  await t.test('a failed job has annotations, and its log up to the last error if that may be read', async () => {
    const annotations = [{ path: 'a.txt', start_line: 1, end_line: 1, annotation_level: 'failure', message: 'Short' }];
    await lab.as('ci').check(sha, { name: 'lint', conclusion: 'failure', annotations });
    const read = () => readCheckOutput(github, { repository, sha, name: 'lint' }, t.signal);
    assert.deepEqual(await read(), {
      text: '',
      log: undefined,
      annotations: [{ path: 'a.txt', line: 1, message: 'Short' }],
    });
    lab.jobLogs.text = `first\n${'noise\n'.repeat(50_000)}##[error]exit code 1\nCleaning up`;
    const { log = '' } = await read();
    assert.equal(log.replaceAll('noise\n', ''), 'first\n##[error]exit code 1');
  });

  await t.test('a conflict is reported once it is known, and being behind only where that matters', async () => {
    const read = () => readBaseLag(github, { repository, number }, t.signal);
    const behind = await alice.push({ branch: 'main', files: { 'c.txt': 'c\n' } });
    assert.deepEqual([await read(), await read()], ['unknown', undefined]);
    lab.mergeability.rules.isUpToDateRequired = true;
    assert.deepEqual(await read(), { isConflict: false, tip: behind, mergeBase });
    const tip = await alice.push({ branch: 'main', files: { 'a.txt': 'c\n' } });
    assert.deepEqual([await read(), await read()], ['unknown', { isConflict: true, tip, mergeBase }]);
  });
});
