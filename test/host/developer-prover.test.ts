// Proofs in the real sandbox, with real test runners.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { loadExclusions } from '../../agents/repository/testing/hidden-files.ts';
import { showsBehaviour } from '../../protocols/display/proof-text.ts';
import { NO_REVIEW_DEFAULTS } from '../../protocols/repositories/review-defaults.ts';
import { MemoryForge } from '../fakes/memory-forge.ts';
import { answerWithTest, prove } from '../fakes/prover.ts';
import { type Files, never, withBuilds } from './build-world.ts';
import { needTool } from './need.ts';
import { startEmptyIndex, withEnv } from './package-sources.ts';

interface Repository {
  readonly files: Files;
  /** Its last line is `n + 2`, and should be `n * 2`. */
  readonly source: string;
  readonly path: string;
  readonly name: string;
  /** Returns a test that makes this assertion. */
  write(actual: string, expected: string): string;
  readonly command: string;
}

const SLOW = { timeout: 600_000 };
const NODE: Repository = {
  files: {
    'package.json': '{"type":"module","scripts":{"test":"node --test"}}\n',
    'double.js': 'export const double = (n) => n + 2;\n',
    'old.test.js': "throw new Error('An old failure');\n",
    'private/note.txt': 'Excluded\n',
  },
  source: 'double.js',
  path: 'double.test.js',
  name: 'double',
  write: (actual, expected) =>
    `import assert from 'node:assert';\nimport fs from 'node:fs';\nimport { test } from 'node:test';\nimport { double } from './double.js';\n\ntest('double', (t) => assert.equal(${actual}, ${expected}));\n`,
  command: 'node --test double.test.js',
};
const REPOSITORIES: Readonly<Record<string, Repository>> = {
  'node:test': NODE,
  Vitest: {
    ...NODE,
    files: {
      ...NODE.files,
      'package.json': JSON.stringify({
        type: 'module',
        scripts: { test: 'echo lint && vitest run' },
        devDependencies: { vite: '7.1.12', vitest: '3.2.4' },
      }),
    },
    write: (actual, expected) =>
      `import { expect, test } from 'vitest';\nimport { double } from './double.js';\n\ntest('double', () => expect(${actual}).toBe(${expected}));\n`,
    command: 'npx --no -- vitest run --coverage.enabled=false double.test.js',
  },
  pytest: {
    files: {
      'pytest.ini': '[pytest]\naddopts = --color=yes -rs\n',
      'double.py': 'def double(n):\n    return n + 2\n',
      'test_double.py': 'from double import double\n\n\ndef test_old():\n    assert double(0) == 1',
    },
    source: 'double.py',
    path: 'test_double.py',
    name: 'test_three',
    write: (actual, expected) => `def test_three():\n    assert ${actual} == ${expected}\n`,
    command: 'python3 -m pytest test_double.py -k test_three -rfE',
  },
  go: {
    files: {
      'go.mod': 'module example.com/a\n\ngo 1.19\n',
      'a.go': 'package a\n\nfunc double(n int) int { return n + 2 }\n',
    },
    source: 'a.go',
    path: 'a_test.go',
    name: 'TestDouble',
    write: (actual, expected) =>
      `package a\n\nimport "testing"\n\nfunc TestDouble(t *testing.T) {\n\tif ${actual} != ${expected} {\n\t\tt.Fail()\n\t}\n}\n`,
    command: "go test -run '^TestDouble$' ./",
  },
  cargo: {
    files: {
      'Cargo.toml': '[package]\nname = "a"\nversion = "0.1.0"\n',
      'src/lib.rs': 'fn double(n: u8) -> u8 { n + 2 }\n',
    },
    source: 'src/lib.rs',
    path: 'src/lib.rs',
    name: 'doubles',
    write: (actual, expected) =>
      `#[cfg(test)]\nmod proof {\n    use super::*;\n\n    #[test]\n    fn doubles() {\n        assert_eq!(${actual}, ${expected});\n    }\n}\n`,
    command: 'cargo test --offline --lib doubles',
  },
};

function toClaim({ files, source }: Repository) {
  const lines = (files[source] ?? '').trimEnd().split('\n');
  const [line, replacement] = [lines.length, lines.at(-1)?.replace('n + 2', 'n * 2') ?? ''];
  return { path: source, line, suggestion: { line, endLine: line, replacement } };
}

