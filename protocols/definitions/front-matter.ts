import { normalizeNewlines } from '../settings/text.ts';
import { type Parsed, problemAt } from './file-problems.ts';

export interface MarkdownParts {
  /** YAML whose lines have the same numbers as in the file. Absent if the file has no front matter. */
  readonly frontMatter?: string;
  readonly body: string;
  /** The line of the closing `---`, or 1. */
  readonly bodyLine: number;
}

const OPENING = /^-{3,}[ \t]*(?:ya?ml)?[ \t]*$/;
const CLOSING = /^(?:-{3,}|\.{3})[ \t]*$/;

/** @param text with `\n` as its line end */
export function splitFrontMatter(file: string, text: string): Parsed<MarkdownParts> {
  const lines = text.split('\n');
  const first = lines.findIndex((line) => line.trim() !== '');
  if (!OPENING.test(lines[first] ?? '')) return { value: { body: text.trim(), bodyLine: 1 } };
  // YAML that was pasted from another file may bring its own `---`.
  const isDoubled = OPENING.test(lines[first + 1] ?? '') && /^[a-z]\w*:/.test(lines[first + 2] ?? '');
  const start = isDoubled ? first + 1 : first;
  const end = lines.findIndex((line, at) => at > start && CLOSING.test(line));
  if (end === -1) {
    const text = 'the front matter is not closed: add a line with only --- between the settings and the instructions';
    return { problems: [problemAt(file, start + 1, text)] };
  }
  const frontMatter = lines.slice(0, end).fill('', 0, start + 1);
  const body = lines.slice(end + 1);
  return { value: { frontMatter: frontMatter.join('\n'), body: body.join('\n').trim(), bodyLine: end + 1 } };
}

/** Returns the keys of a text's front matter in lower case, at any depth, even if it is invalid or not closed. */
export function listFrontMatterKeys(text: string): string[] {
  const normalized = normalizeNewlines(text);
  const { value = { frontMatter: normalized } } = splitFrontMatter('', normalized);
  return (value.frontMatter ?? '').toLowerCase().match(/\b\w+(?=["']?\s*:)/g) ?? [];
}
