import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import { placeAnswer } from '../../../../../../agents/develop/developer/pull/places.ts';
import { formatPullFeedback } from '../../../../../../agents/develop/developer/pull/prompt.ts';
import { maskSecrets } from '../../../../../../roles/text/secrets/redact.ts';

suite('general / developer / places of an answer', () => {
  const lead = 'In `abc`:';
  const asked = { threads: [71, 72], isInThreads: true };

  for (const notes of [
    'Thread 1: Renamed.\n\nThread 2: Kept.',
    '- **Thread 2:** Kept.\n- **Thread 1**: Renamed.',
    '[Thread 1] Renamed.\nthread 2 (sum.js:3): Kept.',
  ]) {
    test(`each thread gets its own words of ${JSON.stringify(notes)}`, () => {
      assert.deepEqual(placeAnswer({ lead, notes }, asked), [
        { thread: 71, text: `${lead}\n\nRenamed.` },
        { thread: 72, text: `${lead}\n\nKept.` },
      ]);
    });
  }

  test('words about no thread, or an unknown one, go below the pull request, and the threads point there', () => {
    const placed = placeAnswer({ lead, notes: 'Both done.\n\nThread 9: Odd.', details: 'Tests.' }, asked);
    assert.deepEqual(
      placed.map(({ thread }) => thread),
      [71, 72, undefined],
    );
    assert.match(placed[0]?.text ?? '', /comment on the pull request/);
    assert.equal(placed[2]?.text, `${lead}\n\nBoth done.\n\nOdd.\n\nTests.`);
  });

  test('a thread that the model forgot is not told that it was dealt with', () => {
    assert.match(placeAnswer({ lead, notes: 'Thread 1: Renamed.' }, asked)[1]?.text ?? '', /no answer to this comment/);
  });

  test('if all words are in threads, the pull request gets the subject with the test results, or nothing', () => {
    const answer = { lead, notes: 'Thread 1: Renamed.', subject: 'Rename sum' };
    const reply = { thread: 71, text: `${lead}\n\nRenamed.` };
    assert.deepEqual(placeAnswer(answer, { threads: [71] }), [reply]);
    assert.deepEqual(placeAnswer({ ...answer, details: 'Tests.' }, { threads: [71] }), [
      reply,
      { text: `${lead}\n\nRename sum\n\nTests.` },
    ]);
  });

  test('a single reply gets everything in its thread', () => {
    assert.deepEqual(placeAnswer({ lead, notes: 'Renamed.', details: 'Tests.' }, { ...asked, threads: [71] }), [
      { thread: 71, text: `${lead}\n\nRenamed.\n\nTests.` },
    ]);
  });
});

test('general / developer / feedback for a coding agent fits its limit: the oldest talk goes first, and fences stay closed', () => {
  const talk = ['oldest', 'newest'].map((text) => ({ by: 'ada', text: `${text} ${'word '.repeat(600)}${text}` }));
  const review = { number: 1, generationId: '', paths: [], remarks: [{ by: 'ada', text: 'Do that.' }], talk };
  const text = formatPullFeedback(review, { redact: maskSecrets, repository: 'acme/app' }, 4_000);
  assert.ok(text.length <= 4_000);
  assert.match(text, /characters omitted[\s\S]*newest\nCONVERSATION \w+>>>[\s\S]*Do that\.\nREVIEW \w+>>>$/);
  assert.doesNotMatch(text, /oldest/);
});
