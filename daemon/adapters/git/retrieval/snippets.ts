import { sumBy } from '#lib/sum.ts';
import type { Snippet } from '#roles/ports/code/retrieval.ts';
import type { CodeChunk } from './code-chunk.ts';
import { extractTerms } from './terms.ts';

/** Limits for one hit: enough to see what the file is about, and short enough for twenty hits in one prompt. */
const MAX_SNIPPETS = 3;
const MAX_LINES = 120;

/**
 * Returns the chunks of a file that best match a query, in file order. Rarer terms weigh more. Without any match,
 * returns the first chunk.
 */
export function chooseSnippets(
  lines: readonly string[],
  chunks: readonly CodeChunk[],
  question: ReadonlySet<string>,
): Snippet[] {
  const scored = scoreChunks(lines, chunks, question);
  const chosen: CodeChunk[] = [];
  let remainingLines = MAX_LINES;
  for (const { piece, score } of scored) {
    const length = piece.to - piece.from + 1;
    if (chosen.length === MAX_SNIPPETS || (chosen.length > 0 && (score === 0 || length > remainingLines))) continue;
    chosen.push(piece);
    remainingLines -= length;
  }
  return chosen.sort((a, b) => a.from - b.from).map((piece) => toSnippet(lines, piece));
}

function scoreChunks(lines: readonly string[], chunks: readonly CodeChunk[], question: ReadonlySet<string>) {
  const matches = chunks.map((piece) => {
    const words = new Set(extractTerms(lines.slice(piece.from, piece.to + 1).join('\n')));
    return [...question].filter((word) => words.has(word));
  });
  const counts = new Map<string, number>();
  for (const word of matches.flat()) counts.set(word, (counts.get(word) ?? 0) + 1);
  const weight = (word: string) => Math.log(1 + chunks.length / (counts.get(word) ?? 1));
  return chunks
    .map((piece, index) => ({ piece, score: sumBy(matches[index] ?? [], weight) }))
    .sort((a, b) => b.score - a.score);
}

function toSnippet(lines: readonly string[], { from, to }: CodeChunk): Snippet {
  const last = Math.min(to, from + MAX_LINES - 1);
  return { from: from + 1, to: last + 1, text: lines.slice(from, last + 1).join('\n') };
}
