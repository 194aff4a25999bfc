/**
 * Turns a model's text into harmless Markdown (T7). Its prose mentions and notifies nobody, opens no HTML, fetches no
 * image and hides no link target, so that no data leaves through an address. Its code stays as it is. Secrets are
 * masked, and control characters are written as escapes.
 *
 * Code must be code for the forge too, whatever stands around it. So the result has one form that no parser reads in
 * two ways: blocks are fenced, closed and outside of the text's lists and quotes, a span is on one line, and prose has
 * no backtick. Callers put whitespace between two results, and cut them with `shortened` only.
 */

import { withVisibleControls } from '../../../protocols/controls.ts';
import {
  type CodeBlock,
  codeBlocks,
  codeSpans,
  isSuggestion,
  MAX_SPAN_BACKTICKS,
  markdownLines,
} from '../../text/markdown/code.ts';
import { cutMarkdown } from '../../text/markdown/cut-text.ts';
import { maskSecrets, masksIn, type Redact } from '../../text/secrets/redact.ts';

/** Renders a text as blocks. The result must start a line, with an empty line before and after it. */
export function plain(text: string, redact: Redact = maskSecrets): string {
  return partsOf(redact(text))
    .map((part) => (typeof part === 'string' ? paragraphs(part) : fenced(part)))
    .join('\n\n');
}

/** Renders a text as blocks of a list item that starts with `- `. The result goes on the lines below that item. */
export function indented(text: string, redact?: Redact): string {
  return plain(text, redact)
    .split('\n')
    .map((line, at) => (line === '' ? '' : `  ${at === 0 ? withoutDelimiterRow(line) : line}`))
    .join('\n');
}

/** Renders a text as part of a line. Code blocks become spans. */
export function oneLine(text: string, redact: Redact = maskSecrets): string {
  const line = partsOf(redact(text))
    .map((part) => (typeof part === 'string' ? inline(unwrapped(part)) : span(unwrapped(part.code))))
    .join(' ');
  return withoutDelimiterRow(line);
}

/** Renders a text as a code span. */
export function code(text: string, redact: Redact = maskSecrets): string {
  return span(markdownLines(redact(text)).join(' '));
}

/** Prepares a result of `oneLine` or `code` for a table, where a bar ends the cell even within code. */
export function cell(markdown: string): string {
  return markdown.replaceAll(/(?<!\\)\|/g, '\\|');
}

/** Cuts Markdown that is made of these results to at most `maxChars`, so that its code stays code. */
export function shortened(markdown: string, maxChars: number): string {
  return cutMarkdown(markdown, maxChars);
}

/** Zero-width space: keeps `@name`, `#7` and `](…)` from being more than text, without a visible difference. */
const SPLIT = '\u200b';

/** A line that may make a table of the lines around it. */
const DELIMITER_ROW = /^(?=[^-]*-)[\s>|:-]+$/;

/** GitHub draws these instead of showing their code, and a diagram can have links and images. */
const DRAWN_LANGUAGE = /^(?:mermaid|math|geojson|topojson|stl)$/i;

/** The line above is the caller's, and its spans are not prepared for a table. */
function withoutDelimiterRow(line: string): string {
  return DELIMITER_ROW.test(line) ? `${SPLIT}${line}` : line;
}

/** Splits a text into prose and code blocks. */
function partsOf(text: string): (string | CodeBlock)[] {
  const lines = markdownLines(text);
  const parts: (string | CodeBlock)[] = [];
  let at = 0;
  for (const block of codeBlocks(lines)) {
    parts.push(dedented(lines.slice(at, block.from)), block);
    at = block.to;
  }
  return [...parts, dedented(lines.slice(at))].filter((part) => part !== '');
}

/** The rest of a list item would be indented code once the block before it has left the list. */
function dedented(lines: readonly string[]): string {
  const depth = lines.find((line) => line.trim() !== '')?.search(/\S/) ?? 0;
  return lines
    .map((line) => line.slice(Math.min(depth, line.search(/\S|$/))))
    .join('\n')
    .trim();
}

