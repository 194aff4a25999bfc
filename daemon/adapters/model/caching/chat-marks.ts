import type { ChatCompletionMessageParam } from 'openai/resources/chat/completions';
import type { Message } from '#roles/ports/models/model.ts';
import type { ModelCall } from '#roles/ports/models/model-provider.ts';
import { toMessageParam } from '../chat-message.ts';
import type { RequestTerms } from '../protocol.ts';
import { CACHE_MARK, type CachePlan } from './cache-plan.ts';

/** Operators name the models of a gateway themselves, often by family alone. */
const CLAUDE = /claude|\b(opus|sonnet|haiku|fable)\b/i;

/** Gateways pass cache marks on to Claude, but add none. Anthropic's own chat completions have no cache. */
export function needsCacheMarks({ model }: ModelCall, { without, isOwnServer }: RequestTerms): boolean {
  return CLAUDE.test(model) && !isOwnServer && !without.has('cache');
}

/** Returns the messages of a chat completion with at most three of the four marks that Claude allows. */
export function toMarkedMessages(
  messages: readonly Message[],
  plan: CachePlan,
  { without }: RequestTerms,
): ChatCompletionMessageParam[] {
  const marked = [
    messages.findLastIndex(({ role }) => role === 'system'),
    plan.shared ? messages.findIndex((message) => message.role === 'user' && message.isShared === true) : -1,
    plan.conversation ? messages.length - 1 : -1,
  ];
  return messages.map((message, position) => {
    const param = toMessageParam(message, without.has('reasoning'));
    // Claude rejects a mark on an empty text.
    if (!marked.includes(position) || message.text === '' || param.role === 'function') return param;
    if (param.role === 'tool' && without.has('result cache')) return { ...param, ...CACHE_MARK };
    return { ...param, content: [{ type: 'text', text: message.text, ...CACHE_MARK }] };
  });
}
