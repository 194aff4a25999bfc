import type { ModelCall, TokenCounts } from '../../roles/ports/model-provider.ts';

/** As in most text and code. */
const BYTES_PER_TOKEN = 3;

/** Estimates the usage of a call that ended before the server reported it. */
export function estimateTokens({ messages, tools = [] }: ModelCall, outputBytes: number): TokenCounts {
  return {
    promptTokens: Math.ceil(Buffer.byteLength(JSON.stringify([messages, tools])) / BYTES_PER_TOKEN),
    completionTokens: Math.ceil(outputBytes / BYTES_PER_TOKEN),
    cachedTokens: 0,
  };
}
