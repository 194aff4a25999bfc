import { truncateGraphemes } from '#lib/truncate.ts';
import { type CodeBlock, findCodeBlocks, findCodeSpans, splitLines } from './code.ts';

/** Whole lines of prose, or the content of a fenced code block. */
export interface Passage {
  readonly text: string;
  readonly isCode: boolean;
}

/** A line that ends with its only fence, as in "Run: ```sh". Markdown sees no fence there, but its author does. */
const MISPLACED_FENCE = /^((?:(?!```).)*[^`\s]) *(`{3,}[\w-]*)$/;
/** Each repair parses the text again. */
const MAX_REPAIRS = 10;

/** @param endsCode whether the end of the text closes a block; otherwise a block without a closing fence is prose */
export function parsePassages(text: string, endsCode = false): Passage[] {
  const lines = splitLines(text);
  let blocks = findFenced(lines);
  for (let repairs = 0; repairs < MAX_REPAIRS; repairs++) {
    const closed = blocks.filter(isClosed);
    const at = lines.findIndex(
      (line, i) => MISPLACED_FENCE.test(line) && !closed.some(({ from, to }) => from <= i && i < to),
    );
    if (at < 0) break;
    lines.splice(at, 1, ...(MISPLACED_FENCE.exec(lines[at] ?? '')?.slice(1) ?? []));
    blocks = findFenced(lines);
  }
  const passages: Passage[] = [];
  let end = 0;
  for (const { from, to, code } of blocks.filter((block) => endsCode || isClosed(block))) {
    // More than a language after the fence is text that somebody should read.
    const rest = (lines[from] ?? '').replace(/[`~]{3,}\s*(?:\S+\s*$)?/, '').trim();
    const prose = [...lines.slice(end, from), ...(rest === '' ? [] : [rest])];
    passages.push({ text: prose.join('\n'), isCode: false }, { text: code.slice(0, -1), isCode: true });
    end = to;
  }
  return [...passages, { text: lines.slice(end).join('\n'), isCode: false }].filter(({ text }) => text.trim() !== '');
}

function findFenced(lines: readonly string[]): CodeBlock[] {
  return findCodeBlocks(lines).filter(({ fence }) => fence !== '');
}

function isClosed({ from, to, code }: CodeBlock): boolean {
  return to - from > code.split('\n').length;
}

function formatPassage({ text, isCode }: Passage): string {
  if (!isCode) return text;
  const fence = '`'.repeat(Math.max(2, ...(text.match(/`+/g) ?? []).map(({ length }) => length)) + 1);
  return `${fence}\n${text}\n${fence}`;
}

/** Closes every block, so that other lines can follow the text. Only its prose gets the `indentation`. */
export function closeBlocks(text: string, indentation = ''): string {
  return parsePassages(text, true)
    .map((each) => (each.isCode ? formatPassage(each) : each.text.replaceAll(/^(?=.)/gm, indentation)))
    .join('\n');
}

/** Splits a text into parts of about `maxChars`. Only a block that is longer is divided, and each piece has fences. */
export function splitIntoParts(text: string, maxChars: number): string[] {
  const pieces = parsePassages(text).flatMap(({ text, isCode }) =>
    (isCode ? [text] : text.split('\n'))
      .flatMap((each) => divide(each, maxChars))
      .map((piece) => formatPassage({ text: piece, isCode })),
  );
  const parts: string[] = [];
  for (const piece of pieces) {
    const last = parts.at(-1);
    if (last === undefined || last.length + piece.length >= maxChars) parts.push(piece);
    else parts[parts.length - 1] = `${last}\n${piece}`;
  }
  return parts;
}

/** Divides between lines, or else after a word that is not within inline code. */
function divide(text: string, maxChars: number): string[] {
  if (text.length <= maxChars) return [text];
  const line = text.lastIndexOf('\n', maxChars);
  if (line > 0) return [text.slice(0, line), ...divide(text.slice(line + 1), maxChars)];
  const word = text.lastIndexOf(' ', maxChars - 1) + 1 || truncateGraphemes(text, maxChars).length || maxChars;
  const end = findCodeSpans(text).find(({ from, to }) => from < word && word < to)?.from || word;
  return [text.slice(0, end), ...divide(text.slice(end), maxChars)];
}
