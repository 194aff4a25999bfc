import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import { MAX_SUITE_FILES } from '../../../../agents/proof/judge.ts';
import { type BaseResult, gradeProof, labelProof } from '../../../../protocols/display/proof-text.ts';
import { MeshError } from '../../../../protocols/errors.ts';
import { IMAGE_NOTE, type SandboxResult, type Workspace } from '../../../../roles/ports/code/workspace.ts';
import { answerWithTest, BASE, type ProofScene, prove } from '../../../fakes/prover.ts';

const RIGHT = 'export const double = (n) => n * 2;';
const WRONG = 'export const double = (n) => n + 2;';
const FILES = {
  'package.json': '{"scripts":{"test":"node --test"}}',
  'double.js': `${WRONG}\n`,
  'other.js': 'export const one = 1;\n',
  'double.test.js': "import { double } from './double.js';\n",
  'vitest.config.js': 'export default { one: 1 };\n',
  'fixtures/numbers.js': 'export const one = 1;\n',
  'private/key.js': 'export const one = 1;\n',
  'README.md': 'Doubles.\n',
  'Cargo.toml': '[package]\n',
  'src/lib.rs': 'fn one() -> u8 { 2 }\n\n#[cfg(test)]\nmod tests {\n    const OLD: u8 = 1;\n}\n',
};
const CLAIM = { path: 'double.js', line: 1, suggestion: { line: 1, endLine: 1, replacement: `${RIGHT}\n` } };
const TEST = { path: 'new.test.js', name: 'doubles', code: "test('doubles', () => equal(double(3), 6));" };
const CHANGE = { path: 'double.js', status: 'modified', additions: 1, deletions: 1 } as const;
const CHANGED = [{ ...CHANGE, patch: `@@ -1 +1 @@\n-${RIGHT}\n+${WRONG}` }];
const FIX = { path: 'double.js', search: 'n + 2', replace: 'n * 2' };
const CONFIRMED =
  'The base confirms that the change alters this behaviour. If that is intended, it needs no fix. According to the model: It is documented.';
const EXCLUDING = 'reviews:\n  paths: ["!private/**"]\n';
const TOKEN = `ghp_${'a1B2c3'.repeat(6)}`;

type Run = Partial<SandboxResult>;
type Runner = (files: ReadonlyMap<string, string>, index: number, command?: string) => Run;

const summarise = (pass: number, fail: number, skipped = 0) =>
  `ℹ tests ${pass + fail + skipped}\nℹ pass ${pass}\nℹ fail ${fail}\nℹ skipped ${skipped}\n`;
const passing = (pass = 1, skipped = 0): Run => ({ exitCode: 0, output: summarise(pass, 0, skipped) });
const failing = (lines = '✖ doubles (1ms)', pass = 0, fail = 1): Run => ({
  output: `${lines}\n${summarise(pass, fail)}`,
});
const hasTest = (files: ReadonlyMap<string, string>) => [...files.values()].some((text) => text.includes("'doubles'"));
const isFixed = (files: ReadonlyMap<string, string>) => files.get('double.js')?.startsWith(RIGHT) === true;

/** What the command gives at the head, with the fix, and without the new test. */
function script({
  head = failing(),
  fixed = passing(),
  control = { output: 'Could not find' },
}: Record<string, Run> = {}): Runner {
  return (files) => (hasTest(files) ? (isFixed(files) ? fixed : head) : control);
}

/** Replaces the results of some runs, by their number. */
const replacing =
  (runs: Record<number, Run>, runner = script()): Runner =>
  (files, at) =>
    runs[at] ?? runner(files, at);
const BUILD_FAILED: Run = { output: 'FAIL\texample.com/a [build failed]' };
const OLD_FAILURE = '✖ old\nImportError: old\ntest timed out';
const inMocha = (title: string): Run => ({
  output: `  0 passing (2ms)\n  1 failing\n\n  1) numbers\n       small\n         ${title}:\n     Error: doubles\n`,
});

async function proveWith(runner: Runner, scene: Partial<ProofScene> = {}, more: Record<string, string> = {}) {
  const committed = new Map(Object.entries({ ...FILES, ...more }));
  let files = new Map(committed);
  const runs: { readonly command?: string; readonly files: ReadonlyMap<string, string> }[] = [];
  const workspace: Partial<Workspace> = {
    baseSha: 'b'.repeat(40),
    baseFiles: async () =>
      [...committed].map(([path, text]) => ({ path, hash: path, executable: false, read: async () => text })),
    findWriteObstacle: async () => undefined,
    reset: async () => {
      files = new Map(committed);
    },
    write: async (path, text) => void files.set(path, text),
    remove: async (path) => void files.delete(path),
    diff: async () => [...files].flatMap(([path, text]) => (committed.get(path) === text ? [] : text)).join(''),
    run: async ({ argv }) => {
      runs.push({ command: argv.at(-1), files: new Map(files) });
      return { exitCode: 1, timedOut: false, output: '', ...runner(files, runs.length - 1, argv.at(-1)) };
    },
  };
  return { ...(await prove(workspace as Workspace, { claim: CLAIM, turns: [answerWithTest(TEST)], ...scene })), runs };
}

