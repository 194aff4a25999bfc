import type { Message } from '#roles/ports/models/model.ts';
import type { ModelCall } from '#roles/ports/models/model-provider.ts';
import type { RequestTerms } from '../protocol.ts';

/**
 * The parts of a prompt to write to the provider's cache. At Anthropic, and at OpenAI from GPT-5.6 on, a write costs a
 * quarter more than plain input and a read a tenth or less, so only what is likely to be sent again is written.
 */
export interface CachePlan {
  /** The tools, the system prompt and the stable messages, which many tasks of a general have in common. */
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
 * Returns the messages that end a prefix that is to be cached for other conversations. The end of a cached conversation
 * is not among them: a provider writes only four prefixes, so a second mark there would displace the first prefix.
 */
export function listBreakpoints(messages: readonly Message[], plan: CachePlan): readonly Message[] {
  return messages.slice(0, plan.conversation ? -1 : undefined).filter((message) => {
    if (message.role !== 'system' && message.role !== 'user') return false;
    return message.isStable ? plan.instructions : plan.shared && 'isShared' in message && message.isShared;
  });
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
export const MAX_CACHE_MARKS = 4;

/** Returns the messages that get a mark. Over the limit the first has none, because each later prefix includes it. */
export function listMarkedMessages(messages: readonly Message[], plan: CachePlan): readonly Message[] {
  const system = plan.instructions && messages.findLast(({ role }) => role === 'system');
  const last = plan.conversation && messages.at(-1);
  const breakpoints = listBreakpoints(messages, plan);
  return messages
    .filter((each) => each === system || each === last || breakpoints.includes(each))
    .slice(-MAX_CACHE_MARKS);
}

/** From GPT-5.6 on, a prefix is cached only up to a part with this mark, or up to the end of the prompt. */
export const BREAKPOINT = { prompt_cache_breakpoint: { mode: 'explicit' } } as const;

export const GPT_WITH_PAID_WRITES = /\bgpt-(5\.[6-9]|[6-9])/i;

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
