import assert from 'node:assert/strict';
import { readdirSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { LATER_MARKER, plantBugs, writeFunction } from '../../../../support/generated-history.ts';
import type { Mind } from '../../../../support/model-servers/model-server.ts';
import { answerReview, listOutcomes, startRig } from './rig.ts';

/** Makes the calls, and then reports nothing. */
function calling(calls: readonly (readonly [name: string, args: object])[]): Mind {
  const said = { calls: calls.map(([name, args]) => ({ name, arguments: JSON.stringify(args) })) };
  return ({ isToldResults, tools }) => (isToldResults || tools.length === 0 ? answerReview() : said);
}

function describeFiles(dir: string): string[] {
  const names = readdirSync(dir, { recursive: true, encoding: 'utf8' }).sort();
  return names.map((name) => `${name} ${statSync(join(dir, name)).mtimeMs}`);
}

test('backtest / sealing / no tool shows a reviewer anything newer than the commit, and the checkout is unchanged', async (t) => {
  const { history, script, asked, env, json } = await startRig(t);
  const bugs = plantBugs(history);
  history.commit(`Write guidelines ${LATER_MARKER}`, {
    'AGENTS.md': `Never index past the end. ${LATER_MARKER}\n`,
    '.mindmesh.yaml': `reviews:\n  paths: ["!${LATER_MARKER}/**"]\n  instructions: [Check ${LATER_MARKER}]\n`,
    [`src/${LATER_MARKER}.js`]: writeFunction('later', `'${LATER_MARKER}'`),
  });
  history.git(['switch', '--quiet', '--create', LATER_MARKER]);
  for (const { culprit } of bugs) history.git(['notes', 'add', '--message', LATER_MARKER, culprit]);
  history.git(['tag', `tag-${LATER_MARKER}`, bugs[0].culprit]);
  history.git(['replace', `${bugs[0].culprit}:src/last.js`, 'HEAD:AGENTS.md']);
  writeFileSync(join(history.dir, 'src/shop.js'), `// stashed ${LATER_MARKER}\n`);
  history.git(['stash', '--quiet']);
  for (const path of ['src/shop.js', 'untracked.js']) writeFileSync(join(history.dir, path), `// ${LATER_MARKER}\n`);
  script.review = calling([
    ['list_paths', {}],
    ['grep', { pattern: 'LATER_|shopItems =', regex: true }],
    ['search_code', { query: 'later marker shop items' }],
    ['line_history', { path: 'src/last.js' }],
    ['line_history', { path: 'src/last.js', line: 4 }],
    ['read_file', { path: 'src/shop.js' }],
    ['read_file', { path: 'src/tax.js', ref: bugs[1].fix }],
    ...['AGENTS.md', '.mindmesh.yaml', 'main:src/tax.js', '.git/packed-refs'].map(
      (path) => ['read_file', { path }] as const,
    ),
  ]);
  const before = describeFiles(history.dir);

  // As in a hook, where the environment names the repository.
  const view = await json(['--others', '1'], { env: { ...env, GIT_DIR: join(history.dir, '.git') } });

  assert.deepEqual([view.code, ...listOutcomes(view)], [0, 'missed', 'missed', 'missed', 'missed', 'passed']);
  assert.deepEqual(
    view.commits.flatMap(({ commit, bugs }) => bugs.map(({ fix }) => ({ culprit: commit, fix: fix.commit }))),
    bugs,
  );
  const seen = asked.reviewers.join('\n');
  for (const later of [LATER_MARKER, 'last-item.js', 'untracked.js']) assert.ok(!seen.includes(later), later);
  for (const earlier of [
    /commit \w+ 2026-01-03 Add the last item/,
    /shopItems = shopInput/,
    /README\.md/,
    /couponInput/,
  ])
    assert.match(seen, earlier);
  assert.deepEqual(
    asked.judge.map((text) => text.includes(LATER_MARKER)),
    [true, true, true, true],
  );
  assert.deepEqual(describeFiles(history.dir), before);
});

test('backtest / sealing / a bug in a file that has left an excluded path is excluded, not missed', async (t) => {
  const { history, server, json } = await startRig(t);
  history.commit('Initial commit', { 'src/a.js': writeFunction('first', '0') });
  const culprit = history.commit('Add prices', {
    'priv/price.js': writeFunction('price', 'priceItems[1]'),
    'priv/rate.js': writeFunction('rate', 'rateItems[1]'),
    'src/entry.js': writeFunction('entry', '1'),
  });
  history.commit('Exclude files', { '.mindmesh.yaml': 'reviews:\n  paths: ["!priv/**"]\n' });
  history.git(['mv', 'priv/price.js', 'priv/rate.js', 'src']);
  history.commit('Publish prices', {});
  const blamed = history.commit('Fix the price', { 'src/price.js': ['priceItems[1]', 'priceItems[0]'] });
  const named = history.commit(`Fix the rate\n\nFixes: ${culprit}`, {
    'src/rate.js': ['rateItems[1]', 'rateItems[0]'],
  });

  const view = await json([blamed, named]);

  assert.deepEqual([...listOutcomes(view), server.requests.length], ['excluded', 'excluded', 0]);
  assert.match(view.failure?.problem ?? '', /^2 bugs are in files that reviews\.paths excludes/);
});

test('backtest / sealing / files that are excluded today or were excluded then reach neither reviewer nor judge', async (t) => {
  const hidden = ['then/a.js', 'today/b.js', 'moved/c.js', 'unselected/d e.js', 'src/uncommitted.js'];
  const { history, asked, json } = await startRig(t, {
    review: calling([
      ['grep', { pattern: 'PRIVATE_' }],
      ['search_code', { query: 'private text' }],
      ...hidden.map((path) => ['read_file', { path }] as const),
    ]),
  });
  const token = `ghp_${'aB3dE5gH7'.repeat(4)}`;
  const writeHidden = (version: number) =>
    Object.fromEntries(hidden.map((path, at) => [path, writeFunction(`hidden${at}`, `'PRIVATE_TEXT' + ${version}`)]));
  history.commit('Initial commit', {
    '.mindmesh.yaml': 'reviews:\n  paths: ["!then/**"]\n  instructions: [Mind the cents]\n',
  });
  const culprit = history.commit('Add totals', {
    'src/total.js': writeFunction('total', 'totalItems[1]'),
    ...writeHidden(1),
  });
  const fix = history.commit(`Fix totals, seen with ${token}\n\nFixes: ${culprit}`, {
    'src/total.js': ['totalItems[1]', `totalItems[0] ?? fetchWith('${token}')`],
    ...writeHidden(2),
  });
  history.commit('Add rates', { 'today/rate.js': writeFunction('rate', '"PRIVATE_TEXT" - 1') });
  const hiddenFix = history.commit('Fix the rate of PRIVATE_TEXT', { 'today/rate.js': ['- 1', '+ 1'] });
  history.git(['mv', 'moved', 'today/moved']);
  history.commit('Exclude files', {
    '.mindmesh.yaml': 'reviews:\n  paths: [src/**, then/**, moved/**, "!today/**"]\n',
  });

  writeFileSync(join(history.dir, '.mindmesh.yaml'), 'reviews:\n  paths: ["!src/uncommitted.js"]\n');

  const view = await json([fix, hiddenFix]);

  assert.deepEqual([view.code, ...listOutcomes(view)], [0, 'missed', 'excluded']);
  assert.match(asked.reviewers.join('\n'), /Mind the cents/);
  assert.match(asked.judge.join('\n'), /totalItems\[0\] \?\? fetchWith/);
  const sent = [...asked.reviewers, ...asked.judge].join('\n');
  for (const text of ['PRIVATE_TEXT', token]) assert.ok(!sent.includes(text), text);
  assert.ok(!JSON.stringify(view).includes(token));

  writeFileSync(join(history.dir, '.mindmesh.yaml'), 'reviews:\n  paths: ["!today/**"\n');
  await assert.rejects(json([fix]), /exclusions-unknown.*the working tree/);
  history.git(['commit', '--quiet', '--all', '--message', 'Break the settings']);
  await assert.rejects(json([fix]), /exclusions-unknown.*Fix \.mindmesh\.yaml and commit it/);
});
