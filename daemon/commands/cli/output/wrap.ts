import stringWidth from 'string-width';
import wrapAnsi from 'wrap-ansi';
import type { Display } from './rendering.ts';

/** Used if the output is not a terminal. */
const DEFAULT_WIDTH = 100;
const MIN_WIDTH = 40;

/** Stands for a space at which no line may break. */
const NO_BREAK = '\u00a0';

/** Returns the width available to prose that is indented by `indent` columns. */
export function textWidth({ width = DEFAULT_WIDTH }: Display, indent = 2): number {
  return Math.max(MIN_WIDTH, width - indent);
}

/** Breaks a text at spaces into lines of at most `width` columns; a longer word gets its own line. */
export function wrap(text: string, width: number): string[] {
  // Such a command is often wider than the window, and works only on one line.
  const joined = text.replaceAll(/`\/mindmesh accept [^`]+`/g, joinWords).replaceAll(/ {2,}/g, ' ');
  const lines = wrapAnsi(joined, width).split('\n').filter(Boolean);
  return text.includes(NO_BREAK) ? lines : lines.map((line) => line.replaceAll(NO_BREAK, ' '));
}

function joinWords(text: string): string {
  return text.replaceAll(' ', NO_BREAK);
}

/** Like `wrap`, for values such as JSON: also breaks after `,` and `|`, and keeps repeated spaces within a line. */
export function wrapValue(text: string, width: number): string[] {
  const lines: string[] = [];
  for (const piece of text.split(/(?<=[ ,|])(?! )/)) {
    const longer = `${lines.at(-1)}${piece}`;
    if (lines.length > 0 && stringWidth(longer.trimEnd()) <= width) lines[lines.length - 1] = longer;
    else lines.push(piece);
  }
  return lines.map((line) => line.trimEnd());
}

/** Wraps a text after a mark, which may be coloured, with a hanging indent. */
export function wrapHanging(mark: string, text: string, width: number, indent = stringWidth(mark)): string[] {
  return wrap(text, Math.max(30, width - indent)).map((line, i) => (i === 0 ? mark : ' '.repeat(indent)) + line);
}

/**
 * Wraps a text to the window, but never within a `command`, which people copy. In a pipe it stays one line, for grep.
 * @param hanging further indent of all lines but the first
 */
export function renderParagraph(text: string, display: Display, { indent = 0, hanging = 0 } = {}): string {
  const margin = ' '.repeat(indent);
  if (display.width === undefined) return `${margin}${text}\n`;
  const unbreakable = text.replaceAll(/`[^`]+`/g, joinWords);
  const lines = wrap(unbreakable, textWidth(display, indent + hanging));
  return `${margin}${lines.join(`\n${margin}${' '.repeat(hanging)}`).replaceAll(NO_BREAK, ' ')}\n`;
}
