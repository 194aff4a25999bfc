// markdown-it, which the daemon uses, would make the compressed script of the page a third larger.
import { Lexer, type Token } from 'marked';

/** Some texts take quadratic time to parse. */
const MAX_CHARACTERS = 12_000;
/** More than 8 quotes or lists that open in one line: each level parses its content again. */
const DEEP_LINE = /^[ \t]*(?:(?:>|[-+*][ \t]|\d{1,9}[.)][ \t])[ \t]*){9}/m;
/** A table of more than 20 columns: short rows are padded, so a small text could make millions of cells. */
const WIDE_TABLE = /-(?:[ \t:]*\|[ \t:]*-+){20}/;

const ENTITIES: Readonly<Record<string, string>> = {
  '&amp;': '&',
  '&lt;': '<',
  '&gt;': '>',
  '&quot;': '"',
  '&nbsp;': '\u00a0',
};

/** Parses the Markdown of GitHub's comments. Returns undefined for a text that exceeds a limit. */
export function parseMarkdown(text: string): readonly Token[] | undefined {
  if (text.length > MAX_CHARACTERS || DEEP_LINE.test(text) || WIDE_TABLE.test(text)) return undefined;
  try {
    return Lexer.lex(text, { gfm: true, breaks: true });
  } catch {
    // The parser is recursive, and nested emphasis can overflow its stack.
    return undefined;
  }
}

/** Decodes the named entities that escape HTML. The parser decodes only numeric ones. */
export function decodeEntities(text: string): string {
  return text.replace(/&\w+;/g, (entity) => ENTITIES[entity] ?? entity);
}

/**
 * Returns an http(s) URL in ASCII, which exposes look-alike hosts. Undefined for any other, and for one with a user
 * name, which can pose as the host.
 */
export function parseHttpUrl(href: string): string | undefined {
  if (!/^https?:\/\//i.test(href) || !URL.canParse(href)) return undefined;
  const url = new URL(href);
  return url.username === '' && url.password === '' ? url.href : undefined;
}
