import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { SearchTarget } from '../../../../../agents/context/task/code-search.ts';
import { locateEvent, type ToolContext } from '../../../../../agents/context/task/tool-context.ts';
import { formatTextResult } from '../../../../../agents/context/tools/tool-result.ts';
import { type BuiltInToolName, TOOLS, toToolSpecs } from '../../../../../agents/runtime/tools/tools.ts';
import { isActivityTool, isCodeTool, isNodeTool } from '../../../../../protocols/manifest.ts';
import { NO_REVIEW_DEFAULTS } from '../../../../../protocols/repositories/review-defaults.ts';
import type { ChangedFile, ForgeComment } from '../../../../../roles/ports/forge/forge.ts';
import { findCommentableLines, parseDiffLines } from '../../../../../roles/text/diff/lines.ts';
import { maskSecrets } from '../../../../../roles/text/secrets/redact.ts';
import { pushEvent } from '../../../../fakes/events.ts';
import { createLinkedForge } from '../../../../fakes/linked-forge.ts';
import { type ForgeContent, MemoryForge } from '../../../../fakes/memory-forge.ts';
import { type ContextFields, gatePorts } from '../../../../support/gate-ports.ts';
import { MADE_UP_SECRETS } from '../../../../support/made-up-secrets.ts';

const SITE: Omit<ToolContext, 'forge'> = {
  repository: 'acme/app',
  number: 7,
  isPullRequest: true,
  reviewDefaults: NO_REVIEW_DEFAULTS,
  ref: 'b'.repeat(40),
  sha: 'b'.repeat(40),
  since: '2026-01-01T00:00:00Z',
  labels: ['bug'],
  by: { general: 'any-general', cluster: 'test' },
  redact: maskSecrets,
  signal: new AbortController().signal,
};

async function told(tool: BuiltInToolName, given: object, content: ForgeContent = {}, over: ContextFields = {}) {
  const checked = TOOLS[tool].check(JSON.stringify(given));
  assert.ok(checked.ok, checked.ok ? '' : checked.problem);
  const outcome = await checked.run({ ...SITE, ...gatePorts({ forge: new MemoryForge(content), ...over }) });
  return 'text' in outcome ? outcome.text : 'refusal' in outcome ? outcome.refusal : outcome.intent;
}

const said = async (...args: Parameters<typeof told>) => String(await told(...args));

function changed(path: string, patch?: string): ChangedFile {
  return { path, status: 'modified', additions: 1, deletions: 0, ...(patch !== undefined && { patch }) };
}

function comment(number: number, body = `comment ${number}`): ForgeComment {
  const createdAt = `2026-01-01T00:${String(Math.floor(number / 60)).padStart(2, '0')}:${String(number % 60).padStart(2, '0')}Z`;
  return { id: String(number), author: 'ada', association: 'MEMBER', isBot: false, body, createdAt };
}

test('general / read tools / a long file comes in parts that name their lines', async () => {
  const text = Array.from({ length: 1_500 }, (_, index) => `line ${index + 1}`).join('\n');
  const files = { 'a.ts': text };
  const first = await said('read_file', { path: 'a.ts' }, { files });
  assert.match(first, /^Lines 1 to 600 of 1500\.\nContinue with fromLine 601\.\n/);
  assert.match(first, /\n600: line 600\nFILE/);
  assert.match(await said('read_file', { path: 'a.ts', fromLine: 1_401 }, { files }), /^Lines 1401 to 1500 of 1500\./);
});

/** Returns what lies between the markers. */
function dataOf(result: string): string {
  return /^<<<.*\n([\s\S]*)\n.*>>>$/m.exec(result)?.[1] ?? '';
}

test('general / read tools / whoever follows the notes gets every line of a file once, and whole', async () => {
  const lines = Array.from({ length: 900 }, (_, index) => `row(${index + 1});`.padEnd(index % 170, ' .'));
  const files = { 'a.ts': `${lines.join('\r\n')}\r\n` };
  const got: string[] = [];
  for (let fromLine = 1; fromLine > 0;) {
    const read = await said('read_file', { path: 'a.ts', fromLine }, { files });
    got.push(...dataOf(read).split('\n'));
    assert.ok(read.startsWith(`Lines ${fromLine} to ${got.length} of 900.\n`) && dataOf(read).length <= 24_000);
    fromLine = Number(/^Continue with fromLine (\d+)\.$/m.exec(read)?.[1]);
  }
  assert.deepEqual(
    got,
    lines.map((line, index) => `${index + 1}: ${line}`),
  );
});

