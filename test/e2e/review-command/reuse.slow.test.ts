import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { cpSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { promisify } from 'node:util';
import { COMMIT_FILE } from '../../../protocols/build.ts';
import { filler } from '../../fakes/flaw-finder.ts';
import type { Mind } from '../../support/model-servers/model-server.ts';
import { DEFECT, finding, isCheck, LOGIN, STRICT_LOGIN, startRig } from './rig.ts';

const ARGS = ['--base', 'main', '--results-dir', '.results'];
const TOP = filler('top', 10);
const FIXABLE = { ...DEFECT, line: 12, endLine: 12, replacement: '  return a === b;' };
const IN_CALLER = { ...DEFECT, severity: 'medium', title: 'Passes a number', where: 'src/use.ts', line: 2 };
const CALLER = 'start();\nlogin(user, 4711);\n';

/** A branch with a defect. */
async function startBranch(t: TestContext, mind: Mind = finding(FIXABLE)) {
  const rig = await startRig(t, mind);
  rig.commit({ 'src/login.ts': TOP + STRICT_LOGIN, 'src/use.ts': CALLER });
  rig.git('checkout', '-q', '-b', 'topic');
  rig.commit({ 'src/login.ts': TOP + LOGIN });
  const run = async (args: readonly string[] = [], env = rig.env) => {
    rig.asked.length = 0;
    const { code, out, err } = await rig.review([...ARGS, ...args, '-o', 'json'], { env });
    const view: Awaited<ReturnType<typeof rig.json>> = JSON.parse(out || assert.fail(err));
    return { ...view, code, err, calls: rig.asked.length };
  };
  const rebaseOnto = (files: Readonly<Record<string, string>>) => {
    rig.git('checkout', '-q', 'main');
    rig.commit(files);
    rig.git('rebase', '-q', 'main', 'topic');
  };
  const dir = join(rig.root, '.results');
  const listSaved = () => readdirSync(dir).flatMap((name) => (name.endsWith('.json') ? join(dir, name) : []));
  return { rig, run, rebaseOnto, listSaved };
}

test('e2e / reuse / a reworded and rebased change costs no call, and its findings move with their lines', async (t) => {
  const { rig, run, rebaseOnto, listSaved } = await startBranch(t, finding(FIXABLE, IN_CALLER));
  const first = await run();
  assert.deepEqual([first.state, first.reused], ['complete', undefined]);
  assert.equal(rig.git('status', '--porcelain'), '');
  assert.ok(listSaved().every((file) => !readFileSync(file, 'utf8').includes(rig.env.OPENAI_API_KEY)));

  rig.git('commit', '-q', '--amend', '-m', 'Reworded');
  rebaseOnto({ 'src/login.ts': filler('new', 5) + TOP + STRICT_LOGIN, 'src/use.ts': `first();\n${CALLER}` });
  // A new clone does not have the reviewed commit.
  rig.git('reflog', 'expire', '--expire=now', '--all');
  rig.git('gc', '-q', '--prune=now');
  const { code, calls, usage, reused, findings, verdict, err } = await run(['--fail-on', 'high']);
  assert.deepEqual([code, calls, usage.promptTokens, reused], [1, 0, 0, { head: first.change.head }]);
  assert.deepEqual(
    findings.map(({ id, line, endLine, replacement }) => [id, line, endLine, replacement]),
    [
      [first.findings[0]?.id, 17, 17, FIXABLE.replacement],
      [first.findings[1]?.id, 3, undefined, undefined],
    ],
  );
  assert.equal(verdict, first.verdict);
  assert.match(err, new RegExp(`Reused the review of commit ${first.change.head?.slice(0, 7)}`));

  rebaseOnto({ 'src/use.ts': CALLER.replace('4711', '"4711"') });
  assert.match((await run()).err, /Not reusing the earlier result, because the code of a finding has changed/);
});

test('e2e / reuse / another diff, model, reviewer, guideline, setting or build is reviewed again', async (t) => {
  const { rig, run, rebaseOnto } = await startBranch(t, finding());
  const assertNew = async (what: string, args: readonly string[] = []) =>
    assert.notEqual((await run(args)).calls, 0, what);
  await run();
  await assertNew('model', ['--model', 'gpt-4.1']);
  await assertNew('reviewer', ['--general', 'code-review']);
  rebaseOnto({ 'AGENTS.md': 'Never compare with `==`.\n' });
  await assertNew('guideline');
  rebaseOnto({ '.mindmesh.yaml': 'reviews: {language: German}\n' });
  await assertNew('setting');
  rig.commit({ 'src/login.ts': TOP + LOGIN.replace('a ==', 'a  ==') });
  await assertNew('diff');

  const copy = join(rig.home, 'build');
  cpSync(dirname(rig.daemon.args[0] ?? ''), copy, { recursive: true });
  const countCalls = async () => {
    const args = [join(copy, 'mindmesh.js'), 'review', ...ARGS, '-o', 'json'];
    const { stdout } = await promisify(execFile)(rig.daemon.command, args, { cwd: rig.root, env: rig.env });
    return JSON.parse(stdout).usage.calls;
  };
  assert.equal(await countCalls(), 0);
  writeFileSync(join(copy, COMMIT_FILE), '1234567\n');
  assert.notEqual(await countCalls(), 0);
});

test('e2e / reuse / a moved hunk is reviewed again, also if the settings exclude every author', async (t) => {
  const { rig, run, rebaseOnto } = await startBranch(t, finding());
  const toText = (view: string, remove: string) => `view:\n${TOP}${view}${TOP}remove:\n${TOP}${remove}${TOP}`;
  rebaseOnto({ 'src/orders.ts': toText('', ''), '.mindmesh.yaml': 'reviews: {authors: [nobody]}\n' });
  rig.commit({ 'src/orders.ts': toText('', 'guard();\n') });
  await run();
  rig.commit({ 'src/orders.ts': toText('guard();\n', '') });
  const { err, calls } = await run();
  assert.match(err, /Not reusing the earlier result, because a hunk has moved/);
  assert.notEqual(calls, 0);
});

test('e2e / reuse / saves neither a review by rules, nor a failed one, nor one whose check failed', async (t) => {
  let mind: Mind = () => ({ value: 'No idea.' });
  const { rig, run } = await startBranch(t, (asked) => mind(asked));
  await run([], { ...rig.env, OPENAI_API_KEY: '', OPENAI_BASE_URL: '' });
  assert.notEqual((await run()).state, 'complete');
  mind = (asked) => (isCheck(asked) ? { value: 'No idea.' } : finding(FIXABLE)(asked));
  assert.match((await run()).notes.join(), /could not be verified/);
  assert.deepEqual(readdirSync(rig.root).sort(), ['.git', 'src']);
});

test('e2e / reuse / a finding that was too minor for the check does not fail a stricter job unchecked', async (t) => {
  const { rig, run } = await startBranch(t, finding({ ...FIXABLE, severity: 'medium' }));
  await run(['--fail-on', 'high']);
  assert.equal((await run(['--fail-on', 'critical'])).calls, 0);
  assert.equal((await run(['--fail-on', 'medium'])).code, 1);
  assert.ok(rig.asked.some(isCheck));
});

test('e2e / reuse / a modified or committed result passes no job, and a useless directory fails none', async (t) => {
  const { rig, run, listSaved } = await startBranch(t);
  await run();
  const [file = ''] = listSaved();
  writeFileSync(file, readFileSync(file, 'utf8').replaceAll('"high"', '"low"'));
  const modified = await run(['--fail-on', 'high']);
  assert.deepEqual([modified.code, modified.reused], [1, undefined]);
  assert.match(modified.err, /Ignoring the earlier result .*: it was modified/);

  rig.git('add', '--force', file);
  rig.git('commit', '-q', '-m', 'Bring a result');
  assert.equal((await run()).reused, undefined);

  const { code, err } = await rig.review(['--base', 'main', '--results-dir', 'src/use.ts/results']);
  assert.equal(code, 0);
  assert.match(err, /Cannot save the result in .*: ENOTDIR/);
});

test('e2e / reuse / saved results are not reviewed as untracked files', async (t) => {
  const { rig } = await startBranch(t, finding());
  rig.write({ 'src/new.ts': 'start();\n' });
  await rig.json(['--results-dir', 'src']);
  const { change, reused, usage } = await rig.json(['--results-dir', 'src']);
  assert.deepEqual([change.files, reused, usage.calls], [1, {}, 0]);
});
