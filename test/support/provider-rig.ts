import assert from 'node:assert/strict';
import { createServer, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import type { TestContext } from 'node:test';
import * as z from 'zod';
import type { ModelClientOptions } from '../../daemon/adapters/model/model-client.ts';
import { OpenAiProvider } from '../../daemon/adapters/model/openai.ts';
import type { ProtocolName } from '../../daemon/adapters/model/protocol.ts';
import { Secret } from '../../daemon/node/config/secret.ts';
import { MeshError } from '../../protocols/errors.ts';
import type { Completion, ModelCall } from '../../roles/ports/models/model-provider.ts';
import { manualRuntime } from '../fakes/manual-runtime.ts';
import type { Json } from './model-servers/model-server.ts';
import { streamOf } from './model-servers/streams.ts';

export const PROTOCOL_NAMES: readonly ProtocolName[] = ['chat', 'responses', 'messages'];
export const FORM = { name: 'answer', schema: z.object({ summary: z.string() }) };
export const TOOL = { name: 'look', description: 'Looks.', parameters: { type: 'object', properties: {} } };
export const CALL: ModelCall = {
  model: 'm',
  messages: [{ role: 'user', text: 'Review.' }],
  maxTokens: 1_000,
  form: FORM,
  signal: new AbortController().signal,
};

export const VALUE = { summary: 'Die Schleife überspringt 🦀.\u2028' };
const text = JSON.stringify(VALUE);
export const TOKENS = { promptTokens: 90, completionTokens: 12, cachedTokens: 0 };

/** The same answer in each protocol. */
export const ANSWERS: Readonly<Record<ProtocolName, Json>> = {
  chat: {
    choices: [{ finish_reason: 'stop', message: { role: 'assistant', content: text } }],
    usage: { prompt_tokens: 90, completion_tokens: 12 },
  },
  responses: {
    status: 'completed',
    output: [{ type: 'message', content: [{ type: 'output_text', text }] }],
    usage: { input_tokens: 90, output_tokens: 12 },
  },
  messages: {
    stop_reason: 'end_turn',
    content: [{ type: 'text', text }],
    usage: { input_tokens: 90, output_tokens: 12 },
  },
};

export function eventsOf(protocol: ProtocolName, answer = ANSWERS[protocol]): readonly string[] {
  return streamOf(answer, { stream_options: { include_usage: true } }).events;
}

export function beginStream(response: ServerResponse): ServerResponse {
  response.writeHead(200, { 'content-type': 'text/event-stream' }).flushHeaders();
  return response;
}

export function sendJson(response: ServerResponse, body: unknown, status = 200): void {
  response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body));
}

export interface Received {
  readonly path: string;
  readonly body: Json;
}

/** Starts a server that leaves every byte of the response to `respond`. It lists no models. */
export async function startServer(t: TestContext, respond: (response: ServerResponse, request: Received) => unknown) {
  const requests: Received[] = [];
  const server = createServer(async (request, response) => {
    if (request.method === 'GET') return sendJson(response, { data: [] });
    const received = { path: request.url ?? '', body: (await json(request)) as Json };
    requests.push(received);
    respond(response, received);
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  t.after(() => {
    server.closeAllConnections();
    server.close();
  });
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}/v1`, requests };
}

export function providerAt(
  baseUrl: string,
  options: Partial<ModelClientOptions> = {},
  runtime = manualRuntime(),
): OpenAiProvider {
  const apiKey = new Secret('key', 'test');
  const all = { name: 'test', provider: 'openai', baseUrl, apiKey, timeout: 60_000, ...options } as const;
  return new OpenAiProvider(all, { runtime });
}

export function answerOf({ reading }: Completion<unknown>): unknown {
  return reading.ok ? reading.value : assert.fail(reading.problem);
}

export async function failureOf(call: Promise<unknown>): Promise<MeshError> {
  const error = await call.then(
    (completion) => assert.fail(`it answered ${JSON.stringify(completion)}`),
    (caught: unknown) => caught,
  );
  assert.ok(error instanceof MeshError, String(error));
  return error;
}
