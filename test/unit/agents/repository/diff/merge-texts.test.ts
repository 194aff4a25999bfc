import assert from 'node:assert/strict';
import { test } from 'node:test';
import { applyEdit } from '../../../../../agents/develop/developer/apply-edits.ts';
import { excerptConflicts, hasConflictMarker, mergeTexts } from '../../../../../agents/repository/diff/merge-texts.ts';

type Text = string | undefined;
const OLD = 'a\nb\nc\nd\ne\n';

const CLEAN: readonly (readonly [id: string, ours: Text, theirs: Text, merged: Text])[] = [
  ['changes of different lines', 'A\nb\nc\nd\ne\n', 'a\nb\nc\nd\nE\n', 'A\nb\nc\nd\nE\n'],
  ['an insertion and a deletion', 'a\nx\nb\nc\nd\ne\n', 'a\nb\nc\ne\n', 'a\nx\nb\nc\ne\n'],
  ['the same change beside another', 'A\nb\nC\nd\ne\n', 'a\nb\nC\nd\ne\nf', 'A\nb\nC\nd\ne\nf'],
  ['a removal of an unchanged file', undefined, OLD, undefined],
];
for (const [id, ours, theirs, text] of CLEAN) {
  test(`general / merge of texts / keeps ${id}`, () => {
    assert.deepEqual(mergeTexts({ old: OLD, ours, theirs }), { text, isConflict: false });
  });
}

const CONFLICTS: readonly (readonly [id: string, old: Text, ours: Text, theirs: Text])[] = [
  ['changes of neighbouring lines', OLD, 'a\nB\nc\nd\ne\n', 'a\nb\nC\nd\ne\n'],
  ['additions at the end without a line break', OLD, `${OLD}x`, `${OLD}y`],
  ['a change of a removed file', OLD, 'a\n', undefined],
  ['two new files of one name', undefined, 'x\n', 'y\n'],
];
for (const [id, old, ours, theirs] of CONFLICTS) {
  test(`general / merge of texts / marks ${id}`, () => {
    const { text = '', isConflict } = mergeTexts({ old, ours, theirs });
    assert.deepEqual([isConflict, hasConflictMarker(text)], [true, true]);
  });
}

test('general / merge of texts / a conflict shows all three versions, with the line endings of the file', () => {
  assert.equal(
    mergeTexts({ old: 'a\r\nb\r\n', ours: 'a\r\nB\r\n', theirs: 'a\r\nβ\r\n' }).text,
    'a\r\n<<<<<<< this pull request\r\nB\r\n||||||| before both\r\nb\r\n=======\r\nβ\r\n>>>>>>> the base branch\r\n',
  );
});

for (const end of ['\n', '\r\n'])
  test(`general / merge of texts / excerpts suffice to resolve conflicts by edits, with ${JSON.stringify(end)}`, () => {
    const write = (side: string) =>
      Array.from({ length: 100 }, (_, i) => `${[0, 50, 53].includes(i) ? side : 'line'} ${i}${end}`).join('');
    const { text = '' } = mergeTexts({ old: write('old'), ours: write('ours'), theirs: write('theirs') });
    const excerpts = excerptConflicts(text, 2);
    assert.deepEqual(
      excerpts.map(({ first, last }) => `${first}-${last}`),
      ['1-9', '55-74'],
    );
    const edits = excerpts.map((excerpt) => {
      const search = excerpt.text.replaceAll('\r', '');
      return { search, replace: search.replaceAll(/^<{7}.*\n|^\|{7}[^>]*>{7}.*\n/gm, '') };
    });
    assert.equal(applyEdit(text, { path: 'list.txt', code: null, edits }), write('ours'));
  });
