import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import { isFailedResult } from '../../../../../agents/runtime/loop/act.ts';
import { EMPTY_TRANSCRIPT, TranscriptSchema } from '../../../../../agents/runtime/loop/transcript.ts';

function isFailedAfterCheckpoint(fields: { readonly text: string; readonly isError?: boolean }): boolean {
  const state = { ...EMPTY_TRANSCRIPT, messages: [{ role: 'tool', callId: 'a', ...fields }] };
  const [message] = TranscriptSchema.parse(JSON.parse(JSON.stringify(state))).messages;
  assert.ok(message?.role === 'tool');
  return isFailedResult(message);
}

suite('tool results', () => {
  test('isError decides, regardless of the text', () => {
    assert.equal(isFailedAfterCheckpoint({ text: 'Timed out.', isError: true }), true);
    assert.equal(isFailedAfterCheckpoint({ text: 'Failed: 3 pods', isError: false }), false);
  });

  test('the prefix decides in checkpoints of 17d5b54b', () => {
    const texts = ['Refused: "x" cannot be called here.', 'Failed:  "timeout"', 'Nothing was found.'];
    assert.deepEqual(
      texts.map((text) => isFailedAfterCheckpoint({ text })),
      [true, true, false],
    );
  });
});