const withTest = (more: Partial<typeof TEST>) => ({ turns: [answerWithTest({ ...TEST, ...more })] });
const withFix = (path: string, search: string) => ({
  claim: { path: 'double.js' },
  turns: [answerWithTest(TEST, [FIX, { path, search, replace: `${search} ` }])],
});
const inRust = (code: string, fix: (typeof FIX)[] = []) => ({
  claim: { path: 'src/lib.rs' },
  turns: [answerWithTest({ path: 'src/lib.rs', name: 'is_one', code }, fix)],
});
const RUST_MODULE = '#[cfg(test)]\nmod proof {\n    #[test]\n    fn is_one() {}\n}';

const NOT_RUN: Readonly<Record<string, readonly [Runner, RegExp]>> = {
  'does not compile': [
    () => ({ output: 'new.test.js(1,1): error TS2304: Cannot find name' }),
    /does not compile or load: .*TS2304/,
  ],
  'requires a missing package': [() => failing("Error: Cannot find package 'chai'"), /requires chai/],
  'imports a name that only the fix adds': [
    script({ head: failing('✖ doubles\nImportError: cannot import name') }),
    /import error/,
  ],
  'crashes its file, which has its name': [
    script({ head: failing('✖ /work/new.test.js (9ms)') }),
    /does not report the new test/,
  ],
  'crashes the runner': [script({ head: { exitCode: null, output: 'Segmentation fault' } }), /Segmentation fault/],
  'times out': [script({ head: { ...failing(), timedOut: true } }), /timed out/],
  'exceeds the timeout of the runner': [
    script({ head: failing("✖ doubles\n'test timed out after 5ms'") }),
    /timeout of its runner/,
  ],
  'runs out of memory': [script({ head: { ...failing(), over: 'memory' } }), /memory limit/],
  'is skipped': [script({ head: passing(0, 1) }), /is skipped/],
  'is not collected': [script({ head: passing(2), control: passing(2) }), /not found by the runner/],
  'is skipped in an existing file': [script({ head: passing(2, 1), control: passing(2) }), /is skipped/],
  'times out with the fix': [script({ fixed: { timedOut: true } }), /with the suggestion, it timed out/],
  'times out when it is repeated': [
    // An attempt has nine runs, of which the last asks for the runtime.
    (files, at) => (at % 9 === 6 ? { timedOut: true } : script()(files, at)),
    /repeated run timed out/,
  ],
  'is named only in the message of a Mocha failure': [script({ head: inMocha('old') }), /does not report the new test/],
  'has a failing Mocha hook': [
    script({ head: inMocha('"before each" hook for "doubles"') }),
    /does not report the new test/,
  ],
  'is not counted': [script({ head: { exitCode: 0, output: 'done' } }), /does not report how many/],
  'only prints that it fails': [script({ head: { ...failing(), exitCode: 0 } }), /exits with 0/],
  'prints a summary': [
    script({ head: failing(`✖ doubles\n${summarise(0, 1)}`), fixed: passing(2) }),
    /prints a summary/,
  ],
  'passes beside an old failing test': [
    script({ head: failing('✔ doubles\n✖ old', 1), fixed: passing(2) }),
    /does not report the new test/,
  ],
};

const NOT_REPRODUCED: Readonly<Record<string, readonly [Runner, RegExp]>> = {
  passes: [script({ head: passing() }), /passes with the reviewed code/],
  'always fails': [script({ fixed: failing() }), /with the suggestion, it fails too; at the base, it fails too/],
  'has the name of an old failing test': [script({ control: failing() }), /same way without the new test/],
  'passes beside a test that fails without it too': [
    script({ head: failing('✖ old', 1), control: failing('✖ old') }),
    /passes with the reviewed code/,
  ],
  'still fails when the fix repairs an old test': [
    script({ head: failing('✖ doubles\n✖ old', 0, 2), fixed: failing('✖ doubles', 1), control: failing('✖ old') }),
    /it fails too/,
  ],
  'passes with a fix with which existing tests do not compile': [
    (files, at) => (isFixed(files) && !hasTest(files) ? BUILD_FAILED : script({ control: passing(0) })(files, at)),
    /suggestion, it passes, but the existing suite does not compile.*base, it passes, but/,
  ],
  'does not load when it is repeated': [(files, at) => (at > 2 ? BUILD_FAILED : script()(files, at)), /flaky/],
  'contradicts an existing test': [
    (files, at) => (isFixed(files) && !hasTest(files) ? failing('✖ old') : script()(files, at)),
    /suggestion, it passes, but that breaks 1 existing test; at the base, it passes, but/,
  ],
  'is skipped with the fix': [script({ fixed: passing(1, 1) }), /a test is skipped/],
  'disappears with the fix': [script({ head: failing('✖ doubles', 1) }), /fewer tests run/],
  'does not compile with the fix': [script({ fixed: { output: 'error: could not compile' } }), /it does not compile/],
  'fails only the first time': [
    (files, at) => (at === 0 || !hasTest(files) ? script()(files, at) : passing()),
    /flaky/,
  ],
  'passes only the first time': [(files, at) => (at > 5 ? failing() : script()(files, at)), /flaky/],
  'searches the source for the fix': [
    (files) => (hasTest(files) && !files.get('double.js')?.includes('n * 2') ? failing() : passing()),
    /depends on the source text/,
  ],
  'searches the source for the bug': [
    (files) => (hasTest(files) && files.get('double.js')?.includes('n + 2') ? failing() : passing()),
    /depends on the source text/,
  ],
};

