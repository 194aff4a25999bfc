import { APIError, OpenAI } from 'openai';
import { parseJson } from '#lib/json.ts';
import { MeshError } from '#protocols/errors.ts';
import type { Message } from '#roles/ports/models/model.ts';
import type { TokenCounts } from '#roles/ports/models/model-provider.ts';
import {
  type Completion,
  contextOverflowError,
  idleTimeoutError,
  type ModelCall,
  policyRefusalError,
} from '#roles/ports/models/model-provider.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import type { Config } from '../../node/config/config.ts';
import { isOfficialEndpoint } from '../../node/config/sections/model-defaults.ts';
import { buildProviderUrl } from './addresses.ts';
import { toModelError } from './errors/model-error.ts';
import { describeRefusal } from './errors/policy-refusals.ts';
import {
  findExceededTokenRate,
  isPaymentRequired,
  unwrapError,
  withProviderRetryAfter,
} from './errors/server-errors.ts';
import { isBrokenCall } from './errors/server-quirks.ts';
import { MAX_LISTED_MODELS, ModelListSchema } from './model-list.ts';
import type { ProtocolName, ServerCompletion } from './protocol.ts';
import { PROTOCOLS, resolveProtocol } from './protocols.ts';
import { buildProviderHeaders, type ProviderAccount } from './provider-headers.ts';
import { type RequestPlan, RequestPlans } from './request-plans.ts';
import { ResponseReader } from './response-reader.ts';
import { MAX_TIMER_MS, ResponseTooLargeError, WatchedRequest } from './watched-request.ts';

export interface ModelClientOptions extends ProviderAccount, Pick<Config['model'], 'timeout' | 'protocol'> {
  /** Name of the provider, for messages. */
  readonly name: string;
  /**
   * Retries after 408, 409, 429, 5xx and broken connections, but never after the response has started. Default 1,
   * because generals can wait or fall back on rules.
   */
  readonly maxRetries?: number;
}

type ClientRuntime = Pick<Runtime, 'log' | 'wall' | 'monotonic'>;

/** Ollama keeps half of its context window, which has at least 2 048 tokens. Lower counts are placeholders. */
const MIN_REPORTED_TOKENS = 1_024;
/** Tokenizers split a text into such pieces before they encode it, and no token spans two of them. */
const PRETOKEN = /[^\n\p{L}\p{N}]?[\p{L}\p{M}]+|\p{N}+|[^\s\p{L}\p{N}]+/gu;
/** Margin for tokenizers that split less. */
const MIN_TOKENS_PER_PIECE = 0.75;
/** Some gateways only estimate, at four characters per token. */
const MAX_CHARS_PER_TOKEN = 6;

/**
 * Longest `retry-after` that is awaited within one call. For a longer one, the caller does something else until then.
 */
const MAX_RETRY_AFTER_S = 20;

const LIST_TIMEOUT_MS = 60_000;

/** Calls models in their provider's protocol, omitting parameters that a server does not support. */
export class ModelClient {
  readonly #options: ModelClientOptions;
  readonly #runtime: ClientRuntime;
  readonly #plans: RequestPlans;
  /** Output token limit of each model, if the provider publishes it. */
  #maxTokens: ReadonlyMap<string, number | undefined> = new Map();

  constructor(options: ModelClientOptions, { runtime }: { readonly runtime: ClientRuntime }) {
    this.#options = options;
    this.#runtime = runtime;
    this.#plans = new RequestPlans(options, runtime);
  }

