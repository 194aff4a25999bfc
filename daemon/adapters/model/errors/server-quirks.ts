import { asObject } from '#lib/json.ts';
import type { ToolSpec } from '#roles/ports/models/model.ts';
import type { ContextOverflow } from '#roles/ports/models/model-provider.ts';
import type { OptionalPart, ProtocolName } from '../protocol.ts';
import { findExceededTokenRate, getErrorText, type ServerError } from './server-errors.ts';

/** A way in which servers refuse a part of a request. */
interface RefusalPattern {
  readonly part: OptionalPart;
  /** Matches the parameter that the error names, or else its message. */
  readonly parameter?: RegExp;
  /** Matches the message, whichever parameter the error names. */
  readonly message?: RegExp;
  readonly unless?: RegExp;
  /** Matches any message, so the error may have nothing to do with the part. */
  readonly isGuess?: true;
  /** Default: all. */
  readonly protocols?: readonly ProtocolName[];
  /** Defaults to 400 and 422, which servers built on FastAPI return. */
  readonly statuses?: readonly number[];
}

const CHAT = ['chat'] as const;
const RESPONSES = ['responses'] as const;
const MESSAGES = ['messages'] as const;

/** Distinguishes a limit that is too high from an unknown parameter. */
const TOO_HIGH = /too large|too high|too many|at most|maximum|exceed|less than|greater than/i;

