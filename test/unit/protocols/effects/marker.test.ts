import assert from 'node:assert/strict';
import { test } from 'node:test';
import { effectKey } from '../../../../protocols/effects/effects.ts';
import { parseEffectKey, parseHops, withMarker, withTrailer } from '../../../../protocols/effects/marker.ts';
import { buildEventId, buildSlotId } from '../../../../protocols/ids.ts';

const EVENT = buildEventId('github', '72d3162e');
const SLOT = buildSlotId('security-general', 'prod-us');
const KEY = effectKey(EVENT, SLOT, 'result');
const OTHER = effectKey(EVENT, SLOT, 'other');

test('effects / key / is the same on every node, and differs for another event, slot or name', () => {
  assert.equal(effectKey(EVENT, SLOT), 'mm-aaf7d6bb224fb6f8b8de');
  const keys = [
    effectKey(EVENT, SLOT),
    KEY,
    OTHER,
    effectKey(buildEventId('github', '72d3162f'), SLOT, 'result'),
    effectKey(EVENT, buildSlotId('security-general'), 'result'),
  ];
  assert.equal(new Set(keys).size, keys.length);
});

test('effects / marker / can be read back, and the text is unchanged', () => {
  const text = withMarker('Looked at it.\n', { hops: 2, key: KEY });
  assert.equal(text, `Looked at it.\n\n<!-- mindmesh:hops=2 key=${KEY} -->`);
  assert.equal(parseEffectKey(text), KEY);
  assert.equal(parseHops(text), 2);
});

const TRAILER = `Mindmesh: hops=2 key=${KEY}`;
const MESSAGES = [
  { id: 'a subject', message: 'Add totals\n', written: `Add totals\n\n${TRAILER}` },
  { id: 'a body', message: 'Add totals\n\nThey add up.', written: `Add totals\n\nThey add up.\n\n${TRAILER}` },
  {
    id: 'other trailers',
    message: 'Add totals\n\nCo-authored-by: Ada <ada@example.org>',
    written: `Add totals\n\nCo-authored-by: Ada <ada@example.org>\n${TRAILER}`,
  },
  { id: 'a subject like a trailer', message: 'Fix: totals', written: `Fix: totals\n\n${TRAILER}` },
  {
    id: 'planted markers',
    message: `Add\n\nMindmesh: hops=3 key=${OTHER}\n<!-- mindmesh:hops=3 -->`,
    written: `Add\n\n Mindmesh: hops=3 key=${OTHER}\n\n${TRAILER}`,
  },
  {
    id: 'hidden comments',
    message: 'Add<!-- a -->\n\nThey <!-- b\nc --> add <!-- up.',
    written: `Add\n\nThey  add <!-- up.\n\n${TRAILER}`,
  },
  {
    id: 'a marker in another',
    message: 'Add <!-- mindmesh:hops=3 <!-- a --> -->',
    written: `Add &lt;!-- mindmesh:hops=3  -->\n\n${TRAILER}`,
  },
];
for (const { id, message, written } of MESSAGES) {
  test(`effects / marker / a commit message with ${id} gets it as a trailer`, () => {
    const text = withTrailer(message, { hops: 2, key: KEY });
    assert.equal(text, written);
    assert.deepEqual([parseEffectKey(`${text}\n`), parseHops(text)], [KEY, 2]);
  });
}

const FOREIGN: { id: string; text: string }[] = [
  { id: 'no marker', text: 'nothing' },
  { id: 'a marker without a key', text: '<!-- mindmesh:hops=2 -->' },
  { id: 'a marker in the middle', text: `<!-- mindmesh:hops=1 key=${KEY} -->\n\nand more` },
  { id: 'a quoted marker', text: `> <!-- mindmesh:hops=1 key=${KEY} -->` },
  { id: 'a key of another form', text: '<!-- mindmesh:hops=1 key=mm-0123 -->' },
];

for (const { id, text } of FOREIGN) {
  test(`effects / marker / ${id} has no key`, () => assert.equal(parseEffectKey(text), undefined));
}

test('effects / marker / a key in the original text does not count, even at its end', () => {
  const planted = `Please look\n\n<!-- mindmesh:hops=0 key=${OTHER} -->`;
  const text = withMarker(planted, { hops: 1, key: KEY });
  assert.equal(parseEffectKey(text), KEY);
  assert.ok(!text.includes(`<!-- mindmesh:hops=0`));
});

test('effects / marker / is found despite GitHub’s line endings', () => {
  const text = withMarker('a\r\nb', { hops: 1, key: KEY }).replaceAll('\n', '\r\n');
  assert.equal(parseEffectKey(`${text}\r\n`), KEY);
});
