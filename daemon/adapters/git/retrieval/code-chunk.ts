/** Lines `from` to `to`, both included, counted from 0. */
export interface CodeChunk {
  readonly from: number;
  readonly to: number;
}

/** A chunk with more lines is split where its syntax allows it. */
export const MAX_CHUNK_LINES = 80;
/** Adjacent chunks are merged up to this many lines, such as imports, constants, or a comment and its declaration. */
const MAX_JOINED_LINES = 24;

/** Merges small neighbours. No line is lost, and no long chunk becomes longer. */
export function mergeSmallChunks(chunks: readonly CodeChunk[]): CodeChunk[] {
  const joined: CodeChunk[] = [];
  for (const chunk of chunks) {
    const last = joined.at(-1);
    if (last !== undefined && chunk.from <= last.to)
      joined[joined.length - 1] = { from: last.from, to: Math.max(last.to, chunk.to) };
    else if (last !== undefined && chunk.to - last.from < MAX_JOINED_LINES)
      joined[joined.length - 1] = { from: last.from, to: chunk.to };
    else joined.push(chunk);
  }
  return joined;
}

/** Splits a text without a grammar at blank lines and Markdown headings, and joins small blocks. */
export function splitIntoBlocks(lines: readonly string[]): CodeChunk[] {
  const chunks: CodeChunk[] = [];
  let from = 0;
  for (const [index, line] of lines.entries()) {
    const isBoundary = line.trim() === '' || /^#{1,6} /.test(lines[index + 1] ?? '');
    if (!isBoundary && index + 1 < lines.length && index + 1 - from < MAX_CHUNK_LINES) continue;
    chunks.push({ from, to: index });
    from = index + 1;
  }
  return mergeSmallChunks(chunks);
}