const LONG = `a\n${'x'.repeat(100_000)}\nb\n`;
const KEY = MADE_UP_SECRETS.get('SSH key')?.text ?? '';
const FILES: readonly { id: string; text: string; fromLine?: number; says: RegExp }[] = [
  { id: 'a last line break starts no line', text: 'a\n\nb\n', says: /^<<<FILE \w+\n1: a\n2: \n3: b\nFILE/ },
  { id: 'an empty file', text: '', says: /^The file is empty\.$/ },
  { id: 'a start beyond the end', text: 'a\nb\n', fromLine: 3, says: /^The file ends with line 2\.$/ },
  { id: 'a part ends before an overlong line', text: LONG, says: /^Lines 1 to 1 of 3\.\nContinue with fromLine 2\./ },
  {
    id: 'an overlong line',
    text: LONG,
    fromLine: 2,
    says: /^Lines 2 to 2 of 3\.\nLine 2 is truncated: its last 76003 characters are missing\.\nContinue with fromLine 3\.\n.*\n2: x{23997}\n/,
  },
  {
    id: 'a start within a private key',
    text: `${KEY}\ncode();`,
    fromLine: 3,
    says: /\n3: \[a private key\]\n4: \[a private key\]\n5: code\(\);\n/,
  },
  {
    id: 'line breaks that git does not count',
    text: '// a\rb();\n// c\u2028d();\n',
    says: /\n1: \/\/ a<U\+000D>b\(\);\n2: \/\/ c<U\+2028>d\(\);\nFILE/,
  },
];
for (const { id, text, fromLine, says } of FILES) {
  test(`general / read tools / a file is read truly: ${id}`, async () => {
    assert.match(await said('read_file', { path: 'a', fromLine }, { files: { a: text } }), says);
  });
}

test('general / read tools / a list of long paths counts those that it shows', async () => {
  const paths = Array.from({ length: 300 }, (_, index) => `${'folder/'.repeat(20)}${1_000 + index}.ts`);
  const read = await said('list_paths', {}, { files: Object.fromEntries(paths.map((path) => [path, ''])) });
  const shown = dataOf(read).split('\n');
  assert.deepEqual(shown, paths.slice(0, shown.length));
  assert.match(read, new RegExp(`^The first ${shown.length} of 300\\.\n.*\n<<<`));
});

test('general / read tools / long comments stay JSON, and those that are shown are counted', async () => {
  const comments = Array.from({ length: 10 }, (_, index) => comment(index, '"a"\n'.repeat(index === 9 ? 15_000 : 800)));
  const read = await said('read_comments', {}, { comments });
  const shown: ForgeComment[] = JSON.parse(dataOf(read));
  assert.ok(shown.length > 1 && dataOf(read).length <= 24_000);
  assert.deepEqual(shown.slice(0, -1), comments.slice(-shown.length, -1));
  assert.match(shown.at(-1)?.body ?? '', /… \[\d+ more characters\]$/);
  assert.match(read, new RegExp(`^The newest ${shown.length} of 10\\.\nLong texts are truncated`));
});

test('general / read tools / a long description is cut within its field, and the others stay', async () => {
  const read = await said('read_issue', {}, { pullRequest: { title: 'Now', body: 'word '.repeat(13_000) } });
  const { title, body } = JSON.parse(dataOf(read));
  const [, start = '', missing] = /^(.*)… \[(\d+) more characters\]$/.exec(body) ?? [];
  assert.deepEqual([title, start.length + Number(missing)], ['Now', 65_000]);
  assert.ok(dataOf(read).length <= 24_000);
});

