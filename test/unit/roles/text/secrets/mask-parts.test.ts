import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findMaskableLength, maskInParts } from '../../../../../roles/text/secrets/mask-parts.ts';
import { maskSecrets } from '../../../../../roles/text/secrets/redact.ts';

const KEY = `-----BEGIN PRIVATE KEY-----\nProc-Type: 4,ENCRYPTED\n\n${'MIIEvQIBADANBgkq\n'.repeat(20)}-----END PRIVATE KEY-----\n`;
const ENDLESS = `${KEY.slice(0, 100)}\n${'a line\n'.repeat(2_000)}`;

const CASES: readonly (readonly [what: string, text: string, maskable: string])[] = [
  ['whole lines', 'one\ntwo\nthr', 'one\ntwo\n'],
  ['nothing of half a line', 'on', ''],
  ['what stands before a key that has begun', `one\n${KEY.slice(0, 100)}`, 'one\n'],
  ['nothing of a key that has begun', KEY.slice(0, 100), ''],
  ['nothing of a key whose last line is half there', KEY.slice(0, -3), ''],
  ['a whole key', `one\n${KEY}tw`, `one\n${KEY}`],
  ['nothing of the lines of a PuTTY key', 'one\nPrivate-Lines: 2\nAAAA\n', 'one\n'],
  ['a whole PuTTY key', 'Private-Lines: 1\nAAAA\nPrivate-MAC: 00\ntw', 'Private-Lines: 1\nAAAA\nPrivate-MAC: 00\n'],
  ['all lines where what has begun is too long for a key', ENDLESS, ENDLESS],
];

for (const [what, text, maskable] of CASES) {
  test(`policy / mask parts / of a text that goes on: ${what}`, () => {
    assert.equal(text.slice(0, findMaskableLength(text)), maskable);
  });
}

test('policy / mask parts / a long text becomes what it becomes at once, and others have their turns', async () => {
  const lines = 'a line of some job\n'.repeat(4_000);
  const many = `${lines}${KEY}`.repeat(8);
  const text = `${many}${'x'.repeat(300_000)} ${KEY}the end, without a line's`;
  let turns = 0;
  const soon = (run: () => void) => {
    turns += 1;
    setImmediate(run);
  };
  assert.equal(await maskInParts(text, maskSecrets, { soon }), maskSecrets(text));
  assert.ok(turns >= 5, `${turns} turns`);
  assert.equal(await maskInParts('', maskSecrets, {}), '');
});
