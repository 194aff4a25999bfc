import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import type { Change } from '../../../../../agents/develop/developer/form.ts';
import { applyChanges } from '../../../../../agents/develop/developer/rework.ts';
import { Grammars } from '../../../../../daemon/adapters/git/retrieval/grammars.ts';
import { GrammarSyntax } from '../../../../../daemon/adapters/git/retrieval/syntax.ts';
import { createRedactor, maskSecrets } from '../../../../../roles/text/secrets/redact.ts';

const BASE: Readonly<Record<string, string>> = {
  'a.ts': 'one\ntwo\n',
  'old.json': '{ // A comment.\n}\n',
  'gone.ts': 'x\n',
};
const syntax = new GrammarSyntax({ grammars: new Grammars() });
const change = (part: Partial<Change>): Change => ({
  files: [],
  tests: [],
  remove: [],
  rest: [],
  commitMessage: 'x',
  notes: '',
  confidence: 1,
  ...part,
});
const TOKEN = 'ghp_0123456789abcdefghijABCDEFGHIJ012345';
const redact = createRedactor(['the-own-value']);
const made = (...changes: Change[]) => applyChanges(changes, { base: async (path) => BASE[path], syntax, redact });
const place = (path: string, search: string, replace: string) => ({ path, code: null, edits: [{ search, replace }] });
const whole = (path: string, code: string) => ({ path, code, edits: [] });

describe('consecutive changes', () => {
  test('developer / rework / existing secrets may stay, and sample passwords are not secrets', async () => {
    const base = async () => `key: ${TOKEN}\nprotected by [an API key]\n`;
    const changes = [change({ files: [place('a.ts', 'key:', "password: 'correct horse'\nkey:")] })];
    assert.deepEqual((await applyChanges(changes, { base, syntax, redact })).problems, []);
  });

  test('developer / rework / a later change builds on an earlier one, and removed files stay removed', async () => {
    const first = change({
      files: [place('a.ts', 'one', '1')],
      tests: [whole('a.test.ts', 'test')],
      remove: ['gone.ts'],
    });
    const second = change({ files: [place('a.ts', '1\n', '1\n1.5\n')], tests: [place('a.test.ts', 'test', 'tests')] });
    const { files, problems } = await made(first, second);
    assert.deepEqual(problems, []);
    assert.deepEqual(Object.fromEntries(files), { 'a.ts': '1\n1.5\ntwo\n', 'a.test.ts': 'tests\n', 'gone.ts': null });
    assert.deepEqual(await made(first, second), await made(first, second));
  });

  test('developer / rework / files whose changes were taken back are not part of the result', async () => {
    const first = change({ files: [place('a.ts', 'one', '1'), whole('new.ts', 'new')], remove: ['gone.ts'] });
    const second = change({ files: [place('a.ts', '1', 'one'), whole('gone.ts', 'x')], remove: ['new.ts'] });
    assert.deepEqual(await made(first, second), { files: new Map(), problems: [], doubts: [] });
  });

  test('developer / rework / a file that is given whole keeps the line endings that most of its lines have', async () => {
    const rewrite = async (before: string) => {
      const changes = [change({ files: [whole('a.txt', 'a\nb\r\nc')] })];
      return (await applyChanges(changes, { base: async () => before, syntax, redact: maskSecrets })).files.get(
        'a.txt',
      );
    };
    assert.equal(await rewrite('one\r\ntwo\r\n'), 'a\r\nb\r\nc\r\n');
    assert.equal(await rewrite('one\r\ntwo\nthree\n'), 'a\nb\r\nc\n');
  });

  const REFUSED = [
    [
      'an edit of a removed file',
      [change({ remove: ['a.ts'] }), change({ files: [place('a.ts', 'one', '1')] })],
      /does not exist/,
    ],
    ['a search text that does not occur', [change({ files: [place('a.ts', 'three', '3')] })], /not in the file/],
    ['a workflow', [change({ files: [whole('.github/workflows/x.yml', 'on: push')] })], /privileges of the CI system/],
    ['the removal of CODEOWNERS', [change({ remove: ['CODEOWNERS'] })], /who must review/],
    ['a path outside of the repository', [change({ tests: [whole('../../x', 'x')] })], /not a path/],
    ['a secret', [change({ files: [whole('b.ts', `const key = '${TOKEN}';`)] })], /contains a GitHub token/],
    [
      'a secret of the node',
      [change({ files: [place('a.ts', 'one', 'the-own-value')] })],
      /contains a secret of this node/,
    ],
    [
      'a mark that stands for a hidden secret',
      [change({ files: [whole('a.ts', 'one\n[an API key]\n')] })],
      /\[an API key\] masks a secret that you cannot see/,
    ],
    ['invalid JSON', [change({ files: [whole('a.json', '{"a": 1,}')] })], /line 1, column 1/],
  ] as const;
  for (const [what, changes, problem] of REFUSED) {
    test(`developer / rework / ${what} is reported with its file`, async () => {
      const { problems } = await made(...changes);
      assert.equal(problems.length, 1);
      assert.match(problems[0]?.what ?? '', problem);
      assert.equal(
        problems[0]?.path,
        (changes.at(-1)?.files[0] ?? changes.at(-1)?.tests[0])?.path ?? changes[0]?.remove[0],
      );
    });
  }

  test('developer / rework / files that were already broken are not reported', async () => {
    assert.deepEqual((await made(change({ files: [place('old.json', 'A comment', 'Another')] }))).problems, []);
  });

  const LAZY = 'lazy import json\n'.repeat(30);
  const DOUBTED: Readonly<Record<string, readonly [path: string, before: string, after: string, lines: number[]]>> = {
    'a lazy import of Python': ['a.py', '', 'lazy import json\n', [1]],
    'a default type of Python': ['a.py', '', 'class Box[T = int]: pass\n', [1]],
    'a value in Go’s new': ['a.go', '', 'package a\n\nvar Limit = new(42)\n', [3]],
    'a module import of Java': ['A.java', '', 'import module java.base;\n', [1]],
    'a type export of TypeScript': ['a.ts', '', "export type * from 'node:fs';\n", [1]],
    'doubted lines that only move': ['a.py', LAZY, `a = 1\n${LAZY}`, []],
    'a mistake below many doubted lines': ['a.py', LAZY, `${LAZY}def f(:\n    pass\n`, [31]],
    'a doubted line that changes': ['a.py', 'lazy import json\n', 'lazy import os\n', [1]],
  };
  for (const [what, [path, before, after, lines]] of Object.entries(DOUBTED)) {
    test(`developer / rework / a change with ${what} is applied, and only new doubts are reported`, async () => {
      const changes = [change({ files: [whole(path, after)] })];
      const { files, problems, doubts } = await applyChanges(changes, { base: async () => before, syntax, redact });
      assert.deepEqual([files.get(path), problems, doubts.map(({ line }) => line)], [after, [], lines]);
    });
  }
});