/** Returns a change after which the code is on another line. By default, it behaves as before. */
function toRefactoring({ files, source }: Repository, before = '2 + n') {
  const lines = (files[source] ?? '').trimEnd().split('\n');
  const [at, last = ''] = [lines.length, lines.at(-1)];
  const patch = `@@ -${at},2 +${at} @@\n-\n-${last.replace('n + 2', before)}\n+${last}`;
  return { path: source, status: 'modified', additions: 1, deletions: 2, patch };
}

for (const [runner, repository] of Object.entries(REPOSITORIES)) {
  test(
    `host / prover / ${runner}: a failing test reproduces the finding, but not one that passes or failed before`,
    SLOW,
    async (t) => {
      if (runner === 'go' || runner === 'cargo') needTool(runner);
      const index = await startEmptyIndex();
      t.after(() => index.close());
      const { files, path, name, write, command } = repository;
      await withEnv({ PIP_INDEX_URL: index.url }, () =>
        withBuilds(files, async ({ open }) => {
          const workspace = await open();
          const claim = toClaim(repository);
          const proveWith = async (code: string, scene = {}) =>
            (await prove(workspace, { claim, turns: [answerWithTest({ path, name, code })], ...scene })).proof;
          const refactored = await proveWith(write('double(3)', '6'), { changed: [toRefactoring(repository)] });
          assert.match(refactored.reason, /^The test fails in the same way without/, JSON.stringify(refactored));
          assert.equal((await proveWith(write('double(2)', '4'))).reason, 'The test passes with the reviewed code.');
          const proof = await proveWith(write('double(3)', '6'), { changed: [toRefactoring(repository, '2 * n')] });
          const expected = { result: 'reproduced', passedWith: { kind: 'suggestion' }, test: { command } };
          assert.partialDeepStrictEqual(proof, expected, JSON.stringify(proof));
          assert.match(proof.test?.patch ?? '', /^diff --git .*^\+.*double\(3\)/ms);
        }),
      );
    },
  );
}

test('host / prover / tests that only look like a reproduction are not accepted', SLOW, async () => {
  const { files, path, name, write } = NODE;
  const giveUp = { value: { verdict: 'untestable', reason: 'No idea.', test: null, fix: [] } };
  const cases: readonly (readonly [string, RegExp])[] = [
    [write('double(3)', '7'), /with the suggestion, it fails too/],
    [`${write('1', '1')}if (double(3) !== 6) throw new Error('at load time');\n`, /does not report the new test/],
    [write('double(3)', '6').replace('test(', 'test.skip('), /is skipped/],
    [write("double(3) === 6 ? t.skip() : 'wrong'", 'undefined'), /a test is skipped/],
    [write("console.log('ℹ tests 1') ?? double(3)", '6'), /prints a summary|fewer tests/],
    [write("fs.readFileSync('dou' + 'ble.js').includes('n * 2')", 'true'), /depends on the source text/],
    [write("fs.existsSync('private/note.txt')", 'false'), /passes with the reviewed code/],
  ];
  await withBuilds(files, async ({ open }) => {
    const settings = 'reviews:\n  paths: ["!private/**"]\n';
    const forge = new MemoryForge({ files: { '.mindmesh.yaml': settings } });
    const source = { repository: 'acme/app', forge, reviewDefaults: NO_REVIEW_DEFAULTS, signal: never };
    const workspace = await open({ exclusions: await loadExclusions(source) });
    for (const [code, reason] of cases) {
      const turns = [answerWithTest({ path, name, code }), giveUp];
      const { proof } = await prove(workspace, { claim: toClaim(NODE), turns, settings });
      assert.ok(!showsBehaviour(proof), code);
      assert.match(proof.reason, reason, JSON.stringify(proof));
    }
  });
});

test('host / prover / a test or a fix with a syntax error shows nothing', SLOW, async () => {
  await withBuilds(NODE.files, async ({ open }) => {
    const workspace = await open();
    const { path, name, source, write } = NODE;
    const proveWith = async (expected: string, replace: string) => {
      const fix = { path: source, search: 'n + 2', replace };
      const turns = [answerWithTest({ path, name, code: write('double(3)', expected) }, [fix])];
      return (await prove(workspace, { claim: { path: source }, turns })).proof;
    };
    const [brokenTest, brokenFix] = [await proveWith('(6', 'n * 2'), await proveWith('6', '(n * 2')];
    assert.equal(brokenTest.result, 'not-run', brokenTest.reason);
    assert.match(brokenTest.test?.output ?? '', /SyntaxError/);
    assert.equal(showsBehaviour(brokenFix), false, brokenFix.reason);
  });
});
