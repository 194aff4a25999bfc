import assert from 'node:assert/strict';
import { test } from 'node:test';
import { openCodeTools } from '../../contract/forge/code.suite.ts';
import { openChange } from '../../support/forge-lab.ts';
import { startGiteaLab } from '../../support/gitea/lab.ts';
import { waitFor } from '../../support/wait-for.ts';

test('Gitea / code for investigations / the commits of a rebased pull request are one change', async (t) => {
  const lab = await startGiteaLab();
  t.after(() => lab.stop());
  const alice = lab.as('alice');
  const { number, head } = await openChange(lab, { files: { 'first.txt': '1\n' } });
  await alice.push({ branch: head, files: { 'second.txt': '2\n' }, message: 'Add the second' });
  await alice.request('POST /repos/{owner}/{repo}/tags', { tag_name: 'v1.0.0', target: 'main', message: 'Old' });
  await alice.push({ branch: 'main', files: { 'a.txt': 'b\n' } });
  const rebase = () => alice.request(`POST /repos/{owner}/{repo}/pulls/${number}/merge`, { Do: 'rebase' });
  await waitFor('the merge', rebase, 100_000);
  const { read } = await openCodeTools(lab).read({ kind: 'changes', from: '1.0.0', to: 'HEAD' });
  assert.deepEqual(
    read.changes?.map(({ pull, paths }) => [pull?.number, paths.toSorted()]),
    [
      [number, ['first.txt', 'second.txt']],
      [undefined, ['a.txt']],
    ],
  );
});
