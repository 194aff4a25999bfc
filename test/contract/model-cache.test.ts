import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { TurnRequest } from '../../roles/ports/models/model.ts';
import { manualRuntime } from '../fakes/manual-runtime.ts';
import { listOf, startModelServer } from '../support/model-servers/model-server.ts';
import { modelAt, SERVERS } from '../support/model-servers/servers.ts';

const REQUEST: TurnRequest = {
  messages: [
    { role: 'system', text: 'The conduct.' },
    { role: 'user', text: 'The diff.', isShared: true },
    { role: 'user', text: 'The task.' },
  ],
  tools: [{ name: 'read_file', description: 'Reads.', parameters: { type: 'object', properties: {} } }],
  modelClass: 'small',
  signal: new AbortController().signal,
};

async function ask({ dialect, settings }: (typeof SERVERS)[number]) {
  const heard: string[] = [];
  const server = await startModelServer(dialect, ({ text }) => {
    heard.push(text);
    return { value: 'Read.' };
  });
  try {
    await modelAt(server, settings, manualRuntime()).turn(REQUEST);
    assert.match(heard.at(-1) ?? '', /The diff\..*The task\./s);
    return server.requests;
  } finally {
    await server.close();
  }
}

for (const server of SERVERS) {
  test(`prompt cache / ${server.id} / the shared prefix ends in the way that the protocol needs`, async () => {
    const { path, body } = (await ask(server)).at(-1) ?? assert.fail();
    const text = JSON.stringify(body);
    if (path.endsWith('/responses') || String(body.model).startsWith('gpt-'))
      assert.match(text, /"The diff\.","prompt_cache_breakpoint":\{"mode":"explicit"\}/);
    else if (path.endsWith('/messages') || String(body.model).includes('claude'))
      assert.match(text, /"The diff\.","cache_control"/);
    if (path.endsWith('/chat/completions') && !String(body.model).includes('claude'))
      assert.deepEqual(
        listOf(body.messages).map(({ role }) => role),
        ['system', 'user'],
      );
  });
}

test('prompt cache / a model without breakpoints is asked again without one, in the same protocol', async () => {
  const openAi = SERVERS.find(({ id }) => id.startsWith('OpenAI,')) ?? assert.fail();
  const requests = await ask({ ...openAi, settings: { ...openAi.settings, name: 'gpt-5.4' } });
  assert.deepEqual(
    requests.map(({ path, status }) => `${path} ${status}`),
    ['/v1/responses 400', '/v1/responses 200'],
  );
});
