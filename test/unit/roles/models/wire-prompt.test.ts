import assert from 'node:assert/strict';
import { test } from 'node:test';
import { estimatePromptTokens } from '../../../../roles/models/wire-prompt.ts';
import type { WirePath } from '../../../../roles/ports/models/run-models.ts';

const PICTURE = 'A'.repeat(600_000);
const URL = `data:image/png;base64,${PICTURE}`;

const CASES: readonly { id: string; protocol: WirePath; content: object; pictures: number }[] = [
  {
    id: 'a picture in Anthropic’s form',
    protocol: 'messages',
    content: { type: 'image', source: { type: 'base64', media_type: 'image/png', data: PICTURE } },
    pictures: 4_784,
  },
  {
    id: 'a picture returned by a tool',
    protocol: 'messages',
    content: { type: 'tool_result', content: [{ type: 'image', source: { type: 'base64', data: PICTURE } }] },
    pictures: 4_784,
  },
  {
    id: 'a picture in the form of chat completions',
    protocol: 'chat',
    content: { type: 'image_url', image_url: { url: URL } },
    pictures: 10_000,
  },
  {
    id: 'a picture in the form of responses',
    protocol: 'responses',
    content: { type: 'input_image', image_url: URL },
    pictures: 10_000,
  },
  {
    id: 'a text that looks like a picture',
    protocol: 'responses',
    content: { type: 'input_text', text: URL },
    pictures: URL.length,
  },
];
for (const { id, protocol, content, pictures } of CASES) {
  test(`models / prompt of an agent / ${id}`, () => {
    const body = { messages: [{ role: 'user', content: [content] }] };
    const { upperBound, likely } = estimatePromptTokens({ protocol, body, bytes: JSON.stringify(body).length });
    assert.ok(upperBound >= pictures && upperBound < pictures + 200, String(upperBound));
    assert.ok(likely < upperBound);
  });
}

test('models / prompt of an agent / is never longer than the model’s context', () => {
  assert.equal(estimatePromptTokens({ protocol: 'chat', body: {}, bytes: 5_000_000 }, 200_000).upperBound, 200_000);
});

test('models / prompt of an agent / may be nested as deeply as JSON allows', () => {
  const deep = JSON.parse(`${'['.repeat(5_000)}${']'.repeat(5_000)}`);
  assert.equal(estimatePromptTokens({ protocol: 'chat', body: { deep }, bytes: 10_000 }).upperBound, 10_000);
});
