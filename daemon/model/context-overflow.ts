import type { ContextOverflow } from '../../roles/ports/model-provider.ts';

/** How servers say that a prompt is too long. The group is the size of the context; patterns with one come first. */
const OVERFLOWS: readonly RegExp[] = [
  // OpenAI, Azure, vLLM, DeepSeek, OpenRouter
  /(?:maximum context length|context length is only|maximum model length)(?: is| of)? \(?(\d+)/i,
  /input tokens exceed the configured limit of (\d+)/i,
  // Anthropic
  /prompt is too long: \d+ tokens > (\d+)/i,
  /exceed context limit: \d+ \+ \d+ > (\d+)/i,
  // llama.cpp
  /exceed_context_size_error.*"n_ctx":(\d+)/,
  /exceeds the available context size \((\d+) tokens/i,
  // Mistral
  /too large for model with (\d+) maximum context length/i,
  // Gemini
  /input token count.{0,20} exceeds the maximum number of tokens allowed \(?(\d+)/i,
  // Without a size: OpenAI's responses, Anthropic, Bedrock, Ollama, older llama.cpp
  /context_length_exceeded|request_too_large|(?:prompt|input) (?:is )?too long/i,
  /exceeds the (?:available )?context (?:window|length|size)/i,
];

/** @param error the server's error, as JSON or text */
export function overflowIn(error: string): ContextOverflow | undefined {
  const match = OVERFLOWS.map((pattern) => pattern.exec(error)).find((each) => each !== null);
  if (match === undefined) return undefined;
  return match[1] === undefined ? {} : { contextTokens: Number(match[1]) };
}
