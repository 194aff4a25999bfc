import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { StepContext } from '../../../../../agents/context/task/step-context.ts';
import { openConversation } from '../../../../../agents/review/handlers/conversation/open.ts';
import { parseQuestion } from '../../../../../roles/policy/question.ts';
import { MemoryTables } from '../../../../fakes/journal.ts';
import { MemoryForge } from '../../../../fakes/memory-forge.ts';
import { replyEvent } from '../../../../fakes/replies.ts';

/** Opens a member's comment as an orchestrator routes it that does not know the mesh's account. */
async function open(body: string, login: string | undefined) {
  const event = replyEvent(body, { kind: 'pr_commented' }, {});
  const forge = new MemoryForge();
  const threads = { ownLogin: async () => login, ours: async () => [], summary: async () => undefined };
  const step = {
    task: { event, signal: new AbortController().signal },
    toolContext: { redact: String },
    parts: { threads, tables: new MemoryTables() },
  } as unknown as StepContext;
  const ref = { repository: event.repository, number: 7 };
  const opened = await openConversation(parseQuestion(event) ?? assert.fail(), { forge, ref }, step);
  return 'skip' in opened ? { requests: forge.asked.length } : { isCommand: opened.conversation.isCommand };
}

test('conversation / a mention of the general’s own account is a command; any other costs no request', async () => {
  assert.deepEqual(await open('@Mesh is this safe?', 'mesh[bot]'), { isCommand: true });
  assert.deepEqual(await open('@bob is this safe?', 'mesh[bot]'), { requests: 0 });
  assert.deepEqual(await open('@mesh is this safe?', undefined), { requests: 0 });
});
