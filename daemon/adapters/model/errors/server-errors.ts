import { APIError } from 'openai';
import { asList, asObject, isObject, type JsonObject } from '#lib/json.ts';

export type ServerError = InstanceType<typeof APIError>;

/** Maps the code or type of an error in a 200 response to a status. Any other error counts as a server error. */
const STATUS_BY_CODE: readonly (readonly [RegExp, number])[] = [
  [/rate_limit|insufficient_quota|budget_exceeded/, 429],
  [/overloaded/, 529],
  [/authentication/, 401],
  [/permission|policy|residency|content_filter/, 403],
  [/invalid|unsupported|context_length|context_size/, 400],
];

/** Finish reasons with which OpenRouter and DeepSeek report a failure. */
const FAILED_FINISH_REASONS: ReadonlySet<unknown> = new Set(['error', 'insufficient_system_resource']);

/** Returns the error in a response with status 200, or in an event of its stream. */
export function extractServerError(json: unknown, headers: Headers): ServerError | undefined {
  const found = findError(asObject(asList(json)[0] ?? json));
  if (!found) return undefined;
  const error = isObject(found) ? found : { message: String(found) };
  return new APIError(inferStatus(error), error, undefined, headers);
}

function findError(body: JsonObject): unknown {
  const response = isObject(body.response) ? body.response : body;
  if (response.error) return response.error;
  if (body.type === 'error' || body.object === 'error') return body;
  if (response.status === 'failed' || response.status === 'cancelled')
    return `the response status is ${response.status}`;
  const { error, finish_reason: reason } = asObject(asList(body.choices)[0]);
  return error || (FAILED_FINISH_REASONS.has(reason) && `the answer ended with the finish reason ${reason}`);
}

function inferStatus({ code, type }: JsonObject): number {
  const status = Number(code);
  if (status >= 400 && status < 600) return status;
  return STATUS_BY_CODE.find(([pattern]) => pattern.test(`${code} ${type}`))?.[1] ?? 500;
}

/**
 * Errors with status 429 that only a payment resolves: https://developers.openai.com/api/docs/guides/error-codes,
 * https://platform.claude.com/docs/en/api/errors. LiteLLM has budgets of its own, and moves the provider's code.
 */
export function isPaymentRequired(error: unknown): boolean {
  const { code, type, details, provider_specific_fields: upstream } = asObject(error);
  return /insufficient_quota|credit_balance|billing|spend_limit|budget_exceeded/.test(
    `${code} ${type} ${asObject(details).error_code} ${asObject(upstream).code}`,
  );
}

/** How OpenAI and Groq report a rate limit on tokens. Groq also limits input and output separately. */
const TOKEN_RATE = /\(([IO]?)TPM\): Limit (\d+), (?:Used \d+, )?Requested ~?(\d+)/;

/** Returns the limit of tokens per minute if the request alone exceeds it, so that waiting cannot help. */
export function findExceededTokenRate(text: string): { tokens: number; isOutput: boolean } | undefined {
  const [, kind, limit, requested] = TOKEN_RATE.exec(text) ?? [];
  const tokens = Number(limit);
  return tokens > 0 && Number(requested) > tokens ? { tokens, isOutput: kind === 'O' } : undefined;
}

/** Returns the headers with the provider's `retry-after`, which LiteLLM passes on under a prefix. */
export function withProviderRetryAfter(original: Headers): Headers {
  const headers = new Headers(original);
  for (const name of ['retry-after', 'retry-after-ms']) {
    const value = original.get(`llm_provider-${name}`);
    if (value !== null && !original.has('retry-after') && !original.has(name)) headers.set(name, value);
  }
  return headers;
}

/** Enough for any explanation. Some servers append the whole request. */
const MAX_ERROR_CHARS = 4_096;

/** Returns the server's error text, including that of the provider behind OpenRouter. */
export function getErrorText(error: ServerError): string {
  return `${error.message} ${getUpstreamError(error)}`.slice(0, MAX_ERROR_CHARS);
}

/** Returns the response of the provider behind OpenRouter, whose own message is "Provider returned error". */
export function getUpstreamError({ error }: ServerError): string {
  const raw = asObject(asObject(error).metadata).raw ?? '';
  return typeof raw === 'string' ? raw : JSON.stringify(raw);
}

/** Returns the error in a failed response. Gemini puts it into a list; Mistral and older vLLM send it bare. */
export function unwrapError(json: unknown): unknown {
  const body = asList(json)[0] ?? json;
  return isObject(body) ? body.error || body : undefined;
}
