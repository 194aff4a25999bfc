import type { ModelCall } from '../../roles/ports/models/model-provider.ts';
import { toStrictSchema } from './strict-schema.ts';

/**
 * Puts the output schema into the prompt, for servers that do not accept it as a parameter. The text is appended to the
 * first system message, because some servers accept only one.
 */
export function withSchemaInPrompt(call: ModelCall): ModelCall {
  const { form, messages } = call;
  if (form === undefined) return call;
  const instruction = `Answer with one JSON object of this JSON schema and nothing else, no code fence and no word before or after it: ${JSON.stringify(toStrictSchema(form.schema))}`;
  const [first, ...others] = messages;
  if (first?.role !== 'system') return { ...call, messages: [{ role: 'system', text: instruction }, ...messages] };
  return { ...call, messages: [{ role: 'system', text: `${first.text}\n\n${instruction}` }, ...others] };
}
