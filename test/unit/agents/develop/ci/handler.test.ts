import assert from 'node:assert/strict';
import { test } from 'node:test';
import { decodeState } from '../../../../../agents/review/default-workflow/state.ts';
import { EMPTY_TRANSCRIPT } from '../../../../../agents/runtime/loop/transcript.ts';
import { sharedKey } from '../../../../../protocols/effects/effects.ts';
import { cardOf } from '../../../../fakes/cards.ts';
import { meshEvent } from '../../../../fakes/events.ts';
import { MemoryForge } from '../../../../fakes/memory-forge.ts';
import { ANSWER, ScriptedModel, type Turn } from '../../../../fakes/scripted-model.ts';
import { answerAlert, bootInvestigator } from '../../investigate/alert-node.ts';

const TOKEN = `ghp_${'a1B2c3D4e5F6'.repeat(3)}`;
const FILLER = 'a test passes\n'.repeat(500);
const LOG = `${FILLER}not ok 1 - total\n${FILLER}${'a '.repeat(2_000)}Seed 42 ${TOKEN}\nprivate/a.js: hidden\n${FILLER}end`;

async function explain(contextTokens: number, ...turns: Turn[]) {
  const model = Object.assign(new ScriptedModel(...turns, ANSWER), { promptTokens: () => contextTokens });
  const check = { name: 'test', status: 'completed', conclusion: 'failure', url: '', headSha: 'a'.repeat(40) } as const;
  const forge = Object.assign(new MemoryForge({}), {
    file: async () => ({ text: 'reviews:\n  paths: ["!/private/"]\n', cut: false }),
    checks: async () => ({ items: [check, { ...check, name: 'deploy', conclusion: 'success' }], cut: false }),
    checkOutput: async () => ({ text: '', annotations: [], log: LOG }),
  });
  const customisations = new Map([['ci', { instructions: 'Explain the failure.' }]]);
  const node = await bootInvestigator({ card: cardOf('node', { offers: ['ci'] }), model, forge, customisations });
  const event = meshEvent({ kind: 'check_completed', type: 'com.github.check_suite.completed', data: { check } });
  const result = await answerAlert(node, event, 0, 'ci');
  return { result, ...(model.requests.at(-1) ?? assert.fail()) };
}

test('failed run / a small model gets the failure, and the result reports the truncation', async () => {
  const { result, messages } = await explain(4_000);
  assert.match(messages[1]?.text ?? '', /\[lines omitted: \d+\].*not ok 1 - total/s);
  assert.deepEqual(result.caveats, ['The text of the checks was truncated to fit into the prompt.']);
});

for (const [args, expected] of [
  [{ text: 'seed' }, /^Matching lines: 1 of 1504\.\n<<<LOG \w+\n1000: .*\n1002: [^\n]*Seed 42 \[/s],
  [{ job: 'test', fromLine: 501 }, /^Continue with fromLine \d+\.\n<<<LOG \w+\n501: not ok/],
  [{ text: TOKEN.slice(0, 8) }, /^Matching lines: 0 /],
  [{ text: 'hidden' }, /^Matching lines: 0 /],
  [{ text: '.*(' }, /^Matching lines: 0 /],
  [{ fromLine: 2_000 }, /ends with line 1504/],
  [{ job: 'deploy' }, /No failed job/],
] as const) {
  test(`failed run / search_log with ${JSON.stringify(args)}`, async () => {
    const call = { id: '1', name: 'search_log', arguments: JSON.stringify(args) };
    const { messages, tools } = await explain(32_000, { text: '', calls: [call] });
    assert.ok(tools?.some(({ name }) => name === call.name));
    assert.match(messages.find(({ role }) => role === 'tool')?.text ?? '', expected);
  });
}

test('failed run / a comment keeps its key while it waits for approval', () => {
  const planned = [{ name: 'result', kind: 'comment', hops: 1, target: {}, body: '', key: sharedKey('a/b#1', 'ci') }];
  assert.deepEqual(decodeState({ ...EMPTY_TRANSCRIPT, planned })?.planned, planned);
});
