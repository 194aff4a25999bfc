import { type Embedder, OpenAiEmbedder } from '../../daemon/adapters/git/retrieval/embeddings.ts';

/** One thread of a busy machine needs minutes for a batch. */
const TIMEOUT_MS = 600_000;

/** Returns an embedder that asks its server about each text once, although several indexes need it. */
export function connectEmbedder(server: { readonly baseUrl: string; readonly model: string }): Embedder {
  const embedder = new OpenAiEmbedder({ ...server, timeoutMs: TIMEOUT_MS });
  const known = new Map<string, Float32Array | undefined>();
  return {
    async embed(texts) {
      const unknown = texts.filter((text) => !known.has(text));
      const vectors = await embedder.embed(unknown);
      for (const [index, text] of unknown.entries()) known.set(text, vectors[index]);
      return texts.flatMap((text) => known.get(text) ?? []);
    },
  };
}
