import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MeshError } from '../../../../protocols/errors.ts';
import { MaskingModel } from '../../../../roles/models/masking-model.ts';
import type { Message, Model } from '../../../../roles/ports/models/model.ts';
import { createRedactor } from '../../../../roles/text/secrets/redact.ts';

const OWN = 'the-value-of-a-key';

test('models / masking model / no message, call or tool result shows a secret, and arguments stay valid JSON', async () => {
  let asked: readonly Message[] = [];
  const model: Model = {
    turn: async ({ messages }) => {
      asked = messages;
      throw new Error('it is away');
    },
  };
  const masking = new MaskingModel({ model, redact: createRedactor([OWN]) });
  const call = { id: 'call-1', name: 'read_file', arguments: JSON.stringify({ path: 'a.ts', token: 'x', note: OWN }) };
  const messages: readonly Message[] = [
    { role: 'system', text: `It is ${OWN}.` },
    { role: 'assistant', text: '', calls: [call] },
    { role: 'tool', callId: 'call-1', text: `DB_PASS=hunter2hunter2 and ${OWN}` },
  ];
  await assert.rejects(masking.turn({ messages, modelClass: 'small', signal: AbortSignal.timeout(1_000) }));
  assert.doesNotMatch(JSON.stringify(asked), /hunter2|the-value/);
  const [, assistant] = asked;
  assert.ok(assistant?.role === 'assistant');
  assert.deepEqual(JSON.parse(assistant.calls?.[0]?.arguments ?? ''), {
    path: 'a.ts',
    token: '[a field named as a secret]',
    note: '[a secret of this node]',
  });
});

test('models / masking / what status reports about the models is passed on', () => {
  const facts = {
    problem: new MeshError('model-unavailable', { model: 'a/old', problem: '503' }),
    retiring: [{ name: 'a/old', date: '2027-01-14' }],
    assumedContexts: [{ model: 'a/local', tokens: 32_768 }],
  };
  const turn = () => assert.fail('no turn');
  const { problem, retiring, assumedContexts } = new MaskingModel({ model: { ...facts, turn }, redact: String });
  assert.deepEqual({ problem, retiring, assumedContexts }, facts);
});