const REPRODUCED: Readonly<Record<string, readonly [Runner, command: string]>> = {
  'fails beside an old failure of any kind': [
    script({
      head: failing(`✖ doubles\n${OLD_FAILURE}`, 0, 2),
      fixed: failing(OLD_FAILURE, 1),
      control: failing(OLD_FAILURE),
    }),
    'node --test new.test.js',
  ],
  'Mocha names on a later line': [script({ head: inMocha('doubles') }), 'node --test new.test.js'],
  'repeats only without the decoys': [replacing({ 6: BUILD_FAILED, 7: BUILD_FAILED }), 'node --test new.test.js'],
  'needs the settings of the test script': [replacing({ 2: failing(), 3: failing() }), 'npm test'],
  'misses a coverage threshold with the second version': [
    replacing({ 2: BUILD_FAILED, 3: { ...passing(), exitCode: 1 } }),
    'npm test',
  ],
};

const REJECTED: Readonly<Record<string, readonly [Partial<ProofScene>, RegExp]>> = {
  'an answer without a test': [{ turns: [answerWithTest(null)] }, /has no test/],
  'a test in product code': [withTest({ path: 'other.js' }), /not that of a test file/],
  'a test in product code with a similar name': [withTest({ path: 'PodSpec.ts' }), /not that of a test file/],
  'a test in the configuration': [withTest({ path: 'tests/conftest.py' }), /not that of a test file/],
  'a path with a command': [withTest({ path: 'a;false;.test.js' }), /its path must be/],
  'a path that is an option': [withTest({ path: 'web/--help.test.js' }), /its path must be/],
  'an excluded path': [{ ...withTest({ path: 'private/a.test.js' }), settings: EXCLUDING }, /excluded/],
  'the name of another test': [withTest({ name: 'old' }), /name does not occur/],
  'a test that exits': [withTest({ code: "test('doubles', () => process.exit(1));" }), /ends the process/],
  'a test that reads the source': [
    withTest({ code: "test('doubles', () => readFileSync('double.js'));" }),
    /reads the source/,
  ],
  'a long test': [withTest({ code: TEST.code.repeat(200) }), /limit of 6000 bytes/],
  'a test with a secret': [withTest({ code: `${TEST.code} // ${TOKEN}` }), /must not be committed/],
  'Rust outside a test module': [inRust('fn is_one() {}'), /only get one/],
  'Rust after a test module': [inRust(`${RUST_MODULE}\nfn two() {}`), /only get one/],
  'Rust between braces that strings seem to balance': [
    inRust(`#[cfg(test)]\nmod proof { const A: (&str, char) = (r#""{"#, '{'); // {\n} fn is_one() { "}"; }`),
    /only get one/,
  ],
  'Rust between braces that comments seem to balance': [
    inRust('#[cfg(test)]\nmod proof { /* /* */ { */ } fn is_one() { /* } */ }'),
    /only get one/,
  ],
  'a fix of a Rust test': [
    inRust(RUST_MODULE, [{ path: 'src/lib.rs', search: '= 1', replace: '= 2' }]),
    /changes tests/,
  ],
  'a fix of the test': [withFix('new.test.js', '6'), /fix was rejected/],
  'a fix of another test': [withFix('double.test.js', 'import'), /changes tests/],
  'a fix of a fixture': [withFix('fixtures/numbers.js', 'one'), /changes tests/],
  'a fix of the runner’s configuration': [withFix('vitest.config.js', 'one'), /changes tests/],
  'a fix of the test script': [withFix('package.json', '--test'), /changes tests/],
  'a fix of an excluded file': [{ ...withFix('private/key.js', 'one'), settings: EXCLUDING }, /excluded/],
  'a fix far from the finding and the change': [
    { claim: { path: 'double.js', line: 27 }, turns: [answerWithTest(TEST, [FIX])] },
    /neither near the finding/,
  ],
  'a fix elsewhere': [
    { claim: { path: 'double.js' }, turns: [answerWithTest(TEST, [{ path: 'other.js', search: '1', replace: '2' }])] },
    /file of the finding/,
  ],
};