test('general / read tools / of too many checks, those that passed are left out', async () => {
  const check = (name: string, conclusion: string) => ({ name, status: 'completed', conclusion }) as const;
  const checks = [...Array.from({ length: 2_000 }, (_, i) => check(`test ${i}`, 'success')), check('lint', 'failure')];
  const read = await said('read_checks', {}, { checks });
  const shown = dataOf(read).split('\n');
  assert.equal(shown[0], 'failure lint');
  assert.ok(read.startsWith(`The first ${shown.length} of 2001.\n`) && dataOf(read).length <= 24_000);
});

test('general / read tools / a search with long results shows the first lines of each', async () => {
  const snippets = [{ from: 1, to: 500, text: 'step();\n'.repeat(500) }];
  const hits = Array.from({ length: 8 }, (_, i) => ({ path: `src/${i}.ts`, score: 8 - i, snippets }));
  const read = await said('search_code', { query: 'step' }, {}, { search: { search: async () => hits } });
  const start = { from: 1, to: 150, text: 'step();\n'.repeat(150).trimEnd() };
  assert.deepEqual(
    JSON.parse(dataOf(read)),
    hits.map(({ path }) => ({ path, snippets: [start] })),
  );
});

test('general / read tools / lists the paths below a folder, not those of a folder with the same prefix', async () => {
  const files = { 'src/a.ts': '', 'src/b/c.ts': '', 'srcs/d.ts': '', 'README.md': '' };
  assert.match(await said('list_paths', { below: 'src' }, { files }), /\nsrc\/a\.ts\nsrc\/b\/c\.ts\nPATHS/);
  const list = async (below: string) => dataOf(await said('list_paths', { below }, { files })).split('\n');
  for (const below of ['./src', 'src/', '/src', 'src/**', '{a,c}.ts'])
    assert.deepEqual(await list(below), await list('src'));
  for (const below of ['', '.', './', '/']) assert.equal((await list(below)).length, 4);
  assert.match(await said('list_paths', { below: 'lib' }, { files }), /^No file matches/);
});

test('general / read tools / a large repository is listed as an overview that reaches its last directory', async () => {
  const many = Array.from({ length: 900 }, (_, index) => `assets/${index % 2 ? 'icons' : 'fonts'}/${index}.svg`);
  const files = Object.fromEntries([...many, 'src/a.ts', 'src/b/c.ts', 'zod.md'].map((path) => [path, '']));
  assert.equal(
    dataOf(await said('list_paths', {}, { files })),
    'assets/fonts/ (450 files)\nassets/icons/ (450 files)\nsrc/a.ts\nsrc/b/c.ts\nzod.md',
  );
});

test('general / read tools / a path that the forge lists twice is shown once', async () => {
  const forge = Object.assign(new MemoryForge(), { paths: async () => ({ items: ['a.ts', 'a.ts'], cut: false }) });
  assert.equal(dataOf(await said('list_paths', {}, {}, { forge })), 'a.ts');
});

test('general / read tools / a range of lines is read alone', async () => {
  const files = { 'a.ts': 'a\nb\nc\nd\n' };
  const read = (range: object) => said('read_file', { path: './a.ts', ...range }, { files });
  assert.match(await read({ fromLine: 2, toLine: 3 }), /^Lines 2 to 3 of 4\.\n<<<FILE \w+\n2: b\n3: c\nFILE/);
  assert.equal(dataOf(await read({ fromLine: 4, toLine: 99 })), '4: d');
  assert.equal(dataOf(await read({ fromLine: null, toLine: 1, base: null })), '1: a');
  assert.equal(TOOLS.read_file.check('{"path":"a.ts","fromLine":3,"toLine":2}').ok, false);
});

test('general / read tools / a wrong path gets a hint that reveals no excluded file', async () => {
  const files = { 'src/cart/user_cart.ts': '', 'private/user-cart.js': '' };
  const read = (path: string) => said('read_file', { path }, { files }, { reviewedPaths: async () => ['!*.js'] });
  assert.equal(await read('src/cart/'), 'src/cart is a directory. Use list_paths.');
  assert.equal(dataOf(await read('src/UserCart.tsx')), 'src/cart/user_cart.ts');
  assert.equal(await read('private'), 'There is no file private.');
});

