import { randomBytes } from 'node:crypto';
import { isObject, parseJson } from '#lib/json.ts';
import { truncate } from '#lib/truncate.ts';
import type { OutputFormat, ToolCall } from '#roles/ports/models/model.ts';
import type { ParsedReply } from '#roles/ports/models/model-provider.ts';
import { parseStructuredOutput } from './structured-output.ts';

/** The output of a model, independent of the protocol. */
export interface ModelOutput {
  readonly text: string;
  readonly calls: readonly ToolCall[];
  readonly reasoning?: readonly unknown[];
  /** The answer reached the token limit. */
  readonly isCut: boolean;
}

export function readOutput<T>(output: ModelOutput, form: OutputFormat<T> | undefined): ParsedReply<T> {
  const { text, calls, reasoning, isCut } = output;
  // A higher limit would only buy more of the same.
  if (isCut && isLooping(text))
    return { ok: false, problem: 'it repeats itself without end', text: truncateProblem(text) };
  // The model would have continued, so the arguments of the last call are incomplete.
  if (calls.length > 0) return isCut ? { ...TRUNCATED_READING, text } : { ok: true, text, calls, reasoning };
  const reading = readText(text, form);
  // A truncated answer can still be a complete object if only trailing white space is missing.
  if (isCut && (form === undefined || !reading.ok)) return { ...TRUNCATED_READING, text };
  return reading;
}

const TRUNCATED_READING = {
  ok: false,
  isCut: true,
  problem: 'the answer was truncated at the token limit: give a shorter answer',
} as const;

/** The end of a text that has been repeated this often is a loop, the usual failure of a small model. */
const LOOP = { chars: 200, repeats: 8 } as const;

function isLooping(text: string): boolean {
  return text.split(text.slice(-LOOP.chars), LOOP.repeats + 1).length > LOOP.repeats;
}

function readText<T>(text: string, form: OutputFormat<T> | undefined): ParsedReply<T> {
  if (form === undefined) {
    return text.trim() === '' ? { ok: false, problem: 'the answer is empty' } : { ok: true, text, calls: [] };
  }
  const { value, problem } = parseStructuredOutput(text, form.schema);
  return problem === undefined
    ? { ok: true, text, calls: [], value }
    : { ok: false, text, problem: truncateProblem(problem) };
}

/** Returns usable calls from whatever a server sent. One without a name is refused later, like any unknown tool. */
export function normalizeToolCalls(rawCalls: readonly Readonly<Record<keyof ToolCall, unknown>>[]): ToolCall[] {
  return rawCalls.map(({ id, name, arguments: input }, index) => {
    const isOwnId = typeof id === 'string' && id !== '' && rawCalls.findIndex((each) => each.id === id) === index;
    const text = typeof input === 'string' ? input : JSON.stringify(input ?? {});
    return {
      // Mistral accepts only nine letters or digits.
      id: isOwnId ? id : randomBytes(5).toString('hex').slice(1),
      name: typeof name === 'string' && name !== '' ? name : 'unnamed',
      arguments: text.trim() === '' || text === 'null' ? '{}' : text,
    };
  });
}

/** Servers parse the arguments of earlier calls and fail on broken ones. The result of the call says what was wrong. */
export function ensureObjectArguments(text: string): string {
  return isObject(parseJson(text)) ? text : '{}';
}

/** Long enough to act on, short enough for a log line or a record. */
const MAX_PROBLEM_CHARS = 600;

function truncateProblem(text: string): string {
  return truncate(text, MAX_PROBLEM_CHARS);
}
