import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import { AgentOutput, type AgentProgress } from '../../../../../agents/runs/controller/agent-output.ts';

function after(...lines: readonly (string | object)[]): AgentProgress {
  const output = new AgentOutput();
  for (const line of lines) output.push(typeof line === 'string' ? line : JSON.stringify(line));
  return output.progress;
}

const NOTHING: AgentProgress = { toolCalls: 0, promptTokens: 0, completionTokens: 0, costUsd: 0 };

const claudeTurn = (id: string, part: object, output: number) => {
  const usage = { input_tokens: 10, cache_read_input_tokens: 5, output_tokens: output };
  return { type: 'assistant', message: { id, content: [part], usage }, session_id: 's' };
};
const piTurn = (part: object) => {
  const usage = { input: 10, output: 2, cacheRead: 5, cacheWrite: 0, cost: { total: 0.5 } };
  return { type: 'message_end', message: { role: 'assistant', model: 'm', content: [part], usage } };
};

suite('runs / agent output', () => {
  const claude = [
    'run: claude begins',
    { type: 'system', subtype: 'init', session_id: 's', model: 'claude-opus', tools: [] },
    claudeTurn('one', { type: 'text', text: 'I look.' }, 1),
    claudeTurn('one', { type: 'tool_use', name: 'Read', input: {} }, 3),
    claudeTurn('two', { type: 'tool_use', name: 'Write', input: {} }, 4),
  ];
  const atWork = { ...NOTHING, session: 's' };

  test('tokens of a message that is told in parts count once', () => {
    assert.deepEqual(after(...claude), { ...atWork, toolCalls: 2, promptTokens: 30, completionTokens: 7 });
  });

  test('the agent’s own total at the end counts', () => {
    const usage = { input_tokens: 100, output_tokens: 20 };
    const end = { type: 'result', is_error: false, session_id: 's', usage, total_cost_usd: 0.25 };
    const total = { promptTokens: 100, completionTokens: 20, costUsd: 0.25 };
    assert.deepEqual(after(...claude, end), { ...atWork, toolCalls: 2, ...total });
  });

  test('pi tells each message once', () => {
    const call = piTurn({ type: 'toolCall', name: 'write', arguments: {} });
    const progress = after({ type: 'session', id: 's' }, call, piTurn({ type: 'text', text: 'Done.' }));
    const told = { session: 's', toolCalls: 1 };
    assert.deepEqual(progress, { ...told, promptTokens: 30, completionTokens: 4, costUsd: 1 });
  });

  const strange = ['', 'null', '[1]', '{', '{"type":7}', '{"type":"assistant","message":null}', '{"type":"result"}'];
  for (const line of strange)
    test(`nothing is read from ${line || 'an empty line'}`, () => assert.deepEqual(after(line), NOTHING));

  test('a partly valid line still counts', () => {
    const message = {
      id: 'one',
      content: [{ type: 'tool_use', name: 'Read' }, 5],
      usage: { input_tokens: -1, output_tokens: 2 },
    };
    assert.deepEqual(after({ type: 'assistant', message }), { ...NOTHING, completionTokens: 2 });
  });
});
