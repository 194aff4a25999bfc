import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ChangeUnderReview } from '../../../../../../agents/runtime/rules/facts/change.ts';
import { findFacts, selectFullTextFiles } from '../../../../../../agents/runtime/rules/facts/facts.ts';
import { withCurrentTitle } from '../../../../../../agents/runtime/rules/legacy.ts';
import type { ChangedFile } from '../../../../../../roles/ports/forge/forge.ts';
import { drawPrivateKey } from '../../../../../support/seeded-data.ts';

type Status = ChangedFile['status'];

/** A file as a forge tells of it: `+` and `-` begin lines that changed, whatever else is there before and after. */
function file(path: string, lines: readonly string[], status: Status = 'modified'): ChangedFile {
  const patch = [`@@ -1,9 +1,9 @@`, ...lines].join('\n');
  const count = (mark: string) => lines.filter((line) => line.startsWith(mark)).length;
  return { path, status, additions: count('+'), deletions: count('-'), patch };
}

const added = (path: string, text: string) =>
  file(
    path,
    text.split('\n').map((line) => `+${line}`),
    'added',
  );

interface Case {
  readonly id: string;
  readonly files: readonly ChangedFile[];
  /** Of the repository beside the change. */
  readonly others?: Readonly<Record<string, string>>;
  readonly title?: string;
  /** `line title` of each, and its kind unless it is a defect. */
  readonly facts: readonly string[];
}

/** As it is after the change: what a patch shows of a file, which here is all of it. */
function changeOf({ files, others = {}, title }: Pick<Case, 'files' | 'others' | 'title'>): ChangeUnderReview {
  const shown = files.map(({ path, patch = '' }) => {
    const lines = patch.split('\n').filter((line) => !/^(?:-|@@)/.test(line));
    return [path, lines.map((line) => line.slice(1)).join('\n')] as const;
  });
  const all = new Map([...Object.entries(others), ...shown]);
  const paths = [...all.keys()];
  return {
    title,
    files,
    paths,
    texts: new Map(selectFullTextFiles(files, paths).map((path) => [path, all.get(path) ?? ''])),
  };
}

// Put together here, so that nobody takes them for real ones.
const TOKEN = ['ghp', 'a1B2c3D4e5F6g7H8i9J0k1L2m3N4o5P6q7R8'].join('_');
const KEY = ['-----BEGIN RSA', 'PRIVATE KEY-----'].join(' ');
const PEM = drawPrivateKey('committed', 'ed25519');
const [PEM_BEGIN, PEM_DATA, PEM_END] = PEM.split('\n');

const workflow = (on: string, steps: readonly string[], rest: readonly string[] = []) =>
  added(
    '.github/workflows/ci.yml',
    [`on: ${on}`, ...rest, 'jobs:', '  test:', '    steps:', ...steps.map((step) => `      ${step}`)].join('\n'),
  );

const HEAD = '$' + '{{ github.event.pull_request.head.sha }}';
const TITLE = '$' + '{{ github.event.pull_request.title }}';

