import { plural } from '#lib/plural.ts';

/** What is removed from a text because people do not see it, and its name in messages. */
const HIDDEN_KINDS = {
  comment: ['HTML comment', 'HTML comments'],
  element: ['hidden HTML element', 'hidden HTML elements'],
  attribute: ['HTML tag with hidden attributes', 'HTML tags with hidden attributes'],
  instruction: ['hidden HTML declaration', 'hidden HTML declarations'],
  markup: ['word in angle brackets', 'words in angle brackets'],
  rest: ['text after unclosed HTML', 'texts after unclosed HTML'],
  unparsed: ['text with too complex markup', 'texts with too complex markup'],
  image: ['image alt text', 'image alt texts'],
  title: ['link title', 'link titles'],
  definition: ['link or footnote definition', 'link or footnote definitions'],
  cell: ['excess table cell', 'excess table cells'],
  invisible: ['invisible character', 'invisible characters'],
  bidi: ['bidirectional control character', 'bidirectional control characters'],
  tag: ['tag character', 'tag characters'],
} as const satisfies Readonly<Record<string, readonly [one: string, many: string]>>;
export type HiddenKind = keyof typeof HIDDEN_KINDS;

/** Number of removals by kind; kinds without any are absent. */
export type RemovalCounts = Readonly<Partial<Record<HiddenKind, number>>>;

/** Counts removals while a text is read. */
export class RemovalTally {
  readonly #counts = new Map<HiddenKind, number>();

  add(kind: HiddenKind, by = 1): void {
    if (by > 0) this.#counts.set(kind, (this.#counts.get(kind) ?? 0) + by);
  }

  get removed(): RemovalCounts {
    return Object.fromEntries(this.#counts);
  }
}

/** Returns for example `2 HTML comments, 14 invisible characters`; empty if nothing was removed. */
export function formatRemovals(removed: RemovalCounts): string {
  const kinds = Object.keys(HIDDEN_KINDS) as HiddenKind[];
  return kinds
    .flatMap((kind) => {
      const count = removed[kind] ?? 0;
      const [one, many] = HIDDEN_KINDS[kind];
      return count === 0 ? [] : [plural(count, one, many)];
    })
    .join(', ');
}

/** Returns the note on removals for a model; empty if there are none. */
export function formatRemovalNote(removed: RemovalCounts): string {
  const hidden = formatRemovals(removed);
  return hidden === '' ? '' : `Hidden content was removed: ${hidden}.`;
}

/** Whether an author may have expected the removed text to be read, unlike a comment or the text of an image. */
export function mayBeUnintended({ element, instruction, markup, rest, unparsed, cell }: RemovalCounts): boolean {
  return (element ?? instruction ?? markup ?? rest ?? unparsed ?? cell) !== undefined;
}

/**
 * Returns the note on removals for an author; empty if there are none.
 * @param source such as `the description`
 */
export function formatUnreadNote(source: string, removed: RemovalCounts): string {
  const hidden = formatRemovals(removed);
  const fix = mayBeUnintended(removed) ? ' Put code and tags in backticks.' : '';
  return hidden === '' ? '' : `Ignored content in ${source} that is not rendered: ${hidden}.${fix}`;
}
