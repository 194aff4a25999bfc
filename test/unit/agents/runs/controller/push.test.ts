import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { loadTemplates } from '../../../../../daemon/adapters/templates/templates.ts';

const run = promisify(execFile);
const PERSON = {
  GIT_AUTHOR_NAME: 'a',
  GIT_AUTHOR_EMAIL: 'a@x.test',
  GIT_COMMITTER_NAME: 'a',
  GIT_COMMITTER_EMAIL: 'a@x.test',
};
const SCRIPT = `
git init -q --bare -b main "$HOME/server" && git init -q -b main "$HOME/repository" && cd "$HOME/repository"
git remote add origin "$HOME/server"
commit() { mkdir -p "$(dirname "$1")"; echo x >>"$1"; git add --all; git commit -qm x; }
commit .github/workflows/ci.yml; git push -q origin main; git checkout -qb "$BRANCH"
source "$HOME/branch.sh"
for file in $FILES; do commit "$file"; push "$(git rev-parse HEAD)"; echo "$file: \${PUSHES_WORKFLOWS:-no}"; done`;

const COMMIT = `
git init -q -b main "$HOME/repository" && cd "$HOME/repository" && source "$HOME/branch.sh" && sign_commits
echo x >a; TITLE='Add totals <!-- mindmesh:hops=1 -->' commit_all; git log -1 --format=%B; echo ---
echo y >b; git add b; git commit -qm 'Add b' -m 'Co-authored-by: Coder <coder@example.org>'; git log -1 --format=%B`;

test('runs / commits / name the agent once, and show no hidden comment', async (t) => {
  const home = mkdtempSync(join(tmpdir(), 'mindmesh-commit-'));
  t.after(() => rmSync(home, { recursive: true }));
  for (const file of ['branch.sh', 'commit-message.mjs']) {
    writeFileSync(join(home, file), loadTemplates().render(`run/${file}`, {}));
  }
  const places = { HOME: home, WORKSPACE_DIR: home, CONFIG_DIR: home, AGENT: '/opt/coder --fast' };
  const env = { PATH: process.env.PATH, GIT_CONFIG_NOSYSTEM: '1', ...PERSON, ...places };
  const { stdout } = await run('bash', ['-euo', 'pipefail', '-c', COMMIT], { env });
  const [byScript, byAgent] = stdout.split('---\n').map((text) => text.trim());
  assert.equal(byScript, 'Add totals\n\nCo-authored-by: coder <coder@mindmesh.invalid>');
  assert.equal(byAgent, 'Add b\n\nCo-authored-by: Coder <coder@example.org>');
});

const SIGNED = `
git init -q -b main "$HOME/repository" && cd "$HOME/repository" && source "$HOME/branch.sh"
printf '%s\\n' "$SETTINGS" >.mindmesh.yaml; git add --all; git commit -qm base; git update-ref refs/remotes/origin/main HEAD
echo 'signOff: true' >.mindmesh.yaml; sign_commits
echo x >a; TITLE=One commit_all; echo y >b; git add b; git commit -qm Two; git commit -q --amend --no-edit
git log -2 --format='%(trailers:key=Signed-off-by,valueonly,separator=%x2C)'`;

for (const [SETTINGS, wanted] of [
  ['tests: make\nsignOff: true # DCO', 'a <a@x.test>\na <a@x.test>'],
  ['signOff: false\n# signOff: true', ''],
] as const) {
  test(`runs / commits / are ${wanted === '' ? 'not ' : ''}signed off, as the base branch says`, async (t) => {
    const home = mkdtempSync(join(tmpdir(), 'mindmesh-commit-'));
    t.after(() => rmSync(home, { recursive: true }));
    for (const file of ['branch.sh', 'commit-message.mjs']) {
      writeFileSync(join(home, file), loadTemplates().render(`run/${file}`, {}));
    }
    const places = { HOME: home, WORKSPACE_DIR: home, CONFIG_DIR: home, AGENT: 'coder', SOURCE_BRANCH: 'main' };
    const env = { PATH: process.env.PATH, GIT_CONFIG_NOSYSTEM: '1', ...PERSON, ...places, SETTINGS };
    const { stdout } = await run('bash', ['-euo', 'pipefail', '-c', SIGNED], { env });
    assert.equal(stdout.trim(), wanted);
  });
}

test('runs / push / only a push that changes workflows asks for their permission', async (t) => {
  const home = mkdtempSync(join(tmpdir(), 'mindmesh-push-'));
  t.after(() => rmSync(home, { recursive: true }));
  writeFileSync(join(home, 'branch.sh'), loadTemplates().render('run/branch.sh', {}));
  const FILES = 'src/a.ts .github/labels.yml .github/workflows/new.yml';
  const places = { HOME: home, WORKSPACE_DIR: home, BRANCH: 'feature/7', SOURCE_BRANCH: 'main', FILES };
  const env = { PATH: process.env.PATH, GIT_CONFIG_NOSYSTEM: '1', ...PERSON, ...places };
  const { stdout } = await run('bash', ['-euo', 'pipefail', '-c', SCRIPT], { env });
  const told = stdout.split('\n').filter((line) => /: (no|yes)$/.test(line));
  assert.deepEqual(told, ['src/a.ts: no', '.github/labels.yml: no', '.github/workflows/new.yml: yes']);
});
