import assert from 'node:assert/strict';
import { existsSync, mkdtempSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, test } from 'node:test';
import type {
  History,
  HistoryOptions,
  HistoryProgress,
} from '../../../../../../daemon/commands/backtest/history/history.ts';
import { MAX_CHANGE, MAX_FIX } from '../../../../../../daemon/commands/backtest/history/limits.ts';
import { searchHistory } from '../../../../../../daemon/commands/backtest/history/search-history.ts';
import { Checkout } from '../../../../../../daemon/commands/review/checkout/checkout.ts';
import { GeneratedHistory, plantBugs, writeFunction, writeLines } from '../../../../../support/generated-history.ts';

async function search(
  history: GeneratedHistory,
  options: Partial<HistoryOptions> = {},
  cwd = history.dir,
): Promise<History> {
  const { signal } = new AbortController();
  const dir = mkdtempSync(join(history.root, 'scratch-'));
  const checkout = await Checkout.open({ cwd, dir, signal, env: { PATH: process.env.PATH, HOME: history.root } });
  return searchHistory(checkout, { culprits: 20, others: 0, signal, ...options });
}

const listLinks = ({ culprits }: History) =>
  culprits.flatMap(({ commit, fixes }) => fixes.map((fix) => ({ culprit: commit, fix: fix.commit })));
const listReasons = ({ culprits }: History) =>
  culprits.flatMap(({ fixes }) =>
    fixes.map(({ confidence, reason }) => `${confidence}: ${reason.replace(/ at \w+/, '')}`),
  );
const listSkips = ({ skipped }: History) => skipped.map(({ reason }) => reason);

/** Returns a history whose second commit added a bug to `path`. */
function start(path = 'src/total.js') {
  const history = new GeneratedHistory();
  history.commit('Start the shop', { 'src/shop.js': writeFunction('shop', 'shopItems') });
  const culprit = history.commit('Add the total', { [path]: writeFunction('total', 'totalItems.length + 1') });
  const fixTotal = (at = path, message = 'Fix the total') =>
    history.commit(message, { [at]: ['length + 1', 'length'] });
  return Object.assign(history, { culprit, fixTotal });
}

const planted = new GeneratedHistory();
const bugs = plantBugs(planted);
after(() => planted[Symbol.dispose]());

test('history / planted fixes are found through reverts, messages, merges and renames, each with its evidence', async () => {
  const progress: HistoryProgress[] = [];
  const found = await search(planted, { onProgress: (each) => progress.push(each) });
  assert.equal(found.outcome, 'found');
  assert.deepEqual(listLinks(found), bugs);
  assert.deepEqual(listReasons(found), [
    'likely: wrote the line that the fix changed (src/last-item.js:4)',
    'named: the fix\'s message says "Regression from #9"',
    `named: the fix reverts ${bugs[2].culprit.slice(0, 8)}`,
    'likely: wrote the line that the fix changed (src/discount.js:4)',
  ]);
  assert.partialDeepStrictEqual(found.culprits[3], {
    base: planted.git(['rev-parse', `${bugs[3].culprit}^1`]),
    subject: 'Add discounts',
    pullRequest: 7,
    lines: 10,
  });
  assert.deepEqual(
    progress,
    [1, 2, 3, 4].map((done) => ({ done, total: 4 })),
  );
});

test('history / other changes have no known fix, and larger limits extend both lists', async () => {
  const all = await search(planted, { others: 10 });
  assert.deepEqual(all.others.map(({ subject }) => subject).sort(), [
    'Add the first item of a cart',
    'Add the names of items',
    'Add the size of a cart',
  ]);
  const few = await search(planted, { culprits: 1, others: 2 });
  assert.deepEqual([few.culprits, few.others], [all.culprits.slice(0, 1), all.others.slice(0, 2)]);
});

test('history / a user names the fixes, and the culprits of other fixes are still no other changes', async () => {
  const found = await search(planted, { fixes: ['HEAD', bugs[0].fix.slice(0, 9)], others: 10 });
  assert.deepEqual(listLinks(found), [bugs[0]]);
  assert.equal(found.others.length, 3);
  await assert.rejects(search(planted, { fixes: ['--all'] }), { code: 'usage', message: /--all is not a commit/ });
  await assert.rejects(search(planted, { revision: 'nowhere' }), { code: 'usage' });
  await assert.rejects(search(planted, { revision: 'HEAD~', fixes: ['HEAD'] }), { message: /not among the last/ });
});

test('history / an abort ends the search', async () => {
  const controller = new AbortController();
  const onProgress = () => controller.abort(new Error('interrupted'));
  await assert.rejects(search(planted, { signal: controller.signal, others: 1, onProgress }), /interrupted/);
});

test('history / the boundary of a shallow clone is never a culprit', async () => {
  const found = await search(planted, {}, planted.clone('shallow', ['--depth=3']));
  assert.deepEqual([found.outcome, found.culprits], ['shallow', []]);
  assert.deepEqual(listSkips(found), ['beyond-history', 'beyond-history']);
});

