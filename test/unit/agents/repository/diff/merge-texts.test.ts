import assert from 'node:assert/strict';
import { test } from 'node:test';
import { hasConflictMarker, mergeTexts } from '../../../../../agents/repository/diff/merge-texts.ts';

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

test('general / merge of texts / a conflict shows all three versions, and other lines keep their endings', () => {
  assert.equal(
    mergeTexts({ old: 'a\r\nb\r\n', ours: 'a\r\nB\r\n', theirs: 'a\r\nβ\r\n' }).text,
    'a\r\n<<<<<<< this pull request\nB\r\n||||||| before both\nb\r\n=======\nβ\r\n>>>>>>> the base branch\n',
  );
});
