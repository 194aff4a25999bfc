import type { Message } from '../../roles/ports/model.ts';
import type { ModelCall } from '../../roles/ports/model-provider.ts';

const NO_TOOLS = 'No tool can be called here. Answer from what this conversation contains.';

/** Returns the call for a model that has no tools. One that must call a tool stays as it is, and is refused. */
export function withoutTools(call: ModelCall): ModelCall {
  const { tools = [], toolChoice, ...rest } = call;
  if (tools.length === 0 || toolChoice === 'required') return call;
  return withCallsInWords({ ...rest, messages: [...call.messages, { role: 'user', text: NO_TOOLS }] });
}

/** Quotes the conversation in one message, for servers that do not accept its calls as they are. */
export function withCallsInWords(call: ModelCall): ModelCall {
  const system = call.messages.filter(({ role }) => role === 'system');
  return { ...call, messages: [...system, { role: 'user', text: call.messages.flatMap(quote).join('\n\n') }] };
}

function quote(message: Message): string[] {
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
