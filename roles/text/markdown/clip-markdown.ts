import { sumBy } from '#lib/sum.ts';
import { truncateGraphemes } from '#lib/truncate.ts';
import { type CodeBlock, findCodeBlocks, findCodeSpans, isSuggestion, splitLines } from './code.ts';

const ELLIPSIS = '…';
/** Maximum distance to back up to a word boundary. */
const MAX_WORD_CHARS = 200;

/**
 * Truncates Markdown to at most `maxChars` UTF-16 code units and ends it with an ellipsis. Code stays code: a span is
 * kept entirely or not at all, and so is a suggestion. Any other block keeps complete lines and is closed.
 */
export function clipMarkdown(markdown: string, maxChars: number): string {
  if (markdown.length <= maxChars) return markdown;
  if (maxChars < ELLIPSIS.length) return '';
  const lines = splitLines(markdown);
  const normalized = lines.join('\n');
  if (normalized.length <= maxChars) return normalized;

  // Leaves room for an ellipsis in a paragraph of its own.
  const budget = Math.max(0, maxChars - ELLIPSIS.length - 2);
  const head = normalized.slice(0, budget).split('\n');
  const lastLine = head.length - 1;
  const block = findCodeBlocks(lines.slice(0, lastLine + 1)).find(({ to }) => lastLine < to);
  const kept = lines.slice(0, block?.from ?? lastLine);
  if (block !== undefined) kept.push(...truncateBlock(block, lines, budget - joinedLength(kept)));
  const tail = block === undefined ? truncateLine(lines[lastLine] ?? '', head[lastLine]?.length ?? 0) : '';
  if (tail !== '') return [...kept, `${tail}${ELLIPSIS}`].join('\n');
  const before = kept.join('\n').trimEnd();
  return before === '' ? ELLIPSIS : `${before}\n\n${ELLIPSIS}`;
}

function joinedLength(lines: readonly string[]): number {
  return sumBy(lines, (line) => line.length + 1);
}

function truncateBlock(block: CodeBlock, lines: readonly string[], budget: number): string[] {
  if (isSuggestion(block)) return [];
  const opening = lines[block.from] ?? '';
  const indentation = opening.slice(0, opening.indexOf(block.fence)).replaceAll(/[^>\s]/g, ' ');
  const closing = block.fence === '' ? [] : [`${indentation}${block.fence}`];
  const kept: string[] = [];
  let remaining = budget - joinedLength(closing);
  for (const line of lines.slice(block.from, block.to - 1)) {
    remaining -= line.length + 1;
    if (remaining < 0) break;
    kept.push(line);
  }
  return kept.length > closing.length ? [...kept, ...closing] : [];
}

function truncateLine(line: string, budget: number): string {
  const space = line.lastIndexOf(' ', budget);
  const end = space > 0 && budget - space < MAX_WORD_CHARS ? space : truncateGraphemes(line, budget).length;
  const span = findCodeSpans(line).find(({ from, to }) => from < end && end < to);
  return line.slice(0, span?.from ?? end).trimEnd();
}
