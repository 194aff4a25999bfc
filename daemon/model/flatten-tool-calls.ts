import type { Message } from '../../roles/ports/models/model.ts';
import type { ModelCall } from '../../roles/ports/models/model-provider.ts';

const NO_TOOLS_NOTE = 'No tool can be called here. Answer from what this conversation contains.';

/** Adapts a call for a model without tool support. A call that requires a tool is left unchanged, and is rejected. */
export function withoutTools(call: ModelCall): ModelCall {
  const { tools = [], toolChoice, ...rest } = call;
  if (tools.length === 0 || toolChoice === 'required') return call;
  return flattenToolCalls({ ...rest, messages: [...call.messages, { role: 'user', text: NO_TOOLS_NOTE }] });
}

/** Flattens the conversation into one message, for servers that do not accept its tool calls as they are. */
export function flattenToolCalls(call: ModelCall): ModelCall {
  const system = call.messages.filter(({ role }) => role === 'system');
  return { ...call, messages: [...system, { role: 'user', text: call.messages.flatMap(quoteMessage).join('\n\n') }] };
}

function quoteMessage(message: Message): string[] {
  switch (message.role) {
    case 'system':
      return [];
    case 'user':
      return [message.text];
    case 'tool':
      return [`Result of the call ${message.callId}:\n${message.text}`];
    case 'assistant': {
      const calls = (message.calls ?? []).map((call) => `Your call ${call.id}: ${call.name} ${call.arguments}`);
      return message.text === '' ? calls : [`You said: ${message.text}`, ...calls];
    }
  }
}
