import { Readable } from 'node:stream';
import type { ReadableStream } from 'node:stream/web';
import type { JsonObject } from '#lib/json.ts';
import { asObject } from '#lib/json.ts';
import { errorMessage, MeshError } from '#protocols/errors.ts';
import { idleTimeoutError } from '#roles/ports/models/model-provider.ts';
import {
  type ModelWire,
  type ProviderRequest,
  WIRE_PATHS,
  type WirePath,
  type WireReply,
} from '#roles/ports/models/run-models.ts';
import { isOfficialEndpoint } from '../../node/config/sections/model-defaults.ts';
import { buildProviderUrl, withDeployment } from './addresses.ts';
import { withProviderRetryAfter } from './errors/server-errors.ts';
import { buildProviderHeaders, type ProviderAccount } from './provider-headers.ts';
import { WatchedRequest } from './watched-request.ts';

export interface WireProvider extends ProviderAccount {
  readonly name: string;
}

/**
 * The provider refuses a smaller thinking budget:
 * https://platform.claude.com/docs/en/build-with-claude/extended-thinking
 */
const MIN_THINKING_TOKENS = 1_024;

/** Protocols that each provider's official endpoint supports. */
const SUPPORTED_PROTOCOLS: Readonly<Record<WireProvider['provider'], readonly WirePath[]>> = {
  openai: ['chat', 'responses'],
  anthropic: ['messages', 'count', 'chat'],
};
/**
 * Response headers that agents act on; no others are forwarded. https://code.claude.com/docs/en/llm-gateway-protocol
 */
const FORWARDED_HEADERS =
  /^(content-type|retry-after(-ms)?|x-should-retry|(x-)?request-id|x-ratelimit-.*|anthropic-.*)$/;
const MAX_PROBLEM_CHARS = 300;

/** Forwards requests to the providers with the node's key. Requests are not translated between protocols. */
export class ProviderWire implements ModelWire {
  readonly #providers: ReadonlyMap<string, WireProvider>;

  constructor(providers: readonly WireProvider[]) {
    this.#providers = new Map(providers.map((provider) => [provider.name, provider]));
  }

  speaks(name: string, protocol: WirePath): boolean {
    const provider = this.#providers.get(name);
    return (
      provider !== undefined &&
      (!isOfficialEndpoint(provider) || SUPPORTED_PROTOCOLS[provider.provider].includes(protocol))
    );
  }

  async send(name: string, request: ProviderRequest): Promise<WireReply> {
    const { protocol, answerTokens } = request;
    const provider = this.#providers.get(name);
    if (provider === undefined) throw new TypeError(`unknown provider ${name}`);
    const isOpenAi = provider.provider === 'openai' && isOfficialEndpoint(provider);
    const body =
      answerTokens === undefined ? request.body : capOutputTokens(protocol, request.body, answerTokens, isOpenAi);
    const model = String(body.model);
    const key = provider.apiKey?.state ?? {};
    const response = await post(provider, request, withDeployment(provider, body));
    if (response.ok) key.refusal = undefined;
    if (response.status === 401) key.refusal = 'HTTP 401';
    if (response.status === 404 || response.status === 405) {
      const detail = (await response.text()).replaceAll(/\s+/g, ' ').slice(0, MAX_PROBLEM_CHARS);
      const problem = `the provider ${name} returned HTTP ${response.status}: ${detail}`;
      throw new MeshError('model-unknown', { model, path: `/v1${WIRE_PATHS[protocol]}`, problem });
    }
    const headers = [...withProviderRetryAfter(response.headers)];
    return {
      status: response.status,
      headers: Object.fromEntries(headers.filter(([header]) => FORWARDED_HEADERS.test(header))),
      body: response.body === null ? Readable.from([]) : Readable.fromWeb(response.body as ReadableStream<Uint8Array>),
    };
  }
}

/** @throws MeshError `model-unavailable` */
async function post(provider: WireProvider, request: ProviderRequest, body: JsonObject): Promise<Response> {
  const { protocol, timeoutMs } = request;
  const model = String(body.model);
  const headers = {
    ...buildProviderHeaders(provider, isAnthropic(protocol), request.headers),
    'content-type': 'application/json',
  };
  // Redirects are refused, so that a key is sent only to the host that it belongs to.
  const init = { method: 'POST', headers, body: JSON.stringify(body), redirect: 'error' } as const;
  const watched = new WatchedRequest(request);
  const { stream_options: streamOptions, ...bodyWithoutOptions } = body;
  try {
    const response = await watched.fetch(buildProviderUrl(provider, WIRE_PATHS[protocol]), init);
    if (streamOptions === undefined || (response.status !== 400 && response.status !== 422)) return response;
    // The gateway asks for the usage, which not every server allows.
    const error = await response.text();
    if (!error.includes('stream_options')) return new Response(error, response);
  } catch (error) {
    if (watched.isSilent) throw idleTimeoutError({ model }, timeoutMs);
    // fetch names the actual reason only in the cause.
    const reason = error instanceof Error && error.cause !== undefined ? error.cause : error;
    throw new MeshError(
      'model-unavailable',
      { model, problem: `connection failed: ${errorMessage(reason)}` },
      { cause: error },
    );
  }
  return post(provider, request, bodyWithoutOptions);
}

function isAnthropic(protocol: WirePath): boolean {
  return protocol === 'messages' || protocol === 'count';
}

type RequestBody = Readonly<Record<string, unknown>>;

/**
 * Returns the request with a lower output token limit, in the field that its protocol uses. The provider reports a
 * truncated response.
 */
export function capOutputTokens(protocol: WirePath, body: RequestBody, tokens: number, isOpenAi: boolean): RequestBody {
  switch (protocol) {
    case 'messages':
      return { ...body, max_tokens: tokens, ...limitThinking(tokens, body.thinking) };
    case 'responses':
      return { ...body, max_output_tokens: tokens };
    case 'chat': {
      // Only one of the two names is allowed. OpenAI requires the new one; most other servers know only the old one.
      const usesNewField = 'max_completion_tokens' in body || (isOpenAi && !('max_tokens' in body));
      return { ...body, [usesNewField ? 'max_completion_tokens' : 'max_tokens']: tokens };
    }
    case 'count':
      return body;
  }
}

/** Thinking counts as output, so its budget must be smaller than the limit. */
function limitThinking(tokens: number, thinking: unknown): RequestBody {
  const config = asObject(thinking);
  if (typeof config.budget_tokens !== 'number' || config.budget_tokens < tokens) return {};
  return { thinking: { ...config, budget_tokens: Math.max(MIN_THINKING_TOKENS, Math.floor(tokens / 2)) } };
}
