// The check of the environment and the judgement, with the built program, the sandbox and real test runners.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { on } from 'node:events';
import { chmodSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import type { TestCheckView } from '../../protocols/api/test-check.ts';
import { finding, startRig } from '../e2e/review-command/rig.ts';
import type { Asked } from '../support/model-servers/model-server.ts';
import { needTool } from './need.ts';

type Files = Readonly<Record<string, string>>;

const SLOW = { timeout: 300_000 };
const HEADER =
  "import assert from 'node:assert';\nimport { test } from 'node:test';\nimport { half } from './half.js';\n";
const testOf = (name: string, check: string) => `test('${name}', async () => assert.equal(${check}));\n`;
const BASE = {
  'package.json': '{"type": "module", "scripts": {"test": "node --test"}}\n',
  'half.js': 'export const half = (n) => n / 2;\n',
  'half.test.js': HEADER + testOf('halves', 'half(4), 2'),
};
/** Adds an option, and breaks odd numbers. */
const ROUNDED = { 'half.js': 'export const half = (n, plus = 0) => (n >> 1) + plus;\nexport const one = 1;\n' };
const OWN_TEST = testOf('adds', 'half(4, 1), 3');
const ODD = { path: 'half.test.js', name: 'odd numbers', code: testOf('odd numbers', 'half(3), 1.5') };
const DEFECT = { severity: 'high', title: 'Odd numbers are rounded', detail: 'By a shift.', where: 'half.js', line: 1 };
const SERVICE = {
  'db.js':
    "import { createServer } from 'node:http';\ncreateServer((_, response) => response.end()).listen(5432, '127.0.0.1', () => console.log());\n",
  'start-db.sh': 'mkfifo /tmp/ready\nnode db.js > /tmp/ready &\nread -r _ < /tmp/ready\n',
  'half.test.js': HEADER + testOf('stores', "(await fetch('http://127.0.0.1:5432')).status, 200"),
};

const isProof = ({ text }: Asked) => text.includes('You check one finding of a code review');

async function proveChange(
  t: TestContext,
  base: Files,
  change: Files,
  written = ODD,
  defects: readonly object[] = [DEFECT],
) {
  const answer = { value: { verdict: 'test', reason: 'It halves.', test: written, fix: [] } };
  const giveUp = { value: { verdict: 'untestable', reason: 'No other way.', test: null, fix: [] } };
  const prove = ({ text }: Asked) => (text.includes('attempts left') ? giveUp : answer);
  const rig = await startRig(t, (asked) => (isProof(asked) ? prove(asked) : finding(...defects)(asked)));
  // Under root, the sandbox has another user, who must reach the sockets in TMPDIR.
  chmodSync(rig.home, 0o711);
  rig.commit(base);
  rig.write(change);
  // The rig has a home of its own, in which rustup would find no toolchain.
  const { RUSTUP_HOME = join(homedir(), '.rustup') } = process.env;
  const { out, err } = await rig.review(['--prove', '-o', 'json'], { env: { ...rig.env, RUSTUP_HOME } });
  const proofs = JSON.parse(out).findings.flatMap(({ proof }: { proof?: object }) => proof ?? []);
  return { proofs, err, calls: rig.asked.filter(isProof).length };
}

const OWN_TESTS: Readonly<Record<string, readonly [change: Files, written?: typeof ODD]>> = {
  'in another file': [{ 'plus.test.js': HEADER + OWN_TEST }],
  'in the new file that the proof extends': [{ 'plus.test.js': HEADER + OWN_TEST }, { ...ODD, path: 'plus.test.js' }],
  'that does not load at the base': [
    { 'half.test.js': `${BASE['half.test.js']}import { one } from './half.js';\n${testOf('is one', 'one, 1')}` },
  ],
};
for (const [name, [tests, written]] of Object.entries(OWN_TESTS)) {
  test(`review --prove / a regression is reproduced if the change has a test ${name}`, SLOW, async (t) => {
    const { proofs } = await proveChange(t, BASE, { ...ROUNDED, ...tests }, written);
    assert.partialDeepStrictEqual(
      proofs,
      [{ result: 'reproduced', passedWith: { kind: 'base' } }],
      JSON.stringify(proofs),
    );
  });
}

test(
  'review --prove / a Go regression is reproduced if the tests of the change do not compile at the base',
  SLOW,
  async (t) => {
    needTool('go');
    const goTest = (name: string, condition: string) =>
      `\nfunc ${name}(t *testing.T) {\n\tif ${condition} {\n\t\tt.Fail()\n\t}\n}\n`;
    const header = 'package a\n\nimport "testing"\n';
    const base = {
      'go.mod': 'module example.com/a\n\ngo 1.19\n',
      'a.go': 'package a\n\nfunc double(n int) int { return n * 2 }\n',
      'a_test.go': header + goTest('TestTwo', 'double(2) != 4'),
    };
    const change = {
      'a.go': 'package a\n\nfunc double(n int) int { return n + 2 }\n\nconst one = 1\n',
      'one_test.go': header + goTest('TestOne', 'one != 1'),
    };
    const written = { path: 'a_test.go', name: 'TestThree', code: goTest('TestThree', 'double(3) != 6') };
    const { proofs } = await proveChange(t, base, change, written, [{ ...DEFECT, where: 'a.go', line: 3 }]);
    assert.equal(proofs[0]?.result, 'reproduced', JSON.stringify(proofs));
  },
);

test("review --prove / a crate is linked with the shell's C compiler", SLOW, async (t) => {
  needTool('cargo');
  const rustTest = (name: string, check: string) => `#[test]\nfn ${name}() {\n    assert_eq!(${check});\n}\n`;
  const double = (body: string) => `pub fn double(n: i32) -> i32 {\n    ${body}\n}\n`;
  const base = {
    'Cargo.toml': '[package]\nname = "a"\nversion = "0.1.0"\nedition = "2021"\n',
    'src/lib.rs': double('n * 2'),
    'tests/double.rs': rustTest('two', 'a::double(2), 4'),
  };
  const written = { path: 'tests/double.rs', name: 'three', code: rustTest('three', 'a::double(3), 6') };
  const defects = [{ ...DEFECT, where: 'src/lib.rs', line: 2 }];
  const { proofs } = await proveChange(t, base, { 'src/lib.rs': double('n + 2') }, written, defects);
  assert.equal(proofs[0]?.result, 'reproduced', JSON.stringify(proofs));
});

test("review --prove / a proof that could not run names its runtime, which is the shell's Python", SLOW, async (t) => {
  needTool('python3');
  const version = execFileSync('python3', ['--version'], { cwd: '/', encoding: 'utf8' }).trim();
  const existing = `import unittest\nfrom half import half\n\n\nclass Half(unittest.TestCase):\n    def test_even(self):\n        self.assertEqual(half(4), 2)\n`;
  const code = 'class Odd(unittest.TestCase):\n    def test_odd(self):\n        import absent\n';
  const written = { path: 'test_half.py', name: 'test_odd', code };
  // Either the existing test or the new one cannot run.
  for (const start of ['import absent\n', '']) {
    const base = { 'half.py': `${start}half = lambda n: n / 2\n`, 'test_half.py': existing };
    const change = { 'half.py': `${start}half = lambda n: n // 2\n` };
    const { proofs } = await proveChange(t, base, change, written, [
      { ...DEFECT, where: 'half.py', line: start ? 2 : 1 },
    ]);
    assert.equal(proofs[0]?.result, 'not-run', JSON.stringify(proofs));
    assert.ok(proofs[0].reason.includes(`The runtime was ${version}.`), proofs[0].reason);
  }
});

test('review --prove / the tests of a change allow no false proof', SLOW, async (t) => {
  const withLimit = (value: number) => `${BASE['half.test.js']}const EXPECTED = ${value};\n`;
  const shared = await proveChange(
    t,
    { ...BASE, 'half.test.js': withLimit(2) },
    { ...ROUNDED, 'half.test.js': `${withLimit(3)}import { one } from './half.js';\n` },
    { ...ODD, code: testOf(ODD.name, 'half(4), EXPECTED') },
  );
  assert.equal(shared.proofs[0]?.result, 'not-reproduced', 'only the test file makes the difference');
  const suggestion = { endLine: 1, replacement: BASE['half.js'].trim() };
  const rounding = { ...ROUNDED, 'round.test.js': HEADER + testOf('rounds down', 'half(5), 2') };
  for (const path of [ODD.path, 'round.test.js']) {
    const intended = await proveChange(t, BASE, rounding, { ...ODD, path }, [{ ...DEFECT, ...suggestion }]);
    assert.match(intended.proofs[0]?.reason, /suggestion, it passes, but that breaks 1 existing test; at the base/);
  }
  const older = await proveChange(
    t,
    { ...BASE, 'half.js': 'export const half = (n) => n >> 1;\n' },
    { ...ROUNDED, 'half.test.js': BASE['half.test.js'] + OWN_TEST },
    ODD,
    [{ ...DEFECT, ...suggestion, replacement: 'export const half = (n, plus = 0) => n / 2 + plus;' }],
  );
  assert.match(older.proofs[0]?.reason, /^The test fails in the same way without this change/);
});

test('review --prove / one check finds a missing service for all findings, and no model is asked', SLOW, async (t) => {
  const other = { ...DEFECT, severity: 'medium', title: 'A constant is exported', detail: 'Unused.', line: 2 };
  const base = { ...BASE, ...SERVICE, '.mindmesh.yaml': 'setup: sh start-db.sh\n' };
  const change = { ...ROUNDED, '.mindmesh.yaml': 'tests: sh start-db.sh && npm test\n' };
  const { proofs, err, calls } = await proveChange(t, base, change, ODD, [DEFECT, other]);
  assert.match(proofs[0]?.reason, /^Your change to `\.mindmesh\.yaml` was not used/);
  assert.deepEqual([proofs.length, calls], [2, 0]);
  for (const { result, reason } of proofs) assert.match(`${result} ${reason}`, /^not-run .*5432 was refused.*`tests`/);
  assert.doesNotMatch(err, /Proof 2 of 2: checking/);
});

test(
  'review --check-tests / names the cause, and works with the uncommitted setting that fixes it',
  SLOW,
  async (t) => {
    const rig = await startRig(t);
    rig.commit({ ...BASE, ...SERVICE });
    const check = (...args: string[]) => rig.review(['--check-tests', ...args], { env: rig.bare });
    const broken = await check();
    assert.equal(broken.code, 1, broken.err);
    assert.match(
      broken.out,
      /^File: +half\.js\nTest: +half\.test\.js\n.*Runtime: Node v\d.*Could not be run: .*refused/s,
    );

    rig.write({ '.mindmesh.yaml': 'tests: sh start-db.sh && npm test\n' });
    const fixed = await check('half.js', '-o', 'json');
    const { result, test: ran, notes }: TestCheckView = JSON.parse(fixed.out);
    assert.deepEqual([fixed.code, result, ran?.isNarrowed], [0, 'works', true], fixed.out);
    assert.match(notes.join(), /uncommitted settings/);

    rig.write({ '.mindmesh.yaml': 'imag: ruby\ntests: sh start-db.sh && npm test\n' });
    const mistaken = await check();
    assert.equal(mistaken.code, 6, mistaken.out);
    assert.match(mistaken.out, /Inconclusive: .*defaults replaced/);

    rig.write({ 'other.sh': 'node --test other.js', 'other.js': BASE['half.test.js'] });
    rig.write({ '.mindmesh.yaml': 'tests: sh other.sh\n' });
    const other = (await check('half.js')).out.replaceAll(/\s+/g, ' ');
    assert.match(other, /^File: half\.js Command: .*Works: .*unknown whether the command includes half\.test\.js/);

    assert.equal((await check('half.test.js')).code, 6, 'the command ran another file');
    rig.write({ 'other.sh': 'node --test other.js lost.test.js', 'lost.test.js': `(\n${BASE['half.test.js']}` });
    assert.equal((await check('lost.test.js')).code, 6, 'only the other file loads');
    rig.write({ '.mindmesh.yaml': 'tests: sh other.sh $MINDMESH_TEST_FILE\n' });
    assert.equal((await check('half.test.js')).code, 6, 'the script ignores its argument');

    const command = 'tests: sh start-db.sh && node --test $MINDMESH_TEST_FILE\n';
    rig.write({ '.mindmesh.yaml': command, 'lost.test.js': `import './lost.js';\n${BASE['half.test.js']}` });
    assert.equal((await check('half.test.js')).code, 0);
    const named = await check('lost.test.js');
    assert.equal(named.code, 1, named.out);
    assert.match(named.out, /^Test: +lost\.test\.js$/m);

    rig.write({ 'half.test.js': `import './lost.js';\n${BASE['half.test.js']}` });
    const edited = await check('half.test.js');
    assert.equal(edited.code, 1, edited.out);

    rig.git('add', 'lost.test.js');
    rig.git('rm', '-qf', 'half.test.js', 'lost.test.js');
    const codes = [
      await check('half.js'),
      await check('missing.js'),
      await check('../outside.js'),
      await check('--post'),
    ];
    assert.deepEqual(
      codes.map(({ code }) => code),
      [6, 3, 3, 2],
    );
    assert.deepEqual([rig.asked, rig.leftovers()], [[], []]);
  },
);

test('review --check-tests / a timeout names both settings, and Ctrl-C leaves nothing behind', SLOW, async (t) => {
  const rig = await startRig(t);
  rig.commit({
    ...BASE,
    'half.test.js': `${HEADER}test('waits', () => new Promise(() => setInterval(() => {}, 1000)));\n`,
  });
  rig.write({ 'short.yaml': 'sandbox: {time: 5s, packages: off}\n' }, rig.home);
  const late = await rig.review(['--check-tests', '--config', '../short.yaml', '-o', 'json']);
  assert.match(JSON.parse(late.out).reason, /timed out.*`tests` in `\.mindmesh\.yaml`.*`sandbox\.time`/);

  const { child, ended } = rig.start(['--check-tests']);
  // The rig reads the stream, which emits each chunk.
  for await (const [chunk] of on(child.stderr, 'data', { close: ['end'] }))
    if (String(chunk).includes('Checking the environment')) break;
  child.kill('SIGINT');
  const { code, out } = await ended;
  assert.deepEqual([code, out, rig.leftovers()], [130, '', []]);
});
