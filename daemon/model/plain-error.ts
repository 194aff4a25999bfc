import { asList, isObject, parseJson } from './json.ts';
import { isPaymentRequired } from './server-errors.ts';

/**
 * Longest wait for a retry within one call. After a longer one is requested, the caller does something else until then.
 */
const MAX_WAIT_S = 20;

/**
 * Corrects a response for the package `openai`, which reads errors only from the field `error`, as OpenAI sends them,
 * and retries every 429: also at a spend limit, and after half a second if it was told to wait for more than a minute.
 */
export async function withPlainError(response: Response): Promise<Response> {
  if (response.ok) return response;
  const text = await response.text();
  const error = errorOf(parseJson(text));
  const headers = new Headers(response.headers);
  // The body is already decoded.
  for (const name of ['content-encoding', 'content-length']) headers.delete(name);
  const after = Number(headers.get('retry-after') ?? 0);
  if (after > MAX_WAIT_S || isPaymentRequired(error)) headers.set('x-should-retry', 'false');
  const { status, statusText } = response;
  return new Response(error === undefined ? text : JSON.stringify({ error }), { status, statusText, headers });
}

/** Gemini puts its error into a list; Mistral and older vLLM send it bare. */
function errorOf(json: unknown): unknown {
  const body = asList(json)[0] ?? json;
  return isObject(body) ? body.error || body : undefined;
}
