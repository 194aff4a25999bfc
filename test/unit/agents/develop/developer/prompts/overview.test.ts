import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatOverview } from '../../../../../../agents/develop/developer/prompts/overview.ts';

test('developer / overview / a small repository is listed in full', () => {
  assert.equal(
    formatOverview(['README.md', 'src/a.js', 'src/util/b.js', 'test/a.test.js'], 1_000),
    './: src/ (2), test/ (1), README.md\nsrc/: util/ (1), a.js\nsrc/util/: b.js\ntest/: a.test.js',
  );
});

test('developer / overview / a large repository stays within the limit, and a crowded directory hides no other', () => {
  const many = (toPath: (at: number) => string) => Array.from({ length: 2_000 }, (_, at) => toPath(at));
  const paths = [...many((at) => `locales/${at}.json`), ...many((at) => `packages/${at}/index.js`), 'src/main.js'];
  const overview = formatOverview(paths, 1_000);
  assert.ok(overview.length <= 1_000, `${overview.length}`);
  assert.match(overview, /^locales\/: 0\.json, .*, and \d+ more$/m);
  assert.match(overview, /^src\/: main\.js$/m);
});

test('developer / overview / a flat repository may use the whole limit', () => {
  const paths = Array.from({ length: 90 }, (_, at) => `f${at}.go`);
  assert.equal(formatOverview(paths, 1_000), `./: ${paths.join(', ')}`);
});

test('developer / overview / many subdirectories are only named if the model can list them', () => {
  const paths = Array.from({ length: 30 }, (_, at) => `locale/${at}/messages/app.po`);
  assert.match(formatOverview(paths, 4_000, true), /^\.\/: locale\/ \(30\)\nlocale\/: 0\/ \(1\), .*, 29\/ \(1\)$/);
  assert.match(formatOverview(paths, 4_000), /^locale\/29\/messages\/: app\.po$/m);
});