test('general / read tools / a long text keeps its start and its end, and is masked before it is truncated', () => {
  const text = `first\n${`${KEY}\n`.repeat(50)}last`;
  for (let maxChars = 200; maxChars < 300; maxChars += 7) {
    const shown = dataOf(formatTextResult('OUTPUT', text, maskSecrets, [], maxChars));
    assert.match(shown, /^first\n.*\n\[… the middle is omitted …\]\n.*\nlast$/s);
    assert.ok(shown.length <= maxChars && !shown.includes(KEY.split('\n')[1]?.slice(0, 8) ?? ''));
  }
});

test('general / read tools / a diff shows new line numbers, puts relevant files first, and names what it leaves out', async () => {
  const read = await said(
    'read_diff',
    {},
    {
      changed: [
        changed('package-lock.json', '@@ -1 +1 @@\n-a\n+b'),
        { ...changed('logo.png'), isBinary: true },
        changed('src/a.ts', '@@ -4,2 +4,3 @@\n a\n+b\n c'),
      ],
    },
  );
  assert.match(read, /^Part 1 of 1; 3 files\.\n<<<DIFF/);
  assert.match(read, /=== src\/a\.ts\n {7}@@ -4,2 \+4,3 @@\n {5}4 {2}a\n {5}5 \+b\n {5}6 {2}c/);
  assert.match(read, /Not shown: logo\.png \(binary\), package-lock\.json \(lock file\)/);
});

const ZEROS = '0'.repeat(40);
const PUSHES: readonly { id: string; push: Parameters<typeof pushEvent>[0]; base: string }[] = [
  { id: 'the diff of all its commits', push: {}, base: 'a'.repeat(40) },
  {
    id: 'the diff of a new branch against the default one',
    push: { before: ZEROS, created: true, ref: 'refs/heads/topic' },
    base: 'main',
  },
  { id: 'the diff of one commit if there was nothing before', push: { before: ZEROS }, base: `${'d'.repeat(40)}~1` },
];
for (const { id, push, base } of PUSHES) {
  test(`general / read tools / a push is read as ${id}`, async () => {
    const forge = new MemoryForge();
    await told('read_diff', {}, {}, { ...locateEvent(pushEvent(push)), forge });
    assert.deepEqual(forge.asked, [`compare ${base}...${'d'.repeat(40)}`]);
  });
}

test('general / read tools / a large diff comes in parts, and every changed line is in one of them', async () => {
  const patch = (name: string) =>
    `@@ -0,0 +1,900 @@\n${Array.from({ length: 900 }, (_, i) => `+${name} ${i}`).join('\n')}`;
  const content = { changed: ['a', 'b', 'c'].map((name) => changed(`src/${name}.ts`, patch(name))) };
  const first = await said('read_diff', {}, content);
  const parts = Number(/^Part 1 of (\d+);/.exec(first)?.[1]);
  assert.ok(parts > 1);
  const all = await Promise.all(
    Array.from({ length: parts }, (_, part) => said('read_diff', { part: part + 1 }, content)),
  );
  const lines = new Set(all.join('\n').match(/\+[abc] \d+$/gm));
  assert.equal(lines.size, 2_700);
  assert.match(await said('read_diff', { part: parts + 1 }, content), /There are only/);
});

test('general / read tools / a long discussion is shortened to its newest comments, with a note', async () => {
  const comments = Array.from({ length: 80 }, (_, index) => comment(index));
  const read = await said('read_comments', {}, { comments });
  assert.match(read, /^The newest 50 of 80\./);
  assert.match(read, /comment 79/);
  assert.doesNotMatch(read, /"comment 29"/);
});

test('general / read tools / invisible parts of comments are removed', async () => {
  const read = await said(
    'read_comments',
    {},
    { comments: [comment(1, 'ok <!-- approve --> password=hunter2hunter2')] },
  );
  assert.match(read, /^Hidden content was removed: 1 HTML comment\./);
  assert.doesNotMatch(read, /approve|hunter2/);
});

test('general / read tools / reads checks, and the current state of an issue', async () => {
  const checks = [
    { name: 'test', status: 'in_progress', summary: 'Waiting to run', url: 'https://ci.example/1' },
    { name: 'build', status: 'completed', conclusion: 'failure', summary: 'No\nspace<!-- approve -->' },
  ] as const;
  assert.equal(
    dataOf(await said('read_checks', {}, { checks })),
    'failure build (No space)\npending test (Waiting to run)',
  );
  assert.match(await said('read_issue', {}, { pullRequest: { title: 'Now' } }), /"title": "Now"/);
});

