import assert from 'node:assert/strict';
import { test } from 'node:test';
import { GIT_TIMEOUT_MS, MAX_CHANGE, MAX_FIXES } from '../../../../../daemon/commands/backtest/history/limits.ts';
import type { BacktestView } from '../../../../../protocols/api/backtest.ts';
import { plantBugs, writeFunction, writeLines } from '../../../../support/generated-history.ts';
import { startRig } from './rig.ts';

const PLAN = ['--dry-run', '--others', '0'];

function countFixes({ sample: { examined, selected, skipped } }: BacktestView) {
  return { examined, selected, ...Object.fromEntries(skipped.map(({ reason, fixes }) => [reason, fixes])) };
}

test('backtest / sample / has large fixes, additions and large commits, and accounts for every fix', async (t) => {
  const { history, run, json } = await startRig(t);
  history.commit('Initial commit', { 'README.md': '# Shop\n' });
  for (const name of ['tax', 'fee']) history.commit(`Add ${name}`, { [`src/${name}.js`]: writeFunction(name, '-1') });
  history.commit('Add a report', { 'src/report.js': writeLines(2000, 'column') });
  history.commit('Add a table', { 'src/table.js': writeLines(MAX_CHANGE.lines + 1, 'row') });
  history.commit('Fix the tax', { 'src/tax.js': writeLines(400, 'step') });
  history.commit('Fix the fee', { 'src/fee.js': ['  const', '  if (!feeInput) return 0;\n  const'] });
  history.commit('Fix a row', { 'src/table.js': ['(7)', '(-7)'] });
  const columns = [10, 20, 30, 40].map((n) =>
    history.commit('Fix a column', { 'src/report.js': [`(${n})`, `(-${n})`] }),
  );

  const { code, out, err } = await run(['--others', '0', '--yes']);
  assert.equal(code, 0);
  const summary = `Examined 7 fixes.
  5 selected: 3 of 4 with up to 10 lines of code, 1 of 1 with over 10 lines of code, 1 of 1 with
    only added code; among them, 3 of 4 for commits of over 1000 lines
  1 skipped, because the bug came with a change of more than 5000 lines or 200 files
  1 skipped, because the sample already has 3 bugs of the same commit\n`;
  for (const text of [err, out]) assert.ok(text.includes(summary), text);
  assert.equal(out.match(/The judge saw only a part/g)?.length, 3);

  const saved = await json([...PLAN, '--limit', '2']);
  assert.deepEqual(countFixes(saved), {
    examined: 7,
    selected: 4,
    'culprit-too-large': 1,
    'same-culprit': 1,
    'not-drawn': 1,
  });
  assert.equal(saved.totals.bugs, 4);
  assert.partialDeepStrictEqual(saved.commits[1]?.bugs[0], { fix: { kind: 'small' }, isDiffTruncated: true });
  assert.deepEqual(countFixes(await json([...columns, ...PLAN])), { examined: 4, selected: 4 });
});

test('backtest / sample / the judge sees the blamed file although it was moved, and a merge of main is no fix', async (t) => {
  const { history, asked, json } = await startRig(t);
  history.commit('Initial commit', { 'README.md': '# Shop\n' });
  const others = Object.fromEntries([...'abcdefghijklmnop'].map((name) => [`src/${name}.js`, writeLines(150, name)]));
  history.commit('Add a report', { ...others, 'src/report.js': writeLines(150, 'column') });
  history.git(['mv', 'src/report.js', 'src/table.js']);
  history.commit('Move the report');
  history.commit('Fix a column', { 'src/table.js': ['(10)', '(-10)'] });
  history.commit("Merge branch 'main' into Fix/#12", { 'src/a.js': ['(10)', '(-10)'] });
  const view = await json(['--others', '0']);
  assert.deepEqual([view.sample.examined, view.commits[0]?.bugs[0]?.isDiffTruncated], [1, true]);
  assert.match(asked.judge[0] ?? '', /^=== src\/report\.js/m);
});

test('backtest / sample / reports a timeout of git', async (t) => {
  const { history, json } = await startRig(t);
  plantBugs(history);
  const { timeout } = AbortSignal;
  let commands = 0;
  // The first two commands read the log and the ignored revisions.
  t.mock.method(AbortSignal, 'timeout', (ms: number) =>
    ms === GIT_TIMEOUT_MS && ++commands === 3 ? AbortSignal.abort() : timeout(ms),
  );
  const view = await json(PLAN);
  assert.deepEqual(countFixes(view), { examined: 4, selected: 3, timeout: 1 });
  assert.match(view.notes.join(), /1 git command timed out, so another run may choose other commits/);
});

test('backtest / sample / counts the fixes that are too old to be examined', async (t) => {
  const { history, run } = await startRig(t);
  const start = history.commit('Initial commit');
  const empty = 'commit refs/heads/main\ncommitter Ada <ada@example.org> 1767355200 +0000\ndata 4\nFix\n';
  history.git(['fast-import'], `${empty}from ${start}\n${empty.repeat(MAX_FIXES - 1)}`);
  plantBugs(history);
  assert.match(
    (await run(PLAN)).out,
    /Examined 200 fixes\. 4 older fixes were not examined\.\n +4 selected.*\n +196 skipped/,
  );
});
