import type { ModelCall } from '#roles/ports/models/model-provider.ts';
import type { RequestTerms } from '../protocol.ts';

/**
 * The parts of a prompt to write to the provider's cache. At Anthropic, and at OpenAI from GPT-5.6 on, a write costs a
 * quarter more than plain input and a read a tenth or less, so only what is likely to be sent again is written.
 */
export interface CachePlan {
  /** The tools and the system prompt, which all tasks of a general have in common. */
  readonly instructions: boolean;
  /** Everything up to the end of the shared message. */
  readonly shared: boolean;
  /** The whole conversation so far. */
  readonly conversation: boolean;
}

export function planCache({ tools = [], toolChoice, isSingleUse }: ModelCall, { without }: RequestTerms): CachePlan {
  const instructions = !without.has('cache');
  const shared = instructions && isSingleUse !== true;
  // Another request follows only if the model can call tools.
  return { instructions, shared, conversation: shared && tools.length > 0 && toolChoice !== 'none' };
}

/**
 * Claude's cached conversation is valid for one `tool_choice` and one response format. So a turn that must answer is
 * sent like the turns before it: its prompt already forbids tools. Only a retry enforces that.
 */
export function withCachedToolChoice(call: ModelCall, { without }: RequestTerms): ModelCall {
  const isCached = !without.has('cache') && call.messages.some(({ role }) => role === 'assistant');
  return isCached && call.toolChoice === 'none' && !call.isRetry ? { ...call, toolChoice: undefined } : call;
}

/** Claude caches a prompt only up to a block with this mark, for five minutes. */
export const CACHE_MARK = { cache_control: { type: 'ephemeral' } } as const;

const GPT_WITH_PAID_WRITES = /\bgpt-(5\.[6-9]|[6-9])/i;

/**
 * Returns the parameter that stops OpenAI from writing the whole prompt to its cache. It also stops OpenAI from reading
 * such entries, so later turns of a conversation never have it.
 * https://developers.openai.com/api/docs/guides/prompt-caching
 */
export function buildCacheOptions({ model, messages }: ModelCall, { instructions, conversation }: CachePlan) {
  const isOnlyTurn = !conversation && !messages.some(({ role }) => role === 'assistant');
  const isExplicit = instructions && isOnlyTurn && GPT_WITH_PAID_WRITES.test(model);
  return isExplicit ? ({ prompt_cache_options: { mode: 'explicit' } } as const) : {};
}
