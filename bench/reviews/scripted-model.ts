import { LLMock } from '@copilotkit/aimock';

/** Usual for code with the tokenizers of hosted models. */
export const BYTES_PER_TOKEN = 3.6;

const ANSWER = JSON.stringify({ summary: 'Read.', findings: [], recommendations: [], confidence: 0.9 });

/**
 * Starts a model that calls no tool and finds nothing, so it sees only what a node shows it unasked. Like OpenAI's
 * models, it refuses a request whose prompt and answer limit exceed its context.
 */
export async function startScriptedModel(contextTokens: number): Promise<LLMock> {
  const model = new LLMock({ port: 0, host: '127.0.0.1', journalMaxEntries: 1 });
  model.on({ predicate: () => true }, (request) => {
    const promptTokens = tokensOf(JSON.stringify([request.messages, request.tools, request.response_format]));
    const requested = promptTokens + Number(request.max_completion_tokens ?? request.max_tokens ?? 0);
    if (requested <= contextTokens) {
      return { content: ANSWER, usage: { prompt_tokens: promptTokens, completion_tokens: tokensOf(ANSWER) } };
    }
    const message = `This model's maximum context length is ${contextTokens} tokens. However, you requested ${requested} tokens.`;
    return { status: 400, error: { message, type: 'invalid_request_error', code: 'context_length_exceeded' } };
  });
  await model.start();
  return model;
}

function tokensOf(text: string): number {
  return Math.ceil(Buffer.byteLength(text) / BYTES_PER_TOKEN);
}
