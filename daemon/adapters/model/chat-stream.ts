import { asList, asObject, isObject, type JsonObject } from '#lib/json.ts';
import { parseTokenUsage } from '#roles/ports/models/token-usage.ts';
import type { Assembler } from './protocol.ts';

/** Fields that identify something instead of continuing it. Servers repeat them in every delta. */
const IDENTITY_FIELDS: ReadonlySet<string> = new Set([
  'role',
  'type',
  'id',
  'name',
  'format',
  'channel',
  'thought_signature',
]);

/** Assembles a chat completion, with every field that the server adds to the message or to a call. */
export class ChatAssembler implements Assembler {
  #envelope: JsonObject = {};
  #message: JsonObject = {};
  #finishReason: unknown;
  /** The other fields of the choice, such as the details of a refusal. */
  #details: JsonObject = {};
  #endsWithUsage = false;
  readonly #calls: JsonObject[] = [];

  add({ choices, model, usage }: JsonObject): void {
    const { delta, finish_reason: reason, ...details } = asObject(asList(choices)[0]);
    const { tool_calls: calls, ...rest } = asObject(delta);
    // Gemini repeats the usage with every piece of its answer, so there it does not mark the end.
    const isRunningTotal = isObject(this.#envelope.usage) && (Boolean(rest.content) || asList(calls).length > 0);
    this.#endsWithUsage = isObject(usage) && !isRunningTotal;
    this.#envelope = { model: model || this.#envelope.model, usage: usage ?? this.#envelope.usage };
    if (reason) this.#details = details;
    this.#message = mergeFields(this.#message, rest);
    for (const call of asList(calls)) this.#addCall(asObject(call));
    this.#finishReason = reason || this.#finishReason;
  }

  /** Snowflake Cortex sends no finish reason. A gateway also ends a broken stream with `[DONE]`, but without usage. */
  done(maxTokens: number): void {
    const tokens = parseTokenUsage(this.#envelope.usage)?.completionTokens ?? 0;
    if (this.#endsWithUsage && tokens > 0) this.#finishReason ??= tokens < maxTokens ? 'stop' : 'length';
  }

  get response(): unknown {
    const calls = this.#calls.map(({ index: _, ...call }) => call);
    const message = { ...this.#message, tool_calls: calls };
    return { ...this.#envelope, choices: [{ ...this.#details, message, finish_reason: this.#finishReason }] };
  }

  get state(): Assembler['state'] {
    return this.#finishReason === undefined ? 'open' : 'answered';
  }

  #addCall(delta: JsonObject): void {
    const position = this.#calls.findLastIndex(({ index }) => delta.index == null || index === delta.index);
    const call = this.#calls[position];
    if (call === undefined || startsNewCall(call, delta)) this.#calls.push(delta);
    else this.#calls[position] = mergeFields(call, delta);
  }
}

/** Gemini does not number its calls, and some Ollama versions give all of them the index 0. */
function startsNewCall(call: JsonObject, delta: JsonObject): boolean {
  const [old, added] = [asObject(call.function), asObject(delta.function)];
  if (!added.name || !old.name) return false;
  if (call.id && delta.id) return call.id !== delta.id;
  return delta.index == null || added.name !== old.name;
}

function mergeFields(old: JsonObject, delta: JsonObject): JsonObject {
  const merged = Object.entries(delta).map(([name, value]) => {
    const before = Object.hasOwn(old, name) ? old[name] : undefined;
    return [name, IDENTITY_FIELDS.has(name) ? before || value : merge(before, value)];
  });
  return { ...old, ...Object.fromEntries(merged) };
}

function merge(old: unknown, delta: unknown): unknown {
  if (old == null || delta == null) return delta ?? old;
  if (typeof old === 'string' && typeof delta === 'string') return old + delta;
  if (isObject(old) && isObject(delta)) return mergeFields(old, delta);
  return Array.isArray(old) || Array.isArray(delta) ? toParts(delta).reduce(appendPart, toParts(old)) : delta;
}

/** Mistral streams its thinking as a list of parts, and then the answer as text. */
function toParts(value: unknown): readonly unknown[] {
  return typeof value === 'string' && value !== '' ? [{ type: 'text', text: value }] : asList(value);
}

/** Fields of parts that arrive in pieces. Encrypted parts arrive whole. */
const INCREMENTAL_FIELDS = ['text', 'thinking', 'summary', 'signature'] as const;

/** Joins the pieces of one part, such as OpenRouter's `reasoning_details`: its signature is valid only for the whole. */
function appendPart(parts: readonly unknown[], part: unknown): readonly unknown[] {
  const [last, next] = [asObject(parts.at(-1)), asObject(part)];
  const isPiece =
    last.type === next.type && last.index === next.index && INCREMENTAL_FIELDS.some((name) => name in next);
  return isPiece && parts.length > 0 ? parts.with(-1, mergeFields(last, next)) : [...parts, part];
}
