import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatChange } from '../../../../../agents/repository/diff/page-text.ts';
import {
  type DiffPage,
  listUnreadFiles,
  nextPage,
  type PagedFile,
} from '../../../../../agents/repository/diff/pages.ts';
import { computeDigest } from '../../../../../protocols/ids.ts';
import { OwnSecrets } from '../../../../../roles/text/secrets/own-secrets.ts';
import { createRedactor, maskSecrets } from '../../../../../roles/text/secrets/redact.ts';
import { chanceOf } from '../../../../sim/whole/chance.ts';

function added(path: string, lines: readonly string[]): PagedFile {
  const patch = [`@@ -0,0 +1,${lines.length} @@`, ...lines.map((line) => `+${line}`)].join('\n');
  return { path, status: 'added', additions: lines.length, deletions: 0, patch };
}

function pagesOf(files: readonly PagedFile[], bytes: number): DiffPage[] {
  const pages: DiffPage[] = [];
  while (!pages.at(-1)?.isLast) pages.push(nextPage(files, pages.at(-1)?.cursor ?? {}, { bytes, redact: maskSecrets }));
  return pages;
}

test('diff / pages / each line is on one page with its number, and a file is unread until its last', () => {
  for (let seed = 1; seed <= 50; seed++) {
    const chance = chanceOf(seed);
    const texts = Array.from({ length: chance.whole(1, 8) }, (_, file) =>
      Array.from(
        { length: chance.whole(1, 120) },
        (_, line) => `f${file} l${line} ${'価'.repeat(chance.whole(0, 40))}.`,
      ),
    );
    const files = texts.map((lines, file) => added(`src/f${file}.ts`, lines));
    const bytes = chance.whole(400, 6_000);
    const pages = pagesOf(files, bytes);
    const shown = pages.flatMap(({ text }) => text.split('\n')).filter((row) => /^ *\d+ \+/.test(row));
    const wanted = texts.flatMap((lines) => lines.map((line, i) => `${i + 1} +${line}`));
    assert.deepEqual(shown.map((row) => row.trim()).sort(), wanted.sort(), `seed ${seed}`);
    for (const { text, cursor, isLast } of pages) {
      assert.ok(Buffer.byteLength(text) <= bytes);
      assert.equal(listUnreadFiles(files, cursor).length === 0, isLast);
    }
  }
});

test('diff / pages / a line that is longer than a page is continued, not left out', () => {
  const pages = pagesOf([added('data.json', ['𝄞'.repeat(1_000)])], 500);
  assert.ok(pages.every(({ text }) => text.isWellFormed()));
  assert.equal(pages.flatMap(({ text }) => text.match(/𝄞/gu) ?? []).length, 1_000);
});

test('diff / pages / a secret is masked although a page ends within it', () => {
  const pages = pagesOf([added('a.ts', [`${'x '.repeat(235)}ghp_${'a1B2'.repeat(9)}`])], 500);
  assert.doesNotMatch(pages.map(({ text }) => text).join(), /a1B2/);
});

test('diff / pages / a file without its patch, or with another one, is unread; generated and binary ones are not', () => {
  const file = added('a.ts', ['a']);
  const [{ cursor } = assert.fail()] = pagesOf([file], 500);
  const bare = { status: 'modified', additions: 0, deletions: 0 } as const;
  const files: PagedFile[] = [
    added('a.ts', ['b']),
    { ...bare, path: 'big.ts', isOmitted: true },
    { ...bare, path: 'yarn.lock', isOmitted: true },
    { ...bare, path: 'logo.png', isBinary: true },
  ];
  assert.deepEqual(
    listUnreadFiles(files, cursor).map(({ path }) => path),
    ['a.ts', 'big.ts'],
  );
});

test('diff / pages / a single page has the named files first, and lists those that it does not show in full', () => {
  const files = [added('src/auth.ts', Array(200).fill('check();')), added('docs/note.md', ['A note.'])];
  const isNamed = (path: string) => path === 'docs/note.md';
  const { text, unread } = formatChange(files, { bytes: 0, redact: maskSecrets, isNamed });
  assert.deepEqual(text.match(/^=== .*/gm), ['=== docs/note.md', '=== src/auth.ts']);
  assert.deepEqual(unread, ['src/auth.ts']);
  assert.match(text, /^Not shown in full: src\/auth\.ts\.$/m);
});

/** Masks nothing, and counts how often it gets a text that contains `marker`. */
function countMasking(marker: string) {
  const counter = {
    count: 0,
    redact: (text: string) => {
      if (text.includes(marker)) counter.count += 1;
      return text;
    },
  };
  return counter;
}

test('diff / pages / a patch is prepared once for all pages and readers, also if it is loaded again', () => {
  const counter = countMasking('+line 0\n');
  const load = () => [
    added(
      'large.ts',
      Array.from({ length: 2_000 }, (_, index) => `line ${index}`),
    ),
  ];
  for (const bytes of [1_000, 3_000]) {
    let page: DiffPage | undefined;
    while (!page?.isLast) page = nextPage(load(), page?.cursor ?? {}, { bytes, redact: counter.redact });
    // Checkpoints have this key.
    assert.deepEqual(page.cursor, { [computeDigest(['large.ts', load()[0]?.patch ?? ''], 12)]: true });
  }
  assert.equal(counter.count, 1);
});

test('diff / pages / another patch, another redactor and a new secret never get an earlier text', () => {
  const secrets = new OwnSecrets();
  const redact = createRedactor(secrets);
  const show = (line: string, mask = redact) => formatChange([added('a.ts', [line])], { bytes: 0, redact: mask }).text;
  assert.match(show('open sesame'), /open sesame/);
  assert.match(show('open barley'), /open barley/);
  secrets.learn('barley');
  assert.match(show('open barley'), /open \[a secret of this node\]/);
  assert.doesNotMatch(show('shut barley'), /barley/);
  assert.match(show('shut barley', maskSecrets), /shut barley/);
});

test('diff / pages / prepared patches are evicted', () => {
  const counter = countMasking('+first');
  const read = (file: PagedFile) => nextPage([file], {}, { bytes: 500, redact: counter.redact });
  read(added('first.ts', ['first']));
  for (let index = 0; index < 13; index += 1) read(added(`${index}.ts`, ['other '.repeat(2 ** 20 / 6)]));
  read(added('first.ts', ['first']));
  assert.equal(counter.count, 2);
});
