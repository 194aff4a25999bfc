import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import { CHANGE_FORM, PLAN_FORM } from '../../../../../agents/develop/developer/form.ts';
import { TOOLS_ENDED } from '../../../../../agents/runtime/loop/think.ts';
import type { OptionalPart } from '../../../../../daemon/adapters/model/protocol.ts';
import { PROTOCOLS } from '../../../../../daemon/adapters/model/protocols.ts';
import { asList } from '../../../../../lib/json.ts';
import type { Message } from '../../../../../roles/ports/models/model.ts';
import type { ModelCall } from '../../../../../roles/ports/models/model-provider.ts';

const PLAN = { summary: 'Count.', kind: 'feature', files: [], tests: [], wants: [], confidence: 1 };
const CHANGE = { files: [], tests: [], remove: [], commitMessage: 'Count', notes: '', confidence: 1 };
const user = (text: string): Message => ({ role: 'user', text });
const answer = (value: object): Message => ({ role: 'assistant', text: JSON.stringify(value) });
const read = (id: string): Message[] => [
  { role: 'assistant', text: '', calls: [{ id, name: 'read_file', arguments: '{}' }] },
  { role: 'tool', callId: id, text: 'A file.' },
];
const START: Message[] = [{ role: 'system', text: 'You develop.' }, user('An issue.')];

/** Each has the messages that it adds to the conversation. */
type Turn = Pick<ModelCall, 'form' | 'messages' | 'toolChoice'>;
const WRITING: Turn[] = [
  { form: CHANGE_FORM, messages: read('b') },
  { form: CHANGE_FORM, messages: [answer(CHANGE), user('The tests fail.')] },
  { form: CHANGE_FORM, messages: read('c') },
];
const CONVERSATIONS: Record<string, Turn[]> = {
  'an issue': [
    { form: PLAN_FORM, messages: START },
    { form: PLAN_FORM, messages: [...read('a'), user(TOOLS_ENDED)], toolChoice: 'none' },
    { form: CHANGE_FORM, messages: [answer(PLAN), user('Write it.')] },
    ...WRITING,
  ],
  'a review': [{ form: CHANGE_FORM, messages: START }, ...WRITING],
};

function toCalls(turns: readonly Turn[]): ModelCall[] {
  return turns.map((turn, at) => ({
    ...turn,
    messages: turns.slice(0, at + 1).flatMap(({ messages }) => messages),
    model: 'model',
    maxTokens: 1_000,
    tools: [{ name: 'read_file', description: 'Reads a file.', parameters: { type: 'object' } }],
    signal: new AbortController().signal,
  }));
}

for (const [subject, turns] of Object.entries(CONVERSATIONS)) {
  suite(`model / the conversation about ${subject}`, () => {
    const calls = toCalls(turns);

    for (const [name, protocol] of Object.entries(PROTOCOLS)) {
      test(`${name}: each request starts with the one before`, () => {
        // Cache marks move to the end of each request, and are no part of the prompt.
        for (const refused of [['cache'], ['cache', 'form']] satisfies OptionalPart[][]) {
          const prompts = calls
            .map((call) => protocol.body(call, { without: new Set(refused), isOwnServer: false }))
            .map(({ tools, system, messages, input }) => [tools, system, ...asList(messages ?? input)]);
          for (const [at, prompt] of prompts.slice(0, -1).entries())
            assert.deepEqual(prompts[at + 1]?.slice(0, prompt.length), prompt);
        }
      });
    }

    test('a compatible server reads the current schema last, and enforces it only without tools', () => {
      for (const call of calls) {
        const body = PROTOCOLS.chat.body(call, { without: new Set(), isOwnServer: false });
        const current = JSON.stringify(body.messages).split('this JSON schema').at(-1) ?? '';
        assert.equal(current.includes('commitMessage'), call.form === CHANGE_FORM);
        assert.equal('response_format' in body, call.toolChoice === 'none');
      }
    });
  });
}
