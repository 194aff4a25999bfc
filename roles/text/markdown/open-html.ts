/** Elements whose text GitHub folds, quotes, strikes out, or shows as code or in a table. */
const SET_APART_ELEMENTS = /^(?:details|blockquote|q|pre|code|kbd|samp|tt|del|s|strike|table)$/;
/** A comment, or a tag; either may lack its end. */
const COMMENT_OR_TAG = /<!--(?:-?>|[\s\S]*?(-->|$))|<(\/?)([a-z][a-z0-9-]*)[^>]*(>|$)/gi;

/**
 * Tracks the raw HTML between the paragraphs of a comment, and reports whether the next one is inside an element that
 * changes its meaning.
 */
export class OpenHtmlTracker {
  readonly #open = new Map<string, number>();
  /** Start of an unterminated comment or tag. */
  #unterminated = '';

  /** @param html the next piece of raw HTML, as the Markdown parser emits it */
  read(html: string): void {
    const text = this.#unterminated + html;
    this.#unterminated = '';
    for (const [, commentEnd, slash, name = '', tagEnd] of text.matchAll(COMMENT_OR_TAG)) {
      if (commentEnd === '') this.#unterminated = '<!--';
      else if (tagEnd === '') this.#unterminated = `<${slash}${name}`;
      else if (SET_APART_ELEMENTS.test(name.toLowerCase())) this.#count(name.toLowerCase(), slash === '/');
    }
  }

  get isInsideElement(): boolean {
    return this.#unterminated !== '' || this.#open.size > 0;
  }

  #count(name: string, isEnd: boolean): void {
    const count = (this.#open.get(name) ?? 0) + (isEnd ? -1 : 1);
    if (count > 0) this.#open.set(name, count);
    else this.#open.delete(name);
  }
}
