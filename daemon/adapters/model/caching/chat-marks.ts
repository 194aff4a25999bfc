import type { ChatCompletionMessageParam } from 'openai/resources/chat/completions';
import type { ModelCall } from '#roles/ports/models/model-provider.ts';
import { toMessageParam } from '../chat-message.ts';
import type { RequestTerms } from '../protocol.ts';
import {
  BREAKPOINT,
  CACHE_MARK,
  type CachePlan,
  GPT_WITH_PAID_WRITES,
  listBreakpoints,
  listMarkedMessages,
} from './cache-plan.ts';

/** Operators name the models of a gateway themselves, often by family alone. */
const CLAUDE = /claude|\b(opus|sonnet|haiku|fable)\b/i;

/** Gateways pass cache marks on to Claude, but add none. Anthropic's own chat completions have no cache. */
export function needsCacheMarks({ model }: ModelCall, { without, isOwnServer }: RequestTerms): boolean {
  return CLAUDE.test(model) && !isOwnServer && !without.has('cache');
}

/** Returns the messages of a chat completion with Claude's marks or OpenAI's breakpoints, if the model needs them. */
export function toMarkedMessages(call: ModelCall, plan: CachePlan, terms: RequestTerms): ChatCompletionMessageParam[] {
  const { model, messages } = call;
  const { without } = terms;
  const [marked, mark] = needsCacheMarks(call, terms)
    ? [listMarkedMessages(messages, plan), CACHE_MARK]
    : [GPT_WITH_PAID_WRITES.test(model) ? listBreakpoints(messages, plan) : [], BREAKPOINT];
  return messages.map((message) => {
    const param = toMessageParam(message, without.has('reasoning'));
    // Claude rejects a mark on an empty text.
    if (!marked.includes(message) || message.text === '' || param.role === 'function') return param;
    if (param.role === 'tool' && without.has('result cache')) return { ...param, ...mark };
    return { ...param, content: [{ type: 'text', text: message.text, ...mark }] };
  });
}
