import assert from 'node:assert/strict';
import { mkdirSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { Git } from '../../../../../daemon/adapters/git/git.ts';
import { CommitReader } from '../../../../../daemon/adapters/git/reader/commit-reader.ts';
import { LocalDirectory } from '../../../../../daemon/adapters/git/reader/local-directory.ts';
import { gitTimeoutError } from '../../../../../roles/policy/failure.ts';
import { createRedactor } from '../../../../../roles/text/secrets/redact.ts';
import { MemoryForge } from '../../../../fakes/memory-forge.ts';
import { call, isUnreadable, unfence } from '../../../../support/call-code-tool.ts';
import { Checkout } from '../../../../support/checkout.ts';
import { drawPrivateKey } from '../../../../support/seeded-data.ts';
import { openWorkingFiles } from '../../../../support/working-files.ts';

const KEY = drawPrivateKey('leaked', 'rsa');

const NO_TEXT = 'No line contains this exact text.';

const repeat = (count: number, line: (number: number) => string) =>
  Array.from({ length: count }, (_, index) => `${line(index + 1)}\n`).join('');
const listSubjects = (history: string) => history.match(/(?<=^commit \w{10} \S+ ).*/gm);
const excluding = (...patterns: string[]) => ({ reviewedPaths: async () => patterns });

test('general / git tools / all pages of a search together agree with git grep outside exclusions', async () => {
  using checkout = new Checkout();
  checkout.commit({
    'a:1:b.ts': 'needle: 1\n',
    ':(top)odd.ts': 'needle\n',
    '-e.ts': '--needle\n',
    'pages/[id] "x".tsx': 'a.needle(b)\n',
    'größe/日本.py': 'NEEDLE Ärger\nneedle ärger\n',
    'crlf.txt': 'one\r\nneedle two\r\n',
    'logo.png': Buffer.from('needle\0needle\n'),
    'late-nul.txt': `${'x '.repeat(5_000)}\nneedle\n\0\nneedle without end`,
    'latin1.txt': Buffer.from('caf\xe9\nneedle\n', 'latin1'),
    'many.ts': repeat(170, (line) => `needle(${line});`),
    'private/plan.md': 'needle\n',
  });
  const toolContext = checkout.toToolContext(excluding('src/**', '!private/**'));
  const searches: [object, string[], string?][] = [
    [{ pattern: 'needle' }, ['-F', '-e', 'needle']],
    [{ pattern: '--needle' }, ['-F', '-e', '--needle']],
    [{ pattern: 'e(1' }, ['-F', '-e', 'e(1']],
    [{ pattern: 'ÄRGER', ignoreCase: true }, ['-Fi', '-e', 'ÄRGER']],
    [{ pattern: 'needle\\(\\d{2}\\)| .rger', regex: true }, ['-P', '-e', 'needle\\(\\d{2}\\)| .rger']],
    [{ pattern: 'needle', path: './größe/' }, ['-e', 'needle'], 'größe'],
    [{ pattern: 'needle', path: '*.txt' }, ['-e', 'needle'], '*.txt'],
    [{ pattern: 'needle', path: ':(top)odd.ts' }, ['-e', 'needle'], ':(literal):(top)odd.ts'],
    [{ pattern: 'needle', path: 'pages/[id] "x".tsx' }, ['-e', 'needle'], 'pages'],
  ];
  for (const [given, flags, path = '.'] of searches) {
    const rows = checkout
      .git(['grep', '-nIz', ...flags, '--', path, ':!private'])
      .trimEnd()
      .split('\n');
    const expected = rows.map((row) => row.replace('\0', ':').replace('\0', ': ').trimEnd());
    const found: string[] = [];
    for (let skip = 0; skip >= 0;) {
      const page = await call('grep', { ...given, skip }, toolContext);
      assert.match(page, new RegExp(`^Matches ${skip + 1} to \\d+ of ${expected.length};`), JSON.stringify(given));
      found.push(...unfence(page).split('\n'));
      skip = Number(/^Continue with grep and skip (\d+)\.$/m.exec(page)?.[1] ?? -1);
    }
    assert.deepEqual(found, expected);
  }
  const search = (path: string, pattern = 'needle') => call('grep', { pattern, path }, toolContext);
  assert.match(await search('missing'), /^Refused: No file matches/);
  for (const path of ['private', 'private/plan.md', '*.md']) assert.equal(await search(path), await search('missing'));
  assert.equal(await search('*.ts', 'needle|thread'), NO_TEXT);
  assert.match(await search('{a,b}'.repeat(100)), /^Invalid: .*alternatives/);
});

test('general / git tools / a glob that selects hundreds of files finds those and no others', async () => {
  using checkout = new Checkout();
  const paths = Array.from({ length: 500 }, (_, index) => `src/${index % 3}/${index}.${index % 2 ? 'ts' : 'md'}`);
  checkout.commit(Object.fromEntries(paths.map((path) => [path, 'needle\n'])));
  const found = await call('grep', { pattern: 'needle', path: 'src/**/*.ts' }, checkout.toToolContext());
  assert.match(found, /^Matches 1 to 80 of 250;/);
});

test('general / git tools / of more matches than fit on a page, those in the defining file come first', async () => {
  using checkout = new Checkout();
  const uses = Array.from({ length: 100 }, (_, index) => [`docs/${index}.md`, 'Use a CartFactory.\n']);
  const definitions = {
    'src/Cart.java': 'public class CartFactory {\n',
    'src/z.go': 'func (s *Shop) CartFactory() {\n',
  };
  checkout.commit({ ...Object.fromEntries(uses), ...definitions });
  const found = unfence(await call('grep', { pattern: 'CartFactory' }, checkout.toToolContext()));
  assert.match(found, /^src\/Cart\.java:1: .*\nsrc\/z\.go:1: .*\ndocs\/0\.md:1: /);
});

test('general / git tools / context lines keep their indentation, are masked, and are shown once', async () => {
  using checkout = new Checkout();
  checkout.commit({
    'a.py': 'needle\n  b\n  needle\npassword = "hunter2-Zq81x"\ne\nf\n\tneedle\n',
    'b.py': 'x\nneedle',
  });
  const found = await call('grep', { pattern: 'needle', context: 1 }, checkout.toToolContext());
  assert.equal(
    unfence(found).replace(/\[[a-z ]+\]/, 'MASK'),
    '=== a.py\n1: needle\n2-   b\n3:   needle\n4- password = "MASK"\n--\n6- f\n7: \tneedle\n=== b.py\n1- x\n2: needle',
  );
});

test('general / git tools / matches that do not fit with their context are listed without it', async () => {
  using checkout = new Checkout();
  checkout.commit({ 'a.py': 'needle\n'.repeat(5) });
  const found = await call('grep', { pattern: 'needle', context: 40 }, checkout.toToolContext());
  assert.match(unfence(found), /\n3: needle\n.*Further matches:\na\.py:4: needle\na\.py:5: needle$/s);
  assert.match(JSON.stringify(found), /Continue with grep and skip 3/);
});

test('general / git tools / the developer sees its pull request and its uncommitted edits as one change', async (t) => {
  using checkout = new Checkout();
  const rows = repeat(20, (line) => `row ${line}`);
  const base = { 'a.txt': 'one\ntwo\nthree', 'old.txt': rows, 'undone.txt': 'x\n', 'b.txt': 'b\n', 'kept.txt': 'k\n' };
  checkout.commit({ ...base, 'private/p.txt': 'p\n' }, 'Start');
  const pushed = { 'a.txt': 'one\n2\nthree', 'old.txt': null, 'new.txt': rows, 'undone.txt': 'y\n', 'kept.txt': 'K\n' };
  checkout.commit({ ...pushed, 'private/p.txt': 'q\n' }, 'Use a digit');
  const forge = new MemoryForge({ changed: checkout.listChanges() });
  const edits = { 'a.txt': 'zero\none\n2\nthree', 'new.txt': `${rows}more\n`, 'undone.txt': 'x\n', 'b.txt': null };
  const over = { forge, ...excluding('docs/**', '!private/**') };
  const context = await openWorkingFiles(t, checkout, edits, checkout.toToolContext(over));
  const sections = unfence(await call('read_diff', {}, context)).split('\n\n');
  assert.deepEqual(sections.map((each) => each.match(/^=== .*|^\(.*|(?<=^[ \d]{6} )[-+].*/gm)?.join(' ')).sort(), [
    '=== a.txt +zero -two +2',
    '=== b.txt (deleted) -b',
    '=== kept.txt -k +K',
    '=== new.txt (renamed from old.txt) +more',
  ]);
  const read = async (path: string) => unfence(await call('read_file', { path, base: true }, context));
  assert.deepEqual([await read('a.txt'), await read('b.txt')], ['1: one\n2: two\n3: three', '1: b']);
  const history = (given: object) => call('line_history', { path: 'a.txt', ...given }, context);
  const messages = async (given: object) => listSubjects(await history(given));
  assert.equal(await history({ line: 1 }), 'Refused: No commit has these lines.');
  assert.deepEqual(await messages({ line: 2 }), ['Start']);
  assert.deepEqual(await messages({ line: 3 }), ['Use a digit', 'Start']);
  assert.deepEqual(await messages({ path: 'new.txt' }), ['Use a digit', 'Start']);
});

test('general / git tools / a path is never an option or a pathspec of git', async () => {
  using checkout = new Checkout();
  checkout.commit({ '--all': 'a\n', ':(glob)*': 'b\n' }, 'Add odd names');
  checkout.commit({ 'other.txt': 'c\n' }, 'Add another file');
  for (const given of [{ path: '--all' }, { path: ':(glob)*' }, { path: '--all', line: 1 }]) {
    const found = await call('line_history', given, checkout.toToolContext());
    assert.deepEqual(listSubjects(found), ['Add odd names']);
  }
});

test('general / git tools / a match stays one short line, whatever its path and length', async () => {
  using checkout = new Checkout();
  checkout.commit({ 'a\nb.js': `${'left '.repeat(20_000)}needle${' right'.repeat(20_000)}\n` });
  const found = unfence(await call('grep', { pattern: 'needle' }, checkout.toToolContext()));
  assert.match(found, /^a<U\+000A>b\.js:1: ….{100}needle.{94}…$/);
});

test('general / git tools / neither attributes nor the configuration of a checkout change a search', async () => {
  using checkout = new Checkout();
  checkout.commit({ '.gitattributes': '*.js binary\n', 'a.js': 'needle\n' });
  for (const setting of ['color.ui always', 'grep.column true', 'grep.patternType perl'])
    checkout.git(['config', ...setting.split(' ')]);
  assert.equal(unfence(await call('grep', { pattern: 'needle' }, checkout.toToolContext())), 'a.js:1: needle');
});

test('general / git tools / a line within a private key is not found, nor is a password below its name', async () => {
  using checkout = new Checkout();
  const line = KEY.split('\n')[14] ?? '';
  checkout.commit({
    'key.pem': KEY,
    'plus.txt': KEY.replace(line, `+${line.slice(1)}`),
    'app.yaml': 'password:\n  "hunter2-Zq81x"\n',
  });
  const toolContext = checkout.toToolContext();
  for (const pattern of [line.slice(1, 13), 'hunter'])
    assert.equal(await call('grep', { pattern }, toolContext), NO_TEXT);
  assert.match(unfence(await call('grep', { pattern: '"' }, toolContext)), /^app\.yaml:2: "\[[a-z ]+\]"$/);
  const around = await call('grep', { pattern: '+', path: 'plus.txt', context: 1 }, toolContext);
  // A plus at the start of a line stays, because it may be the sign of a diff.
  assert.match(around, /^14- \+?\[a private key\]\n15: \+\[a private key\]$/m);
});

test('general / git tools / no result of a search depends on a secret', async () => {
  using first = new Checkout();
  using second = new Checkout();
  first.commit({ 'a.js': 'const password = "Hunter2Code99";\n', 'b.js': 'other\n' });
  second.commit({ 'a.js': 'const password = "-Gx7wq81z";\n', 'b.js': 'other\n' });
  const search = async (given: object) => {
    const results = await Promise.all([first, second].map((each) => call('grep', given, each.toToolContext())));
    const [one, other] = results.map((text) =>
      text.startsWith('Matches') ? [text.split('\n')[0], unfence(text)] : [text],
    );
    assert.deepEqual(one, other, JSON.stringify(given));
    return String(one);
  };
  for (const pattern of ['password = "H', 'Hunter2Code99', 'assigned'])
    assert.equal(await search({ pattern }), NO_TEXT);
  for (const pattern of [
    '= "(H|\\[)',
    '= "(?!H)',
    '= "[^H]',
    '= "\\W',
    '= "\\b',
    '= "$|Hun',
    '^";|Hun',
    '".{13}"',
    'assigned|Hun',
    '= "\\B|Hun',
    '= "\\Z|Hun',
    '= ".|Hun',
    '(?<![a-z\\d])";|Hun',
    '(?:= "H|= )++"',
    '= "(*COMMIT)(?:H(*FAIL)|)',
  ])
    assert.equal(await search({ pattern, regex: true }), 'No line matches.');
  assert.match(await search({ pattern: 'other|Hunter', regex: true }), /^Matches 1 to 1 of 1; files: 1\./);
  assert.match(await search({ pattern: 'other|Hunter', regex: true, skip: 1 }), /There are 1 matches/);
  assert.match(await search({ pattern: 'PASSWORD = "', ignoreCase: true }), /a\.js:1: const password = "\[/);
  for (const pattern of ['^const \\bpass\\w+\\s*\\=.*', '(?i)(?:TOKEN|PASSWORD) [=:]', '";$'])
    assert.match(await search({ pattern, regex: true }), /a\.js:1: const password = "\[/);
});

test('general / git tools / a word boundary or a line end beside a secret reveals nothing', async () => {
  using checkout = new Checkout();
  checkout.commit({ 'a.txt': 'id=keyOwnSecret12345678end;\r\n' });
  const toolContext = checkout.toToolContext({ redact: createRedactor(['OwnSecret12345678']) });
  const search = (pattern: string) => call('grep', { pattern, regex: true }, toolContext);
  for (const pattern of ['key\\b|Own', '\\bend|Own', ';\\z|Own'])
    assert.equal(await search(pattern), 'No line matches.');
  assert.match(await search('^id\\b'), /^a\.txt:1: id=key\[/m);
});

test('general / git tools / an outage of the git server makes the task wait, and is not left to the model', async () => {
  using checkout = new Checkout();
  checkout.commit({ 'a.txt': 'a\n' });
  const outage = gitTimeoutError('fetch', 1_000);
  const git = new CommitReader({ use: () => Promise.reject(outage) });
  await assert.rejects(call('grep', { pattern: 'a' }, checkout.toToolContext({ git })), outage);
});

test('general / git tools / a broken or catastrophic pattern is refused, and so is a search that is too slow', async () => {
  using checkout = new Checkout();
  checkout.commit({ 'a.txt': repeat(2_000, () => `${'a'.repeat(60)}!`) });
  const git = new CommitReader(new LocalDirectory({ gitDir: checkout.gitDir }), { timeMs: 0 });
  const toolContext = checkout.toToolContext();
  assert.match(await call('grep', { pattern: 'a(', regex: true }, toolContext), /^Refused: .*parenthes/);
  assert.match(await call('grep', { pattern: '^(a|aa)+$', regex: true }, toolContext), /^Refused: The read failed/);
  assert.match(await call('grep', { pattern: 'a' }, checkout.toToolContext({ git })), /^Refused: .*timed out after/);
  assert.match(await call('grep', { pattern: 'a\nb' }, toolContext), /^Invalid: .*must be a single line/);
  assert.equal(await isUnreadable('grep', { pattern: 'a(', regex: true }, toolContext), false);
  assert.equal(await isUnreadable('grep', { pattern: 'a' }, checkout.toToolContext({ git })), true);
  assert.equal(await isUnreadable('line_history', { path: 'a.txt' }, checkout.toToolContext({ git })), true);
  assert.equal(await isUnreadable('line_history', { path: 'absent', line: 1 }, toolContext), false);
  assert.equal(await isUnreadable('line_history', { path: 'a.txt', line: 3_000 }, toolContext), false);
  assert.equal(await isUnreadable('grep', { pattern: 'a', path: 'absent' }, toolContext), false);
});

test('general / git tools / files in UTF-16 are searched and masked like others', async () => {
  using checkout = new Checkout();
  const encode = (text: string) => Buffer.from(`\uFEFF${text}`, 'utf16le');
  checkout.commit({
    'a.ps1': encode('one\r\nneedle größe\r\n'),
    'b.rc': encode('NEEDLE\n').swap16(),
    'key.txt': encode(KEY),
    'logo.png': Buffer.from('\0\n\xff\xfen\0e\0e\0d\0l\0e\0', 'latin1'),
    'd.txt': 'plain\n',
    'mark.bin': Buffer.from('\xff\xfe\0\0', 'latin1'),
    'private/c.ps1': encode('needle\n'),
  });
  const toolContext = checkout.toToolContext(excluding('!private/**'));
  const search = (given: object) => call('grep', given, toolContext);
  assert.equal(unfence(await search({ pattern: 'needle', ignoreCase: true })), 'a.ps1:2: needle größe\nb.rc:1: NEEDLE');
  assert.equal(unfence(await search({ pattern: 'gr..e$', regex: true, path: '*.ps1' })), 'a.ps1:2: needle größe');
  assert.equal(unfence(await search({ pattern: 'one\\r$', regex: true })), 'a.ps1:1: one');
  assert.equal(await search({ pattern: KEY.split('\n')[3]?.slice(0, 20) }), NO_TEXT);
  const found = await search({ pattern: '(?<=n)[[:alpha:]]edle|^NEE|plain', regex: true });
  assert.equal(unfence(found), 'a.ps1:2: needle größe\nb.rc:1: NEEDLE\nd.txt:1: plain');
});

test('general / git tools / anchors match beside a carriage return and a byte order mark', async () => {
  using checkout = new Checkout();
  checkout.commit({ 'a.txt': '\uFEFFfirst\r\n\r\nnode:20\r\na^b$\r\n' });
  const search = (pattern: string) => call('grep', { pattern, regex: true }, checkout.toToolContext());
  for (const [pattern, lines] of [
    ['^first$', '1'],
    ['(?i)^NODE:\\d+$|^first', '1,3'],
    ['^$', '2'],
    ['(?-m)^node:20$', '3'],
    ['20\\r(?!\\s)', '3'],
    ['\\Anode|\\Afirst', '1,3'],
    ['20\\Z|first\\Z', '1,3'],
    ['(?<=^|:)(first|20)', '1,3'],
    ['a\\^b\\$', '4'],
    ['\\Qa^b$\\E', '4'],
    ['^a[[:digit:]^][^a]', '4'],
    ['^\\p{^L}', '2'],
  ] as const)
    assert.equal((await search(pattern)).match(/(?<=^a\.txt:)\d/gm)?.join(), lines, pattern);
  assert.match(await search('^a($'), /'\^a\(\$': missing/);
});

/** Makes git fail whenever it gets this option. */
function failGitOn(t: TestContext, option: string, problem: string) {
  const { read } = Git.prototype;
  t.mock.method(Git.prototype, 'read', async function (this: Git, ...given: Parameters<Git['read']>) {
    if (given[0].includes(option)) return { code: 128, output: Buffer.alloc(0), isCut: false, problem };
    return read.apply(this, given);
  });
}

test('general / git tools / a search fails if git cannot list the files in UTF-16', async (t) => {
  using checkout = new Checkout();
  checkout.commit({ 'a.ps1': Buffer.from('\uFEFFneedle\n', 'utf16le') });
  failGitOn(t, '-a', 'fatal: Out of memory, malloc failed');
  const found = await call('grep', { pattern: 'needle' }, checkout.toToolContext());
  assert.match(found, /^Refused: The read failed: .*Out of memory/);
  assert.equal(await isUnreadable('grep', { pattern: 'needle' }, checkout.toToolContext()), true);
});

test('general / git tools / a search leaves no temporary file, and fails if it cannot write one', async (t) => {
  using checkout = new Checkout();
  checkout.commit({ 'a.ps1': Buffer.from('\uFEFFneedle\n', 'utf16le') });
  const dir = join(checkout.root, 'temporary');
  const { TMPDIR } = process.env;
  t.after(() => (TMPDIR === undefined ? delete process.env.TMPDIR : Object.assign(process.env, { TMPDIR })));
  process.env.TMPDIR = dir;
  assert.equal(await isUnreadable('grep', { pattern: 'needle' }, checkout.toToolContext()), true);
  mkdirSync(dir);
  assert.equal(unfence(await call('grep', { pattern: 'needle' }, checkout.toToolContext())), 'a.ps1:1: needle');
  assert.deepEqual(readdirSync(dir), []);
});

test('general / git tools / a git without PCRE searches UTF-16, and says which syntax it used', async (t) => {
  using checkout = new Checkout();
  checkout.commit({ 'a.ps1': Buffer.from('\uFEFFneedle\n', 'utf16le'), 'b.txt': 'node:20.1\r\n' });
  failGitOn(t, '-P', 'fatal: cannot use Perl-compatible regexes when not compiled with USE_LIBPCRE');
  const search = (pattern: string, regex = true) => call('grep', { pattern, regex }, checkout.toToolContext());
  assert.equal(unfence(await search('needle', false)), 'a.ps1:1: needle');
  assert.match(await search('needle|[^a]0\\.1'), /^Matches 1 to 2 of at least 2;.*POSIX/s);
  assert.match(await search('node:\\d'), /^Refused: .*POSIX/);
});

test('general / git tools / a total that is not complete says so', async () => {
  using checkout = new Checkout();
  checkout.commit({ 'a.txt': repeat(2_000, () => 'a '.repeat(5_000)) });
  const found = await call('grep', { pattern: 'a', skip: 1_999 }, checkout.toToolContext());
  assert.match(found, /^Refused: .* 1\d{3} matches.*all files/);
});

test('general / git tools / the history of a line follows a rename, and says when it is cut', async () => {
  using checkout = new Checkout();
  const write = (limit: number, other = 0) =>
    `limit = ${limit}\n${repeat(20, (line) => `row ${line}`)}other = ${other}\n`;
  checkout.commit({ 'old.py': write(1) }, 'Add a limit');
  checkout.commit({ 'old.py': write(2) }, 'Raise the limit\n\nOne was too few.');
  checkout.commit({ 'old.py': null, 'a:new.py': write(2, 1) }, 'Rename');
  const ask = (given: object, over = {}) =>
    call('line_history', { path: 'a:new.py', ...given }, checkout.toToolContext(over));
  const whole = await ask({ line: 1 });
  assert.deepEqual(
    unfence(whole)
      .replaceAll(/^commit \w+ /gm, '')
      .split('\n\n'),
    [
      '2026-03-01 Raise the limit\n    One was too few.\n-1: limit = 1\n+1: limit = 2',
      '2026-03-01 Add a limit\n+1: limit = 1',
    ],
  );
  const hidden = await ask({ line: 1, toLine: 22 }, excluding('!old.py'));
  assert.deepEqual(listSubjects(hidden), ['Rename', 'Raise the limit', 'Add a limit']);
  assert.doesNotMatch(hidden, /limit =|other =|old\.py/);
  assert.match(whole, /^<<<COMMITS/);
  assert.match(await ask({ line: 99 }), /^Refused: .*only 22 lines/);
  assert.match(await ask({ line: 1 }, excluding('!*.py')), /^Refused: .*excluded/);
  checkout.git(['clone', '--quiet', '--bare', '--depth=2', `file://${checkout.dir}`, '../shallow']);
  const git = new CommitReader(new LocalDirectory({ gitDir: `${checkout.root}/acme/shallow` }));
  const shallow = await ask({ line: 1, toLine: 22 }, { git });
  assert.match(shallow, /^The history is truncated/);
  assert.deepEqual(listSubjects(shallow), ['Rename']);
});

test('general / git tools / the diffs of a history are masked and bounded, and our trailer is dropped', async () => {
  using checkout = new Checkout();
  const rows = repeat(100, (line) => `row ${line}`);
  checkout.commit({ 'my key': KEY, 'größe.txt': rows, 'a.bin': 'a\0\n\0b\n' }, 'Start');
  const files = {
    'my key': KEY.replace(KEY.split('\n')[14] ?? '', 'A'.repeat(64)),
    'größe.txt': rows.replace('row 50', 'fifty'),
  };
  checkout.commit(files, `Edit\n\nMindmesh: hops=1 key=mm-${'0'.repeat(20)}`);
  const ask = async (given: object) => unfence(await call('line_history', given, checkout.toToolContext()));
  assert.match(await ask({ path: 'my key', line: 15 }), /Edit\n-15: \[a private key\]\n\+15: \[a private key\]\n\n/);
  const long = await ask({ path: 'größe.txt', line: 1, toLine: 100 });
  assert.match(long, /Edit\n 47: row 47\n.*\n.*\n-50: row 50\n\+50: fifty\n.*\n.*\n 53: row 53\n\n/);
  assert.match(long, /\+60: row 60\n\(40 more lines/);
  assert.match(await ask({ path: 'a.bin', line: 1, toLine: 2 }), /^commit \w+ \S+ Start$/);
});

test('general / git tools / an empty pattern is refused with the tools that show a file or a directory', async () => {
  using checkout = new Checkout();
  checkout.commit({ 'a.txt': 'a\n' });
  assert.match(await call('grep', { pattern: '' }, checkout.toToolContext()), /^Invalid: .*read_file.*list_paths/);
});

test('general / git tools / a file at the base is the one before the change, by its old or its new path', async () => {
  using checkout = new Checkout();
  const rows = repeat(40, (line) => `row ${line}`);
  const other = repeat(30, (line) => `other ${line}`);
  checkout.commit({ 'old.ts': `${rows}end`, 'gone.ts': 'gone\n', 'same.ts': 'same\n', 'private/a.ts': other });
  const files = { 'new.ts': `top\n${rows.replace('row 20\n', '')}end\n`, 'added.ts': 'added\n', 'public.ts': other };
  checkout.commit({ ...files, 'old.ts': null, 'gone.ts': null, 'private/a.ts': null });
  const forge = new MemoryForge({ files: { ...files, 'same.ts': 'same\n' }, changed: checkout.listChanges() });
  const toolContext = checkout.toToolContext({ forge, ...excluding('docs/**', '!private/**') });
  const read = (path: string) => call('read_file', { path, base: true }, toolContext);
  for (const path of ['old.ts', 'new.ts'])
    assert.equal(unfence(await read(path)), `${repeat(40, (line) => `${line}: row ${line}`)}41: end`);
  assert.equal(unfence(await read('gone.ts')), '1: gone');
  assert.equal(unfence(await read('same.ts')), '1: same');
  assert.equal(await read('added.ts'), 'Refused: The change adds added.ts.');
  assert.match(await read('public.ts'), /^Refused: .*excluded/);
  const moved = new MemoryForge({ files: { 'new.ts': 'pushed since\n' }, changed: checkout.listChanges() });
  assert.match(
    await call(
      'read_file',
      { path: 'new.ts', base: true },
      checkout.toToolContext({ forge: moved, ...excluding('docs/**', '!private/**') }),
    ),
    /is unavailable/,
  );
});

test('general / git tools / a search by words finds a new name and all its callers, and shows no outdated code', async () => {
  using checkout = new Checkout();
  const callers = Array.from({ length: 12 }, (_, index) => [`use${index}.js`, 'taxOf(1);\n']);
  checkout.commit({ ...Object.fromEntries(callers), 'tax.js': 'function taxOf() { return 5; }\n' });
  checkout.commit({ 'tax.js': 'function taxOf() { return 7; }\n', 'refund.js': 'function refundTwice() {}\n' });
  const stale = { path: 'tax.js', score: 1, snippets: [{ from: 1, to: 1, text: 'function taxOf() { return 5; }' }] };
  const forge = new MemoryForge({ changed: checkout.listChanges() });
  const toolContext = checkout.toToolContext({ forge, search: { search: async () => [stale] } });
  const search = (query: string) => call('search_code', { query }, toolContext);
  assert.match(await search('refundTwice'), /^refund\.js:1: /m);
  assert.equal((await search('taxOf')).match(/^use\d+\.js:1: /gm)?.length, 12);
  const byTopic = await search('rate of tax');
  assert.match(byTopic, /tax\.js.*use read_file/s);
  assert.doesNotMatch(byTopic, /return 5/);
});
