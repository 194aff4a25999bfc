import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text as readText } from 'node:stream/consumers';
import { setTimeout as delay } from 'node:timers/promises';
import { CATALOG } from '../../roles/models/catalog.ts';
import { lookUpModel } from '../../roles/models/known-model.ts';
import { type ModelRequest, parseModelRequest } from './model-request.ts';
import { countTokens, type InputTokens, PromptCache } from './prompt-cache.ts';

export interface ScriptedModel {
  /** Includes `/v1`. */
  readonly url: string;
  clearCache(): void;
  stop(): void;
}

export interface ScriptedModelOptions {
  readonly answer: (request: ModelRequest) => string;
  /** Default: that of the model in the catalog. */
  readonly contextTokens?: number;
}

/** A whole answer, and the events that stream it. */
interface Reply {
  readonly whole: object;
  readonly first: object;
  readonly last: readonly object[];
}

/** Time to read a prompt. Requests that arrive meanwhile do not find it in the cache. */
const READING_MS = 1_000;
const WRITING_MS = 200;

/**
 * Starts a model that calls no tool, so it sees only what it is shown unasked. Like OpenAI's models, it caches prompts,
 * and refuses a request whose prompt and answer limit exceed its context.
 */
export async function startScriptedModel({ answer, contextTokens }: ScriptedModelOptions): Promise<ScriptedModel> {
  const cache = new PromptCache();
  const server = createServer((incoming, response) => void serve(incoming, response).catch(() => response.destroy()));

  async function serve(incoming: IncomingMessage, response: ServerResponse): Promise<void> {
    const request = parseModelRequest(incoming.url ?? '', await readText(incoming));
    if (request === undefined) {
      const isList = incoming.url?.endsWith('/models');
      return isList ? sendJson(response, 200, { data: [] }) : sendJson(response, 404, { error: { message: 'None.' } });
    }
    const { commit, ...tokens } = cache.lookUp(request);
    const limit = contextTokens ?? lookUpModel(request.model, CATALOG).context ?? Number.POSITIVE_INFINITY;
    const requested = tokens.promptTokens + request.maxOutputTokens;
    if (requested > limit) {
      const message = `This model's maximum context length is ${limit} tokens. However, you requested ${requested} tokens.`;
      const error = { message, type: 'invalid_request_error', code: 'context_length_exceeded' };
      return sendJson(response, 400, { error });
    }
    const isChat = request.protocol === 'chat';
    const { whole, first, last } = (isChat ? buildChatReply : buildResponsesReply)(request, answer(request), tokens);
    const stream = (event: object) => request.isStreamed && response.write(`data: ${JSON.stringify(event)}\n\n`);
    if (request.isStreamed) response.writeHead(200, { 'content-type': 'text/event-stream' });
    // This event only confirms the request.
    if (!isChat) stream({ type: 'response.created', response: { status: 'in_progress', output: [] } });
    await delay(READING_MS);
    commit();
    stream(first);
    await delay(WRITING_MS);
    if (!request.isStreamed) return sendJson(response, 200, whole);
    for (const event of last) stream(event);
    response.end(isChat ? 'data: [DONE]\n\n' : '');
  }

  await once(server.listen(0, '127.0.0.1'), 'listening');
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}/v1`,
    clearCache: () => cache.clear(),
    stop: () => {
      server.close();
      server.closeAllConnections();
    },
  };
}

function buildResponsesReply({ model }: ModelRequest, text: string, tokens: InputTokens): Reply {
  const item = { type: 'message', id: 'msg_1', role: 'assistant', content: [{ type: 'output_text', text }] };
  const usage = {
    input_tokens: tokens.promptTokens,
    input_tokens_details: describeCaching(tokens),
    output_tokens: countTokens(Buffer.byteLength(text)),
  };
  const whole = { id: 'resp_1', object: 'response', model, status: 'completed', output: [item], usage };
  return {
    whole,
    first: { type: 'response.output_item.added', output_index: 0, item: { ...item, content: [] } },
    last: [
      { type: 'response.output_text.delta', output_index: 0, delta: text },
      { type: 'response.output_item.done', output_index: 0, item },
      { type: 'response.completed', response: whole },
    ],
  };
}

function buildChatReply({ model }: ModelRequest, content: string, tokens: InputTokens): Reply {
  const message = { role: 'assistant', content };
  const usage = {
    prompt_tokens: tokens.promptTokens,
    prompt_tokens_details: describeCaching(tokens),
    completion_tokens: countTokens(Buffer.byteLength(content)),
  };
  const chunk = { id: 'chatcmpl-1', object: 'chat.completion.chunk', created: 0, model };
  return {
    whole: { ...chunk, object: 'chat.completion', choices: [{ index: 0, message, finish_reason: 'stop' }], usage },
    first: { ...chunk, choices: [{ index: 0, delta: message }] },
    last: [{ ...chunk, choices: [{ index: 0, delta: {}, finish_reason: 'stop' }], usage }],
  };
}

function describeCaching({ cachedTokens, cacheWriteTokens }: InputTokens): object {
  return { cached_tokens: cachedTokens, cache_write_tokens: cacheWriteTokens };
}

function sendJson(response: ServerResponse, status: number, body: object): void {
  response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body));
}
