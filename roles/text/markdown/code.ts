import MarkdownIt, { type MarkdownIt as Parser, type Token } from 'markdown-it';

/** A fenced or indented code block. */
export interface CodeBlock {
  /** Index of its first line, and of the line after it. */
  readonly from: number;
  readonly to: number;
  /** The opening fence; empty for an indented block. */
  readonly fence: string;
  /** First word after the opening fence. */
  readonly language: string;
  /** Its lines, each with its line break, without the indentation of lists and quotes around it. */
  readonly code: string;
}

/** Offsets of a code span, with its backticks. */
export interface CodeSpan {
  readonly from: number;
  readonly to: number;
}

/** GitHub's parser recognises no span with more than 80 backticks. Nobody needs nearly as many. */
export const MAX_SPAN_BACKTICKS = 16;

let parser: Parser | undefined;

/** Splits a text where Markdown ends a line. */
export function splitLines(text: string): string[] {
  return text.split(/\r\n?|\n/);
}

/** Returns the code blocks at any depth of lists and quotes. HTML counts as text. */
export function findCodeBlocks(lines: readonly string[]): CodeBlock[] {
  const text = `${lines.join('\n')}\n`;
  if (!/```|~~~| {4}|\t/.test(text)) return [];
  parser ??= new MarkdownIt({ maxNesting: 20 }).disable(['inline', 'reference']);
  return parser
    .parse(text, {})
    .filter(({ type }) => type === 'fence' || type === 'code_block')
    .map(toBlock);
}

function toBlock({ map, markup, info, content }: Token): CodeBlock {
  const [from, to] = map ?? [0, 0];
  return { from, to, fence: markup, language: info.trim().split(/\s/)[0] ?? '', code: content };
}

/** Whether GitHub offers to commit the block. */
export function isSuggestion({ language }: CodeBlock): boolean {
  return /^suggestion/i.test(language);
}

/** Returns the code spans of a paragraph. https://spec.commonmark.org/0.31.2/#code-spans */
export function findCodeSpans(paragraph: string): CodeSpan[] {
  const spans: CodeSpan[] = [];
  const opener = /\\[\\`]|`+/g;
  // Keeps the search linear.
  const unclosed = new Set<string>();
  for (let match = opener.exec(paragraph); match !== null; match = opener.exec(paragraph)) {
    const [run] = match;
    if (run.startsWith('\\') || run.length > MAX_SPAN_BACKTICKS || unclosed.has(run)) continue;
    const closer = new RegExp(`(?<!\`)${run}(?!\`)`, 'g');
    closer.lastIndex = opener.lastIndex;
    if (closer.test(paragraph)) {
      spans.push({ from: match.index, to: closer.lastIndex });
      opener.lastIndex = closer.lastIndex;
    } else unclosed.add(run);
  }
  return spans;
}
