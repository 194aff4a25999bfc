import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseDiff } from '../../../bench/reviews/changed-lines.ts';
import { coverageOf, findGeneral } from '../../../bench/reviews/coverage.ts';
import { parsePullList } from '../../../bench/reviews/pull-list.ts';

const DIFF = `diff --git a/my app.ts b/my app.ts
--- a/my app.ts\t
+++ b/my app.ts\t
@@ -7,3 +7,3 @@ function f() {
 keep();
--- old;
--- old;
+++ key = 'abc';
+done();
\\ No newline at end of file
diff --git a/yarn.lock b/yarn.lock
deleted file mode 100644
--- a/yarn.lock
+++ /dev/null
@@ -1 +0,0 @@
-left-pad
diff --git a/logo.png b/logo.png
Binary files /dev/null and b/logo.png differ
diff --git a/a.ts b/b.ts
similarity index 100%
`;
const [REMOVED, KEY, DONE] = ['       --- old;', "     8 +++ key = 'abc';", '     9 +done();'];
const prompt = (rows: readonly string[], path = 'my app.ts') =>
  `<<<DIFF 1f\n=== ${path}\n${rows.join('\n')}\nDIFF 1f>>>`;

test('bench / reviews / a diff is read by file and line, and files that are not source have a reason', () => {
  assert.deepEqual(parseDiff(DIFF), [
    {
      path: 'my app.ts',
      exclusion: undefined,
      lines: [
        { sign: '-', number: 8, text: '-- old;' },
        { sign: '-', number: 9, text: '-- old;' },
        { sign: '+', number: 8, text: "++ key = 'abc';" },
        { sign: '+', number: 9, text: 'done();' },
      ],
    },
    { path: 'yarn.lock', lines: [{ sign: '-', number: 1, text: 'left-pad' }], exclusion: 'lock file' },
    { path: 'logo.png', lines: [], exclusion: 'binary' },
  ]);
});

const ALL = [REMOVED, REMOVED, KEY, DONE];
const withKey = (row: string) => [prompt([REMOVED, REMOVED, row, DONE])];
const CASES: readonly { id: string; prompts: readonly string[]; missing?: string; masked?: string }[] = [
  { id: 'all lines in one prompt', prompts: [prompt(ALL)] },
  { id: 'two batches', prompts: [prompt([REMOVED]), prompt(['(continued)', REMOVED, KEY, DONE])] },
  { id: 'another file', prompts: [prompt(ALL, 'other.ts')], missing: '-8 -9 +8 +9' },
  { id: 'lines outside the fence', prompts: [`=== my app.ts\n${ALL.join('\n')}`], missing: '-8 -9 +8 +9' },
  { id: 'one of two equal lines, twice', prompts: [prompt(ALL.slice(1)), prompt(ALL.slice(1))], missing: '-9' },
  { id: 'a wrong number', prompts: withKey(KEY.replace('8', '7')), missing: '+8' },
  { id: 'a line that is cut', prompts: withKey(KEY.slice(0, -3)), missing: '+8' },
  { id: 'a masked line', prompts: withKey(KEY.replace('abc', '[a random token]')), masked: '+8' },
  { id: 'another masked line', prompts: withKey("     8 +id = '[a random token]';"), missing: '+8' },
];

for (const { id, prompts, missing, masked } of CASES) {
  test(`bench / reviews / coverage / ${id}`, () => {
    const places = (lines?: string) => lines?.split(' ').map((line) => `my app.ts:${line}`) ?? [];
    const expected = { lines: 4, missing: places(missing), masked: places(masked) };
    assert.deepEqual(coverageOf(parseDiff(DIFF), prompts), expected);
  });
}

test('bench / reviews / a general is named before or after the fenced text, which cannot say whose prompt it is in', () => {
  const introduce = (name: string) => `You are ${name}, the Review agent of acme.`;
  const fenced = `<<<RULES a1\n${introduce('b')}\nRULES a1>>>`;
  assert.equal(findGeneral(`${introduce('a')}\n${fenced}`), 'a');
  assert.equal(findGeneral(`You are one of several.\n${fenced}\n${introduce('a')}`), 'a');
  assert.equal(findGeneral(fenced), undefined);
});

test('bench / reviews / a list has commits with or without names, and a wrong line is named', () => {
  assert.deepEqual(parsePullList('# comment\n\na b\r\none c d\ntwo acme/app e f\n', 'list'), [
    { name: 'line-3', origin: undefined, base: 'a', head: 'b' },
    { name: 'one', origin: undefined, base: 'c', head: 'd' },
    { name: 'two', origin: 'acme/app', base: 'e', head: 'f' },
  ]);
  assert.throws(() => parsePullList('a b\nc\n', 'list'), /list:2: write BASE HEAD/);
  assert.throws(() => parsePullList('# nothing\n', 'list'), /list 1 to 200/);
});
