import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { join, posix } from 'node:path';
import { test } from 'node:test';
import { RELEASES } from '../../../scripts/rigs/surface/releases.ts';
import { npmScriptsIn } from '../../host/readme-text.ts';
import { blocksOf } from '../../journeys/manual.ts';
import { PAGES, ROOT, read } from './pages.ts';

/** Paths of this repository that a page names: between backticks, below one of its folders. */
const PATH = /`((?:protocols|roles|agents|operator|daemon|templates|scripts|test|bench|docs|deploy)\/[\w./-]*)`/g;

/** Rows below a blank line without a header of their own: GitHub shows them as text. */
const CUT_ROWS = /^(?:(?!\|).*)?\n(\|.*\|)\n(?!\| ?-)/gm;
/** zsh, the shell of macOS, passes a remark behind a typed command on to it. */
const REMARK = /^[a-z].* # .*$/gm;
/** Takes all parts of a number, so that the end of an IP address is not a version. */
const VERSION_OR_COMMIT = /\d+(?:\.\d+){2,}|\b[\da-f]{7,}\b/g;

for (const page of PAGES) {
  test(`docs / paths / every path that ${page} names exists`, () => {
    const named = [...read(page).matchAll(PATH)].map(([, path = '']) => path);
    assert.deepEqual(
      named.filter((path) => !existsSync(join(ROOT, path))),
      [],
    );
  });
}

test('docs / tables / none is cut by a blank line', () => {
  const cut = PAGES.flatMap((page) => [...read(page).matchAll(CUT_ROWS)].map(([, row]) => `${page}: ${row}`));
  assert.deepEqual(cut, []);
});

test('docs / commands / none has a remark behind it', () => {
  const blocks = PAGES.map((page) => [page, blocksOf(read(page), 'sh').join('')] as const);
  const found = blocks.flatMap(([page, text]) => [...text.matchAll(REMARK)].map(([line]) => `${page}:${line}`));
  assert.deepEqual(found, []);
});

test('docs / commands / every npm script that a page names exists', () => {
  const { scripts } = JSON.parse(read('package.json'));
  const missing = PAGES.flatMap((page) =>
    [...npmScriptsIn(read(page))].filter((name) => scripts[name] === undefined).map((name) => `${page}: ${name}`),
  );
  assert.deepEqual(missing, []);
});

test('docs / index / it lists every page once', () => {
  const listed = ['docs/index.md', 'docs/internals.md', 'docs/decisions/index.md'].flatMap((index) =>
    [...read(index).matchAll(/^\| .*?\]\(([\w/-]+\.md)\)/gm)].map(([, page = '']) => posix.join(index, '..', page)),
  );
  const pages = PAGES.filter((page) => /^docs\/(?!index\.md|internals\.md|.*template\.md)/.test(page));
  assert.deepEqual(listed.sort(), pages.sort());
});

test('docs / versions / only the promise and the decisions name an earlier version', () => {
  const { version } = JSON.parse(read('package.json'));
  const versions = read('CHANGELOG.md').match(/(?<=^## )\d+\.\d+\.\d+$/gm) ?? [];
  assert.equal(versions[0], version, 'CHANGELOG.md must start with the version of package.json');
  const earlier = new Set([...versions.slice(1), ...RELEASES]);
  const pages = PAGES.filter((page) => !/^docs\/(compatibility\.md|decisions\/)/.test(page));
  const found = pages.flatMap((page) =>
    (read(page).match(VERSION_OR_COMMIT) ?? []).filter((word) => earlier.has(word)).map((word) => `${page}: ${word}`),
  );
  assert.deepEqual(found, [], 'Describe the current version, and put upgrade steps into CHANGELOG.md.');
});
