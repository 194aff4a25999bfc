import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { readFailedJobs } from '../../../../support/failed-jobs.ts';

async function readLog(log: string, pattern = '!private/**'): Promise<string> {
  const checks = await readFailedJobs([log], undefined, { '.mindmesh.yaml': `reviews:\n  paths: ["${pattern}"]\n` });
  return (await checks.readLog()) ?? assert.fail('the job has no log');
}

/** The recorded output of each tool, in which the source of `private/` has the word ROW, and what must stay of it. */
const KEPT_BY_TOOL = {
  gcc: ["src/b.c:2:10: error: 'shown1' undeclared", '    2 |   return shown1;\n      |          ^~~~~~'],
  rustc: [' --> src/main.rs:2:31\n  |\n2 | fn main() { let shown1', 'error: aborting due to 4 previous errors'],
  tsc: ['2 export const shown1: number = "s";', '3 f();', 'Found 3 errors in 2 files.'],
  go: ['# x/src/g\nsrc/g/b.go:2:13: cannot use "shown1"'],
  pytest: ['        shown1 = 1\n>       load()\n\nsrc/test_a.py:4:', 'E       assert 2 == 3', '- ValueError: bad'],
  'pytest-short': ['src/test_a.py:4: in test_a\n    load()', 'E   ValueError: bad', '    assert shown2 == 3'],
  javac: ['src/B.java:2: error', '  int shown1 = "s";\n               ^\n3 errors'],
  python: ['Traceback (most recent call last):', 'ValueError: bad'],
  node: ['Error: bad', '    at Module._compile'],
};

for (const [tool, kept] of Object.entries(KEPT_BY_TOOL))
  test(`general / CI logs / the output of ${tool} loses the source of excluded files, and keeps the rest (T17)`, async () => {
    const output = readFileSync(new URL(`../../../../fixtures/quoted-source/${tool}.txt`, import.meta.url), 'utf8');
    const log = await readLog(output);
    assert.doesNotMatch(log, /ROW/);
    for (const each of kept) assert.ok(log.includes(each), `${each}\n${log}`);
    assert.doesNotMatch(await readLog(output, '!other/**'), /excluded file/);
  });

test('general / CI logs / a code frame above a stack trace belongs to its first line', async () => {
  const report = (word: string, paths: readonly string[]) =>
    `    Received: 2\n\n      1 | const ${word} = 1;\n    > 2 | check(${word});\n        | ^\n\n${paths.map((path) => `      at f (${path}:2:1)\n`).join('')}`;
  const log = await readLog(report('ROW', ['private/a.js']) + report('shown', ['src/a.js', 'private/a.js']));
  assert.doesNotMatch(log, /ROW/);
  assert.match(log, /Received: 2\n\n\[lines quoted from an excluded file\].*> 2 \| check\(shown\)/s);
});

test('general / CI logs / an indented report stays after a command that names an excluded file', async () => {
  const report = '  cart\n    1) adds up\n      at f (src/cart.js:2:1)';
  assert.equal(await readLog(`> mocha private/all.js\n${report}`), `[a line about an excluded file]\n${report}`);
});

test('general / CI logs / source that is printed without its path is not recognised', async () => {
  assert.match(await readLog('$ cat private/a.csv\nROW'), /\nROW$/);
});
