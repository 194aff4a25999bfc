import { APIConnectionError, APIConnectionTimeoutError, APIError } from 'openai';
import { asObject, parseJson } from '#lib/json.ts';
import { sumBy } from '#lib/sum.ts';
import { truncate } from '#lib/truncate.ts';
import { errorMessage, MeshError } from '#protocols/errors.ts';
import { DAY_MS, HOUR_MS } from '#protocols/time.ts';
import {
  contextOverflowError,
  keyRefusedError,
  policyRefusalError,
  type TokenCounts,
} from '#roles/ports/models/model-provider.ts';
import { describeRefusal, findErrorRefusal } from './policy-refusals.ts';
import {
  findExceededTokenRate,
  getErrorText,
  getUpstreamError,
  isPaymentRequired,
  type ServerError,
  unwrapError,
} from './server-errors.ts';
import { detectContextOverflow } from './server-quirks.ts';
import { isWorkspaceProblem, WORKSPACE_FIX } from './workspace.ts';

export interface FailedCall {
  readonly model: string;
  /** The API key, which is removed from the message. */
  readonly key: string | undefined;
  /** Wall time, milliseconds. */
  readonly now: number;
  readonly tokens?: TokenCounts;
}

const UNITS_MS: Readonly<Record<string, number>> = { ms: 1, s: 1_000, m: 60_000, h: HOUR_MS, d: DAY_MS };
/**
 * For example `x-ratelimit-reset-tokens` of OpenAI or `anthropic-ratelimit-input-tokens-reset` of Anthropic. The header
 * for the remaining amount has `remaining` instead of `reset`.
 */
const RESET_HEADER = /^(x|anthropic)-ratelimit-.*\breset\b/;

/**
 * Converts the error of a failed call: `model-unavailable`, with the time that the provider named, if waiting may help;
 * otherwise `model-refused`.
 */
export function toModelError(error: unknown, { model, key, now, tokens }: FailedCall): MeshError {
  const problem = formatProblem(error, key);
  const overflow = error instanceof APIError ? detectContextOverflow(error) : undefined;
  if (overflow !== undefined) return contextOverflowError({ model, problem, ...overflow }, error);
  const refusal = error instanceof APIError ? findErrorRefusal(error) : undefined;
  if (refusal !== undefined)
    return policyRefusalError({ model, problem: describeRefusal({ ...refusal, explanation: problem }), tokens }, error);
  if (key !== undefined && error instanceof APIError && error.status === 401) {
    return keyRefusedError({ model, problem }, error);
  }
  if (error instanceof APIError && isWorkspaceProblem(error.status, getErrorText(error))) {
    const facts = { model, problem, reason: 'workspace' };
    return new MeshError('model-refused', facts, { cause: error, fix: WORKSPACE_FIX });
  }
  if (isRefusal(error)) {
    const facts = { model, problem, ...tokens, ...(concernsAccount(error) && { reason: 'account' }) };
    return new MeshError('model-refused', facts, { cause: error });
  }
  const retryAt = error instanceof APIError ? parseRetryAt(error.headers, now) : undefined;
  return new MeshError('model-unavailable', { model, problem, ...tokens }, { cause: error, retryAt });
}

const TRANSIENT_STATUSES: ReadonlySet<number> = new Set([408, 409, 425, 429]);

function isRefusal(error: unknown): boolean {
  if (!(error instanceof APIError) || error.status === undefined) return false;
  if (isPaymentRequired(error.error) || findExceededTokenRate(getErrorText(error)) !== undefined) return true;
  // OpenRouter reserves credit for the requests in progress, and says when to expect it back.
  if (error.status === 402 && error.headers?.has('retry-after')) return false;
  return error.status >= 400 && error.status < 500 && !TRANSIENT_STATUSES.has(error.status);
}

/** The key, its credit or the model's name is at fault, so every request would be rejected. */
function concernsAccount(error: unknown): boolean {
  return error instanceof APIError && ([401, 402, 403, 404].includes(error.status) || isPaymentRequired(error.error));
}

const MAX_PROBLEM_CHARS = 300;

function formatProblem(error: unknown, key: string | undefined): string {
  const description = describeError(error).replaceAll(/\s+/g, ' ').trim();
  const redacted = key === undefined || key === '' ? description : description.replaceAll(key, '***');
  return truncate(redacted, MAX_PROBLEM_CHARS);
}

function describeError(error: unknown): string {
  if (error instanceof APIConnectionTimeoutError) return 'connection timed out';
  if (error instanceof APIConnectionError) return `connection failed: ${findRootMessage(error)}`;
  if (error instanceof APIError && error.status !== undefined) return describeServerError(error);
  return `the response was interrupted: ${findRootMessage(error)}`;
}

function describeServerError(error: ServerError): string {
  const upstream = getUpstreamError(error);
  const { message } = asObject(unwrapError(parseJson(upstream)));
  const reason = typeof message === 'string' ? message : upstream;
  return `HTTP ${error.message}${reason === '' ? '' : `: ${reason}`}`;
}

/**
 * Returns the innermost message, because fetch names the actual reason (ECONNREFUSED, a closed socket) only in a nested
 * cause.
 */
function findRootMessage(error: unknown): string {
  if (error instanceof Error && error.cause instanceof Error) return findRootMessage(error.cause);
  return errorMessage(error);
}

/**
 * Returns the wall time from which a provider accepts requests again. Without a `retry-after`, this is the latest reset
 * of the limits that are used up.
 * https://developers.openai.com/api/docs/guides/rate-limits, https://platform.claude.com/docs/en/api/rate-limits
 */
function parseRetryAt(headers: Headers | undefined, now: number): number | undefined {
  if (headers === undefined) return undefined;
  const ms = Number(headers.get('retry-after-ms') ?? Number.NaN);
  if (ms >= 0) return now + ms;
  const retryAfter = headers.get('retry-after');
  const retryAt =
    retryAfter === null ? undefined : parseTime(/^[\d.]+$/.test(retryAfter) ? `${retryAfter}s` : retryAfter, now);
  if (retryAt !== undefined) return retryAt;
  const times = [...headers].flatMap(([name, value]) => {
    const isExhausted =
      RESET_HEADER.test(name) && Number(headers.get(name.replace('reset', 'remaining')) ?? Number.NaN) === 0;
    return isExhausted ? (parseTime(value, now) ?? []) : [];
  });
  return times.length === 0 ? undefined : Math.max(...times);
}

/** Parses a duration such as `6m0s`, `1.5s` or `20ms`, or a date. */
function parseTime(text: string, now: number): number | undefined {
  const parts = [...text.matchAll(/([\d.]+)(ms|[smhd])/g)];
  if (parts.length > 0 && parts.map(([part]) => part).join('') === text) {
    return now + sumBy(parts, ([, count, unit = '']) => Number(count) * (UNITS_MS[unit] ?? 0));
  }
  const at = Date.parse(text);
  return Number.isNaN(at) ? undefined : at;
}
