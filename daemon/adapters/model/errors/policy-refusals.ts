import { asList, asObject, type JsonObject, parseJson } from '#lib/json.ts';
import { truncate } from '#lib/truncate.ts';
import { getErrorText, getUpstreamError, type ServerError, unwrapError } from './server-errors.ts';

/** A safety classifier, a content filter or the model itself declined the content of a request. */
export interface PolicyRefusal {
  /** Policy areas, such as `cyber`. Empty if the server names none. */
  readonly categories: readonly string[];
  readonly explanation?: string;
}

const MAX_CATEGORY_CHARS = 80;
const MAX_EXPLANATION_CHARS = 300;

export function describeRefusal({ categories, explanation }: PolicyRefusal): string {
  const named = categories.length === 0 ? '' : ` (category: ${truncate(categories.join(', '), MAX_CATEGORY_CHARS)})`;
  const sentence = explanation?.replaceAll(/\s+/g, ' ').trim().replace(/\.$/, '');
  const detail = sentence ? `: ${truncate(sentence, MAX_EXPLANATION_CHARS)}` : '';
  return `a safety filter refused the content${named}${detail}`;
}

/** https://platform.claude.com/docs/en/build-with-claude/refusals-and-fallback */
export function findMessagesRefusal({ stop_reason: reason, stop_details: details }: JsonObject) {
  return reason === 'refusal' ? readStopDetails(details) : undefined;
}

/** Gemini appends its category: `content_filter: PROHIBITED_CONTENT`. */
const FILTERED = /^(?:content_filter|refusal)(?:: *(.+))?$/;

/** OpenRouter has the provider's own reason in `native_finish_reason`. Few gateways pass Anthropic's details on. */
export function findChatRefusal(choice: JsonObject): PolicyRefusal | undefined {
  const message = asObject(choice.message);
  const extras = asObject(message.provider_specific_fields);
  const [text] = listTexts(message.refusal, extras.refusal);
  const reasons = listTexts(choice.finish_reason, choice.native_finish_reason);
  const filtered = reasons.map((reason) => FILTERED.exec(reason)).find((match) => match !== null);
  if (filtered === undefined && text === undefined) return undefined;
  const { categories, explanation = text } = readStopDetails(
    choice.stop_details ?? message.stop_details ?? extras.stop_details,
  );
  return {
    categories: [...categories, ...listTexts(filtered?.[1]), ...listFiltered(choice.content_filter_results)],
    explanation,
  };
}

export function findResponsesRefusal({ output, incomplete_details: incomplete }: JsonObject) {
  const parts = asList(output).flatMap((item) => asList(asObject(item).content));
  const [explanation] = listTexts(...parts.map((part) => asObject(part).refusal));
  const isFiltered = asObject(incomplete).reason === 'content_filter';
  return isFiltered || explanation !== undefined ? { categories: [], explanation } : undefined;
}

/** The codes of Azure and OpenAI, and the exception that LiteLLM names in its message. */
const POLICY_ERROR = /\bcontent_filter\b|content_?policy_?violation|\b(cyber|bio)_policy\b/i;
/** OpenAI's code for a flagged prompt. OpenRouter also uses it for a malformed request, so the message decides. */
const FLAGGED_PROMPT = { code: 'invalid_prompt', message: /flagged|usage polic|safety/i } as const;

/** Returns the refusal that a server reports as an error. Its message is the explanation. */
export function findErrorRefusal(serverError: ServerError): PolicyRefusal | undefined {
  const { type, message, error } = serverError;
  const code = `${serverError.code} ${asObject(unwrapError(parseJson(getUpstreamError(serverError)))).code}`;
  const { innererror, metadata } = asObject(error);
  // OpenRouter's moderation
  const reasons = listTexts(...asList(asObject(metadata).reasons));
  // The rest of a message may quote the request.
  const match = POLICY_ERROR.exec(`${code} ${type} ${/\blitellm\.ContentPolicy\w+/.exec(message)?.[0]}`);
  const isFlagged = code.includes(FLAGGED_PROMPT.code) && FLAGGED_PROMPT.message.test(getErrorText(serverError));
  if (match === null && !isFlagged && reasons.length === 0) return undefined;
  const filtered = listFiltered(asObject(innererror).content_filter_result);
  return { categories: [...listTexts(match?.[1]), ...reasons, ...filtered] };
}

function readStopDetails(details: unknown): PolicyRefusal {
  const { category, explanation } = asObject(details);
  return { categories: listTexts(category), explanation: listTexts(explanation)[0] };
}

/** Azure lists every category with its verdict. */
function listFiltered(results: unknown): string[] {
  return Object.entries(asObject(results)).flatMap(([name, result]) => (asObject(result).filtered ? [name] : []));
}

function listTexts(...values: readonly unknown[]): string[] {
  return values.filter((value): value is string => typeof value === 'string' && value !== '');
}