suite('developer / proof', () => {
  for (const [result, table] of Object.entries({ 'not-run': NOT_RUN, 'not-reproduced': NOT_REPRODUCED })) {
    for (const [name, [runner, reason]] of Object.entries(table)) {
      test(`${result}: a test that ${name}`, async () => {
        const { proof } = await proveWith(runner, { changed: CHANGED });
        assert.deepEqual([proof.result, proof.passedWith], [result, undefined], proof.reason);
        assert.match(proof.reason, reason);
      });
    }
  }

  for (const [name, [runner, command]] of Object.entries(REPRODUCED)) {
    test(`reproduced: a test that ${name}`, async () => {
      const { proof, requests } = await proveWith(runner, { changed: CHANGED });
      assert.deepEqual([proof.result, proof.test?.command, requests.length], ['reproduced', command, 1], proof.reason);
    });
  }

  test('a test and a fix in syntax that is newer than the grammar are run', async () => {
    const newer = "import defer * as fs from 'node:fs';";
    const fix = { ...FIX, search: WRONG, replace: `${RIGHT}\n${newer}` };
    const turns = [answerWithTest({ ...TEST, code: `${newer}\n${TEST.code}` }, [fix])];
    const { proof } = await proveWith(script(), { claim: { path: 'double.js' }, turns, changed: CHANGED });
    assert.deepEqual([proof.result, proof.passedWith?.kind], ['reproduced', 'fix'], proof.reason);
  });

  test('a Rust test module in syntax that is newer than the grammar is run', async () => {
    const code = RUST_MODULE.replace('{}', `{ let _: &'static str = "}"; }\n    unsafe extern "C" { safe fn f(); }`);
    const { runs, proof } = await proveWith(() => passing(), inRust(code));
    assert.ok(runs[0]?.files.get('src/lib.rs')?.includes(code), proof.reason);
  });

  test('a test that passes at the head is the result, and the model cannot search for another', async () => {
    const { proof, requests } = await proveWith(script({ head: passing() }));
    assert.deepEqual(
      [proof.result, proof.test?.command, requests.length],
      ['not-reproduced', 'node --test new.test.js', 1],
    );
  });

  const withBase = (head: Run, base: Run) => {
    const old = 'export const double = (n) => n;';
    const isBase = (files: ReadonlyMap<string, string>) => files.get('double.js') === `${old}\n`;
    const runner: Runner = (files, at) => (isBase(files) ? base : script({ head })(files, at));
    return proveWith(runner, { changed: [{ ...CHANGE, patch: `@@ -1 +1 @@\n-${old}\n+${WRONG}` }] });
  };

  test('a test that fails in the same way at the base reproduces nothing, and gets no second attempt', async () => {
    const { proof } = await withBase(
      failing('✖ doubles (1ms)\ndouble.js:7: 5 !== 6\n  at helper (double.js:3:1)'),
      failing('✖ doubles (4ms)\ndouble.js:2: 5 !== 6'),
    );
    assert.equal(proof.result, 'not-reproduced');
    assert.match(proof.reason, /^The test fails in the same way without this change/);
  });

  const AT_BASE: Readonly<Record<string, readonly [Run, BaseResult]>> = {
    passes: [passing(), 'passed'],
    'fails differently': [failing('✖ doubles\n3 !== 6'), 'failed'],
    'does not compile': [BUILD_FAILED, 'failed'],
    'cannot import': [failing('✖ doubles\nImportError: double'), 'failed'],
    'is skipped beside a passing one': [passing(1, 1), 'failed'],
    'times out': [{ timedOut: true }, 'unknown'],
  };
  for (const [name, [base, atBase]] of Object.entries(AT_BASE)) {
    test(`only the base reproduces a finding and tests its fix: a test that ${name} there`, async () => {
      const { proof, requests } = await withBase(failing('✖ doubles\n5 !== 6'), base);
      const expected = atBase === 'passed' ? ['reproduced', 'suggestion'] : ['not-reproduced', undefined];
      assert.deepEqual([proof.result, proof.passedWith?.kind, proof.atBase, requests.length], [...expected, atBase, 1]);
      assert.match(proof.reason, atBase === 'passed' ? /If that is intended/ : /not that this is a defect/);
    });
  }

  test('a base that cannot be restored confirms nothing', async () => {
    const { proof } = await proveWith(script(), { changed: [CHANGE] });
    assert.deepEqual([labelProof(proof), proof.atBase], ['behaviour observed', 'unknown']);
  });

  test('the base confirms a test beside one that fails only there', async () => {
    const runner = replacing({ 5: failing('✖ old', 1), 6: failing('✖ old') });
    const { proof, runs } = await proveWith(runner, { changed: CHANGED });
    assert.deepEqual(
      [proof.result, runs.slice(5, 7).map(({ files }) => hasTest(files))],
      ['reproduced', [true, false]],
    );
  });

  for (const [old, check, label] of [
    ['twice', 'throws(() => numbers.double(-1))', 'behaviour observed'],
    ['twice', 'equal(numbers.double?.(3) ?? 6, 6)', 'behaviour observed'],
    ['twice', 'throws(() => numbers.scale(-1))', 'reproduced'],
    ['double', 'throws(() => numbers.double(-1))', 'reproduced'],
  ]) {
    test(`${label}: ${check} passes at a base that defines ${old}`, async () => {
      const changed = [{ ...CHANGE, patch: `@@ -1 +1 @@\n-export const ${old} = (n) => n;\n+${WRONG}` }];
      const runner: Runner = (files) =>
        hasTest(files) && files.get('double.js')?.startsWith(WRONG) ? failing() : passing();
      const { proof } = await proveWith(runner, { changed, ...withTest({ code: `test('doubles', () => ${check});` }) });
      assert.equal(labelProof(proof), label, proof.reason);
    });
  }

  test('the model sees the intention as untrusted text, and both it and people learn of a truncation', async () => {
    const body = `Adds two on purpose. ${TOKEN}<!-- Unseen. -->\n${'More.\n'.repeat(1_000)}`;
    const { proof, requests } = await proveWith(script(), { body });
    const prompt = requests[0]?.messages[1]?.text ?? '';
    assert.match(prompt, /middle is omitted.*<<<CHANGE.*Simplify the numbers\n\nAdds two on purpose.*CHANGE \w+>>>/s);
    assert.ok(!prompt.includes(TOKEN) && !prompt.includes('Unseen'));
    assert.match(proof.reason, /only a part of the description/);
  });

  test('the model sees the command of the tests that its fix breaks, and may give up', async () => {
    const runner: Runner = (files, at, command) =>
      !command?.endsWith(TEST.path) && isFixed(files) ? failing('✖ old') : script()(files, at);
    const turns = [answerWithTest(TEST), { value: { verdict: 'untestable', reason: 'No.', test: null, fix: [] } }];
    const { proof, requests } = await proveWith(runner, { turns });
    assert.match(requests[1]?.messages.at(-1)?.text ?? '', /\$ npm test\n✖ old/);
    assert.match(proof.reason, /breaks 1 existing test\. The model wrote no further test: No\.$/);
  });

  test('a rejected fix is dropped, and mentioned only if no other version passes', async () => {
    const { turns } = withFix('double.test.js', 'import');
    const { proof } = await proveWith(script(), { turns, changed: CHANGED });
    assert.deepEqual([proof.passedWith?.kind, proof.reason], ['suggestion', CONFIRMED]);
    const failed = await proveWith(script({ fixed: failing() }), { turns });
    assert.match(failed.proof.reason, /fix was rejected: it changes tests.*with the suggestion, it fails too/);
  });

  for (const [name, [scene, reason]] of Object.entries(REJECTED)) {
    test(`nothing runs for ${name}`, async () => {
      const { proof, runs, requests } = await proveWith(script(), scene);
      assert.match(proof.reason, reason);
      assert.equal(proof.result, 'not-run');
      assert.deepEqual([runs.length, requests.length], [0, 3]);
    });
  }

  test('one call is enough, and its prompt has the finding, the code, the change and the nearest test', async () => {
    const { proof, requests, runs } = await proveWith(script(), { changed: CHANGED });
    assert.partialDeepStrictEqual(proof, {
      result: 'reproduced',
      reason: CONFIRMED,
      passedWith: { kind: 'suggestion', ...CLAIM.suggestion },
      test: { command: 'node --test new.test.js', directory: '' },
      usage: { promptTokens: 10 },
    });
    assert.equal(requests.length, 1);
    assert.equal(runs[2]?.files.get('double.js'), `${RIGHT}\n`);
    for (const part of ['It is too small.', `1: ${WRONG}`, `-${RIGHT}`, 'npm test', '1: import { double }'])
      assert.ok(requests[0]?.messages[1]?.text.includes(part), part);
  });

  test('a suggestion that does not help is not marked as tested: the own fix comes next, then the base', async () => {
    const claim = { ...CLAIM, suggestion: { ...CLAIM.suggestion, replacement: 'export const double = 1;' } };
    const own = await proveWith(script(), { claim, changed: CHANGED, turns: [answerWithTest(TEST, [FIX])] });
    assert.equal(own.proof.passedWith?.kind, 'fix');
    assert.match(own.proof.reason, / The suggestion does not make the test pass\./);
    const far = { claim: { path: 'double.js', line: 27 }, changed: CHANGED, turns: [answerWithTest(TEST, [FIX])] };
    assert.equal((await proveWith(script(), far)).proof.passedWith?.kind, 'fix');
    const { proof } = await proveWith(script(), { claim, changed: CHANGED });
    assert.deepEqual(proof.passedWith, { kind: 'base', sha: BASE });
  });

  for (const path of ['double.test.js', 'new.test.js']) {
    const own = "test('adds', () => {});";
    const changed = [...CHANGED, { ...CHANGE, path: 'double.test.js', patch: `@@ -1,0 +2 @@\n+${own}` }];
    /** The test of the change requires the opposite of the new test. */
    const runner: Runner = (files, _, command) => {
      const texts = [...files]
        .filter(([name]) => !command?.startsWith('node --test ') || command.endsWith(` ${name}`))
        .join();
      const names = ['adds', 'doubles'].filter((name) => texts.includes(`'${name}'`));
      const failed = names.find((name) => (name === 'adds') === isFixed(files));
      return failed ? failing(`✖ ${failed}`, names.length) : passing(names.length + 1);
    };
    const proveIntended = (claim: ProofScene['claim']) =>
      proveWith(
        runner,
        { claim, changed, ...withTest({ path }) },
        { 'double.test.js': `${FILES['double.test.js']}${own}\n` },
      );

    test(`a test in ${path} reproduces nothing if its fix breaks a test of the change`, async () => {
      const { proof } = await proveIntended(CLAIM);
      assert.equal(proof.result, 'not-reproduced');
      assert.match(proof.reason, /suggestion, it passes, but that breaks 1 existing test; at the base, it passes, but/);
    });

    test(`a test in ${path} that only the base confirms says that tests of the change fail there`, async () => {
      const useless = { ...CLAIM, suggestion: { ...CLAIM.suggestion, replacement: 'export const double = 1;' } };
      for (const claim of [{ path: 'double.js' }, useless]) {
        const { proof } = await proveIntended(claim);
        assert.equal(proof.passedWith?.kind, 'base', proof.reason);
        assert.match(proof.reason, /If that is intended.*tests of its own/);
      }
    });
  }

  test('a test cannot pass at the base because a fixture differs there', async () => {
    const patch = '@@ -1 +1 @@\n-export const one = 2;\n+export const one = 1;';
    const changed = [{ ...CHANGE, path: 'fixtures/numbers.js', patch }];
    const { proof } = await proveWith(script(), { claim: { path: 'double.js' }, changed });
    assert.match(proof.reason, /no fix or base to compare with/);
  });

  test('the whole suite decides if one test misses a coverage threshold', async () => {
    const narrow = script({ fixed: { ...passing(), exitCode: 1 } });
    const { proof } = await proveWith((files, at) => (at < 4 ? narrow : script())(files, at), { changed: CHANGED });
    assert.deepEqual([proof.result, proof.test?.command], ['reproduced', 'npm test']);
  });

  test('the model gets the masked output of a rejected test, and may try again', async () => {
    const broken = { output: `SyntaxError: ${TOKEN}` };
    const head = failing(`✖ doubles\n${TOKEN}`);
    const { proof, requests } = await proveWith((files, at) => (at < 2 ? broken : script({ head })(files, at)), {
      changed: CHANGED,
    });
    assert.equal(proof.result, 'reproduced');
    assert.match(requests[1]?.messages.at(-1)?.text ?? '', /SyntaxError.*2 attempts left/s);
    assert.ok(!JSON.stringify([proof, requests.map(({ messages }) => messages)]).includes(TOKEN));
  });

  test('a tool does not read an excluded file', async () => {
    const calls = Object.entries({ run_command: { command: 'ls' }, read_file: { path: 'private/key.js' } }).map(
      ([name, args]) => ({ id: name, name, arguments: JSON.stringify(args) }),
    );
    const turns = [{ text: '', calls }, answerWithTest(TEST)];
    const { proof, runs, requests } = await proveWith(script(), { settings: EXCLUDING, turns, changed: CHANGED });
    assert.equal(proof.result, 'reproduced');
    assert.match(runs[0]?.command ?? '', /\nls$/);
    assert.match(requests[1]?.messages.at(-1)?.text ?? '', /is excluded/);
  });

  test('the model’s word runs nothing, and reproduces nothing', async () => {
    for (const [verdict, result] of Object.entries({ wrong: 'not-reproduced', untestable: 'not-run' })) {
      const turns = [{ value: { verdict, reason: 'I saw it fail.', test: TEST, fix: [] } }];
      const { proof, runs } = await proveWith(script(), { turns });
      assert.deepEqual([proof.result, runs], [result, []]);
      assert.match(proof.reason, /^The model .*: I saw it fail\.$/);
    }
  });

  test('no model is asked about a file that no test can cover', async () => {
    for (const path of ['README.md', 'double.test.js', 'private/key.js', 'missing.js']) {
      const { proof, requests } = await proveWith(script(), { claim: { path }, settings: EXCLUDING });
      assert.deepEqual([proof.result, requests], ['not-run', []], path);
    }
  });

  test('an outage of the model is left to the caller, and a useless answer ends the proof', async () => {
    const facts = { model: 'scripted', problem: 'no' };
    await assert.rejects(proveWith(script(), { turns: [new MeshError('model-unavailable', facts)] }), {
      code: 'model-unavailable',
    });
    const { proof } = await proveWith(script(), { turns: [new MeshError('model-nonsense', facts)] });
    assert.match(proof.reason, /^No test was written/);
  });
});