test('history / a partial clone fetches nothing', async () => {
  const dir = planted.clone('partial', ['--filter=blob:none', '--no-checkout']);
  const listPacks = () => readdirSync(join(dir, '.git/objects/pack'));
  const packs = listPacks();
  const found = await search(planted, { others: 3 }, dir);
  assert.deepEqual([found.outcome, new Set(listSkips(found))], ['partial', new Set(['missing-objects'])]);
  const unfetched = planted.git(['commit-tree', '-m', 'Fix later', 'HEAD^{tree}']);
  await assert.rejects(search(planted, { fixes: [unfetched] }, dir), { message: /is not a commit/ });
  assert.deepEqual(listPacks(), packs);
});

test("history / the user's configuration, replacements and grafts change nothing and run nothing", async () => {
  const dir = planted.clone('configured');
  const [program, trace] = [join(dir, 'program'), join(dir, 'program-ran')];
  writeFileSync(program, `#!/bin/sh\ntouch ${trace}\n`, { mode: 0o755 });
  writeFileSync(join(dir, '.gitattributes'), '* diff=own\nsrc/tax.js binary\n');
  writeFileSync(join(dir, 'ignored'), `${bugs[0].culprit}\n`);
  const settings = {
    'diff.external': program,
    'diff.own.textconv': program,
    'gpg.program': program,
    'log.showSignature': 'true',
    'diff.noprefix': 'true',
    'blame.ignoreRevsFile': 'ignored',
    'i18n.logOutputEncoding': 'UTF-16',
  };
  for (const [key, value] of Object.entries(settings)) planted.git(['-C', dir, 'config', key, value]);
  planted.git(['-C', dir, 'replace', '--graft', bugs[3].fix]);
  writeFileSync(join(dir, '.git/info/grafts'), `${bugs[1].fix}\n`);
  assert.deepEqual(await search(planted, { others: 3 }, dir), await search(planted, { others: 3 }));
  assert.equal(existsSync(trace), false);
});

test('history / an empty repository, one without fixes and one without links each say so', async () => {
  using history = new GeneratedHistory();
  assert.equal((await search(history)).outcome, 'empty');
  history.commit('Start the shop', { 'src/shop.js': writeFunction('shop', 'shopItems') });
  assert.equal((await search(history)).outcome, 'no-fixes');
  history.commit('Fix the shop', { 'src/shop.js': ['return shopItems', 'return [...shopItems]'] });
  const found = await search(history);
  assert.deepEqual([found.outcome, listSkips(found)], ['no-links', ['initial-import']]);
});

test('history / fixes of tests, documentation, comments, formatting and generated files are no bugs', async () => {
  using history = start();
  const decoys = ['test/total.js', 'README.md', 'package-lock.json', '.github/workflows/ci.yml', 'src/client.go'];
  const header = '// Code generated by stubgen. DO NOT EDIT.\n';
  history.commit('Add more', Object.fromEntries(decoys.map((path) => [path, `${header}wrong(1);\n`])));
  history.commit('Fix the result', Object.fromEntries(decoys.map((path) => [path, ['wrong', 'right'] as const])));
  history.commit('Fix the explanation', { 'src/total.js': ['  return', '  // Counts the items.\n  return'] });
  history.commit('Fix the layout', {
    'src/total.js': ["('total', totalItems)", '(\n    "total",\n    totalItems,\n  )'],
  });
  history.commit('Fix a typo in a name', { 'src/total.js': ['totalInput', 'totalsInput'] });
  const found = await search(history);
  assert.deepEqual([found.outcome, listSkips(found)], ['no-fixes', ['not-a-bug', 'not-a-bug', 'not-a-bug']]);
});

test('history / blame looks through formatting, ignored revisions and moves between files', async () => {
  using history = start();
  history.commit('Tidy up', { 'src/total.js': ['length + 1;', 'length + 1'] });
  history.commit('Rename totalItems to countedItems', { 'src/total.js': ['totalItems', 'countedItems'] });
  const ignored = history.commit('Apply the new naming', { 'src/total.js': ['countedItems', 'countedEntries'] });
  history.commit('Ignore it', { '.git-blame-ignore-revs': `# naming\n${ignored}\nnonsense\n${'0'.repeat(40)}\n` });
  const moved = history.git(['show', 'HEAD:src/total.js']);
  history.commit('Join the files', { 'src/total.js': null, 'src/shop.js': ['}\n', `}\n${moved}\n`] });
  const fix = history.fixTotal('src/shop.js');
  assert.deepEqual(listLinks(await search(history)), [{ culprit: history.culprit, fix }]);
});

test('history / a path may contain spaces, quotes and other scripts', async () => {
  using history = start('src/größe "a" [b].js');
  const fix = history.fixTotal();
  const found = await search(history);
  assert.deepEqual(listLinks(found), [{ culprit: history.culprit, fix }]);
  assert.deepEqual(found.culprits[0]?.fixes[0]?.paths, ['src/größe "a" [b].js']);
});