  /** @throws MeshError as `ModelProvider.complete` */
  async complete<T>(original: ModelCall<T>): Promise<Completion<T>> {
    const { model, messages, maxTokens } = original;
    const call = { ...original, maxTokens: Math.min(maxTokens, this.#maxTokens.get(model) ?? maxTokens) };
    const { refusal, ...completion } = await this.#send(call, this.#plans.first(call));
    const { tokens } = completion;
    if (refusal !== undefined) throw policyRefusalError({ model, problem: describeRefusal(refusal), tokens });
    if (tokens === undefined || isOfficialEndpoint(this.#options) || !isPromptTruncated(messages, tokens))
      return completion;
    const problem = `the server truncated the prompt and read only ${tokens.promptTokens} tokens`;
    throw contextOverflowError({ model, problem, tokens });
  }

  /** Returns the shutdown dates of models, which OpenAI and Anthropic publish. @throws if the list cannot be read */
  async shutdownDates(): Promise<ReadonlyMap<string, string>> {
    const protocol = resolveProtocol(this.#options);
    if (protocol === 'chat') return new Map();
    const request = new WatchedRequest({ timeoutMs: LIST_TIMEOUT_MS, signal: AbortSignal.timeout(LIST_TIMEOUT_MS) });
    const query = protocol === 'messages' ? { limit: MAX_LISTED_MODELS } : {};
    const options = { query, headers: this.#buildHeaders(protocol), signal: request.signal };
    const { data } = ModelListSchema.parse(await this.#createClient(request).get('/models', options));
    this.#maxTokens = new Map(data.map(({ id, max_tokens: limit }) => [id, limit]));
    return new Map(data.flatMap(({ id, retires_at, shutdown_date: day = retires_at }) => (day ? [[id, day]] : [])));
  }

  async #send<T>(call: ModelCall<T>, plan: RequestPlan): Promise<ServerCompletion<T>> {
    const { model, signal, timeoutMs = this.#options.timeout } = call;
    const protocol = PROTOCOLS[plan.protocol];
    const request = new WatchedRequest({ timeoutMs, signal });
    const reader = new ResponseReader(protocol, call);
    try {
      const options = { body: plan.body, headers: this.#buildHeaders(plan.protocol), signal: request.signal };
      const { href } = buildProviderUrl(this.#options, protocol.path);
      const completion = await reader.read(await this.#createClient(request).post(href, options).asResponse());
      this.#plans.remember(plan);
      return completion.refusal ? { ...completion, tokens: completion.tokens ?? reader.spent } : completion;
    } catch (error) {
      const isServerError = error instanceof APIError && error.status !== undefined;
      const tokens = (isServerError ? reader.hasOutput : request.isAccepted) ? reader.spent : undefined;
      if (signal.aborted) {
        throw new MeshError(
          'model-unavailable',
          { model, problem: 'the request was cancelled', ...tokens },
          { cause: error, fix: 'No action is needed: the task was stopped or reassigned.' },
        );
      }
      if (request.isSilent) throw idleTimeoutError({ model, tokens }, timeoutMs);
      if (error instanceof ResponseTooLargeError)
        return { reading: { ok: false, problem: error.message }, tokens: reader.spent };
      if (isServerError && isBrokenCall(error)) return { reading: BROKEN_CALL, tokens: reader.spent };
      const next = isServerError && !reader.hasOutput ? this.#plans.next(call, plan, error) : undefined;
      const { name: provider, apiKey } = this.#options;
      const failure = toModelError(error, { model, key: apiKey?.reveal(), now: this.#runtime.wall(), tokens });
      if (next === undefined) throw failure;
      const { log } = this.#runtime;
      for (const { part, tool } of next.refused.slice(plan.refused.length)) {
        const fields = { provider, model, parameter: part };
        const reason = { ...fields, tool: tool?.name, problem: failure.facts.problem };
        if (part === 'tool') log.warn(reason, 'model provider rejected an MCP tool; continuing without it');
        else if (part === 'mcp tools') log.warn(reason, 'model provider rejected a tool; continuing without MCP tools');
        else log.warn(fields, 'model provider rejected a request parameter; retrying without it');
      }
      return this.#send(call, next);
    }
  }

  /** The SDK takes its `fetch` only from the constructor. */
  #createClient(request: WatchedRequest): OpenAI {
    const { apiKey, maxRetries = 1 } = this.#options;
    return new OpenAI({
      // A local server needs no key, but the SDK requires one.
      apiKey: apiKey?.reveal() ?? 'none',
      baseURL: buildProviderUrl(this.#options, '').href,
      organization: null,
      project: null,
      maxRetries,
      // After its own timeout the SDK would retry the request.
      timeout: MAX_TIMER_MS,
      fetch: async (url, init) => normalizeErrorResponse(await request.fetch(url, init)),
      // Otherwise the SDK writes to the console instead of our log.
      logLevel: 'off',
    });
  }

  #buildHeaders(protocol: ProtocolName): Record<string, string | null> {
    // The SDK sends the key as a bearer token, unless that header is null.
    if (protocol !== 'messages') return buildProviderHeaders({ ...this.#options, apiKey: undefined }, false);
    return { authorization: null, ...buildProviderHeaders(this.#options, true) };
  }
}

const BROKEN_CALL = { ok: false, problem: 'the server could not parse a tool call from the model' } as const;

/**
 * Normalizes a response for the `openai` SDK, which reads errors only from the field `error`, as OpenAI sends them, and
 * retries every 429: also if waiting cannot help, and after half a second if `retry-after` exceeds a minute.
 */
async function normalizeErrorResponse(response: Response): Promise<Response> {
  if (response.ok) return response;
  const text = await response.text();
  const error = unwrapError(parseJson(text));
  const headers = withProviderRetryAfter(response.headers);
  // The body is already decoded.
  for (const name of ['content-encoding', 'content-length']) headers.delete(name);
  const retryAfter = Number(headers.get('retry-after') ?? 0);
  const isPermanent = isPaymentRequired(error) || findExceededTokenRate(text) !== undefined;
  if (retryAfter > MAX_RETRY_AFTER_S || isPermanent) headers.set('x-should-retry', 'false');
  const { status, statusText } = response;
  return new Response(error === undefined ? text : JSON.stringify({ error }), { status, statusText, headers });
}

/**
 * True if the server counted so few tokens that it cannot have read the whole prompt. Ollama silently truncates a
 * prompt that exceeds its context: https://github.com/ollama/ollama/issues/3839
 */
export function isPromptTruncated(messages: readonly Message[], tokens: TokenCounts): boolean {
  if (tokens.promptTokens < MIN_REPORTED_TOKENS) return false;
  // Some gateways leave cached tokens out of the total.
  const counted = tokens.promptTokens + tokens.cachedTokens + (tokens.cacheWriteTokens ?? 0);
  // Chat templates may omit earlier assistant messages.
  const prompt = messages.flatMap(({ role, text }) => (role === 'assistant' ? [] : [text])).join('\n');
  if (counted >= prompt.length / MAX_CHARS_PER_TOKEN) return false;
  return counted < (prompt.match(PRETOKEN)?.length ?? 0) * MIN_TOKENS_PER_PIECE;
}
