import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { CloneObjects } from '../../../../../../daemon/adapters/forges/gitea/clone-objects.ts';
import { buildRevertEntries } from '../../../../../../daemon/adapters/forges/shared/branches/revert-entries.ts';
import { Git } from '../../../../../../daemon/adapters/git/git.ts';
import type { Clone } from '../../../../../../roles/ports/forge/clones.ts';
import { seeded } from '../../../../../fakes/manual-runtime.ts';
import { SEED } from '../../../../../support/seeded-data.ts';

const CASES = 40;
/** Lines that repeat make diff algorithms disagree. */
const LINES = ['}\n', '}\n', '\n', 'a: 1\n', 'a: 1\r\n', 'b: é😀\n', 'c: \uFFFD\n', '\tlong enough to be no noise\n'];

/** Returns a file before a change, after it, and after a later commit, which may have undone the change. */
function drawVersions(random: () => number): readonly string[] {
  const below = (limit: number) => Math.floor(random() * limit);
  const drawLines = (length: number) => Array.from({ length }, () => LINES[below(LINES.length)] ?? '');
  const edit = (lines: readonly string[]) => lines.toSpliced(below(lines.length), below(3), ...drawLines(below(3)));
  const before = drawLines(6 + below(14));
  const after = edit(before).toSpliced(below(before.length), 0, 'change\n');
  const now = edit(edit(below(4) === 0 ? before : after));
  const [start, end] = [below(3) === 0 ? '\uFEFF' : '', below(3) === 0 ? 'no newline' : ''];
  return [before, after, now].map((lines) => `${start}${lines.join('')}${end}`);
}

test('reverts / random edits give the tree of `git revert`, or its conflict', async (t) => {
  const dir = await mkdtemp(join(tmpdir(), 'revert-'));
  t.after(() => rm(dir, { recursive: true, force: true }));
  const env = { GIT_AUTHOR_NAME: 'a', GIT_COMMITTER_NAME: 'a', EMAIL: 'a@example.test' };
  const git = new Git({ home: dir, gitDir: join(dir, '.git'), workTree: dir, protocol: 'https', env });
  const run = async (...args: [string, ...string[]]) => (await git.run(args)).trim();
  // All objects are local.
  const clone: Clone = {
    run: (args, input) => git.run(args, { input }),
    attempt: (args) => git.attempt(args),
    fetch: async () => {},
  };
  const objects = new CloneObjects(clone);
  await run('init', '--quiet');
  const random = seeded(SEED);
  const outcomes = new Set<string>();
  for (let i = 0; i < CASES; i++) {
    const versions = drawVersions(random);
    for (const text of versions) {
      await writeFile(join(dir, 'file'), text);
      await run('add', 'file');
      await run('commit', '--allow-empty', '--message=edit');
    }
    const [parent = '', commit = '', tree] = (await run('rev-parse', 'HEAD', 'HEAD~', 'HEAD^{tree}')).split('\n');
    const { code } = await git.attempt(['revert', '--no-commit', commit]);
    const reverted = code === 0 ? await run('write-tree') : 'it conflicts with a later commit in file';
    await run('reset', '--hard');
    const result = await buildRevertEntries(clone, { commit, parent });
    const actual = 'problem' in result ? result.problem : await objects.writeTree(parent, result.entries);
    const expected = reverted === tree ? 'it is already reverted' : reverted;
    assert.equal(actual, expected, `SEED=${SEED}, case ${i}: ${JSON.stringify(versions)}`);
    outcomes.add('problem' in result ? result.problem : 'merged');
  }
  assert.ok(outcomes.has('merged') && outcomes.size > 1, `SEED=${SEED} covers only: ${[...outcomes]}`);
});
