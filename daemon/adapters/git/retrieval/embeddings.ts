import * as z from 'zod';
import { errorMessage, MeshError } from '#protocols/errors.ts';
import type { Secret } from '../../../node/config/secret.ts';

/** Turns texts into unit vectors with the same number of dimensions. */
export interface Embedder {
  /** @throws MeshError `embeddings-unavailable` */
  embed(texts: readonly string[]): Promise<readonly Float32Array[]>;
}

export interface EmbeddingsOptions {
  /** Includes `/v1`, as `OPENAI_BASE_URL` does. */
  readonly baseUrl: string;
  readonly model: string;
  readonly apiKey?: Secret;
  readonly timeoutMs: number;
}

/** Texts per request: servers reject more than a few hundred, and a batch must fit into the context window. */
const BATCH_SIZE = 32;
/**
 * OpenAI and vLLM reject input that exceeds the context window with status 400, llama.cpp with 400 or 500. Only the
 * message distinguishes this from other errors.
 */
const TOO_LARGE = /too (large|long|many)|context (length|size)|batch size/i;
/** Fraction of a rejected text that is kept for the retry. */
const KEPT_SHARE = 0.7;
/** Every model accepts this much, so a rejection has another cause. */
const MIN_CHARS = 32;

const ResponseSchema = z.object({ data: z.array(z.object({ index: z.int(), embedding: z.array(z.number()).min(1) })) });

/** `POST /v1/embeddings`. https://platform.openai.com/docs/api-reference/embeddings */
export class OpenAiEmbedder implements Embedder {
  readonly #options: EmbeddingsOptions;

  constructor(options: EmbeddingsOptions) {
    this.#options = options;
  }

  async embed(texts: readonly string[]): Promise<readonly Float32Array[]> {
    const vectors: Float32Array[] = [];
    for (let from = 0; from < texts.length; from += BATCH_SIZE)
      vectors.push(...(await this.#embedBatch(texts.slice(from, from + BATCH_SIZE))));
    return vectors;
  }

  /** Servers report neither their limits in advance nor which text of a batch exceeds them. */
  async #embedBatch(texts: readonly string[]): Promise<Float32Array[]> {
    const vectors = await this.#request(texts);
    if (vectors !== 'too large') return vectors;
    const [text = ''] = texts;
    if (texts.length > 1) {
      const single: Float32Array[] = [];
      for (const each of texts) single.push(...(await this.#embedBatch([each])));
      return single;
    }
    if (text.length > MIN_CHARS) return this.#embedBatch([text.slice(0, text.length * KEPT_SHARE)]);
    const problem = `the server rejects even ${text.length} characters as too large`;
    throw new MeshError(
      'embeddings-unavailable',
      { model: this.#options.model, problem },
      {
        fix: 'Raise the input limit of the embeddings server, or set another model in embeddings.name. Until then, code search uses keywords only.',
      },
    );
  }

  async #request(texts: readonly string[]): Promise<Float32Array[] | 'too large'> {
    // Truncation may leave half of a surrogate pair, which llama.cpp rejects as invalid JSON.
    const input = texts.map((text) => text.toWellFormed());
    const { baseUrl, model, apiKey, timeoutMs } = this.#options;
    try {
      const response = await fetch(`${baseUrl.replace(/\/$/, '')}/embeddings`, {
        method: 'POST',
        headers: {
          'content-type': 'application/json',
          ...(apiKey !== undefined && { authorization: `Bearer ${apiKey.reveal()}` }),
        },
        // Without this field, some compatible servers return base64 or refuse the request.
        body: JSON.stringify({ model, input, encoding_format: 'float' }),
        signal: AbortSignal.timeout(timeoutMs),
      });
      if (response.ok) return parseVectors(await response.json(), input.length, model);
      if (await isTooLarge(response)) return 'too large';
      throw new MeshError('embeddings-unavailable', {
        model,
        problem: `the server responded with status ${response.status}`,
      });
    } catch (error) {
      if (error instanceof MeshError) throw error;
      // The message is only `fetch failed`; the details are in the cause.
      const reason = error instanceof Error ? (error.cause ?? error) : error;
      throw new MeshError('embeddings-unavailable', { model, problem: errorMessage(reason) }, { cause: error });
    }
  }
}

async function isTooLarge(response: Response): Promise<boolean> {
  const message = await response.text();
  return response.status === 413 || ([400, 422, 500].includes(response.status) && TOO_LARGE.test(message));
}

/** Returns the vectors in the order of the texts, whatever the order of the response. */
function parseVectors(response: unknown, count: number, model: string): Float32Array[] {
  const { data } = ResponseSchema.parse(response);
  const byIndex = new Map(data.map(({ index, embedding }) => [index, normalize(embedding)]));
  const vectors = Array.from({ length: count }, (_, index) => byIndex.get(index)).filter(
    (vector) => vector !== undefined,
  );
  if (vectors.length === count) return vectors;
  throw new MeshError('embeddings-unavailable', {
    model,
    problem: `the server returned ${vectors.length} vectors for ${count} texts`,
  });
}

function normalize(vector: readonly number[]): Float32Array {
  const length = Math.hypot(...vector) || 1;
  return Float32Array.from(vector, (value) => value / length);
}
