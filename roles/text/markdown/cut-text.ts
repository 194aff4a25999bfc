import { type CodeBlock, codeBlocks, codeSpans, isSuggestion, markdownLines } from './code.ts';

const ELLIPSIS = '…';
/** A cut goes back this far at most to fall between words. */
const MAX_WORD_CHARS = 200;

/**
 * Cuts Markdown to at most `maxChars` UTF-16 code units and ends it with an ellipsis. Code stays code: a span is kept
 * whole or not at all, and so is a suggestion. Any other block keeps whole lines and is closed.
 */
export function cutMarkdown(markdown: string, maxChars: number): string {
  if (markdown.length <= maxChars) return markdown;
  if (maxChars < ELLIPSIS.length) return '';
  const lines = markdownLines(markdown);
  const whole = lines.join('\n');
  if (whole.length <= maxChars) return whole;

  // Leaves room for an ellipsis in a paragraph of its own.
  const room = Math.max(0, maxChars - ELLIPSIS.length - 2);
  const head = whole.slice(0, room).split('\n');
  const at = head.length - 1;
  const block = codeBlocks(lines.slice(0, at + 1)).find(({ to }) => at < to);
  const kept = lines.slice(0, block?.from ?? at);
  if (block !== undefined) kept.push(...startOfBlock(block, lines, room - lengthOf(kept)));
  const rest = block === undefined ? startOfLine(lines[at] ?? '', head[at]?.length ?? 0) : '';
  if (rest !== '') return [...kept, `${rest}${ELLIPSIS}`].join('\n');
  const before = kept.join('\n').trimEnd();
  return before === '' ? ELLIPSIS : `${before}\n\n${ELLIPSIS}`;
}

/** Returns the longest start of a text that has at most `maxChars` UTF-16 code units and splits no character. */
export function wholeCharacters(text: string, maxChars: number): string {
  if (text.length <= maxChars) return text;
  // Two more units show whether the last character goes on.
  const characters = new Intl.Segmenter().segment(text.slice(0, maxChars + 2));
  return text.slice(0, characters.containing(maxChars)?.index ?? 0);
}

function lengthOf(lines: readonly string[]): number {
  return lines.reduce((sum, line) => sum + line.length + 1, 0);
}

function startOfBlock(block: CodeBlock, lines: readonly string[], room: number): string[] {
  if (isSuggestion(block)) return [];
  const opening = lines[block.from] ?? '';
  const indentation = opening.slice(0, opening.indexOf(block.fence)).replaceAll(/[^>\s]/g, ' ');
  const closing = block.fence === '' ? [] : [`${indentation}${block.fence}`];
  const kept: string[] = [];
  let left = room - lengthOf(closing);
  for (const line of lines.slice(block.from, block.to - 1)) {
    left -= line.length + 1;
    if (left < 0) break;
    kept.push(line);
  }
  return kept.length > closing.length ? [...kept, ...closing] : [];
}

function startOfLine(line: string, room: number): string {
  const space = line.lastIndexOf(' ', room);
  const end = space > 0 && room - space < MAX_WORD_CHARS ? space : wholeCharacters(line, room).length;
  const span = codeSpans(line).find(({ from, to }) => from < end && end < to);
  return line.slice(0, span?.from ?? end).trimEnd();
}
