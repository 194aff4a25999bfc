import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  announcesFix,
  explainsRevert,
  isMechanical,
  listNamedCulprits,
  listReverted,
  readPullRequest,
  readSubject,
} from '../../../../../../daemon/commands/backtest/history/messages.ts';
import { isCode, isSourcePath } from '../../../../../../daemon/commands/backtest/history/source-code.ts';

const listTargets = (references: readonly { target: string }[]) => references.map(({ target }) => target);

test('history messages / a culprit is named by a hash, or by a pull request with a word of cause', () => {
  const cases = {
    'Fixes: 1A2b3c4d5e6f ("Add the tax")': ['1a2b3c4d5e6f'],
    'A regression from #12.': ['#12'],
    'This was introduced in\ncommit `abc1234`': ['abc1234'],
    'Caused by PR 7': ['#7'],
    'It broke in https://example.org/acme/shop/pull/31': ['#31'],
    'Commit abc1234 broke the scrolling': ['abc1234'],
    'Fixes #12': [],
    'Fixes: #12, see abc1234': [],
    'Caused by acme/library#4': [],
    'Introduced in 1.2.3': [],
  };
  for (const [message, targets] of Object.entries(cases))
    assert.deepEqual(listTargets(listNamedCulprits(message)), targets, message);
});

test('history messages / reverts of git and of forges', () => {
  assert.deepEqual(listTargets(listReverted('Undo\n\nThis reverts commit abc1234, reversing\nchanges')), ['abc1234']);
  assert.deepEqual(listTargets(listReverted('Undo\n\nReverts acme/shop#4')), ['#4']);
  assert.deepEqual(listTargets(listReverted('Revert "Add the tax (#4)" (#5)')), ['#4']);
});

test('history messages / fixes of the product count, and chores do not', () => {
  const fixes = [
    'fix(cart)!: keep the order',
    'cart: Fixed the order',
    'Fix a crash in the test runner',
    'Fix comment threads that lose replies',
    'Prevent a second payment',
    'Corrige o cálculo do desconto',
    'Correção do desconto',
    'Arregla el descuento',
    'Correction de la remise',
    'Corretto lo sconto',
    'Absturz im Warenkorb behoben',
    'Naprawa rabatu',
    'İndirim düzeltildi',
    'Исправлен расчёт скидки',
    '修复折扣计算',
    '割引の計算を修正',
    '할인 버그 수정',
    'refactor: sort once\n\nThe bug was introduced in #4.',
    'Keep the order\n\nRegression from #4.',
    'Merge pull request #5 from ada/fix/order\n\nKeep the order',
  ];
  const chores = [
    'feat: fix prices for a day',
    'Add a prefix and a fixture',
    'Use fixed-width numbers',
    'Add error correction',
    'Adiciona o correio',
    'docs: corrige o exemplo',
    'Use the helper introduced in #4',
    'docs: fix the example',
    'fix(deps): update zod',
    'fix(ci): use Node 26',
    'Fix typo in an error',
    'fix: lint errors',
    'Fix the flaky test',
    'fix cart integration tests',
    'fix: bump zod to 4.1',
    'fixup! Fix the order',
  ];
  assert.deepEqual([...fixes, ...chores].filter(announcesFix), fixes);
});

test('history messages / only a subject about nothing else announces formatting', () => {
  const mechanical = [
    'style: wrap lines',
    'chore: cargo fmt',
    'Run prettier (#4)',
    'Reformat the cart',
    'Rename a to b',
  ];
  const others = ['Format dates in UTC', 'Rename files on upload', 'Rename a to b and cache it', 'Black Friday prices'];
  assert.deepEqual([...mechanical, ...others].filter(isMechanical), mechanical);
});

test('history messages / title and number of a pull request on GitHub, Gitea and GitLab', () => {
  const read = (message: string) => [readSubject(message), readPullRequest(message)];
  assert.deepEqual(read('Add the tax (#4)\n\nSee #3'), ['Add the tax (#4)', 4]);
  assert.deepEqual(read('Merge pull request #4 from ada/tax\n\nAdd the tax'), ['Add the tax', 4]);
  assert.deepEqual(read("Merge pull request 'Add the tax' (#4) from tax into main"), ['Add the tax', 4]);
  assert.deepEqual(read("Merge branch 'tax' into 'main'\n\nAdd the tax\n\nSee merge request a/b!4"), [
    'Add the tax',
    undefined,
  ]);
});

test('backtest / history / build and packaging files are not product code', () => {
  const paths = ['flake.nix', 'Makefile', 'ci/Dockerfile.arm', 'debian/rules', 'app/build.gradle.kts', 'src/build.ts'];
  assert.deepEqual(paths.filter(isSourcePath), ['src/build.ts']);
});

test('backtest / history / translations are not product code, unlike the code that loads them', () => {
  const code = ['src/i18n/loader.ts', 'src/lang/Parser.java', 'src/application.properties'];
  const texts = ['src/messages_fr.properties', 'src/i18n/de.json', 'lang/pt_BR/auth.php', 'res/values-de/strings.xml'];
  assert.deepEqual([...code, ...texts].filter(isSourcePath), code);
});

test("backtest / history / the product's version number is not code", () => {
  const code = [
    'const MIN_VERSION = "1.2.3";',
    'if version >= 1.2:',
    'return version >= 1.2;',
    'version = read(1.2)',
    'version = 0',
  ];
  const versions = [
    "  'version' => '0.1.2',",
    '__version__ = "2.0.0rc1"',
    'pub const VERSION: &str = "1.2.3";',
    'appVersion: v1.2',
    "define('APP_VERSION', '1.2');",
    '<version>1.2.3</version>',
  ];
  assert.deepEqual([...code, ...versions].filter(isCode), code);
});

test('history messages / a revert is explained by a reason, not by the name of what it reverts', () => {
  const explained = [
    'Revert "Sort"\n\nIt sorts prices as text.',
    'Revert "Sort" because it hangs',
    'Revert sorting, which breaks carts',
    'Fix the order of prices',
  ];
  const bare = [
    'Revert "Fix a crash" (#5)',
    'fix: revert "Sort"',
    'fix(cart): revert sorting',
    'revert: sort the items',
    '[SHOP-1] Revert "Sort"',
    'Undo sorting\n\nChange-Id: Iabc',
  ];
  assert.deepEqual(
    [...explained, ...bare].filter((text) => explainsRevert(`${text}\n\nThis reverts commit abc1234.`)),
    explained,
  );
});
