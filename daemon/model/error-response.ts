import { asList, isObject, parseJson } from '../../lib/json.ts';
import { isPaymentRequired } from './server-errors.ts';

/**
 * Longest `retry-after` that is awaited within one call. For a longer one, the caller does something else until then.
 */
const MAX_RETRY_AFTER_S = 20;

/**
 * Normalizes a response for the `openai` SDK, which reads errors only from the field `error`, as OpenAI sends them, and
 * retries every 429: also at a spend limit, and after half a second if `retry-after` exceeds a minute.
 */
export async function normalizeErrorResponse(response: Response): Promise<Response> {
  if (response.ok) return response;
  const text = await response.text();
  const error = extractError(parseJson(text));
  const headers = new Headers(response.headers);
  // The body is already decoded.
  for (const name of ['content-encoding', 'content-length']) headers.delete(name);
  const retryAfter = Number(headers.get('retry-after') ?? 0);
  if (retryAfter > MAX_RETRY_AFTER_S || isPaymentRequired(error)) headers.set('x-should-retry', 'false');
  const { status, statusText } = response;
  return new Response(error === undefined ? text : JSON.stringify({ error }), { status, statusText, headers });
}

/** Gemini puts its error into a list; Mistral and older vLLM send it bare. */
function extractError(json: unknown): unknown {
  const body = asList(json)[0] ?? json;
  return isObject(body) ? body.error || body : undefined;
}