/** An error about the definition of a tool. */
const BAD_TOOL =
  /\btools(?:\[|\.)\d|function_?declarations|schema conversion failed|\b(?:function|tool)[ _](?:parameters|schema)|\b(?:schema|parameters) (?:for|of) (?:function|tool)\b|\binput_schema\b/i;
/** An error that quotes the request contains every tool, whatever its cause. */
const QUOTES_REQUEST = /["']role["']: ?["']/;

/** Parts that servers reject, in the order in which they are dropped. */
const REFUSAL_PATTERNS: readonly RefusalPattern[] = [
  // OpenAI's models at Azure and behind gateways combine reasoning with tools only in the Responses protocol.
  { part: 'chat', protocols: CHAT, message: /\/v1\/responses\b/ },
  // Ollama, vLLM, llama.cpp, OpenRouter
  {
    part: 'tools',
    statuses: [400, 404, 422, 500],
    message: /not support (tools|function calling)|--enable-auto-tool-choice|tools param requires|support tool use/i,
  },
  { part: 'mcp tools', statuses: [400, 422, 500], message: BAD_TOOL, unless: QUOTES_REQUEST },
  // Older llama.cpp
  { part: 'stream', statuses: [500], message: /tools with stream/ },
  // Mistral, older Azure
  { part: 'usage', protocols: CHAT, message: /\bstream_options\b|\binclude_usage\b/ },
  { part: 'stream', parameter: /\bstream(ing)?\b/i },
  { part: 'temperature', parameter: /\btemperature\b/ },

  // Gemini 2.5 calls the response format a mime type.
  { part: 'form', protocols: CHAT, parameter: /\bresponse_format\b|response mime type/ },
  { part: 'limit', protocols: CHAT, parameter: /\bmax_(completion_)?tokens\b/, unless: TOO_HIGH },
  { part: 'effort', protocols: CHAT, parameter: /\breasoning_effort\b|not support thinking/ },
  { part: 'no effort', protocols: CHAT, parameter: /\breasoning_effort\b|not support thinking/ },

  { part: 'form', protocols: RESPONSES, parameter: /\btext\.format\b/ },
  { part: 'effort', protocols: RESPONSES, parameter: /\breasoning\.effort\b/ },
  { part: 'encrypted', protocols: RESPONSES, parameter: /\binclude\b|encrypted content is not supported/i },

  // Bedrock knows `output_config` only for some models.
  { part: 'form', protocols: MESSAGES, parameter: /\boutput_config(\.format\b|:)|\boutput_format\b|\bschema\b/ },
  // Anthropic's limits on a schema's complexity
  {
    part: 'form',
    protocols: MESSAGES,
    message: /schemas contains too many|schema is too complex|grammar is too large/i,
  },
  { part: 'effort', protocols: MESSAGES, parameter: /\beffort\b|\boutput_config:/ },

  // Gateways differ in where the mark of a tool result belongs.
  { part: 'result cache', protocols: CHAT, message: /\bcache_control\b.*\btool_result\b/ },
  { part: 'cache', message: /\bcache_control\b|\bprompt_cache_|\bcache breakpoint/i },

  { part: 'choice', parameter: /\btool_choice\b/ },

  // A shortened transcript no longer matches its reasoning: platform.claude.com, preserved thinking.
  { part: 'reasoning', protocols: MESSAGES, parameter: /\bthinking\b|\bsignature\b/ },
  {
    part: 'reasoning',
    protocols: RESPONSES,
    message: /\bencrypted[_ ]content\b|\breasoning\b.*\bitem\b|\bitem\b.*\breasoning\b/i,
  },
  // Gemini 3 and DeepSeek refuse calls without their reasoning, such as those of another model.
  {
    part: 'calls',
    protocols: CHAT,
    message: /thought[_ ]signature|reasoning_content\b.*\bback\b|missing.*reasoning_content/i,
  },
  // Others reject the fields that they sent, each with its own message.
  { part: 'reasoning', protocols: CHAT, message: /reasoning|thinking/ },
  { part: 'reasoning', protocols: CHAT, isGuess: true },

  // Older models and other servers do not know cache marks, and not all of them say so.
  { part: 'cache', protocols: [...CHAT, ...RESPONSES], isGuess: true },

  // Not every gateway serves the protocol that was guessed.
  { part: 'protocol', protocols: RESPONSES, statuses: [404, 405, 501], message: /./ },
  { part: 'protocol', protocols: RESPONSES, statuses: [400, 403], isGuess: true },
  { part: 'protocol', protocols: MESSAGES, statuses: [404, 405, 501], message: /./, unless: /\bmodel\b/ },
];

/** Returns the parts of a request that an error may be about, the most likely first. */
export function findRefusedParts(error: ServerError, protocol: ProtocolName): RefusalPattern[] {
  const errorText = getErrorText(error);
  return REFUSAL_PATTERNS.filter((pattern) => {
    const { parameter, message, unless, isGuess, protocols = [protocol], statuses = [400, 422] } = pattern;
    if (!protocols.includes(protocol) || !statuses.includes(error.status ?? 0) || unless?.test(errorText)) return false;
    return isGuess || parameter?.test(error.param || errorText) || message?.test(errorText);
  });
}

/** Gemini lists all functions in its first tool. OpenAI writes `tools[3]`, Anthropic `tools.3`. */
const TOOL_INDEXES = [/function_?declarations\[(\d+)/gi, /\btools(?:\[|\.)(\d+)/g];

/** Returns the tools whose definitions an error rejects, by index or by name. @param tools as they were sent */
export function findRefusedTools(error: ServerError, tools: readonly ToolSpec[]): ToolSpec[] {
  const text = `${error.param} ${error.code} ${getErrorText(error)}`;
  if (![400, 422, 500].includes(error.status ?? 0) || QUOTES_REQUEST.test(text)) return [];
  const indexes = TOOL_INDEXES.map((pattern) => [...text.matchAll(pattern)].map(([, index]) => Number(index)));
  const refused = indexes.find(({ length }) => length > 0);
  if (refused !== undefined) return tools.filter((_, index) => refused.includes(index));
  // Errors about earlier calls name tools too.
  const words = /schema|parameters/i.test(text) ? text.split(/[^\w-]+/) : [];
  return tools.filter(({ name }) => words.includes(name));
}

/**
 * How servers report that a prompt is too long. The group captures the context window; patterns with one come first.
 */
const OVERFLOW_PATTERNS: readonly RegExp[] = [
  // OpenAI, Azure, vLLM, DeepSeek, OpenRouter
  /(?:maximum context length|context length is only|maximum model length)(?: is| of)? \(?(\d+)/i,
  /input tokens exceed the configured limit of (\d+)/i,
  // Anthropic
  /prompt is too long: \d+ tokens > (\d+)/i,
  /exceed context limit: \d+ \+ \d+ > (\d+)/i,
  // llama.cpp
  /exceeds the available context size \((\d+) tokens/i,
  // Mistral
  /too large for model with (\d+) maximum context length/i,
  // Gemini
  /input token count.{0,20} exceeds the maximum number of tokens allowed \(?(\d+)/i,
  // Perplexity
  /user input tokens exceeds (\d+) tokens/i,
  // Without a size: OpenAI's responses, Anthropic, Perplexity, Bedrock, Ollama, older llama.cpp
  /context_length_exceeded|request_too_large|too_many_prompt_tokens|(?:prompt|input) (?:is )?too long/i,
  /exceeds the (?:available )?context (?:window|length|size)/i,
];

export function detectContextOverflow(error: ServerError): ContextOverflow | undefined {
  const errorText = `${error.code} ${error.type} ${getErrorText(error)}`;
  const rate = findExceededTokenRate(errorText);
  if (rate?.isOutput === false) return { contextTokens: rate.tokens, isRateLimit: true };
  const match = OVERFLOW_PATTERNS.map((pattern) => pattern.exec(errorText)).find((each) => each !== null);
  if (match === undefined) return undefined;
  const contextTokens = Number(match[1] ?? asObject(error.error).n_ctx);
  return contextTokens > 0 ? { contextTokens } : {};
}

/** llama.cpp, Ollama and Groq fail, mostly with 500, if they cannot parse a call that the model wrote. */
const BROKEN_CALL = /failed to parse (tool call|input at pos)|error parsing tool call|tool_use_failed/i;

export function isBrokenCall(error: ServerError): boolean {
  return BROKEN_CALL.test(`${error.code} ${getErrorText(error)}`);
}
