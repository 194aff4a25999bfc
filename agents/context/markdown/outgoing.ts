/**
 * Sanitizes a model's text into safe Markdown (T7). Its prose has no active syntax, opens no HTML, fetches no image
 * and hides no link target, so that no data is exfiltrated through a URL. Its code and URLs stay as they are. Secrets
 * are masked, and control characters are written as escapes.
 *
 * Code must be code for the forge too, whatever surrounds it. So the result has one unambiguous form: blocks are
 * fenced, closed and outside of the text's lists and quotes, a span is on one line, and prose has no backtick. Callers
 * put whitespace between two results, and truncate them only with `truncateMarkdown`.
 */

import { escapeControls } from '#lib/control-characters.ts';
import { clipMarkdown } from '#roles/text/markdown/clip-markdown.ts';
import {
  type CodeBlock,
  findCodeBlocks,
  findCodeSpans,
  isSuggestion,
  MAX_SPAN_BACKTICKS,
  splitLines,
} from '#roles/text/markdown/code.ts';
import { findMasks, type Redact } from '#roles/text/secrets/redact.ts';
import { CLOSING_KEYWORD, defuse, hasSlashCommand, ZERO_WIDTH_SPACE } from './active-syntax.ts';

/** Renders a text as blocks. The result must start a line, with an empty line before and after it. */
export function renderBlocks(text: string, redact: Redact): string {
  return splitCodeBlocks(redact(text))
    .map((part) => (typeof part === 'string' ? sanitizeParagraphs(part) : renderFence(part)))
    .join('\n\n');
}

/** Renders a text as blocks of a list item that starts with `- `. The result belongs below that item. */
export function renderIndented(text: string, redact: Redact): string {
  return indentBlocks(renderBlocks(text, redact));
}

/** Indents Markdown that is made of these results, like `renderIndented`. */
export function indentBlocks(markdown: string): string {
  return markdown
    .split('\n')
    .map((line, at) => (line === '' ? '' : `  ${at === 0 ? withoutDelimiterRow(line) : line}`))
    .join('\n');
}

/** Renders a text as part of a line. Code blocks become spans. */
export function renderInline(text: string, redact: Redact): string {
  const line = splitCodeBlocks(redact(text))
    .map((part) => (typeof part === 'string' ? sanitizeInline(unwrap(part)) : renderSpan(unwrap(part.code))))
    .join(' ');
  return withoutDelimiterRow(escapeLoneAsterisks(line));
}

/** Renders a text as a code span. */
export function renderCode(text: string, redact: Redact): string {
  return renderSpan(splitLines(redact(text)).join(' '));
}

/** Renders lines as a plain code block. */
export function renderCodeBlock(code: string, redact: Redact, language: '' | 'diff' = ''): string {
  return fenceCode(sanitizeBlock(`${splitLines(redact(code)).join('\n').replace(/\n$/, '')}\n`), language);
}

/**
 * Renders lines as a suggested change that the forge offers to commit; undefined unless they can be posted unchanged.
 * No other function here creates such a block.
 */
export function renderSuggestion(lines: readonly string[], redact: Redact): string | undefined {
  const code = lines.map((line) => `${line}\n`).join('');
  const block = fenceCode(code, 'suggestion');
  const isIntact =
    sanitizeBlock(code) === code && !code.includes('\r') && code.isWellFormed() && !hasSlashCommand(code);
  return isIntact && findMasks(code).length === 0 && redact(block) === block ? block : undefined;
}

/**
 * Lets `#7` in one of these results be a link, for a text about the repository where it is posted. `owner/name#7` stays
 * text, and a keyword before the link closes or reopens nothing.
 */
