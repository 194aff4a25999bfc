/** A request in either of OpenAI's protocols, reduced to what decides about its text and its price. */
export interface ModelRequest {
  readonly protocol: 'responses' | 'chat';
  readonly model: string;
  /** Tools and the form of the answer, which the model reads before the messages. */
  readonly preamble: string;
  /** Further values that separate caches. */
  readonly settings: string;
  readonly messages: readonly PromptMessage[];
  /** Whether the provider is to set no breakpoint of its own. */
  readonly isExplicitOnly: boolean;
  /** JSON schema of the answer. */
  readonly schema: unknown;
  readonly maxOutputTokens: number;
  readonly isStreamed: boolean;
}

export interface PromptMessage {
  readonly role: 'system' | 'user' | 'assistant' | 'tool';
  readonly parts: readonly { readonly text: string; readonly isBreakpoint: boolean }[];
}

type Content = string | readonly { readonly text?: string; readonly prompt_cache_breakpoint?: unknown }[] | null;

/** A message, or another item of the Responses protocol. */
export interface WireMessage {
  readonly role?: string;
  readonly content?: Content;
  readonly output?: Content;
  readonly name?: string;
  readonly arguments?: string;
  readonly tool_calls?: readonly { readonly function?: { readonly name?: string; readonly arguments?: string } }[];
}

interface WireRequest {
  readonly model: string;
  readonly instructions?: string;
  readonly input?: string | readonly WireMessage[];
  readonly messages?: readonly WireMessage[];
  readonly tools?: unknown;
  readonly text?: { readonly format?: { readonly schema?: unknown }; readonly verbosity?: string };
  readonly response_format?: { readonly json_schema?: { readonly schema?: unknown } };
  readonly reasoning?: { readonly effort?: string };
  readonly prompt_cache_options?: { readonly mode?: string };
  readonly [other: string]: unknown;
}

const SETTINGS = ['reasoning_effort', 'verbosity', 'parallel_tool_calls', 'service_tier', 'prompt_cache_key'] as const;

/** Returns undefined for other requests, such as the one for the list of models. */
export function parseModelRequest(path: string, body: string): ModelRequest | undefined {
  if (!/\/(responses|chat\/completions)$/.test(path)) return undefined;
  const wire = JSON.parse(body) as WireRequest;
  const { model, instructions, input = wire.messages ?? [], tools, text, response_format: chatFormat } = wire;
  const items = [
    ...(instructions ? [{ role: 'system', content: instructions }] : []),
    ...(typeof input === 'string' ? [{ role: 'user', content: input }] : input),
  ];
  return {
    protocol: path.endsWith('/responses') ? 'responses' : 'chat',
    model,
    preamble: [tools, text?.format, chatFormat].map((each) => JSON.stringify(each) ?? '').join(''),
    settings: JSON.stringify([wire.reasoning?.effort, text?.verbosity, ...SETTINGS.map((name) => wire[name])]),
    messages: items.map(readMessage),
    isExplicitOnly: wire.prompt_cache_options?.mode === 'explicit',
    schema: text?.format?.schema ?? chatFormat?.json_schema?.schema,
    maxOutputTokens: Number(wire.max_output_tokens ?? wire.max_completion_tokens ?? wire.max_tokens ?? 0),
    isStreamed: wire.stream === true,
  };
}

export function readMessage(message: WireMessage): PromptMessage {
  const content = message.content ?? message.output ?? [];
  const parts = typeof content === 'string' ? [{ text: content }] : content;
  const calls = message.arguments === undefined ? (message.tool_calls ?? []).map((call) => call.function) : [message];
  return {
    role: getRole(message),
    parts: [
      ...parts.map((part) => ({ text: part.text ?? '', isBreakpoint: 'prompt_cache_breakpoint' in part })),
      ...calls.map((call) => ({ text: `${call?.name ?? ''}${call?.arguments ?? ''}`, isBreakpoint: false })),
    ],
  };
}

function getRole({ role, output }: WireMessage): PromptMessage['role'] {
  if (role === 'system' || role === 'developer') return 'system';
  if (role === 'tool' || output !== undefined) return 'tool';
  return role === 'user' ? 'user' : 'assistant';
}

/** Returns the text of all messages. */
export function joinMessages(messages: readonly PromptMessage[]): string {
  return messages.flatMap(({ parts }) => parts.map(({ text }) => text)).join('\n');
}
