import assert from 'node:assert/strict';
import { test } from 'node:test';
import { COLOURS, PLAIN } from '../../../../../daemon/commands/cli/output/paint.ts';
import { type Column, renderTable } from '../../../../../daemon/commands/cli/output/table.ts';
import { wrap, wrapHanging } from '../../../../../daemon/commands/cli/output/wrap.ts';

const COLUMNS: readonly Column<string>[] = [
  { head: 'TITLE', flexible: true, cell: (title) => title },
  { head: 'N', cell: () => '1' },
];

test('cli / text width / wide characters take two columns of a table, and are truncated whole', () => {
  const table = renderTable(['日本', '日本語のタイトル'], COLUMNS, { paint: PLAIN, width: 11, wide: false, now: 0 });
  assert.equal(table, 'TITLE     N\n日本      1\n日本語…   1\n');
});

test('cli / text width / wrapping counts columns, and keeps a long word whole', () => {
  assert.deepEqual(wrap(' 日本語 ab  c https://example.com d ', 8), ['日本語', 'ab c', 'https://example.com', 'd']);
  assert.deepEqual(wrap('', 8), []);
});

test('cli / text width / the colour of a mark does not count towards the indent', () => {
  const [mark, word] = [COLOURS.red('high '), 'x'.repeat(30)];
  assert.deepEqual(wrapHanging(mark, `${word} y`, 35), [`${mark}${word}`, '     y']);
});

test('cli / text width / a narrow window omits the least useful columns, and wraps the last one', () => {
  const columns: readonly Column<string>[] = [
    { head: 'NODE', cell: () => 'a' },
    { head: 'KEPT', optional: 2, cell: () => 'b' },
    { head: 'OMITTED', optional: 1, cell: () => 'c' },
    { head: 'REASON', flexible: true, wraps: true, cell: (reason) => reason },
  ];
  const render = (width: number | undefined, wide = false) =>
    renderTable(['missing a model and a credential'], columns, { paint: PLAIN, width, wide, now: 0 });
  assert.equal(render(38), 'NODE  KEPT  REASON\na     b     missing a model and a\n            credential\n');
  assert.equal(render(35), 'NODE  REASON\na     missing a model and a\n      credential\n');
  assert.equal(
    render(undefined),
    'NODE  KEPT  OMITTED  REASON\na     b     c        missing a model and a credential\n',
  );
  assert.match(render(38, true), /OMITTED/);
});