const REFUSED = 'Error: connect ECONNREFUSED 127.0.0.1:5432';
const WRONG_VERDICT = { value: { verdict: 'wrong', reason: 'It fails anyway.', test: null, fix: [] } };
const createTests = (...names: string[]) =>
  Object.fromEntries(names.map((name) => [`${name}.test.js`, "test('old', () => {});\n"]));

const IN_IMAGE = { notes: [`${IMAGE_NOTE} node:26. Set \`image\`.`] };

/** The runs of the existing tests, and why no model is called; undefined if the proof continues. */
const CHECKS: Readonly<Record<string, readonly [readonly Run[], RegExp?]>> = {
  'a passing test': [[passing()]],
  'a test that fails, and one that passes': [[failing(`✖ old\n${REFUSED}`), passing()]],
  'tests that merely fail': [[failing('✖ old'), failing('✖ old')]],
  'tests that merely fail in an image': [Array(2).fill({ ...failing('✖ old'), ...IN_IMAGE })],
  'a runner that crashes in an image': [
    Array(3).fill({ output: 'ReferenceError: require is not defined in ES module scope', ...IN_IMAGE }),
    /Set `tests` or `setup`.* node:26\. Set `image`\./,
  ],
  'a failed installation in an image': [
    Array(3).fill({ output: "Cannot find module 'ms'", installProblem: 'npm ci failed', ...IN_IMAGE }),
    /npm ci failed.* node:26\. Set `image`\./,
  ],
  'skipped tests': [[passing(0, 1), passing(0, 1)]],
  'a test file that throws': [[failing('/work/a.test.js:1\n✖ a.test.js (3ms)'), failing('✖ old')]],
  'a timeout': [[{ timedOut: true }], /timed out.*`tests` in `\.mindmesh\.yaml`.*`sandbox\.time`/],
  'a limit': [[{ over: 'memory' }], /Raise `sandbox\.memory`/],
  'a failed installation': [
    Array(3).fill({ output: "Cannot find module 'ms'", installProblem: `npm ci failed: ${TOKEN} EBADENGINE` }),
    /requires ms.*EBADENGINE.*`setup`.*`node --test a\.test\.js`/,
  ],
  'another runtime': [Array(3).fill({ ...failing('✖ old'), notes: ['Node 20 is pinned, but 26 ran'] }), /20 is pinned/],
  'a missing service': [Array(3).fill(failing(`✖ old\n${REFUSED}`)), /127\.0\.0\.1:5432 was refused/],
  'code that does not load': [
    [failing('TypeError: old\n✖ a.test.js (3ms)'), failing('TypeError: old\n✖ b.test.js (3ms)'), BUILD_FAILED],
    /does not load: TypeError: old/,
  ],
};

