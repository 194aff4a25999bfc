import type { Token } from 'markdown-it';
import { type ParseState, parseBlocks, parseDefinitions, parseInline, splitCells } from './forge-syntax.ts';
import { stripInvisible } from './invisible.ts';
import { IMAGE_PLACEHOLDER, leavesMarkupOpen } from './page-text.ts';
import type { HiddenKind, RemovalTally } from './removals.ts';
import type { StepBudget } from './step-budget.ts';

/** GitHub shows these tags as text: https://github.github.com/gfm/#disallowed-raw-html-extension- */
const FILTERED_TAG = /<(?=\/?(?:title|textarea|style|xmp|iframe|noembed|noframes|script|plaintext)(?:[ \t\n]|\/?>))/gi;
/** The first word after a fence names the language; the rest of the line is not shown. */
const LANGUAGE = /^[ \t]*[\w+#.-]{0,40}/;
/** Follows raw HTML that ends within a tag or comment. Markdown has no carriage returns here. */
const END_OF_PAGE = '\r';

/** Returns HTML that has the forge's structure, and as its text the Markdown source without what Markdown hides. */
export function renderSourcePage(text: string, tally: RemovalTally, budget: StepBudget, hasTagFilter: boolean): string {
  const [page = '', rest] = new PageWriter(text, tally, { budget }, hasTagFilter).write().split(END_OF_PAGE, 2);
  if (rest !== undefined) tally.add('rest');
  return page;
}

/** Its methods return the HTML for the source up to the end of their token, and must be called in order. */
class PageWriter {
  readonly #text: string;
  readonly #lineStarts: readonly number[];
  readonly #tally: RemovalTally;
  readonly #state: ParseState;
  readonly #hasTagFilter: boolean;
  /** The source before this offset is written or omitted. */
  #at = 0;
  /** By label. A forge shows a number instead. */
  readonly #footnotes = new Map<string, { readonly number: number; isUsed?: boolean; html?: string }>();
  /** A reference within a footnote does not count: that footnote may be hidden. */
  #footnoteDepth = 0;
  readonly #usedLinks = new Set<unknown>();
  /** Number of lines that link definitions take at the start of a paragraph. */
  readonly #definitionLines = new Map<Token, number>();

  constructor(text: string, tally: RemovalTally, state: ParseState, hasTagFilter: boolean) {
    this.#text = text;
    this.#lineStarts = [0, ...[...text.matchAll(/\n|$/g)].map(({ index }) => index + 1)];
    this.#tally = tally;
    this.#state = state;
    this.#hasTagFilter = hasTagFilter;
  }

  write(): string {
    const tokens = parseBlocks(this.#text, this.#state);
    let definitions = 0;
    for (const [at, token] of tokens.entries()) {
      const isFootnote = token.type === 'footnote_open';
      if (isFootnote && !this.#footnotes.has(token.info))
        this.#footnotes.set(token.info, { number: this.#footnotes.size + 1 });
      const found = isParagraph(token, tokens[at - 1]) ? parseDefinitions(token.content, this.#state) : [];
      if (found.length > 0) this.#definitionLines.set(token, found.at(-1)?.map?.[1] ?? 0);
      definitions += found.length + Number(isFootnote);
    }
    const body = this.#writeBlocks(tokens.values()) + this.#copy(this.#text.length);
    // Footnotes come last, so HTML that hides the rest of the page hides them too.
    const footnotes = [...this.#footnotes.values()].filter(({ isUsed }) => isUsed).map(({ html }) => html);
    this.#tally.add('definition', definitions - this.#usedLinks.size - footnotes.length);
    const gap = footnotes.length === 0 || tokens.at(-1)?.type === 'footnote_close' ? '' : '\n\n';
    return body + gap + footnotes.join('');
  }

  /** Reads to the end of the text, or of the current footnote. */
  #writeBlocks(tokens: ArrayIterator<Token>): string {
    let html = '';
    let previous: Token | undefined;
    for (const token of tokens) {
      if (token.type === 'footnote_close') break;
      const line = token.map?.[0] ?? 0;
      html += this.#copy(this.#startOf(line));
      if (token.type === 'footnote_open') this.#collectFootnote(token, tokens);
      else if (token.type === 'table') html += this.#writeTable(token);
      else if (token.type === 'html_block') html += this.#writeHtmlBlock(token);
      else if (token.type === 'fence') html += this.#writeFence(token);
      else if (isParagraph(token, previous)) html += this.#writeParagraph(token);
      else if (token.type === 'inline') html += this.#writeInline(this.#readLine(line));
      // Upper case, so that they are not taken for the author's end tags.
      else if (token.nesting !== 0 && !token.hidden)
        html += `<${token.nesting < 0 ? '/' : ''}${token.tag.toUpperCase()}>`;
      previous = token;
    }
    return html;
  }

  #collectFootnote({ info, map }: Token, tokens: ArrayIterator<Token>): void {
    const footnote = this.#footnotes.get(info) ?? { number: 0 };
    const from = this.#text.indexOf('[^', this.#at) + 2;
    const head = this.#replace(from, from + info.length, String(footnote.number));
    this.#footnoteDepth += 1;
    const html = head + this.#writeBlocks(tokens) + this.#copy(this.#startOf(map?.[1] ?? 0));
    this.#footnoteDepth -= 1;
    footnote.html ??= html;
  }

  #writeTable({ map, meta }: Token): string {
    const [from, to] = map ?? [0, 0];
    let html = '';
    for (let line = from; line < to; line++) {
      html += this.#copy(this.#startOf(line));
      const row = this.#readLine(line);
      const end = this.#at + row.length;
      const cells = splitCells(row);
      // The markers of a quote or list may precede the first pipe.
      const shown = line < from + 2 ? cells.length : Number(meta?.columns) + Number(/^[ \t>]+\|/.test(row));
      // Raw HTML within a cell cannot close an element outside it.
      for (const cell of cells.slice(0, shown))
        html += cell.includes('<') ? `<TABLE><TD>${this.#writeInline(cell)}</TABLE>` : this.#writeInline(cell);
      if (/[^|\s]/.test(cells.slice(shown).join(''))) html += this.#replace(this.#at, end, '', 'cell');
    }
    return html;
  }

  #writeFence(token: Token): string {
    const end = this.#at + this.#readLine(token.map?.[0] ?? 0).length;
    const rest = token.info.replace(LANGUAGE, '');
    return rest.trim() === '' ? '' : this.#replace(end - rest.length, end, '', 'attribute');
  }

  #writeHtmlBlock(token: Token): string {
    const lines = this.#readContent(token).join('\n');
    const html = lines.trimStart();
    const end = this.#startOf(token.map?.[0] ?? 0) + lines.length;
    return this.#replace(end - html.length, end, checkEnd(this.#filterTags(html, true), this.#state.budget));
  }

  #writeParagraph(token: Token): string {
    const lines = this.#readContent(token);
    const start = this.#startOf(token.map?.[0] ?? 0);
    const definitions = lines.slice(0, this.#definitionLines.get(token) ?? 0).join('\n');
    this.#at = Math.max(this.#at, start + definitions.length);
    return this.#writeInline(lines.join('\n').slice(this.#at - start));
  }

  /** @param source what follows in the text, of the same length */
  #writeInline(source: string): string {
    const start = this.#at;
    let html = '';
    for (const token of parseInline(source, this.#state)) {
      if (token.map === null) continue;
      const [from, to] = token.map;
      const replacement = this.#convert(token, source.slice(from, to));
      if (replacement !== undefined) html += this.#replace(start + from, start + to, replacement);
    }
    return html + this.#copy(start + source.length);
  }

  /** Returns the HTML for an inline token; undefined if its source stays. */
  #convert(token: Token, source: string): string | undefined {
    if (token.meta?.label !== undefined) this.#usedLinks.add(token.meta.label);
    const title = String(token.attrGet('title') ?? '');
    switch (token.type) {
      case 'html_inline': {
        const html = this.#filterTags(source, false);
        return html.includes('<', 1) ? checkEnd(html, this.#state.budget) : html;
      }
      case 'image':
        if (`${token.content}${title}`.trim() !== '') this.#tally.add('image');
        return IMAGE_PLACEHOLDER;
      case 'link_close': {
        if (title.trim() !== '') this.#tally.add('title');
        if (/^\((?:[^\s&]|&(?!#))*\)$/.test(source)) return undefined;
        // Many links may repeat one long definition.
        const address = String(token.attrGet('href'));
        this.#state.budget.spendChars(address.length);
        return escapeHtml(`(${address})`);
      }
      case 'footnote_reference': {
        const footnote = this.#footnotes.get(token.info);
        if (footnote !== undefined && this.#footnoteDepth === 0) footnote.isUsed = true;
        return footnote && `[^${footnote.number}]`;
      }
      default:
        // An entity.
        return stripInvisible(token.content, this.#tally) === '' ? '' : undefined;
    }
  }

  /** Of an inline tag GitHub escapes only the first `<`, so markup may start in its attributes. */
  #filterTags(html: string, isBlock: boolean): string {
    return this.#hasTagFilter ? html.replace(FILTERED_TAG, (mark, at) => (isBlock || at === 0 ? '&lt;' : mark)) : html;
  }

  /** Returns the lines of a block, with spaces in place of the markers of its quotes and lists. */
  #readContent({ map, content }: Token): string[] {
    const [from, to] = map ?? [0, 0];
    const contents = content.split('\n');
    const lines = this.#text.slice(this.#startOf(from), this.#startOf(to) - 1).split('\n');
    return lines.map((line, at) => {
      const markers = line.trimEnd().length - (contents[at] ?? '').trim().length;
      return line.slice(0, markers).replaceAll(/\S/g, ' ') + line.slice(markers);
    });
  }

  /** Returns what is not yet written of a line. */
  #readLine(line: number): string {
    return this.#text.slice(this.#at, this.#startOf(line + 1) - 1);
  }

  #startOf(line: number): number {
    return this.#lineStarts[line] ?? this.#text.length + 1;
  }

  #copy(to: number): string {
    const from = this.#at;
    this.#at = Math.max(from, to);
    return escapeHtml(this.#text.slice(from, this.#at));
  }

  #replace(from: number, to: number, html: string, kind?: HiddenKind): string {
    if (kind !== undefined) this.#tally.add(kind);
    const before = this.#copy(from);
    this.#at = to;
    return before + html;
  }
}

/** An underlined heading is a paragraph at first. */
function isParagraph({ type }: Token, opening: Token | undefined): boolean {
  return type === 'inline' && opening?.markup[0] !== '#';
}

/** Where an open tag or comment ends would depend on every character that the forge generates. */
function checkEnd(html: string, budget: StepBudget): string {
  return leavesMarkupOpen(html, budget) ? html + END_OF_PAGE : html;
}

function escapeHtml(text: string): string {
  return text.replaceAll('&', '&amp;').replaceAll('<', '&lt;');
}
