import type { Message, OutputFormat } from '#roles/ports/models/model.ts';
import type { ModelCall } from '#roles/ports/models/model-provider.ts';
import { toStrictSchema } from './strict-schema.ts';
import { parseStructuredOutput } from './structured-output.ts';

/** Puts the output schema into the prompt, for servers that do not accept it as a parameter. */
export function withSchemaInPrompt(call: ModelCall): ModelCall {
  return call.form === undefined ? call : { ...call, messages: addSchema(call.messages, call.form) };
}

/**
 * Appends the first schema of a conversation to the first system message, because some servers accept only one. A later
 * schema goes into the message that asks for it, so that the cached prefix stays valid.
 */
function addSchema(messages: readonly Message[], { schema, follows }: OutputFormat<unknown>): readonly Message[] {
  const instruction = `with one JSON object of this JSON schema and nothing else, no code fence and no word before or after it: ${JSON.stringify(toStrictSchema(schema))}`;
  const at = messages.findIndex((message) => message.role === 'assistant' && (message.calls ?? []).length === 0);
  const [answer, request] = [messages[at], messages[at + 1]];
  if (follows && answer && request && parseStructuredOutput(answer.text, follows.schema).problem === undefined) {
    const text = `${request.text}\n\nThe earlier schema no longer applies. From now on, answer ${instruction}`;
    return addSchema(messages.with(at + 1, { ...request, text }), follows);
  }
  const [first, ...others] = messages;
  if (first?.role !== 'system') return [{ role: 'system', text: `Answer ${instruction}` }, ...messages];
  return [{ ...first, text: `${first.text}\n\nAnswer ${instruction}` }, ...others];
}
