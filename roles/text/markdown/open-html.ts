/** Elements whose text GitHub folds, quotes, strikes out, or shows as code or in a table. */
const APART = /^(?:details|blockquote|q|pre|code|kbd|samp|tt|del|s|strike|table)$/;
/** A comment, or a tag; either may lack its end. */
const PIECE = /<!--(?:-?>|[\s\S]*?(-->|$))|<(\/?)([a-z][a-z0-9-]*)[^>]*(>|$)/gi;

/** Follows the raw HTML between the paragraphs of a comment, and says whether the next one stands within an element of another meaning. */
export class OpenHtml {
  readonly #open = new Map<string, number>();
  /** Beginning of a comment or tag that has not ended. */
  #unended = '';

  /** @param html the next piece of raw HTML, as Markdown hands it on */
  read(html: string): void {
    const text = this.#unended + html;
    this.#unended = '';
    for (const [, commentEnd, slash, name = '', tagEnd] of text.matchAll(PIECE)) {
      if (commentEnd === '') this.#unended = '<!--';
      else if (tagEnd === '') this.#unended = `<${slash}${name}`;
      else if (APART.test(name.toLowerCase())) this.#count(name.toLowerCase(), slash === '/');
    }
  }

  get isApart(): boolean {
    return this.#unended !== '' || this.#open.size > 0;
  }

  #count(name: string, isEnd: boolean): void {
    const count = (this.#open.get(name) ?? 0) + (isEnd ? -1 : 1);
    if (count > 0) this.#open.set(name, count);
    else this.#open.delete(name);
  }
}