test('history / a change with two fixes is listed once, and a fix that only adds lines is less sure', async () => {
  using history = start();
  history.fixTotal(undefined, 'Fix the total\n\nFixes #1');
  history.commit('Fix a crash', { 'src/total.js': ['  const', '  if (!totalInput) return 0;\n  const'] });
  const found = await search(history);
  assert.deepEqual(
    found.culprits.map(({ commit }) => commit),
    [history.culprit],
  );
  assert.deepEqual(listReasons(found).sort(), [
    'likely: wrote the line that the fix changed (src/total.js:4)',
    'possible: wrote 2 of the 2 lines next to the code that the fix added (src/total.js:1)',
  ]);
});

test('history / a change that edited another part of the line is less sure', async () => {
  using history = start();
  history.commit('Count the extras too', { 'src/total.js': ['totalItems.length', 'totalItems.concat(extras).length'] });
  history.fixTotal();
  assert.deepEqual(listReasons(await search(history)), [
    'possible: wrote the line that the fix changed (src/total.js:4), but edited another part than the fix',
  ]);
});

test('history / a change that was reverted and applied again is the culprit of its later fix', async () => {
  using history = start();
  history.revert(history.revert(history.culprit, 'Not in this release.'));
  const fix = history.fixTotal();
  const found = await search(history);
  assert.deepEqual([listLinks(found), listSkips(found)], [[{ culprit: history.culprit, fix }], ['reverted']]);
});

test('history / a reverted fix is no fix, and a revert without a reason is less sure, also after a rebase', async () => {
  using history = start();
  const fix = history.fixTotal();
  history.git(['revert', '--no-commit', fix]);
  const revert = history.commit(`Revert "Fix the total"\n\nThis reverts commit ${'a'.repeat(40)}.`);
  const found = await search(history);
  assert.deepEqual([listLinks(found), listSkips(found)], [[{ culprit: fix, fix: revert }], ['reverted']]);
  assert.deepEqual(listReasons(found), [`possible: the fix reverts ${fix.slice(0, 8)}, but does not say why`]);
});

test('history / a bug that was fixed on its branch never shipped, and a merge can be the fix', async () => {
  using history = start();
  history.merge('Merge pull request #2 from ada/tax\n\nAdd the tax', () => {
    history.commit('Add the tax', { 'src/tax.js': writeFunction('tax', 'taxInput.net - 1') });
    history.commit('Fix the tax', { 'src/tax.js': ['- 1', '+ 1'] });
  });
  const fix = history.merge('Merge pull request #3 from ada/count\n\nFix the total', () => {
    history.fixTotal(undefined, 'Count each item once');
  });
  const found = await search(history);
  assert.deepEqual([listLinks(found), listSkips(found)], [[{ culprit: history.culprit, fix }], ['same-branch']]);
});

test('history / of a branch that is too large, or merged by a pull, the commit is reviewed alone', async () => {
  using history = start();
  const culprits: string[] = [];
  const add = (name: string) =>
    culprits.push(history.commit(`Add ${name}`, { [`src/${name}.js`]: writeFunction(name, '-1') }));
  history.merge("Merge branch 'large'", () => {
    add('tax');
    history.commit('Add a table', { 'src/table.js': writeLines(MAX_CHANGE.lines + 1, 'row') });
  });
  history.merge("Merge branch 'main' of example.org:shop", () => add('fee'));
  history.commit('Fix the tax', { 'src/tax.js': ['-1', '1'] });
  history.commit('Fix the fee', { 'src/fee.js': ['-1', '1'] });
  history.commit('Fix a row', { 'src/table.js': ['row(7)', 'row(-7)'] });
  history.commit('Fix everything', { 'src/total.js': writeLines(MAX_FIX.lines, 'step') });
  const found = await search(history);
  assert.deepEqual(
    found.culprits.map(({ commit }) => commit),
    culprits.sort(),
  );
  assert.deepEqual(listSkips(found), ['fix-too-large', 'culprit-too-large']);
});

test('history / the last change of a version number is no culprit', async () => {
  using history = start();
  history.commit('Add assets', { 'src/assets.js': "load(assets);\nconst version = '0.1.1';\nserve(assets);\n" });
  history.commit('Refresh the assets', { 'src/assets.js': ['0.1.1', '0.1.2'] });
  const fix = history.commit('Fix a crash', {
    'src/total.js': ['  const', '  if (!totalInput) return 0;\n  const'],
    'src/assets.js': ['0.1.2', '0.1.3'],
  });
  assert.deepEqual(listLinks(await search(history)), [{ culprit: history.culprit, fix }]);
});

test('history / other changes are code, and settings only where all bugs are in settings', async () => {
  for (const [path, expected] of [
    ['src/total.js', ['tax.hs']],
    ['src/total.yaml', ['rates.json', 'tax.hs']],
  ] as const) {
    using history = start(path);
    for (const name of ['messages_fr.properties', 'rates.json', 'tax.hs'])
      history.commit(name, { [`src/${name}`]: writeLines(30, name) });
    history.fixTotal();
    history.commit('Release');
    assert.deepEqual((await search(history, { others: 5 })).others.map(({ subject }) => subject).sort(), expected);
  }
});