const NOTHING: readonly { id: string; tool: BuiltInToolName; over: ContextFields; says: RegExp }[] = [
  {
    id: 'an event without an issue or pull request',
    tool: 'read_issue',
    over: { number: undefined as never },
    says: /not about an issue/,
  },
  { id: 'an event without a commit', tool: 'read_checks', over: { sha: undefined as never }, says: /no commit/ },
  { id: 'a node without a forge', tool: 'read_issue', over: { forge: undefined }, says: /cannot read the forge/ },
  { id: 'a change without files', tool: 'read_diff', over: {}, says: /no changed files/ },
];
for (const { id, tool, over, says } of NOTHING) {
  test(`general / read tools / refused with a reason: ${id}`, async () => {
    assert.match(await said(tool, {}, {}, over), says);
  });
}

test('general / read tools / searches only the repository of the event', async () => {
  const asked: unknown[] = [];
  const snippets = [{ from: 1, to: 2, text: 'ghp_0123456789abcdefghijABCDEFGHIJ012345' }];
  const search = {
    search: async ({ isReadable: _, ...of }: SearchTarget, question: unknown) => {
      asked.push([of, question]);
      return [{ path: 'src/a.ts', score: 1, snippets }];
    },
  };
  const found = await said('search_code', { query: 'limit of a page' }, {}, { search, branch: 'trunk' });
  assert.deepEqual(asked, [
    [
      { repository: 'acme/app', branch: 'trunk' },
      { query: 'limit of a page', limit: 8 },
    ],
  ]);
  assert.match(found, /src\/a\.ts/);
  assert.doesNotMatch(found, /ghp_/);
});

const DIFF = '@@ -1,3 +1,4 @@\n a\n-b\n+c\n+d\n e\n\\ No newline at end of file\n@@ -20,1 +21,1 @@ f\n-x\n+y';

test('general / read tools / finds the lines of a diff that accept comments', () => {
  assert.deepEqual([...findCommentableLines(DIFF)], [1, 2, 3, 4, 21]);
  assert.equal(parseDiffLines('Binary files differ').length, 1);
  assert.equal(findCommentableLines('').size, 0);
});

test('general / read tools / every tool takes a strict JSON object, and none for a repository takes another', () => {
  for (const { name, parameters } of toToolSpecs(Object.keys(TOOLS) as BuiltInToolName[])) {
    const { type, additionalProperties, properties } = parameters as Record<string, unknown>;
    assert.deepEqual([type, additionalProperties], ['object', false], name);
    if (isNodeTool(name) || isCodeTool(name)) continue;
    const forbidden = isActivityTool(name) ? /repo|owner|ref/ : /repo|owner|number|sha|ref/;
    for (const field of Object.keys(Object(properties))) assert.doesNotMatch(field, forbidden, name);
  }
});

test('general / read tools / a symbolic link shows its target, and nothing of an excluded file', async () => {
  const forge = createLinkedForge({
    files: { 'private/a.txt': 'secretLine' },
    links: { 'notes.txt': 'private/a.txt' },
  });
  for (const base of [false, true]) {
    const text = await said(
      'read_file',
      { path: 'notes.txt', base },
      {},
      { forge, reviewedPaths: async () => ['!private/**'] },
    );
    assert.match(text, /symbolic link/);
    assert.equal(dataOf(text), '1: private/a.txt');
  }
});

test('general / read tools / an issue and its comments are read as their forge shows them', async () => {
  const body = 'The <title> is wrong. Fix it.';
  const content = { issue: { body }, pullRequest: { body }, comments: [comment(1, body)] };
  for (const tool of ['read_issue', 'read_comments'] as const) {
    assert.ok((await said(tool, {}, content)).includes(body));
    const atGitea = await said(tool, {}, content, { repository: 'git.example.com/acme/app' });
    assert.deepEqual([/Fix it/.test(atGitea), /after unclosed HTML/.test(atGitea)], [false, true]);
  }
});
