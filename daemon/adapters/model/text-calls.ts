import { asObject, isObject, type JsonObject, parseJson } from '#lib/json.ts';
import type { ToolCall, ToolSpec } from '#roles/ports/models/model.ts';
import type { ModelCall } from '#roles/ports/models/model-provider.ts';
import { normalizeToolCalls } from './model-output.ts';

/**
 * What models write around a call: Hermes and Qwen, Mistral, Llama, and a code fence. A JSON string has no line break, so
 * a fence or a `<function=` at the start of a line is never inside an answer.
 */
const DELIMITERS = /<\/?tool_call>|\[TOOL_CALLS\]|<\|python_tag\|>|^```\w*$|^(?=<function=)/m;
/** The format of Qwen3-Coder. */
const XML_CALL = /^<function=([\w-]+)>(.*)<\/function>$/s;
const XML_PARAMETER = /<parameter=(\w+)>\n?(.*?)\n?<\/parameter>/gs;
/** A longer part is no call of any tool, and would be slow to match. */
const MAX_CALL_CHARS = 100_000;

/**
 * Returns the calls of offered tools that a model wrote into its text, because its server does not parse them. A call
 * that the prompt or a tool result contains is a quotation: anybody can write one into an issue or a file.
 */
export function parseTextCalls(text: string, { tools = [], toolChoice, messages }: ModelCall): ToolCall[] {
  if (toolChoice === 'none') return [];
  const isQuoted = (part: string) =>
    messages.some((message) => message.role !== 'assistant' && squeeze(message.text).includes(squeeze(part)));
  const parts = new Set(text.split(DELIMITERS).map((part) => part.trim()));
  const calls = [...parts].flatMap((part) => {
    const found = part.length > MAX_CALL_CHARS ? [] : parseCalls(part, tools);
    return found.length === 0 || isQuoted(part) ? [] : found;
  });
  return normalizeToolCalls(calls.map((call) => ({ ...call, id: undefined })));
}

function parseCalls(part: string, tools: readonly ToolSpec[]): { name: string; arguments: unknown }[] {
  return [parseXmlCall(part, tools) ?? parseJson(part)].flat().flatMap((each) => {
    const { name, parameters, arguments: input = parameters } = asObject(asObject(each).function ?? each);
    const tool = tools.find((offered) => offered.name === name);
    const hasInput = isObject(input) || typeof input === 'string';
    return tool !== undefined && hasInput ? [{ name: tool.name, arguments: input }] : [];
  });
}

function parseXmlCall(part: string, tools: readonly ToolSpec[]): JsonObject | undefined {
  const [, name, body] = XML_CALL.exec(part) ?? [];
  if (body === undefined) return undefined;
  const properties = asObject(tools.find((tool) => tool.name === name)?.parameters.properties);
  const input = Array.from(body.matchAll(XML_PARAMETER), ([, key = '', value = '']) => [
    key,
    asObject(properties[key]).type === 'string' ? value : (parseJson(value) ?? value),
  ]);
  return { name, arguments: Object.fromEntries(input) };
}

/** Keeps letters and digits, because a prompt shows texts as JSON strings or with line numbers and indentation. */
function squeeze(text: string): string {
  return text.replaceAll(/\\+[nrt]|^\s*\d+\t|[^\p{L}\p{N}]/gmu, '');
}
