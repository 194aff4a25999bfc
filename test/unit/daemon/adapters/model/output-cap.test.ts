import assert from 'node:assert/strict';
import { test } from 'node:test';
import { capOutputTokens } from '../../../../../daemon/adapters/model/provider-wire.ts';
import type { WirePath } from '../../../../../roles/ports/models/run-models.ts';

interface Case {
  readonly id: string;
  readonly protocol: WirePath;
  readonly body?: object;
  readonly isOpenAi?: boolean;
  readonly capped: object;
}

const CASES: readonly Case[] = [
  { id: 'messages', protocol: 'messages', body: { max_tokens: 128_000 }, capped: { max_tokens: 5_000 } },
  {
    id: 'messages with thinking',
    protocol: 'messages',
    body: { max_tokens: 128_000, thinking: { type: 'enabled', budget_tokens: 64_000 } },
    capped: { max_tokens: 5_000, thinking: { type: 'enabled', budget_tokens: 2_500 } },
  },
  {
    id: 'messages with thinking that fits',
    protocol: 'messages',
    body: { max_tokens: 128_000, thinking: { type: 'enabled', budget_tokens: 2_000 } },
    capped: { max_tokens: 5_000, thinking: { type: 'enabled', budget_tokens: 2_000 } },
  },
  {
    id: 'messages with adaptive thinking',
    protocol: 'messages',
    body: { max_tokens: 128_000, thinking: { type: 'adaptive' } },
    capped: { max_tokens: 5_000, thinking: { type: 'adaptive' } },
  },
  { id: 'responses', protocol: 'responses', capped: { max_output_tokens: 5_000 } },
  { id: 'chat with the old name', protocol: 'chat', body: { max_tokens: 9_000 }, capped: { max_tokens: 5_000 } },
  {
    id: 'chat with the new name',
    protocol: 'chat',
    body: { max_completion_tokens: 9_000 },
    capped: { max_completion_tokens: 5_000 },
  },
  { id: 'chat without a limit', protocol: 'chat', capped: { max_tokens: 5_000 } },
  { id: 'chat at OpenAI without a limit', protocol: 'chat', isOpenAi: true, capped: { max_completion_tokens: 5_000 } },
  { id: 'a count, which has no answer', protocol: 'count', capped: {} },
];
for (const { id, protocol, body = {}, isOpenAi = false, capped } of CASES) {
  test(`model / answer cap / ${id}`, () => {
    assert.deepEqual(capOutputTokens(protocol, { ...body }, 5_000, isOpenAi), capped);
  });
}
