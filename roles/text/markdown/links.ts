import { matchAt } from './lines.ts';

/** What follows the text of a link: `(address "title")`. */
export interface LinkTail {
  readonly address: string;
  readonly title: string;
  readonly end: number;
}

const ADDRESS = /\([ \t\n]{0,99}(<[^<>\n]*>|[^\s()<]*(?:\([^\s()]*\)[^\s()]*)*)/y;
const TITLE = /[ \t\n]{1,99}("(?:\\[\s\S]|[^"\\])*"|'(?:\\[\s\S]|[^'\\])*'|\((?:\\[\s\S]|[^()\\])*\))/y;
const CLOSE = /[ \t\n]{0,99}\)/y;

export function parseLinkTail(text: string, at: number, limit: number): LinkTail | undefined {
  const address = matchAt(ADDRESS, text, at);
  if (address === undefined) return undefined;
  const after = at + address[0].length;
  const title = matchAt(TITLE, text, after);
  for (const candidate of title === undefined ? [undefined] : [title, undefined]) {
    const from = after + (candidate?.[0].length ?? 0);
    const close = matchAt(CLOSE, text, from);
    if (close !== undefined && from + close[0].length <= limit) {
      return { address: address[1] ?? '', title: candidate?.[1]?.slice(1, -1) ?? '', end: from + close[0].length };
    }
  }
  return undefined;
}

const LABEL = /[ \t>*+\-\d.)]*\[/y;
const DESTINATION = /[ \t]*\n?[ \t>]*(?:<[^<>\n]*>|[^\s<]\S*)/y;
const DEFINITION_TITLE =
  /(?:[ \t]+|[ \t]*\n[ \t>]*)("(?:\\[\s\S]|[^"\\])*"|'(?:\\[\s\S]|[^'\\])*'|\((?:\\[\s\S]|[^()\\])*\))[ \t]*(?=\n|$)/y;
const LINE_REST = /[ \t]*(?=\n|$)/y;

/** A definition `[label]: address "title"` at the beginning of a line, or a footnote's. */
export interface LinkDefinition {
  readonly isFootnote: boolean;
  readonly label: string;
  readonly end: number;
}

/**
 * Returns the definition that starts at a line and ends before `limit`. `findClose` returns where the bracket that
 * opens at a position closes.
 */
export function parseDefinition(
  text: string,
  line: number,
  findClose: (open: number) => number | undefined,
  limit: number,
): LinkDefinition | undefined {
  const begin = matchAt(LABEL, text, line);
  if (begin === undefined) return undefined;
  const open = line + begin[0].length - 1;
  const close = findClose(open);
  if (close === undefined || text[close + 1] !== ':') return undefined;
  const label = text.slice(open + 1, close);
  if (label.startsWith('^')) return { isFootnote: true, label, end: findLineEnd(text, close) };
  const destination = matchAt(DESTINATION, text, close + 2);
  if (destination === undefined) return undefined;
  const after = close + 2 + destination[0].length;
  const title = matchAt(DEFINITION_TITLE, text, after);
  if (title !== undefined && after + title[0].length <= limit && !/\n[ \t]*\n/.test(title[0])) {
    return { isFootnote: false, label, end: after + title[0].length };
  }
  const rest = matchAt(LINE_REST, text, after);
  return rest === undefined ? undefined : { isFootnote: false, label, end: after + rest[0].length };
}

function findLineEnd(text: string, from: number): number {
  const end = text.indexOf('\n', from);
  return end < 0 ? text.length : end;
}
