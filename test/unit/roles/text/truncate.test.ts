import assert from 'node:assert/strict';
import { test } from 'node:test';
import { TEXT_LIMITS } from '../../../../protocols/events/event-constants.ts';
import { EventTruncator, TEXT_BUDGET_BYTES, TRUNCATION_MARK, truncateText } from '../../../../roles/text/truncate.ts';

test('aggregator / clip / a text within its limit is unchanged and not listed', () => {
  const clip = new EventTruncator();
  const text = 'x'.repeat(TEXT_LIMITS.title);
  assert.equal(clip.text(text, 'title', 'issue.title'), text);
  assert.deepEqual(clip.truncated, []);
});

test('aggregator / clip / a longer text is cut to its limit, marked, and listed once', () => {
  const clip = new EventTruncator();
  for (let i = 0; i < 2; i++) {
    const kept = clip.text('x'.repeat(TEXT_LIMITS.title + 1), 'title', 'issue.title');
    assert.equal(kept, 'x'.repeat(TEXT_LIMITS.title - 1) + TRUNCATION_MARK);
  }
  assert.deepEqual(clip.truncated, ['issue.title']);
});

test('aggregator / clip / no cut splits a code point', () => {
  // 🦊 takes two code units, so for every other offset the limit falls into the middle of one.
  for (const lead of ['', 'a', 'ab', 'abc']) {
    const kept = truncateText(lead + '🦊'.repeat(50), 40);
    assert.ok(kept.isWellFormed() && kept.endsWith(TRUNCATION_MARK) && kept.length <= 40, kept);
    assert.equal(kept.includes('\ufffd'), false);
  }
});

test('aggregator / clip / an unpaired surrogate becomes a replacement character', () => {
  assert.equal(new EventTruncator().text('a\ud83eb', 'title', 'issue.title'), 'a\ufffdb');
});

test('aggregator / clip / all texts together stay within the budget, whatever they contain', () => {
  for (const unit of ['x', 'é', '漢', '🦊', '"', '\\', '\n', '\u0000', '\ud800']) {
    const clip = new EventTruncator();
    const kept = Array.from({ length: 20 }, (_, i) => clip.text(unit.repeat(40_000), 'body', `field.${i}`));
    const bytes = Buffer.byteLength(JSON.stringify(kept));
    assert.ok(bytes <= TEXT_BUDGET_BYTES + 100, `${JSON.stringify(unit)} takes ${bytes}`);
    assert.equal(clip.truncated.length, 20);
  }
});

test('aggregator / clip / a list is cut to its limit and listed', () => {
  const clip = new EventTruncator();
  const kept = clip.list(Array.from({ length: 9 }).keys().toArray(), 5, 'issue.labels', (i) => i * 2);
  assert.deepEqual(kept, [0, 2, 4, 6, 8]);
  assert.deepEqual(clip.truncated, ['issue.labels']);
});

test('aggregator / clip / a list ends where the budget does', () => {
  const clip = new EventTruncator();
  const kept = clip.list(new Array(1_000_000).fill(0), 1_000_000, 'push.commits', () => 0);
  assert.ok(kept.length * 100 < TEXT_BUDGET_BYTES, `${kept.length} items`);
  assert.deepEqual(clip.truncated, ['push.commits']);
});

test('aggregator / clip / a word is dropped as a whole, because half a token is not recognised, unless it is longer than any token', () => {
  const token = 'a1'.repeat(20);
  for (const limit of [12, 20, 44])
    assert.equal(truncateText(`the key: ${token} of today`, limit), `the key:${TRUNCATION_MARK}`);
  assert.equal(truncateText(`the key: ${token} of today`, 51), `the key: ${token}${TRUNCATION_MARK}`);
  assert.equal(truncateText(`a ${'x'.repeat(9_000)}`, 5_000).length, 5_000);
});
