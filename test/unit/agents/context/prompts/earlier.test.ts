import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fitEarlier } from '#agents/context/prompts/earlier.ts';
import { createQuestionEvent } from '#operator/asking/ask.ts';
import { fitQuotes } from '#operator/asking/conversation.ts';

const messages = Array.from({ length: 80 }, (_, at) => ({ at, author: 'ada', text: `${at};`.padEnd(400, '.') }));
const context = { org: 'acme', at: 0, unique: 'one', earlier: fitQuotes(messages) };
const question = createQuestionEvent({ question: 'did that help?' }, [], context);

test('general / prompt / a small context window keeps the first and the latest messages, and counts the others', () => {
  const { event, caveats } = fitEarlier(question, 12_000);
  const [first, gap, ...latest] = event.data.question?.earlier ?? [];
  assert.deepEqual([first?.text, latest.at(-1)?.text], [messages[0]?.text, messages[79]?.text]);
  assert.ok(latest.length > 15 && latest.length < 30, `${latest.length}`);
  assert.equal(gap?.text, `Messages omitted here: ${79 - latest.length}.`);
  assert.match(caveats.join(), /were not read/);
});

test('general / prompt / a conversation that fits stays whole', () => {
  assert.deepEqual(fitEarlier(question, 60_000), { event: question, caveats: [] });
});
