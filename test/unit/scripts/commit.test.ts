import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { findCommit } from '../../../scripts/build/bundle/commit.ts';
import { runProgram } from '../../../scripts/shared/run-program.ts';

function makeCheckout(t: TestContext): { readonly root: string; readonly head: string } {
  const root = mkdtempSync(join(tmpdir(), 'mindmesh-commit-'));
  t.after(() => rmSync(root, { recursive: true }));
  const env = { PATH: process.env.PATH };
  const git = (...args: string[]): string =>
    runProgram('git', ['-c', 'user.name=a', '-c', 'user.email=a@example.org', ...args], { cwd: root, env });
  mkdirSync(join(root, 'daemon'));
  writeFileSync(join(root, 'README.md'), 'first');
  git('init');
  git('add', '.');
  git('commit', '--message', 'first');
  return { root, head: git('rev-parse', 'HEAD').slice(0, 7) };
}

const cases = [
  { id: 'a changed file is dirty', file: 'README.md', mark: '-dirty' },
  { id: 'a new source file is dirty', file: 'daemon/new.ts', mark: '-dirty' },
  { id: 'the output of an earlier build is not dirty', file: 'image.tar', mark: '' },
];

for (const { id, file, mark } of cases) {
  test(`scripts / commit / ${id}`, (t) => {
    const { root, head } = makeCheckout(t);
    assert.equal(findCommit(root), head);
    writeFileSync(join(root, file), 'second');
    assert.equal(findCommit(root), head + mark);
  });
}

test('scripts / commit / an archive has none, even inside another repository', (t) => {
  assert.equal(findCommit(join(makeCheckout(t).root, 'daemon')), undefined);
});
