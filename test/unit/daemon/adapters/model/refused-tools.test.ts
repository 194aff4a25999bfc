import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { ModelClient } from '../../../../../daemon/adapters/model/model-client.ts';
import type { ProtocolName } from '../../../../../daemon/adapters/model/protocol.ts';
import { asList, asObject, type JsonObject } from '../../../../../lib/json.ts';
import { manualRuntime } from '../../../../fakes/manual-runtime.ts';
import { ANSWERS, answerOf, CALL, sendJson, startServer, TOOL, VALUE } from '../../../../support/provider-rig.ts';

const NAMES = ['look', 'mcp__a__odd_one', 'mcp__a__odd', 'mcp__a__fine'];
const TOOLS = NAMES.map((name) => ({ ...TOOL, name }));
type Refusal = (index: number, name: string) => object;

/** Starts a provider that rejects every request with one of the `odd` tools. */
async function serve(t: TestContext, protocol: ProtocolName, refusal: Refusal, odd = ['mcp__a__odd']) {
  const offered: string[][] = [];
  const { url: baseUrl, requests } = await startServer(t, (response, { body }) => {
    const names = asList(body.tools).map((tool) => String(asObject(asObject(tool).function ?? tool).name));
    offered.push(names);
    const index = names.findIndex((name) => odd.includes(name));
    if (index < 0) sendJson(response, ANSWERS[protocol]);
    else sendJson(response, { error: refusal(index, names[index] ?? '') }, 400);
  });
  const warnings: JsonObject[] = [];
  const runtime = manualRuntime();
  const log = { ...runtime.log, warn: (fields: object) => void warnings.push(asObject(fields)) };
  const options = { name: 'test', provider: 'openai', baseUrl, protocol, timeout: 60_000 } as const;
  const client = new ModelClient(options, { runtime: { ...runtime, log } });
  const ask = async (tools = TOOLS) => answerOf(await client.complete({ ...CALL, tools }));
  return { ask, offered, warnings, requests };
}

const ANTHROPIC: Refusal = (index) => ({ message: `tools.${index}.custom.input_schema: JSON schema is invalid.` });
const REFUSALS: Readonly<Record<string, readonly [ProtocolName, Refusal]>> = {
  OpenAI: ['responses', (index) => ({ message: 'Invalid value.', param: `tools[${index}].parameters` })],
  'a gateway, by name': ['chat', (_, name) => ({ message: `Invalid schema for function '${name}': bad pattern.` })],
  Anthropic: ['messages', ANTHROPIC],
  Gemini: [
    'chat',
    (index) => ({ message: `* GenerateContentRequest.tools[0].function_declarations[${index}].parameters: bad.` }),
  ],
  Vertex: [
    'chat',
    (_, name) => ({ message: `Unable to submit request because \`${name}\` functionDeclaration has a bad schema.` }),
  ],
};

for (const [provider, [protocol, refusal]] of Object.entries(REFUSALS)) {
  test(`model / refused tools / ${provider} / only that tool is omitted, until it changes`, async (t) => {
    const { ask, offered, warnings, requests } = await serve(t, protocol, refusal);
    assert.deepEqual([await ask(), await ask()], [VALUE, VALUE]);
    const others = NAMES.toSpliced(2, 1);
    assert.deepEqual(offered, [NAMES, others, others]);
    assert.deepEqual(
      warnings.map(({ tool }) => tool),
      ['mcp__a__odd'],
    );
    assert.deepEqual({ ...requests[1]?.body, tools: [] }, { ...requests[0]?.body, tools: [] });
    await ask(TOOLS.map((tool) => ({ ...tool, description: 'Changed.' })));
    assert.deepEqual(offered[3], NAMES);
  });
}

test('model / refused tools / an index counts the tools that were sent, down to none', async (t) => {
  const { ask, offered } = await serve(t, 'messages', ANTHROPIC, ['mcp__a__odd_one', 'mcp__a__fine']);
  await ask();
  assert.deepEqual(offered.at(-1), ['look', 'mcp__a__odd']);
  assert.deepEqual(await ask(TOOLS.slice(3)), VALUE);
  assert.deepEqual(offered.at(-1), []);
});

test('model / refused tools / an error that names none omits all MCP tools, for one call', async (t) => {
  const { ask, offered, warnings } = await serve(t, 'chat', () => ({ message: 'JSON schema conversion failed' }));
  await ask();
  assert.match(String(warnings[0]?.problem), /JSON schema conversion failed/);
  await ask(TOOLS.slice(0, 2));
  assert.deepEqual(offered, [NAMES, ['look'], NAMES.slice(0, 2)]);
});

test('model / refused tools / a built-in tool is never omitted, nor one that an error only mentions', async (t) => {
  const builtIn = await serve(t, 'messages', ANTHROPIC, ['look']);
  await assert.rejects(builtIn.ask(), { code: 'model-refused' });
  for (const message of [
    'The call of mcp__a__odd has no result.',
    `Unknown field in ${JSON.stringify({ messages: [{ role: 'user' }], tools: TOOLS })}`,
  ]) {
    const { ask, offered } = await serve(t, 'chat', () => ({ message }));
    await assert.rejects(ask(), { code: 'model-refused' });
    assert.deepEqual(offered, [NAMES]);
  }
});
