import * as z from 'zod';

/** What an agent reports of its work. `id` connects a failure with its call. */
export type AgentAction =
  | { readonly kind: 'message'; readonly text: string }
  | { readonly kind: 'call'; readonly id?: string; readonly tool: string; readonly command?: string }
  | { readonly kind: 'failure'; readonly id?: string; readonly output: string };

/** Reads one line of JSON from any supported agent. */
export function readActions(event: unknown): readonly AgentAction[] {
  return EventSchema.safeParse(event).data ?? [];
}

const text = z.string();
const optionalText = text.optional().catch(undefined);
const input = z.object({ command: optionalText }).optional().catch(undefined);
const parts = z
  .array(z.object({ text: optionalText }))
  .transform((all) => all.map((part) => part.text ?? '').join('\n'));
const output = z.union([text, parts]).catch('');

const message = (said: string | undefined): AgentAction[] => (said ? [{ kind: 'message', text: said }] : []);
const call = (id: string | undefined, tool: string, command?: string): AgentAction[] => [
  { kind: 'call', id, tool, command },
];
const failure = (id: string | undefined, printed: string, hasFailed: boolean | undefined): AgentAction[] =>
  hasFailed ? [{ kind: 'failure', id, output: printed }] : [];

/** The parts of a message of Claude Code, Qwen Code or pi. */
const assistantContent = z
  .array(z.object({ type: text, text: optionalText, id: optionalText, name: optionalText, input, arguments: input }))
  .transform((content) =>
    content.flatMap((part) => {
      if (part.type === 'text') return message(part.text);
      const isCall = part.type === 'tool_use' || part.type === 'toolCall';
      return isCall && part.name ? call(part.id, part.name, (part.input ?? part.arguments)?.command) : [];
    }),
  );

const EventSchema = z.union([
  z
    .object({ type: z.literal('assistant'), message: z.object({ content: assistantContent }) })
    .transform((event) => event.message.content),
  z
    .object({
      type: z.literal('user'),
      message: z.object({
        content: z.array(z.object({ tool_use_id: optionalText, content: output, is_error: z.boolean().optional() })),
      }),
    })
    .transform((event) =>
      event.message.content.flatMap((part) => failure(part.tool_use_id, part.content, part.is_error)),
    ),
  // pi
  z
    .object({
      type: z.literal('message_end'),
      message: z.object({ role: z.literal('assistant'), content: assistantContent }),
    })
    .transform((event) => event.message.content),
  z
    .object({
      type: z.literal('tool_execution_end'),
      toolCallId: text,
      isError: z.boolean(),
      result: z.object({ content: output }),
    })
    .transform(({ toolCallId, result, isError }) => failure(toolCallId, result.content, isError)),
  // Codex
  z
    .object({ type: z.literal('item.started'), item: z.object({ id: text, type: text, command: optionalText }) })
    .transform(({ item }) => call(item.id, item.type, item.command)),
  z
    .object({
      type: z.literal('item.completed'),
      item: z.object({ id: text, type: text, text: optionalText, status: optionalText, aggregated_output: output }),
    })
    .transform(({ item }) =>
      item.type === 'agent_message'
        ? message(item.text)
        : failure(item.id, item.aggregated_output, item.status === 'failed'),
    ),
  // OpenCode, which reports a call only when it has ended
  z.object({ type: z.literal('text'), part: z.object({ text }) }).transform(({ part }) => message(part.text)),
  z
    .object({
      type: z.literal('tool_use'),
      part: z.object({
        callID: text,
        tool: text,
        state: z.object({
          input,
          output,
          error: optionalText,
          metadata: z.object({ exit: z.int().nullable().default(0) }).prefault({}),
        }),
      }),
    })
    .transform(({ part: { callID, tool, state } }) => [
      ...call(callID, tool, state.input?.command),
      // The exit code is null after a timeout.
      ...failure(callID, state.error ?? state.output, state.error !== undefined || state.metadata.exit !== 0),
    ]),
]);
