import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { LocalReviewView } from '../../../protocols/api/review.ts';
import { startMcpCommand } from '../../support/mcp-command.ts';
import { ollama } from '../../support/model-servers/ollama.ts';
import { waitFor } from '../../support/wait-for.ts';
import { DEFECT, finding, isAskedAs, isCheck, LOGIN, startRig } from './rig.ts';

const FIXED = { ...DEFECT, endLine: 2, replacement: '  return a === b;' };
const WISH = { ...DEFECT, title: 'Test the login', severity: 'critical', kind: 'test', line: 1 };
const VAGUE = { severity: 'low', title: 'Two changes in one', detail: 'See [this](http://127.0.0.1/x).' };

test('e2e / review command / shows the verdict, defects by severity with their fix, suggested tests, and the cost', async (t) => {
  const broken = { ...DEFECT, severity: 'medium', title: 'Not async', line: 1, replacement: 'export function ((( {' };
  const rig = await startRig(t, finding(VAGUE, WISH, broken, FIXED));
  rig.write({ 'src/login.ts': LOGIN });
  const { code, out } = await rig.review(['--fail-on', 'critical']);
  assert.equal(code, 0);
  assert.match(
    out,
    /^Found 3 defects: 1 high, 1 medium, 1 low\.\n\nhigh {2}Loose comparison\n {2}src\/login\.ts:2 · Code review\n/,
  );
  assert.match(
    out,
    /- 2 \| {3}return a == b;\n {2}\+ {3}\| {3}return a === b;\n[\s\S]*medium {2}Not async[\s\S]*low {2}Two changes/,
  );
  assert.match(out, /^ {2}Suggested fix for line 1:\n {4}export function \(\(\( \{$/m);
  assert.match(out, /^1 suggested test:\n {2}- Test the login · src\/login\.ts:1$/m);
  assert.match(out, /^Skipped without calling a model: .*Deployment/m);
  assert.match(out, /\nCost: \$0\.\d+ · \d+ calls to .*\n$/);
});

test('e2e / review command / a migration without a test is no defect, but a dropped column is', async (t) => {
  const rig = await startRig(t, finding());
  rig.commit({ 'test/a.test.js': 'run();\n' });
  const review = async (change: string) => {
    rig.write({ 'db/migrations/002_note.sql': `ALTER TABLE orders ${change};\n` });
    const { code, findings } = await rig.json(['--fail-on', 'low']);
    return [code, findings.map(({ kind }) => kind)];
  };
  assert.deepEqual(await review('ADD COLUMN note TEXT'), [0, ['test']]);
  assert.deepEqual(await review('DROP COLUMN note'), [1, ['defect', 'test']]);
});

test('e2e / review command / the check of all findings drops what the code does not bear out', async (t) => {
  const rig = await startRig(t, (asked) => {
    if (!isCheck(asked)) return finding(DEFECT)(asked);
    const ids = asked.text.matchAll(/\b[0-9a-f]{6}\b/g);
    return {
      value: { verdicts: [...ids].map(([id]) => ({ id, reason: 'Both are strings.', verdict: 'false-alarm' })) },
    };
  });
  rig.write({ 'src/login.ts': LOGIN });
  const view = await rig.json(['--fail-on', 'low']);
  assert.deepEqual([view.code, view.findings, rig.asked.filter(isCheck).length], [0, [], 1]);
  assert.match(view.notes.join(), /Verification against the code rejected 1 finding/);
});

test('e2e / review command / findings that the repository hides are counted, and not denied', async (t) => {
  const rig = await startRig(t);
  rig.commit({ '.mindmesh.yaml': 'reviews: {severity: critical}\n' });
  rig.write({ 'src/login.ts': LOGIN });
  const { verdict, notes, findings } = await rig.json([]);
  assert.deepEqual([verdict, findings], ['No defects at or above this repository’s severity threshold.', []]);
  assert.match(notes.join(), /reviews\.severity .*: 1\./);
});

test('e2e / review command / a check that fails is named, and a fix that no parser confirms is only proposed', async (t) => {
  const found = finding({ ...FIXED, where: 'src/login.kt' });
  const rig = await startRig(t, (asked) => (isCheck(asked) ? { value: 'No idea.' } : found(asked)));
  rig.write({ 'src/login.kt': LOGIN });
  const { findings, notes } = await rig.json(['--general', 'code-review']);
  assert.deepEqual([findings.length, findings[0]?.replacement], [1, undefined]);
  assert.match(findings[0]?.detail ?? '', /Suggested fix for line 2:[\s\S]*a === b/);
  assert.match(notes.join(), /1 finding could not be verified/);
});

test('e2e / review command / no text of a model or a file controls the terminal, and no secret is shown', async (t) => {
  const hostile = '\u001b]0;owned\u0007\u009b2J\u202e';
  const calls = [{ name: 'read_file', arguments: `{"path":"\u009b2J"}` }];
  const found = finding(
    { ...DEFECT, title: `T${hostile}`, detail: `\`\`\`\n${hostile}\n\`\`\`` },
    { ...VAGUE, where: hostile },
  );
  const rig = await startRig(t, (asked) =>
    asked.isToldResults || asked.tools.length === 0 ? found(asked) : { calls },
  );
  rig.write({ 'src/login.ts': LOGIN.replace('b;', `b; // ${hostile} ${rig.env.OPENAI_API_KEY}`) });
  for (const format of ['table', 'json', 'sarif', 'name']) {
    const { out, err } = await rig.review(['-o', format, '--general', 'code-review']);
    assert.match(out, /Two changes/);
    assert.doesNotMatch(`${out}${err}`.replaceAll('\n', ''), /[\p{Cc}\u202e]|key-of-the-test/u);
  }
  assert.doesNotMatch(rig.prompts(), /key-of-the-test/);
});

test('e2e / review command / SARIF has what code scanning requires, also for a finding without a file', async (t) => {
  const rig = await startRig(t, finding({ ...FIXED, where: 'src/log in.ts' }, VAGUE));
  rig.write({ 'src/log in.ts': LOGIN });
  const { version, runs } = JSON.parse((await rig.review(['-o', 'sarif'])).out);
  const [{ tool, invocations, results }] = runs;
  assert.deepEqual([version, tool.driver.name, invocations[0].executionSuccessful], ['2.1.0', 'mindmesh', true]);
  const [first, second] = results;
  for (const { ruleId, ruleIndex, locations } of results) {
    assert.equal(tool.driver.rules[ruleIndex].id, ruleId);
    assert.equal(locations[0].physicalLocation.artifactLocation.uri, 'src/log%20in.ts');
  }
  assert.deepEqual([first.level, first.locations[0].physicalLocation.region], ['error', { startLine: 2, endLine: 2 }]);
  assert.equal(first.fixes[0].artifactChanges[0].replacements[0].insertedContent.text, FIXED.replacement);
  assert.deepEqual([second.level, second.message.text.includes('](')], ['note', false]);
});

test('e2e / review command / without a key the rules answer, and say so', async (t) => {
  const rig = await startRig(t);
  rig.write({ 'src/a.test.ts': "it.only('works', () => {});\n" });
  const { code, out } = await rig.review([], { env: rig.bare });
  assert.equal(code, 0);
  assert.match(
    out,
    /^Fixed rules found 1 defect: 1 medium; no model was used\.\n[\s\S]*> 1 \| it\.only[\s\S]*OPENAI_API_KEY/,
  );
});

test('e2e / review command / ctrl-C ends it while the model is silent, and leaves nothing', async (t) => {
  const rig = await startRig(t, () => new Promise(() => {}));
  rig.write({ 'src/login.ts': LOGIN });
  const { child, ended } = rig.start([]);
  await waitFor('a request', () => rig.asked.some((asked) => isAskedAs(asked, 'code-review')), 60_000);
  assert.equal(rig.leftovers().length, 1);
  child.kill('SIGINT');
  const { code, out } = await ended;
  assert.deepEqual([code, out, rig.leftovers()], [130, '', []]);
});

test('e2e / review command / is a tool of mindmesh mcp, without a node', async (t) => {
  const rig = await startRig(t);
  rig.write({ 'src/login.ts': LOGIN });
  const client = await startMcpCommand(rig.daemon, { cwd: rig.home, env: rig.env });
  t.after(() => client.close());
  const steps: unknown[] = [];
  const call = async (given: Record<string, unknown>) => {
    const onprogress = ({ message }: { message?: string | undefined }) => void steps.push(message);
    const { content, isError } = await client.callTool({ name: 'review', arguments: given }, { onprogress });
    return { text: (content as { text: string }[])[0]?.text ?? '', isError };
  };
  const view = JSON.parse((await call({ directory: 'app' })).text) as LocalReviewView;
  assert.deepEqual([view.state, view.findings[0]?.title], ['complete', DEFECT.title]);
  assert.match(String(steps[0]), /^Reviewing uncommitted changes/);
  const wrong = await call({ directory: 'app', base: 'nowhere' });
  assert.deepEqual([wrong.isError, /no branch, tag or commit nowhere/.test(wrong.text)], [true, true]);
  assert.deepEqual(rig.leftovers(), []);
});

test('e2e / review command / an assumed context window is named, with its fix', async (t) => {
  const rig = await startRig(t, finding(), ollama);
  rig.write({ 'src/login.ts': LOGIN });
  const env = { ...rig.env, AI_MODEL_NAME: 'local' };
  const { out, err } = await rig.review(['--general', 'code-review'], { env });
  assert.match(
    err,
    /^Reviewing .*\nThe context window of openai\/local is unknown.*AI_CONTEXT_TOKENS.*\nCode review: /,
  );
  assert.match(out, /tokens are assumed\..*model\.catalog/s);
  rig.write({ 'src/big.ts': Array.from({ length: 3_000 }, (_, i) => `export const value${i} = ${i};\n`).join('') });
  assert.match((await rig.json(['--general', 'code-review'], { env })).notes.join(), /split the review into batches/);
  const stated = await rig.json(['--general', 'code-review'], { env: { ...env, AI_CONTEXT_TOKENS: '200000' } });
  assert.deepEqual(stated.notes, []);
  const mistyped = await rig.review(['--general', 'code-review'], { env: { ...env, AI_CONTEXT_TOKENS: '128' } });
  assert.match(mistyped.err, /^warning: model\.context: 128 is read as 128 tokens.*\nfix: .*128k/);
});

test('e2e / review command / all reviewers get the same tools, and in a checkout none for a forge', async (t) => {
  const rig = await startRig(t, finding());
  rig.write({ 'src/login.ts': LOGIN, 'migrations/2.sql': 'alter table users add column note text;\n' });
  await rig.review(['--reviewers', 'all']);
  const lists = rig.asked.map(({ tools }) => tools.join());
  assert.deepEqual([lists.length, new Set(lists).size], [5, 1]);
  assert.doesNotMatch(lists.join(), /read_comments|read_checks/);
});

test('e2e / review command / progress shows patterns as written and skipped generals, and defects are in order', async (t) => {
  const calls = ['add\\(', 'x'.repeat(99)].map((pattern) => ({ name: 'grep', arguments: JSON.stringify({ pattern }) }));
  const early = { ...DEFECT, title: 'Exported by mistake', detail: 'Keep it private.', line: 1 };
  const rig = await startRig(t, (asked) =>
    isAskedAs(asked, 'security') && !asked.isToldResults ? { calls } : finding(DEFECT, early)(asked),
  );
  rig.write({ 'src/login.ts': LOGIN, 'config/locales/en.yml': 'en: {}\n', 'config/routes.rb': 'get "a"\n' });
  const { out, err } = await rig.review([]);
  assert.match(err, /^Security: grep add\\\(, grep x{79}…$/m);
  assert.match(err, /^Deployment: skipped$/m);
  assert.match(out, /Exported by mistake.*Loose comparison/s);
});