const CASES: readonly Case[] = [
  {
    id: 'a token in a new line',
    files: [file('src/a.ts', [' const a = 1;', `+const key = "${TOKEN}";`])],
    facts: ['2 Hardcoded secret that looks like a GitHub token'],
  },
  { id: 'a token that was only moved', files: [file('src/a.ts', [`-  "${TOKEN}"`, `+"${TOKEN}"`])], facts: [] },
  { id: 'a token that goes away', files: [file('src/a.ts', [`-const key = "${TOKEN}";`])], facts: [] },
  { id: 'a token of a test', files: [added('test/a.test.ts', `const key = "${TOKEN}";`)], facts: [] },
  { id: 'a password that is read', files: [added('src/a.ts', 'const password = process.env.PASSWORD_1;')], facts: [] },
  {
    id: 'a private key',
    files: [added('deploy/id', `${KEY}\n${'MIIEpAIBAAKCAQEA'.repeat(4)}`)],
    facts: ['1 Hardcoded secret that looks like a private key'],
  },
  ...Object.entries({
    'a template literal': `const k = \`${PEM}\`;`,
    'triple quotes': `k = """${PEM}"""`,
    'one string': `const k = ${JSON.stringify(PEM)};`,
    'joined strings': `k = "${PEM_BEGIN}\\n" +\n  "${PEM_DATA}\\n" +\n  "${PEM_END}"`,
    'a block with headers': `${KEY}\nProc-Type: 4,ENCRYPTED\n\n${PEM_DATA}`,
  }).map(([form, text]) => ({
    id: `a private key in ${form}`,
    files: [added('src/a.ts', text)],
    facts: ['1 Hardcoded secret that looks like a private key'],
  })),
  {
    id: 'a private key that replaces another',
    files: [file('deploy/id', [` ${PEM_BEGIN}`, '-old', `+${PEM_DATA}`, ` ${PEM_END}`])],
    facts: ['1 Hardcoded secret that looks like a private key'],
  },
  {
    id: 'a line after an old key',
    files: [file('src/a.ts', [` ${PEM_BEGIN}`, ` ${PEM_DATA}`, ` ${PEM_END}`, '+run();'])],
    facts: [],
  },
  { id: 'a key without data', files: [added('src/a.ts', `k = \`${PEM_BEGIN}\n...\n${PEM_END}\``)], facts: [] },
  {
    id: 'a token beside a spread and a type argument',
    files: [added('src/a.ts', `connect<Api>({ ...options, auth: "${TOKEN}" });`)],
    facts: ['1 Hardcoded secret that looks like a GitHub token'],
  },
  ...[
    `connect("https://api.example.com", "${TOKEN}");`,
    `const key = "${TOKEN}"; // not a fake`,
    `SAMPLE_TOKEN=${TOKEN}`,
    `git clone https://ci:${TOKEN}@git.example.com/shop`,
    `<token>${TOKEN}</token>`,
    `const keys = ["ghp_${'x'.repeat(35)}1", "${TOKEN}"];`,
  ].map((line) => ({
    id: `a token beside a placeholder: ${line.replace(TOKEN, 'TOKEN')}`,
    files: [added('src/a.ts', line)],
    facts: ['1 Hardcoded secret that looks like a GitHub token'],
  })),
  ...['AKIAIOSFODNN7EXAMPLE', 'ghp_your_token_goes_here_42', 'Bearer dummy-token-for-local-use-1'].map((token) => ({
    id: `the placeholder ${token}`,
    files: [added('src/a.ts', `const key = "${token}";`)],
    facts: [],
  })),
  { id: 'a shortened token', files: [added('src/a.ts', `const key = "${TOKEN}...";`)], facts: [] },
  { id: 'the name of the form of a key', files: [added('src/a.ts', `const begin = '${KEY}';`)], facts: [] },
  {
    id: 'the code of strangers beside secrets',
    files: [
      workflow('pull_request_target', ['- uses: actions/checkout@v4', `  with: {ref: "${HEAD}"}`, '- run: npm ci']),
    ],
    facts: ['6 Checkout of untrusted code in a `pull_request_target` workflow'],
  },
  {
    id: 'the code of strangers without secrets',
    files: [workflow('pull_request', ['- uses: actions/checkout@v4', `  with: {ref: "${HEAD}"}`])],
    facts: [],
  },
  {
    id: 'the code of some, who were chosen',
    files: [
      workflow('pull_request_target', [
        "- if: github.event.pull_request.author_association == 'MEMBER'",
        '  uses: actions/checkout@v4',
        `  with: {ref: "${HEAD}"}`,
      ]),
    ],
    facts: [],
  },
  {
    id: 'a title in a script',
    files: [workflow('[pull_request]', ['- run: |', '    set -e', `    echo "${TITLE}"`])],
    facts: ['7 Script injection through the pull request title'],
  },
  {
    id: 'a title in a variable',
    files: [workflow('[pull_request]', ['- run: echo "$TITLE"', `  env: {TITLE: "${TITLE}"}`])],
    facts: [],
  },
  {
    id: 'write access to single scopes',
    files: [workflow('push', ['- run: make'], ['permissions:', '  contents: write', '  issues: write'])],
    facts: [],
  },
  {
    id: 'write access to everything',
    files: [workflow('push', ['- run: make'], ['permissions: write-all'])],
    facts: ['2 Workflow token has write access to everything'],
  },
  {
    id: 'actions by tag, by commit and of GitHub',
    files: [
      workflow('push', [
        '- uses: acme/setup@v1',
        `- uses: acme/cache@${'a'.repeat(40)} # v2`,
        '- uses: actions/checkout@v4',
        '- uses: ./.github/actions/own',
      ]),
    ],
    facts: ['5 `acme/setup` is not pinned to a commit'],
  },
  {
    id: 'a newer tag of an action that was there',
    files: [
      file('.github/workflows/ci.yml', [
        ...[' on: push', ' jobs:', '   test:', '     steps:'],
        ...['-      - uses: acme/setup@v1', '+      - uses: acme/setup@v2'],
      ]),
    ],
    facts: [],
  },
  {
    id: 'images with and without a version',
    files: [
      added('Dockerfile', 'FROM node AS build\nFROM build AS test\nFROM debian:13\nFROM acme/app:latest\nFROM scratch'),
    ],
    facts: [
      '1 Base image `node` is not pinned to a version',
      '4 Base image `acme/app:latest` is not pinned to a version',
    ],
  },
  {
    id: 'a dependency that the lock file does not have',
    files: [file('package.json', [' {"dependencies": {', '+  "left-pad": "^1.3.0",', '   "zod": "4.0.0"', ' }}'])],
    others: { 'package-lock.json': '{"packages": {"node_modules/zod": {}}}' },
    facts: ['2 `left-pad` is not in package-lock.json'],
  },
  {
    id: 'a script of a package',
    files: [file('package.json', [' {"scripts": {', '+  "build": "tsc",', '   "test": "node --test"', ' }}'])],
    others: { 'package-lock.json': '{}' },
    facts: [],
  },
  {
    id: 'a dependency in a repository without lock files',
    files: [file('package.json', [' {"dependencies": {', '+  "left-pad": "^1.3.0"', ' }}'])],
    facts: [],
  },
  {
    id: 'a crate that the lock file does not have',
    files: [file('Cargo.toml', [' [package]', '+rust-version = "1.90"', ' [dependencies]', '+rand = "0.9"'])],
    others: { 'Cargo.lock': 'name = "serde"' },
    facts: ['4 `rand` is not in Cargo.lock'],
  },
  {
    id: 'a module without its sum',
    files: [
      file('go.mod', [
        ' module acme',
        ' require (',
        '+\tgolang.org/x/net v0.40.0',
        '+\tgolang.org/x/sys v0.30.0',
        ' )',
      ]),
    ],
    others: { 'go.sum': 'golang.org/x/sys v0.30.0/go.mod h1:x=' },
    facts: ['3 `golang.org/x/net` v0.40.0 is not in go.sum'],
  },
  {
    id: 'a lock file that changed by itself',
    files: [file('yarn.lock', [' a:', '+  version "2"']), file('src/a.ts', ['+const a = 1;'])],
    facts: ['2 yarn.lock changed without its manifest'],
  },
  {
    id: 'a lock file that was to change',
    files: [file('yarn.lock', [' a:', '+  version "2"']), file('src/a.ts', ['+const a = 1;'])],
    title: 'Update a',
    facts: [],
  },
  { id: 'nothing but a lock file', files: [file('yarn.lock', [' a:', '+  version "2"'])], facts: [] },
  {
    id: 'a migration without a test',
    files: [added('db/migrations/0007_sessions.sql', '-- New.\nCREATE TABLE sessions (id INT);')],
    others: { 'test/db.test.ts': '' },
    facts: ['2 Migration without a test (test)'],
  },
  {
    id: 'a migration with a test',
    files: [added('db/migrations/0007_sessions.sql', 'CREATE TABLE s (id INT);'), added('test/s.test.ts', 'test();')],
    facts: [],
  },
  {
    id: 'what a migration drops',
    files: [added('db/migrations/0008.sql', 'DROP TABLE "old";\nALTER TABLE users\n  DROP COLUMN IF EXISTS nick;')],
    facts: ['1 Destructive migration drops the table `old`', '3 Destructive migration drops the column `nick`'],
  },
  {
    id: 'a table that is made anew',
    files: [
      added('db/migrations/0009.sql', 'CREATE TABLE t_new (a INT);\nDROP TABLE t;\nALTER TABLE t_new RENAME TO t;'),
    ],
    facts: [],
  },
  {
    id: 'a column that only this change had',
    files: [
      added('db/migrations/0010.sql', 'CREATE TABLE b (\n  "slug" TEXT\n);'),
      added('db/migrations/0011.sql', 'ALTER TABLE b DROP COLUMN "slug";'),
    ],
    facts: [],
  },
  {
    id: 'a column that goes from two kinds of database',
    files: ['mysql', 'sqlite'].map((kind) => added(`${kind}/migrations/0012.sql`, 'ALTER TABLE b DROP COLUMN old;')),
    facts: ['1 Destructive migration drops the column `old`'],
  },
  {
    id: 'the way back of a migration',
    files: [added('db/migrations/0009.down.sql', 'DROP TABLE t;')],
    facts: [],
  },
  {
    id: 'a merge conflict',
    files: [file('src/a.ts', ['+<<<<<<< HEAD', ' a', '+=======', '+b', '+>>>>>>> main'])],
    facts: ['1 Unresolved merge conflict'],
  },
  { id: 'a line under a title', files: [file('README.rst', [' Title', '+======='])], facts: [] },
  {
    id: 'a test that runs alone',
    files: [file('web/a.test.ts', [' describe("a", () => {', '+  it.only("b", () => {'])],
    facts: ['2 Focused test skips all other tests'],
  },
  {
    id: 'stops for a debugger',
    files: [added('src/a.ts', 'run();\n  debugger;'), added('app/a.py', 'import pdb; pdb.set_trace()')],
    facts: ['2 Leftover debugger breakpoint', '1 Leftover debugger breakpoint'],
  },
  {
    id: 'certificates that nobody checks',
    files: [
      added('src/a.ts', 'const agent = new Agent({ rejectUnauthorized: false });'),
      added('a.go', '// InsecureSkipVerify: true'),
    ],
    facts: ['1 TLS certificate verification is disabled'],
  },
  {
    id: 'a line that is shown in another order',
    files: [added('src/a.ts', 'const isAdmin = false; /*\u202e } if (isAdmin) { */')],
    facts: ['1 Bidirectional control characters (Trojan Source)'],
  },
  { id: 'code, and nothing to say of it', files: [added('src/a.ts', 'export const a = 1;')], facts: [] },
];