function unwrapped(text: string): string {
  return text
    .split('\n')
    .map((line) => line.trim())
    .filter((line) => line !== '')
    .join(' ');
}

function fenced(block: CodeBlock): string {
  // GitHub's parser counts a fence only up to 255 backticks.
  const body = defusedCode(block.code).replaceAll(/`{200}/g, `$&${SPLIT}`);
  const isIntact = block.isComplete && body === block.code && masksIn(body).length === 0;
  const isNamed = /^[\w+#.-]{1,32}$/.test(block.language) && !DRAWN_LANGUAGE.test(block.language);
  const language = isNamed && (isIntact || !isSuggestion(block)) ? block.language : '';
  const fence = '`'.repeat(Math.max(3, longestBackticks(body) + 1));
  return `${fence}${language}\n${body}${fence}`;
}

function span(text: string): string {
  const body = defusedCode(longestBackticks(text) < MAX_SPAN_BACKTICKS ? text : text.replaceAll('`', ' '));
  const ticks = '`'.repeat(longestBackticks(body) + 1);
  const pad = body.includes('`') ? ' ' : '';
  return `${ticks}${pad}${body === '' ? ' ' : body}${pad}${ticks}`;
}

function longestBackticks(text: string): number {
  return (text.match(/`+/g) ?? []).reduce((longest, run) => Math.max(longest, run.length), 0);
}

/** Markers are read from the raw text, where code is no different from prose (protocols/marker.ts). */
function defusedCode(text: string): string {
  return withVisibleControls(text).replaceAll(/<(?=!--\s*mindmesh:)/g, `<${SPLIT}`);
}

function paragraphs(prose: string): string {
  return prose
    .split(/\n(?=[ \t]*\n)/)
    .map((paragraph) => {
      const lines = paragraph.split('\n');
      if (lines.some((line) => DELIMITER_ROW.test(line))) return lines.map((line) => inline(line, cell)).join('\n');
      // A span goes on in the next line, unless that starts another block.
      return paragraph
        .split(/\n(?=[ \t]*(?:[-+*]\s|[>#]|\d+[.)]\s))/)
        .map((part) => inline(part))
        .join('\n');
    })
    .join('\n');
}

function inline(text: string, escapeSpan: (span: string) => string = (same) => same): string {
  let result = '';
  let at = 0;
  for (const { from, to } of codeSpans(text)) {
    result += defused(text.slice(at, from));
    result += separatorAfter(text.slice(at, from));
    result += escapeSpan(defusedCode(text.slice(from, to).replaceAll(/\n[ \t]*/g, ' ')));
    at = to;
  }
  return result + defused(text.slice(at));
}

/** An address would swallow the backtick that follows it, and a dollar sign makes a formula of a span. */
function separatorAfter(prose: string): string {
  const word = prose.split(/[ \t\n]/).at(-1) ?? '';
  if (/:\/\/|www\./i.test(word)) return ' ';
  return word.endsWith('$') ? SPLIT : '';
}

/** Backslashes are no protection, because an address before them swallows them. Entities are. */
const ENTITIES: Readonly<Record<string, string>> = { '`': '&grave;', '<': '&lt;', '[': '&lbrack;' };

/** Defuses prose that has no code, so that it also starts nothing that the text after it could complete. */
function defused(prose: string): string {
  return withVisibleControls(prose)
    .replaceAll(/\\([\\`<[]|$)/g, (pair, sign: string) => (sign === '' ? '\\\\' : (ENTITIES[sign] ?? pair)))
    .replaceAll(/`|<(?=[a-z/!?]|[^\s<>]*$)|\[(?![^[\]\\]*\])/gi, (sign) => ENTITIES[sign] ?? sign)
    .replaceAll(/(?:[@#]|&commat;|&num;)(?=[\p{L}\p{N}&])|GH\\?-(?=\d)|!(?=\[)|\](?=[([:]|$)|~(?=~~)/giu, `$&${SPLIT}`);
}