export function linkReferences(markdown: string): string {
  return markdown
    .replaceAll(KEYWORD_BEFORE_NUMBER, `$&${ZERO_WIDTH_SPACE}`)
    .replaceAll(/(?<=(?:^|[\s([|])\*{0,3})#\u200b(?=\d+\b)/g, '#');
}

/** Escapes a result of `renderInline` or `renderCode` for a table, where a pipe ends the cell even within code. */
export function escapeCell(markdown: string): string {
  return markdown.replaceAll(/(?<!\\)\|/g, '\\|');
}

/** Truncates Markdown that is made of these results to at most `maxChars`, so that its code stays code. */
export function truncateMarkdown(markdown: string, maxChars: number): string {
  return clipMarkdown(markdown, maxChars);
}

const KEYWORD_BEFORE_NUMBER = new RegExp(String.raw`${CLOSING_KEYWORD}(?=[\W_]{1,80}#\u200b\d)`, 'gi');

/** A line that may turn the surrounding lines into a table. */
const DELIMITER_ROW = /^(?=[^-]*-)[\s>|:-]+$/;

/** GitHub draws these instead of showing their code, and a diagram can have links and images. */
const DIAGRAM_LANGUAGE = /^(?:mermaid|math|geojson|topojson|stl)$/i;

/** The line above is the caller's, and its spans are not prepared for a table. */
function withoutDelimiterRow(line: string): string {
  return DELIMITER_ROW.test(line) ? `${ZERO_WIDTH_SPACE}${line}` : line;
}

/** Code, a URL, an escape, a lone operator or complete emphasis; else asterisks, which are captured. */
const ASTERISKS =
  /(`+).*?(?<!`)\1(?!`)|(?::\/\/|www\.)[^\s`]*|\\[\\*]|\s\*+(?=\s)|(?<![\w*])(\*{1,3})(?=[^\s*])(?:[^*`]|`[^*`]+`)+(?<![\s\\])\2(?![\w*])|(\*+)/gs;

/** Those of `**kwargs` would pair with the asterisks that the caller puts around the line. */
function escapeLoneAsterisks(line: string): string {
  return line.replaceAll(ASTERISKS, (match, _ticks, _emphasis, lone?: string) => lone?.replaceAll('*', '\\*') ?? match);
}

/** Splits a text into prose and code blocks. */
function splitCodeBlocks(text: string): (string | CodeBlock)[] {
  const lines = splitLines(text);
  const parts: (string | CodeBlock)[] = [];
  let at = 0;
  for (const block of findCodeBlocks(lines)) {
    parts.push(dedent(lines.slice(at, block.from)), block);
    at = block.to;
  }
  return [...parts, dedent(lines.slice(at))].filter((part) => part !== '');
}

/** The rest of a list item would be indented code once the block before it has left the list. */
function dedent(lines: readonly string[]): string {
  const depth = lines.find((line) => line.trim() !== '')?.search(/\S/) ?? 0;
  return lines
    .map((line) => line.slice(Math.min(depth, line.search(/\S|$/))))
    .join('\n')
    .trim();
}

function unwrap(text: string): string {
  return text
    .split('\n')
    .map((line) => line.trim())
    .filter((line) => line !== '')
    .join(' ');
}

/** A suggestion that a model wrote into its text has not been validated, so it becomes plain code. */
function renderFence(block: CodeBlock): string {
  const isNamed = /^[\w+#.-]{1,32}$/.test(block.language) && !DIAGRAM_LANGUAGE.test(block.language);
  return fenceCode(sanitizeBlock(block.code), isNamed && !isSuggestion(block) ? block.language : '');
}

function sanitizeBlock(code: string): string {
  // GitHub's parser counts a fence only up to 255 backticks.
  return sanitizeCode(code).replaceAll(/`{200}/g, `$&${ZERO_WIDTH_SPACE}`);
}

/** @param body ends with a line break */
export function fenceCode(body: string, language: string): string {
  const fence = '`'.repeat(Math.max(3, longestBackticks(body) + 1));
  const block = `${fence}${language}\n${body}${fence}`;
  // A command must start its line. Markdown removes the indentation of a fence from its code.
  return hasSlashCommand(body) ? ` ${block.replaceAll('\n', '\n ')}` : block;
}

function renderSpan(text: string): string {
  const body = sanitizeCode(longestBackticks(text) < MAX_SPAN_BACKTICKS ? text : text.replaceAll('`', ' '));
  const ticks = '`'.repeat(longestBackticks(body) + 1);
  const pad = body.includes('`') ? ' ' : '';
  return `${ticks}${pad}${body === '' ? ' ' : body}${pad}${ticks}`;
}

function longestBackticks(text: string): number {
  return (text.match(/`+/g) ?? []).reduce((longest, run) => Math.max(longest, run.length), 0);
}

/** Markers are read from the raw text, where code is no different from prose (protocols/effects/marker.ts). */
function sanitizeCode(text: string): string {
  return escapeControls(text).replaceAll(/<(?=!--\s*mindmesh:)/g, `<${ZERO_WIDTH_SPACE}`);
}

function sanitizeParagraphs(prose: string): string {
  return prose
    .split(/\n(?=[ \t]*\n)/)
    .map((paragraph) => {
      const lines = paragraph.split('\n');
      if (lines.some((line) => DELIMITER_ROW.test(line)))
        return lines.map((line) => sanitizeInline(line, escapeCell)).join('\n');
      // A span continues on the next line, unless that starts another block.
      return paragraph
        .split(/\n(?=[ \t]*(?:[-+*]\s|[>#]|\d+[.)]\s))/)
        .map((part) => sanitizeInline(part))
        .join('\n');
    })
    .join('\n');
}

function sanitizeInline(text: string, escapeSpan: (span: string) => string = (same) => same): string {
  let result = '';
  let at = 0;
  for (const { from, to } of findCodeSpans(text)) {
    result += sanitizeProse(text.slice(at, from));
    result += chooseSeparator(text.slice(at, from));
    result += escapeSpan(sanitizeCode(text.slice(from, to).replaceAll(/\n[ \t]*/g, ' ')));
    // Gitea skips code, and would read a URL right after it as the target of a closing keyword before it.
    if (text.startsWith('http', to) || text.startsWith('<http', to)) result += ' ';
    at = to;
  }
  return result + sanitizeProse(text.slice(at));
}

/** A URL would swallow the backtick that follows it, and a dollar sign turns a span into a formula. */
function chooseSeparator(prose: string): string {
  const word = prose.split(/[ \t\n]/).at(-1) ?? '';
  if (/:\/\/|www\./i.test(word)) return ' ';
  return word.endsWith('$') ? ZERO_WIDTH_SPACE : '';
}

/** Backslash escapes do not work, because a URL before them swallows them. Entities do. */
const ENTITIES: Readonly<Record<string, string>> = { '`': '&grave;', '<': '&lt;', '[': '&lbrack;' };

/** A URL in angle brackets that is the same link without them. */
const AUTOLINK = /(?<=^|[\s(])<(https?:\/\/[\w.~:/?#@!&+,;=%$-]*[a-zA-Z\d/])>(?=[.,;:!?)]{0,3}(?:\s|$))/g;

/** Sanitizes prose that has no code, so that it also opens nothing that the text after it could complete. */
function sanitizeProse(prose: string): string {
  const escaped = escapeControls(prose)
    .replaceAll(AUTOLINK, '$1')
    .replaceAll(/\\([\\`<[]|$)/g, (pair, sign: string) => (sign === '' ? '\\\\' : (ENTITIES[sign] ?? pair)))
    .replaceAll(/`|<(?=[a-z/!?]|[^\s<>]*(?:@|$))|\[(?![^[\]\\]*\])/gi, (sign) => ENTITIES[sign] ?? sign)
    // Entities that could spell active syntax, images, links and fences.
    .replaceAll(/&#(?=[\dx])|&(?:commat|num|excl);|!(?=\[)|\](?=[([:]|$)|~(?=~~)/gi, `$&${ZERO_WIDTH_SPACE}`)
    // Outside of a URL, `__init__` is a name far more often than bold text.
    .replaceAll(/(?::\/\/|www\.)\S*|(?<![\w\\])__(?=[a-z]\w*__)/gi, (match) => (match === '__' ? '\\_\\_' : match));
  return defuse(escaped, 'markdown');
}