for (const { id, facts, ...change } of CASES) {
  test(`general / facts / ${id}${facts.length === 0 ? ': nothing' : ''}`, async () => {
    const found = await findFacts(changeOf(change));
    assert.deepEqual(
      found.map(({ line, title, kind }) => `${line} ${title}${kind ? ` (${kind})` : ''}`),
      facts,
    );
    for (const { where } of found) assert.ok(change.files.some(({ path }) => path === where));
  });
}

test('general / facts / of a secret its line tells nothing', async () => {
  const [fact] = await findFacts(changeOf({ files: [added('src/a.ts', `const key = "${TOKEN}";`)] }));
  assert.doesNotMatch(JSON.stringify(fact), /a1B2c3/);
});

/** Titles as 17d5b54b recorded and posted them for these cases. */
const RELEASED_TITLES = [
  'A merge conflict is not resolved',
  'A migration comes without a test',
  'A workflow gets a token that may write everything',
  'Certificates are not checked here',
  'Code that anybody can propose is checked out where the secrets of the repository are',
  'Only this test runs',
  'The column `nick` is dropped',
  'The column `old` is dropped',
  'The image `acme/app:latest` has no version',
  'The image `node` has no version',
  'The program stops here for a debugger',
  'The table `old` is dropped',
  'This line has the form of a GitHub token',
  'This line has the form of a private key',
  'This line runs in another order than it is shown',
  'Words of others become part of a script',
];

test('general / facts / each released title is mapped to one that a rule reports today', async () => {
  const found = await Promise.all(CASES.map((change) => findFacts(changeOf(change))));
  const current = new Set(found.flat().map(({ title }) => title));
  const unmapped = RELEASED_TITLES.filter((title) => !current.has(withCurrentTitle({ title, detail: '' }).title));
  assert.deepEqual(unmapped, []);
});
