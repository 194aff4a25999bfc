import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { chmodSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';
import type { LocalReviewView } from '../../../protocols/api/review.ts';
import { answerWith, LOGIN, STRICT_LOGIN, startRig } from './rig.ts';

const run = promisify(execFile);

test('e2e / review command / with --staged, the diff, tools and callers see the index', async (t) => {
  const calls = [
    { name: 'read_file', arguments: '{"path":"src/other.ts"}' },
    { name: 'grep', arguments: '{"pattern":"Line"}' },
  ];
  const rig = await startRig(t, (asked) => (asked.isToldResults ? answerWith([]) : { calls }));
  rig.commit({ 'src/login.ts': STRICT_LOGIN, 'src/use.ts': 'login(user, 815);\n', 'src/other.ts': 'keptLine();\n' });
  rig.write({ 'src/login.ts': LOGIN });
  rig.git('add', '.');
  rig.write({ 'src/login.ts': 'diskLine();\n', 'src/use.ts': 'login(diskLine);\n', 'src/other.ts': 'diskLine();\n' });
  const { change } = await rig.json(['--staged', '--general', 'architecture']);
  assert.deepEqual([change.name, change.files], ['staged changes', 1]);
  for (const text of [/a == b/, /login\(user, 815\)/, /other\.ts:1:.*keptLine/]) assert.match(rig.prompts(), text);
  assert.doesNotMatch(rig.prompts(), /diskLine/);
});

test('e2e / review command / a pre-commit hook reviews what `git commit -a` is about to record', async (t) => {
  const rig = await startRig(t);
  rig.commit({ 'src/login.ts': STRICT_LOGIN });
  rig.git('worktree', 'add', '-q', '../linked');
  const program = [rig.daemon.command, ...rig.daemon.args].map((word) => `'${word}'`).join(' ');
  const hook = `#!/bin/sh\nexec ${program} review --staged --general code-review --fail-on high\n`;
  writeFileSync(join(rig.root, '.git/hooks/pre-commit'), hook, { mode: 0o755 });
  const cwd = join(rig.home, 'linked');
  rig.write({ 'src/login.ts': LOGIN }, cwd);
  const args = ['-c', 'user.name=Alice', '-c', 'user.email=alice@example.com', 'commit', '-am', 'Loosen'];
  await assert.rejects(run('git', args, { cwd, env: rig.env }), { code: 1, stderr: /Loose comparison/ });
});

test('e2e / review command / unreadable paths are skipped and named', async (t) => {
  const rig = await startRig(t);
  rig.commit({ 'tracked.ts': 'old();\n' });
  rig.write({ 'src/login.ts': LOGIN, 'tracked.ts': 'changed();\n', 'container.log': 'x\n', 'volume/db': 'x\n' });
  const paths = ['tracked.ts', 'container.log', 'volume'].map((path) => join(rig.root, path));
  for (const path of paths) chmodSync(path, 0);
  // Without these capabilities, permissions also apply to root.
  const asUser = process.getuid?.() === 0 ? ['setpriv', '--bounding-set=-dac_override,-dac_read_search'] : [];
  const line = [...asUser, rig.daemon.command, ...rig.daemon.args, 'review', '--general', 'code-review', '-o', 'json'];
  const { stdout } = await run('env', line, { cwd: rig.root, env: rig.env }).finally(() => {
    for (const path of paths) chmodSync(path, 0o700);
  });
  const { change, notes } = JSON.parse(stdout) as LocalReviewView;
  assert.equal(change.files, 1);
  assert.match(notes.join(), /without read permission: tracked\.ts, container\.log, volume\/\./);
});

test('e2e / review command / a shallow clone without the merge base is not reviewed', async (t) => {
  const rig = await startRig(t);
  rig.commit({ 'src/login.ts': LOGIN });
  rig.git('checkout', '-q', '-b', 'topic');
  rig.commit({ 'src/new.ts': 'fresh();\n' });
  rig.git('checkout', '-q', 'main');
  rig.commit({ 'src/login.ts': STRICT_LOGIN });
  rig.git('clone', '-q', '--depth=1', '--no-single-branch', '-b', 'topic', `file://${rig.root}`, '../ci');
  const view = await rig.json(['--base', 'origin/main', '--fail-on', 'high'], { cwd: join(rig.home, 'ci') });
  assert.deepEqual([view.code, view.state, rig.asked], [6, 'not-done', []]);
  assert.match(view.notes.join(), /git fetch --unshallow/);
});

test('e2e / review command / if git cannot list the untracked files, no model sees one of them', async (t) => {
  const rig = await startRig(t);
  rig.commit({ 'src/login.ts': STRICT_LOGIN });
  rig.write({ 'src/login.ts': LOGIN, '.env': 'PIN=4711\n' });
  const failure = `case "$*" in *'ls-files -z --others'*) echo 'fatal: out of memory' >&2; exit 128 ;; esac`;
  writeFileSync(join(rig.home, 'git'), `#!/bin/sh\n${failure}\nPATH='${rig.env.PATH}' exec git "$@"\n`, {
    mode: 0o755,
  });
  const { code, err } = await rig.review([], { env: { ...rig.env, PATH: `${rig.home}:${rig.env.PATH}` } });
  assert.deepEqual([code, rig.asked], [1, []]);
  assert.match(err, /ls-files.*out of memory/);
});
