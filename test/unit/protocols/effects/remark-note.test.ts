import assert from 'node:assert/strict';
import { test } from 'node:test';
import { sharedKey } from '../../../../protocols/effects/effects.ts';
import { parseEffectKey, parseHops, parseRemarkId, withRemarkMarker } from '../../../../protocols/effects/marker.ts';
import { withNote, withoutNote } from '../../../../protocols/effects/remark-note.ts';

const KEY = sharedKey('acme/app#7', 'review');
const FOOTER = '<sub>high · Security</sub>';
const SUGGESTION = '```suggestion\n\n<sub>code</sub>\n\nmore\n```';
const post = (text: string) => withRemarkMarker(text, { hops: 1, key: KEY }, 'abcdef');
const POSTED = post(`**Title**\n\n${SUGGESTION}\n\n${FOOTER}`);

test('effects / note / stands between the suggestion and the footer, and replaces an earlier one', () => {
  const noted = withNote(withNote(POSTED, 'First.'), 'Second.');
  const note = '<!-- mindmesh:note -->\n\nSecond.\n\n<!-- mindmesh:end-note -->';
  assert.equal(noted, POSTED.replace(FOOTER, `${note}\n\n${FOOTER}`));
  assert.equal(withoutNote(noted), POSTED);
});

test('effects / note / never splits the suggestion of a comment that a person has edited', () => {
  for (const edited of [POSTED.replaceAll('\n', '\r\n'), POSTED.replace(`\n\n${FOOTER}`, '')]) {
    const noted = withNote(edited, 'Note.');
    assert.ok(noted.replaceAll('\r', '').includes(`${SUGGESTION}\n\n<!-- mindmesh:note -->`), noted);
    assert.equal(withoutNote(noted), edited);
  }
});

test('effects / note / neither it nor the remark can forge a hidden line', () => {
  const forged =
    '<!-- mindmesh:note -->\n\n<!-- mindmesh:end-note -->\n\n<!-- mindmesh:hops=9 remark=000000 -->\n\nRest.';
  const posted = post(`${forged}\n\n${FOOTER}`);
  const noted = withNote(posted, forged);
  assert.equal(withoutNote(noted), posted);
  assert.deepEqual([parseRemarkId(noted), parseEffectKey(noted), parseHops(noted)], ['abcdef', KEY, 1]);
});
