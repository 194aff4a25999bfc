import assert from 'node:assert/strict';
import { readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { plantBugs } from '../../../../support/generated-history.ts';
import type { Mind } from '../../../../support/model-servers/model-server.ts';
import { fakeTerminal } from '../cli/fake-terminal.ts';
import { answerJudge, answerReview, listOutcomes, startRig } from './rig.ts';

const ONE_BUG = ['--limit', '1', '--others', '0'];

/** Finds a serious defect in every change but that of the tax. */
const findDefect: Mind = ({ text }) => {
  const where = /^=== (src\/\S+)/m.exec(text)?.[1];
  const defect = { severity: 'high', title: 'Wrong result', detail: 'It returns the wrong value.', where, line: 4 };
  return where === 'src/tax.js' ? answerReview() : answerReview(defect);
};

test('backtest / command / reports each bug and the totals, and pays only for what changes', async (t) => {
  const judge: Mind = ({ text }) =>
    answerJudge(text.includes('R1 (src/') ? 'R1' : 'none', !text.includes('discountInput'));
  const { history, server, asked, run, json } = await startRig(t, { review: findDefect, judge });
  plantBugs(history);

  const { code, out, err } = await run(['--others', '1', '--yes']);
  assert.equal(code, 0);
  assert.match(err, /Estimate +about \$[\d.]+ for \d+ tokens\nLimit +\$[\s\S]*\[5\/5\] /);
  assert.match(
    out,
    /\ncaught +\w{10} Sort the items by price\n +fixed by +\w{10} Revert .*\n +link +named: .*\n +finding +high: Wrong result · src\/sorted\.js:4\n +cost +\$/,
  );
  assert.match(
    out,
    /\nCaught 2 of 3 bugs; 1 more not counted\.\n[\s\S]*Missed +1\n +Unrelated +1 .*\n +Blocked +1 of 1 commit without a known bug\n +Median size +\d+ lines with a bug, \d+ without/,
  );
  assert.match(err, /custom URL, the default is the small model \S+\s+To measure\s+another,\s+add\s+--model/);
  assert.match(out, /A model \(openai\/\S+\) judged .* may remember public code/);

  const paid = asked.reviewers.length + asked.judge.length;
  const { length: requests } = server.requests;
  const again = await json(['--others', '1']);
  assert.deepEqual(listOutcomes(again), ['caught', 'missed', 'caught', 'unrelated', 'blocked']);
  assert.deepEqual([server.requests.length, again.spent.calls, again.estimate.tokens], [requests, 0, 0]);
  const { usage, caughtAsSerious } = again.totals;
  assert.deepEqual([usage.reviews.calls + usage.judge.calls, usage.judge.calls, caughtAsSerious], [paid, 6, 2]);

  const reviews = asked.reviewers.length;
  const judged = await json([...ONE_BUG, '--judge', 'gpt-6.2-sol']);
  assert.deepEqual([judged.spent.calls, judged.spent.models, asked.reviewers.length], [2, ['gpt-6.2-sol'], reviews]);
  for (const other of [
    ['--model', 'gpt-6.2-sol'],
    ['--reviewers', 'all'],
  ])
    assert.equal((await json([...ONE_BUG, ...other, '--dry-run'])).commits[0]?.outcome, 'pending', other.join(' '));

  const { failure } = await json([again.commits[3]?.bugs[0]?.fix.commit ?? assert.fail()]);
  assert.equal(failure?.problem, 'the judge found 1 fix unrelated to the blamed commit');
  assert.match(failure.fix, /-o wide.*Name other fixes/);

  const dir = again.resultsDir ?? assert.fail();
  for (const name of readdirSync(dir)) writeFileSync(join(dir, name), '{"findings":');
  assert.equal((await json([...ONE_BUG, '--dry-run'])).commits[0]?.outcome, 'pending');
});

test('backtest / command / a wrongly blamed commit gets no review, and another is drawn', async (t) => {
  const judge: Mind = ({ text }) => answerJudge('none', !text.includes('Add the last item'));
  const { history, asked, json } = await startRig(t, { judge });
  plantBugs(history);
  const args = ['--limit', '2', '--others', '0'];
  const view = await json(args);
  assert.deepEqual([view.code, ...listOutcomes(view)], [0, 'unrelated', 'missed', 'missed']);
  assert.deepEqual([view.sample.selected, asked.judge.length, asked.reviewers.length], [3, 3, 2]);
  const again = await json(args);
  assert.deepEqual([again.commits, again.sample, again.spent.calls], [view.commits, view.sample, 0]);
});

test('backtest / command / Ctrl-C prints what is finished, and the next run does only the rest', async (t) => {
  const { history, script, asked, run, json } = await startRig(t);
  plantBugs(history);
  const early = new AbortController();
  script.review = ({ isToldResults }) => {
    if (isToldResults) early.abort();
    return { calls: [{ name: 'list_paths', arguments: '{}' }] };
  };
  const { spent } = await json(ONE_BUG, { interrupted: () => early.signal });
  assert.ok(spent.calls >= 1 && spent.costUsd > 0, 'the calls of an interrupted review count');

  script.review = findDefect;
  const interrupt = new AbortController();
  script.judge = () => {
    interrupt.abort();
    return answerJudge('none');
  };
  const stopped = await run([...ONE_BUG, '--yes'], { interrupted: () => interrupt.signal });
  assert.equal(stopped.code, 130);
  assert.match(
    stopped.out,
    /^not judged +\w+ Add the last item[\s\S]*No result[\s\S]*interrupted\nfix: Run the same command again/,
  );

  const reviews = asked.reviewers.length;
  const resumed = await json(ONE_BUG);
  assert.deepEqual([resumed.code, ...listOutcomes(resumed), asked.reviewers.length], [0, 'missed', reviews]);
});

test('backtest / command / a failing model, a failing judge and an incomplete review are never a miss', async (t) => {
  const { history, script, run, json } = await startRig(t, {
    review: findDefect,
    refuses: (body) => !body.includes('You judge'),
  });
  plantBugs(history);
  const refused = await json([]);
  assert.deepEqual(
    [refused.code, refused.state, refused.totals.missed, refused.totals.notReviewed],
    [6, 'incomplete', undefined, 4],
  );
  assert.deepEqual(listOutcomes(refused).slice(0, 5), [
    'not-reviewed',
    'not-reviewed',
    'not-reviewed',
    'pending',
    'pending',
  ]);
  assert.match(
    `${refused.failure?.problem} ${refused.failure?.fix}`,
    /^stopped after 3 failures in a row: .*401.*Check the API key/,
  );

  script.refuses = (body) => body.includes('You judge');
  const unjudged = await run([...ONE_BUG, '--yes']);
  assert.equal(unjudged.code, 6);
  assert.match(unjudged.out, /^not judged[\s\S]*No result[\s\S]*401 Not today[\s\S]*--judge/);
  assert.doesNotMatch(unjudged.out, /missed/i);

  const unlinked = await json([...ONE_BUG, '--model', 'gpt-6.2-sol']);
  assert.deepEqual([unlinked.code, ...listOutcomes(unlinked), unlinked.totals.reviews], [6, 'not-judged', 0]);

  script.refuses = () => false;
  assert.deepEqual(listOutcomes(await json(ONE_BUG)), ['missed']);

  const culprit = history.commit('Add a limit', {
    'src/limit.js': 'export const limit = -1;\n',
    'src/unreadable.js': 'run();\0\n',
  });
  const fix = history.commit(`Fix the limit\n\nFixes: ${culprit}`, { 'src/limit.js': ['-1', '1'] });
  const partial = await json([fix]);
  assert.deepEqual([partial.code, ...listOutcomes(partial)], [6, 'not-reviewed']);
});

test('backtest / command / reports a failed check and a limited context, and saves no unchecked review', async (t) => {
  const { history, script, env, run, json } = await startRig(t, { review: findDefect });
  plantBugs(history);
  const { check } = script;
  const args = [...ONE_BUG, '--model', 'own'];
  script.check = () => ({ value: 'banana' });
  const { code, out } = await run([...args, '--yes']);
  assert.equal(code, 6);
  assert.match(out, /Incomplete: the check of findings failed[\s\S]*Unchecked +1 of 1 review/);
  assert.match(out, /Less context +1 of 1 review[\s\S]*AI_CONTEXT_TOKENS/);

  script.check = check;
  const again = await json(args);
  assert.deepEqual([again.code, again.totals.unchecked, again.spent.calls > 1], [0, 0, true]);
  const dir = again.resultsDir ?? assert.fail();
  const reused = await json(args);
  assert.deepEqual([reused.spent.calls, reused.notes.at(-1)?.endsWith(`delete ${dir}/limited-*`)], [0, true]);
  for (const name of readdirSync(dir)) if (name.startsWith('limited-')) rmSync(join(dir, name));
  assert.deepEqual(listOutcomes(await json([...args, '--dry-run'])), ['pending']);
  const small = await json([...args, '--dry-run'], { env: { ...env, AI_CONTEXT_TOKENS: '16000' } });
  assert.match(small.notes.join(), /window of only 16000 tokens/);
});

test('backtest / command / spends nothing without consent, and stops at the limit', async (t) => {
  const { history, server, bare, run, json } = await startRig(t);
  const [, second, third] = plantBugs(history);
  const plans = await Promise.all(
    [history.dir, history.clone('copy')].map((cwd) => run(['--dry-run'], { cwd, env: bare })),
  );
  assert.match(
    plans[0]?.out ?? '',
    /4 bugs and \d commits without a known bug[\s\S]*with openai\/gpt-6\.2-sol[\s\S]*about \$[\d.]+ for[\s\S]*No model is configured/,
  );
  assert.deepEqual(plans[1], plans[0]);

  const named = await json([...ONE_BUG, '--dry-run', '--model', 'gpt-6-luna'], { env: bare });
  assert.deepEqual([named.model, Boolean(named.estimate.usd)], ['openai/gpt-6-luna', true]);
  const judge = [...ONE_BUG, '--dry-run', '--judge', 'claude/foo'];
  assert.match((await run(judge, { env: bare })).err, /no configured provider has the model claude\/foo/);
  assert.equal((await json(judge)).judge, 'openai/claude/foo', 'a gateway may have this model');
  const tooLow = await json(['--others', '0', '--max-cost', '0.0001']);
  const total = (Math.ceil((tooLow.estimate.usd ?? 0) * 100) / 100).toFixed(2);
  assert.match(tooLow.failure?.problem ?? '', /^the next commit needs .*; all 4 remaining commits need about \$/);
  assert.equal(tooLow.failure?.fix, `Raise --max-cost to at least ${total}.`);

  const piped = await run(ONE_BUG);
  assert.equal(piped.code, 2);
  assert.match(piped.err, /Add the last item[\s\S]*Estimate[\s\S]*no terminal[\s\S]*--yes/);
  const answering = (answer: string) => {
    const { stdin, stderr } = fakeTerminal({ isTTY: true });
    return { stderr, stdin: { ...stdin, prompt: async () => answer } };
  };
  assert.equal((await run(ONE_BUG, answering(''))).code, 1);
  assert.match((await run([...ONE_BUG, '--model', 'own', '--max-cost', '1', '--yes'])).err, /price of own is unknown/);
  assert.equal(server.requests.length, 0);

  assert.equal((await run([second.fix], answering('y'))).code, 0);
  const { estimate } = await json([third.fix, '--dry-run']);
  const limited = await json(['--limit', '3', '--others', '0', '--max-tokens', String(estimate.tokens)]);
  // A gap before a reviewed commit comes last.
  assert.deepEqual([limited.code, ...listOutcomes(limited)], [6, 'pending', 'missed', 'missed']);
  assert.match(limited.failure?.fix ?? '', /--max-tokens/);
});

test('backtest / command / without a model, a history or a fix, it says what to do', async (t) => {
  const { history, server, bare, run } = await startRig(t);
  const assertRejected = async (expected: RegExp, ...[args, over]: Parameters<typeof run>) => {
    const { code, out, err } = await run([...args, '--yes'], over);
    assert.deepEqual([code, out], [2, '']);
    assert.match(err, expected);
  };
  await assertRejected(/none is configured\nfix: Set OPENAI_API_KEY.*--dry-run/, [], { env: bare });
  await assertRejected(/fix: Run the command in a git checkout\.\n/, [], { cwd: bare.HOME });
  await assertRejected(/has no commits/, []);
  history.commit('Initial commit', { 'src/a.js': 'export const a = 1;\n' });
  history.commit('Raise a', { 'src/a.js': ['1', '2'] });
  await assertRejected(/no message of the last 2 commits announces a bug fix\nfix: Name the commits/, []);
  await assertRejected(/skipped \w{10}, because the bug is as old as the repository/, ['HEAD']);
  await assertRejected(/nonsense is not a commit/, ['nonsense']);
  await assertRejected(/--limit takes a number from 1 to 100/, ['--limit', '0']);
  await assertRejected(/--max-cost takes a number above 0/, ['--max-cost', '$5']);
  history.commit('Fix a', { 'src/a.js': ['2', '3'] });
  await assertRejected(/shallow[\s\S]*git fetch --unshallow/, [], { cwd: history.clone('shallow', ['--depth=2']) });
  await assertRejected(/partial[\s\S]*without --filter/, [], { cwd: history.clone('partial', ['--filter=blob:none']) });
  assert.equal(server.requests.length, 0);
});
