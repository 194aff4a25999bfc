import assert from 'node:assert/strict';
import { test } from 'node:test';
import { validateSuggestion } from '../../../../../agents/review/publishing/suggestion.ts';
import { Grammars } from '../../../../../daemon/adapters/git/retrieval/grammars.ts';
import { GrammarSyntax } from '../../../../../daemon/adapters/git/retrieval/syntax.ts';
import { maskSecrets } from '../../../../../roles/text/secrets/redact.ts';

const syntax = new GrammarSyntax({ grammars: new Grammars() });
const CODE = 'const a = 1;\nconst b = 2;\nconst c = 3;\n';
const TOKEN = `ghp_${'a'.repeat(36)}`;

interface Case {
  readonly is: string;
  readonly path?: string;
  readonly text?: string;
  /** The file at the newest commit. Default: `text`. */
  readonly now?: string;
  readonly patch?: string;
  readonly endLine?: number;
  readonly replacement?: string;
}

/** Each replaces line 2, unless it has an `endLine`. */
const CASES: Readonly<Record<string, Case>> = {
  'a line': { is: '2-2' },
  'a range that has moved': { is: '3-4', endLine: 3, now: `// Above.\n${CODE}` },
  'a line that has changed since': { is: 'unverified', now: CODE.replace('2', '7') },
  'a range with a new line in it': { is: 'unverified', endLine: 3, now: CODE.replace('const c', 'f();\nconst c') },
  'a range beyond the file': { is: 'useless', endLine: 4 },
  'a range across two hunks': {
    is: 'unverified',
    endLine: 3,
    patch: '@@ -2 +2 @@\n+const b = 2;\n@@ -3 +3 @@\n+const c = 3;',
  },
  'a line outside the diff': { is: 'unverified', patch: '@@ -1 +1 @@\n+const a = 1;' },
  'the same line again': { is: 'useless', replacement: 'const b = 2;\n' },
  'code that does not parse': { is: 'unverified', replacement: 'const b = (2;' },
  'Go that is newer than the grammar': {
    is: 'unverified',
    path: 'a.go',
    text: 'func f(o *Options, n int) {\n\to.Limit = nil\n}\n',
    replacement: '\to.Limit = new(n + 1)',
  },
  'a file with newer syntax elsewhere': {
    is: '2-2',
    path: 'a.py',
    text: `a = 1\nb = 2\n${'lazy import json\n'.repeat(30)}`,
    replacement: 'b = 3',
  },
  'code in a fence': { is: 'unverified', replacement: '```ts\nconst b = 4;\n``' },
  'a file that was broken elsewhere': { is: '2-2', text: `${CODE}\nfunction f() { g(1; }\n` },
  'a line with a secret': { is: 'unverified', text: CODE.replace('2', `'${TOKEN}'`) },
  'a new secret': { is: 'unverified', replacement: `const b = '${TOKEN}';` },
  'the placeholder of a secret': { is: 'unverified', replacement: `const b = '${maskSecrets(TOKEN)}';` },
  'a marker of the mesh': { is: 'unverified', replacement: "const b = '<!-- mindmesh:hops=0 -->';" },
  'a character that reorders text': { is: 'unverified', replacement: "const b = '\u202e';" },
  'a blank line': { is: 'unverified', replacement: '\n' },
  'a file with CRLF': { is: 'unverified', text: CODE.replaceAll('\n', '\r\n') },
  'a file in Latin-1': { is: 'unverified', text: `${CODE}// Gr\ufffd\ufffde\n` },
  'a file in Git LFS': {
    is: 'unverified',
    path: 'a.txt',
    text: 'version https://git-lfs.github.com/spec/v1\noid\nsize 1\n',
  },
  'a language without a grammar': { is: 'unverified', path: 'a.kt' },
  prose: { is: '2-2', path: 'a.md' },
  JSON: { is: '2-2', path: 'a.json', text: '{\n"a": 1\n}\n', replacement: '"a": 2' },
  'broken JSON': { is: 'useless', path: 'a.json', text: '{\n"a": 1\n}\n', replacement: '"a": 2,' },
  'JSON with comments': { is: 'unverified', path: 'a.json', text: '{ // A.\n"a": 1\n}\n', replacement: '"a": [' },
  YAML: { is: '2-2', path: 'a.yml', text: 'a: 1\nb: 2\n', replacement: 'b: 3' },
  'broken YAML': { is: 'useless', path: 'a.yml', text: 'a: 1\nb: 2\n', replacement: 'a: [3' },
};
for (const [id, { is, path = 'a.ts', text = CODE, now = text, patch, ...fix }] of Object.entries(CASES)) {
  test(`review / suggestion / ${id}: ${is}`, async () => {
    const added = `@@ -0,0 +1,9 @@\n${now
      .replace(/\n$/, '')
      .split('\n')
      .map((line) => `+${line}`)
      .join('\n')}`;
    const result = await validateSuggestion(
      { path, line: 2, head: 'old', fix: { endLine: 2, replacement: 'const b = 4;', ...fix } },
      {
        head: 'new',
        files: [{ path, status: 'added', additions: 3, deletions: 0, patch: patch ?? added }],
        read: async ({ ref }) => (ref === 'old' ? text : now),
        syntax,
        redact: maskSecrets,
      },
    );
    assert.equal(typeof result === 'string' ? result : `${result.from}-${result.to}`, is);
  });
}
