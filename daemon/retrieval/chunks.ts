import type { Node } from 'web-tree-sitter';
import { type CodeChunk, MAX_CHUNK_LINES, mergeSmallChunks, splitIntoBlocks } from './code-chunk.ts';
import type { Grammars } from './grammars.ts';

/** Splits a file along its syntax: into whole functions and classes, or into their parts if they are too long. */
export async function chunkFile(grammars: Grammars, path: string, text: string): Promise<CodeChunk[]> {
  const byGrammar = await grammars.parse(path, text, ({ rootNode }) => mergeSmallChunks(chunkNode(rootNode)));
  return byGrammar === undefined || byGrammar.length === 0 ? splitIntoBlocks(text.split('\n')) : byGrammar;
}

function chunkNode(node: Node): CodeChunk[] {
  const chunk = toChunk(node);
  if (chunk.to - chunk.from < MAX_CHUNK_LINES) return [chunk];
  const children = node.namedChildren.filter((child) => child !== null);
  const inner = children.flatMap(chunkNode);
  if (inner.length === 0) return [chunk];
  // Text before the first part, such as the head of a class, belongs to that part.
  const [first, ...rest] = inner;
  return first === undefined ? [chunk] : [{ from: Math.min(chunk.from, first.from), to: first.to }, ...rest];
}

function toChunk({ startPosition, endPosition }: Node): CodeChunk {
  // A node that ends with its line ends at column 0 of the next.
  const to = endPosition.column === 0 && endPosition.row > startPosition.row ? endPosition.row - 1 : endPosition.row;
  return { from: startPosition.row, to };
}