suite('developer / proof / environment', () => {
  for (const [name, [results, reason]] of Object.entries(CHECKS)) {
    test(`the check ${reason ? 'stops' : 'allows'} a proof after ${name}`, async () => {
      const { proof, requests } = await proveWith(replacing({ ...results }), {}, createTests('a', 'b'));
      assert.deepEqual([gradeProof(proof), requests.length], reason ? ['not-run', 0] : ['observed', 1], proof.reason);
      assert.match(proof.reason, reason ?? /According to the model/);
      assert.ok(!proof.reason.includes(TOKEN));
    });
  }

  test('the image is named once if the new test does not run, but not for a limit or a result', async () => {
    const cases: readonly (readonly [Run, number])[] = [
      [BUILD_FAILED, 1],
      [{ output: REFUSED }, 1],
      [{ timedOut: true }, 0],
      [passing(), 0],
    ];
    for (const [head, count] of cases) {
      const { proof } = await proveWith(script({ head: { ...head, ...IN_IMAGE } }));
      assert.equal(proof.reason.split('node:26. Set `image`.').length - 1, count, proof.reason);
    }
  });

  test('a failed setup is named, with the excluded file that it misses', async () => {
    const installProblem = "setup (make) failed: cp: cannot stat 'private/key.js': No such file or directory";
    const runner = () => ({ output: installProblem, installProblem });
    for (const tests of [createTests('a'), {}]) {
      const { proof } = await proveWith(
        () => ({ ...runner(), hidden: ['private/key.js'] }),
        { settings: EXCLUDING },
        tests,
      );
      assert.match(
        proof.reason,
        /^No test ran.*`setup` command `make` failed.*missing private\/key\.js.*`reviews.allowInTests`/,
      );
    }
    assert.match((await proveWith(runner)).proof.reason, /directory\. Fix that, or change `setup`/);
  });

  test('a test that cannot run without excluded files names the setting', async () => {
    const { proof } = await proveWith(script({ head: { ...BUILD_FAILED, hidden: ['private/key.js'] } }));
    assert.equal(proof.result, 'not-run');
    assert.match(proof.reason, /missing 1 file.*`reviews.allowInTests`/);
  });

  test('a missing file points to a skipped install script, unless there is a setup', async () => {
    const runner = () => failing("✖ old\nENOENT: no such file or directory, open 'gen.json'");
    const files = { ...createTests('a'), 'package.json': '{"scripts":{"test":"node --test","postinstall":"make"}}' };
    assert.match((await proveWith(runner, {}, files)).proof.reason, /`postinstall`.*`setup: \[npm rebuild\]`/);
    assert.doesNotMatch((await proveWith(runner, { settings: 'setup: make' }, files)).proof.reason, /rebuild/);
  });

  test('a proof that could not be run says if it ignored test settings of the change', async () => {
    const changed = [{ ...CHANGE, path: '.mindmesh.yaml' }];
    const explain = async (text: string, runner: Runner = () => BUILD_FAILED) =>
      (await proveWith(runner, { changed }, { '.mindmesh.yaml': text })).proof.reason;
    for (const text of ['setup: make', 'tests: make test']) assert.match(await explain(text), /^Your change.*the base/);
    assert.doesNotMatch(await explain(EXCLUDING), /Your change/);
    assert.doesNotMatch(await explain('setup: make', script()), /Your change/);
  });

  test('the check runs at the base, and at the head only if the base cannot run', async () => {
    const isCheck = (files: ReadonlyMap<string, string>) => !hasTest(files) && isFixed(files);
    const missing = { output: "Error: Cannot find package 'removed'" };
    const runner: Runner = (files, at) =>
      at < 2 && isCheck(files) ? missing : script({ control: passing(), fixed: passing() })(files, at);
    const { runs, requests } = await proveWith(runner, { changed: CHANGED }, createTests('a'));
    assert.deepEqual(
      runs.slice(0, 3).map(({ files }) => isFixed(files)),
      [true, true, false],
    );
    assert.match(requests[0]?.messages[1]?.text ?? '', /ran an existing test.*node --test a\.test\.js/s);
  });

  for (const [name, runner] of Object.entries({
    everywhere: script({ head: failing(`✖ doubles\n${REFUSED}`), fixed: failing(`✖ doubles\n${REFUSED}`) }),
    'only after the fix': script({ fixed: failing(`✖ doubles\n${REFUSED}`) }),
    'without the new test too': () => failing(`✖ doubles\n${REFUSED}`),
    'while loading': () => ({ output: REFUSED }),
  })) {
    test(`a connection that is refused ${name} is never "not reproduced", whatever the model says`, async () => {
      const turns = [answerWithTest(TEST), answerWithTest(null), WRONG_VERDICT];
      const { proof, requests } = await proveWith(runner, { changed: CHANGED, turns });
      assert.equal(proof.result, 'not-run');
      assert.match(proof.reason, /5432 was refused.*considers the finding wrong/);
      assert.match(requests[1]?.messages.at(-1)?.text ?? '', /answer "untestable"/);
    });
  }

  test('a defect may look like a failure of the environment', async () => {
    const { proof } = await proveWith(script({ head: failing(`✖ doubles\n${REFUSED}`) }), { changed: CHANGED });
    assert.equal(proof.result, 'reproduced');
  });

  test('a module that the base does not have is no failure of the environment', async () => {
    const runner: Runner = (files) =>
      isFixed(files) ? { output: "Cannot find module './new.js'" } : script()(files, 0);
    const { proof } = await proveWith(runner, { claim: { path: 'double.js' }, changed: CHANGED });
    assert.equal(proof.result, 'not-reproduced');
  });

  test('a proof says if the existing tests did not finish, or only the nearest ran', async () => {
    const slow = await proveWith(replacing({ 3: { timedOut: true } }));
    assert.match(slow.proof.reason, / The existing tests did not finish/);
    const many = createTests(...Array.from({ length: MAX_SUITE_FILES }, (_, at) => `far/t${at}`));
    const { proof, runs } = await proveWith(script({ control: passing() }), {}, many);
    assert.match(proof.reason, / Only the nearest existing tests were run/);
    assert.ok(runs.every(({ command }) => command?.startsWith('node --test ')));
  });
});

test('developer / proof / ends as not run, with the whole reason, at any command that the sandbox cannot run', async () => {
  const unavailable = `the image cannot be pulled${', and so on'.repeat(50)}. Set \`image\`.`;
  const result = { exitCode: null, unavailable };
  const expected = ['not-run', `The tests could not be run: ${unavailable}`];
  const { proof: reproduced, runs } = await proveWith(script(), { changed: CHANGED });
  assert.equal(reproduced.result, 'reproduced');
  for (const at of runs.keys()) {
    const { proof, requests } = await proveWith(replacing({ [at]: result }), { changed: CHANGED });
    assert.deepEqual([proof.result, proof.reason, requests.length], [...expected, 1], `run ${at}`);
  }
  const calls = [{ id: 'call', name: 'run_command', arguments: '{"command":"npm test"}' }];
  const { proof } = await proveWith(() => result, { turns: [{ text: '', calls }] });
  assert.deepEqual([proof.result, proof.reason], expected);
});
