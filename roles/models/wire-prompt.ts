import { asObject } from '#lib/json.ts';
import { sumBy } from '#lib/sum.ts';
import type { WirePath, WireRequest } from '../ports/models/run-models.ts';

/** Size of a prompt sent by an agent. */
export interface PromptTokens {
  /** Never too low: tokenizers use at least one byte per token. */
  readonly upperBound: number;
  /** Roughly what a provider will count. */
  readonly likely: number;
}

/** Average for text and code. */
export const AVERAGE_BYTES_PER_TOKEN = 3;

/**
 * Maximum tokens of one picture of any size. Anthropic scales larger ones down to 4 784:
 * https://platform.claude.com/docs/en/build-with-claude/vision. OpenAI does so above 10 000 patches, for models that
 * scale at all: https://developers.openai.com/api/docs/guides/images-vision.
 */
const PICTURE_TOKENS: Readonly<Record<WirePath, number>> = {
  messages: 4_784,
  count: 4_784,
  chat: 10_000,
  responses: 10_000,
};
/** A screenshot of 1 280 × 960, in patches of 28 and of 32 pixels. */
const LIKELY_PICTURE_TOKENS = 1_600;

/** Counts pictures by their number, because one screenshot in base64 is as long as a whole conversation. */
export function estimatePromptTokens(
  { protocol, body, bytes }: Pick<WireRequest, 'protocol' | 'body' | 'bytes'>,
  context = Number.POSITIVE_INFINITY,
): PromptTokens {
  const pictures = findPictureLengths(body);
  const text = Math.max(0, bytes - sumBy(pictures, (length) => length));
  return {
    // The provider rejects a prompt that exceeds the context window.
    upperBound: Math.min(context, text + pictures.length * PICTURE_TOKENS[protocol]),
    likely: Math.min(context, Math.ceil(text / AVERAGE_BYTES_PER_TOKEN) + pictures.length * LIKELY_PICTURE_TOKENS),
  };
}

/**
 * Returns the number of characters that each picture takes in the body. Text that only looks like a picture counts as
 * text.
 */
function findPictureLengths(value: unknown): number[] {
  // Not recursive, because a body of nothing but brackets would overflow the stack.
  const found: number[] = [];
  const stack: unknown[] = [value];
  while (stack.length > 0) {
    const next = stack.pop();
    if (typeof next !== 'object' || next === null) continue;
    const data = extractPictureData(next);
    if (data === undefined) for (const child of Object.values(next)) stack.push(child);
    else found.push(data.length);
  }
  return found;
}

interface Part {
  readonly type?: unknown;
  readonly source?: { readonly data?: unknown } | null;
  readonly image_url?: unknown;
}

/** Empty if the provider fetches the picture itself. */
function extractPictureData(part: Part): string | undefined {
  switch (part.type) {
    case 'image':
      return stringOrEmpty(part.source?.data);
    case 'image_url':
      return stringOrEmpty(typeof part.image_url === 'string' ? part.image_url : asObject(part.image_url).url);
    case 'input_image':
      return stringOrEmpty(part.image_url);
    default:
      return undefined;
  }
}

function stringOrEmpty(value: unknown): string {
  return typeof value === 'string' ? value : '';
}
