import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { askedByChat } from './chat.ts';
import type { Dialect } from './model-server.ts';

/** Unedited replies of HuggingFaceTB/SmolLM3-3B (Q4_0, thinking off) on llama.cpp with `--jinja`. */
const REPLIES = join(import.meta.dirname, '../../fixtures/smollm3');

const FINDING_ID = /"id": "[0-9a-f]{6}"/;

/** A server that repeats what that model said in one task, whatever it is asked. */
export function replaySmallModel(task: 'automation' | 'review'): Dialect {
  const files = readdirSync(REPLIES)
    .filter((name) => name.startsWith(task))
    .sort();
  return async ({ body }) => {
    const file = readFileSync(join(REPLIES, files.shift() ?? 'no further reply'), 'utf8');
    // The prompt that the model answered had another word for this verdict.
    const reply = file.replace('"verdict": "rejected"', '"verdict": "false-alarm"');
    // The id of a finding depends on its commit.
    const content = reply.replace(FINDING_ID, (recorded) => FINDING_ID.exec(askedByChat(body).text)?.[0] ?? recorded);
    const choices = [{ index: 0, finish_reason: 'stop', message: { role: 'assistant', content } }];
    return {
      id: 'chat-1',
      object: 'chat.completion',
      model: body.model,
      choices,
      usage: { prompt_tokens: 100, completion_tokens: 100 },
    };
  };
}
