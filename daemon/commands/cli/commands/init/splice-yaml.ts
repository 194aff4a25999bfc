import type { YAMLMap, YAMLSeq } from 'yaml';
import { Document, isCollection, isMap, isNode, isPair, isScalar, isSeq, parseDocument, visit } from 'yaml';
import { getAtPath } from '#protocols/settings/tree.ts';

/** The place of one changed value. */
export interface ValueLocation {
  readonly path: readonly string[];
  readonly isRemoved: boolean;
  /** Written above a new key. */
  readonly heading?: string;
  /** Written after a new item of a list, which then takes one line. */
  readonly comment?: string;
}

type Collection = YAMLMap | YAMLSeq;
type Splice = readonly [from: number, to: number, text: string];

/** Text that needs no quotes for its syntax, in any version of YAML. */
const PLAIN = /^[\w./][\w./@:+-]*$/;
/** JSON does not escape these, but YAML 1.1 rejects them or reads them as line ends. */
const UNPRINTABLE = /[\x7f-\x9f\u2028\u2029\ufeff\ufffe\uffff]/g;

/**
 * Writes the value that `values` has at one place into a YAML text, or removes it. Every other byte stays.
 * @param isText whether the reader takes a word without quotes for a string
 */
export function spliceYaml(
  original: string,
  place: ValueLocation,
  values: unknown,
  isText: (word: string) => boolean,
): string {
  // The parser does not know a line end of \r alone. The offsets stay the same.
  const text = original.replaceAll(/\r(?!\n)/g, '\n');
  const lineEnd = /\r\n?|\n/.exec(original)?.[0] ?? '\n';
  return new Splicer(text, place, isText)
    .plan(values)
    .reduceRight(
      (result, [from, to, added]) => result.slice(0, from) + added.replaceAll('\n', lineEnd) + result.slice(to),
      original,
    );
}

/** Returns splices in the order of the text. */
class Splicer {
  readonly #text: string;
  readonly #place: ValueLocation;
  readonly #isText: (word: string) => boolean;
  readonly #indent: number;

  constructor(text: string, place: ValueLocation, isText: (word: string) => boolean) {
    this.#text = text;
    this.#place = place;
    this.#isText = isText;
    this.#indent = /^\w.*\r?\n(?:[ \t]*(?:#.*)?\r?\n)*( +)[^\s#]/m.exec(text)?.[1]?.length ?? 2;
  }

  plan(values: unknown): Splice[] {
    const { path } = this.#place;
    let node: unknown = parseDocument(this.#text, { schema: 'failsafe', keepSourceTokens: true }).contents;
    let parent: Collection | undefined;
    for (const [depth, key] of path.entries()) {
      const whole = getAtPath(values, path.slice(0, depth));
      const isList = Array.isArray(whole);
      // An alias is replaced by a copy, because its anchor must not change with it.
      if (!isCollection(node) || isSeq(node) !== isList || node.items.length === 0)
        return this.#replace(node, whole, parent);
      const value = getAtPath(whole, [key]);
      const index = isMap(node) ? node.items.findIndex((pair) => isScalar(pair.key) && pair.key.value === key) : +key;
      const item = node.items[index];
      if (item === undefined) return value === undefined ? [] : this.#append(node, isList ? [value] : { [key]: value });
      if (depth === path.length - 1 && this.#place.isRemoved)
        return node.items.length === 1 ? this.#replace(node, whole, parent) : this.#remove(node, index);
      [parent, node] = [node, isPair(item) ? item.value : item];
    }
    return this.#replace(node, getAtPath(values, path), parent);
  }

  #replace(node: unknown, value: unknown, parent: Collection | undefined): Splice[] {
    const [from, to] = [startOf(node), endOf(node)];
    const isBlock = isCollection(node) && !node.flow;
    const isFilled = typeof value === 'object' && Object.keys(value ?? {}).length > 0;
    if (parent === undefined && from === to) return this.#insertLines(this.#text.length, value, 0);
    // A block scalar ends after its line end.
    const end = from + this.#text.slice(from, to).trimEnd().length;
    if (isFilled && isMap(parent) && !parent.flow && !isBlock) {
      const isIndented = !Array.isArray(value) || this.#indentsLists;
      const start =
        from === to ? from : from - (/ *$/.exec(this.#text.slice(this.#lineStart(from), from))?.[0].length ?? 0);
      return [[start, end, ''], ...this.#insertLines(end, value, indentOf(parent) + (isIndented ? this.#indent : 0))];
    }
    const isOutdented = isBlock && parent !== undefined && indentOf(node) === indentOf(parent);
    const before = isOutdented ? ' '.repeat(this.#indent) : from === to && this.#text[from - 1] !== ' ' ? ' ' : '';
    return [[from, end, `${before}${this.#format(value, 'flow')}${this.#text[end] === '#' ? ' ' : ''}`]];
  }

  #append(node: Collection, added: object): Splice[] {
    const end = endOf(node.items.at(-1));
    if (!node.flow) return this.#insertLines(end, added, indentOf(node));
    return [[end, end, `, ${this.#format(added, 'flow').slice(1, -1).trim()}`]];
  }

  #remove(node: Collection, index: number): Splice[] {
    const [from, to] = [startOf(node.items[index]), endOf(node.items[index])];
    if (node.flow) {
      const comma = /^\s*, */.exec(this.#text.slice(to))?.[0];
      const gap = comma ? '' : /, *$/.exec(this.#text.slice(0, from))?.[0];
      return [[from - (gap?.length ?? 0), to + (comma?.length ?? 0), '']];
    }
    const token = node.srcToken?.type === 'block-seq' ? node.srcToken.items[index] : undefined;
    const start = this.#lineStart(token?.start.find(({ type }) => type === 'seq-item-ind')?.offset ?? from);
    // The first key of a list item shares its line with the dash.
    const dashes = this.#text.slice(start, start + indentOf(node)).trimEnd();
    return [[start, this.#nextLine(to), dashes && `${dashes}\n`]];
  }

  /** Inserts a block after the line in which a node ends. */
  #insertLines(end: number, value: unknown, indent: number): Splice[] {
    const { heading, comment } = this.#place;
    const block =
      comment !== undefined && Array.isArray(value) && value.length === 1
        ? `- ${this.#format(value[0], 'flow')} # ${comment}`
        : `${heading === undefined ? '' : `# ${heading}\n`}${this.#format(value, 'any')}`;
    const at = this.#nextLine(end);
    const lines = block.replaceAll(/^/gm, ' '.repeat(indent));
    return [[at, at, at === this.#lineStart(at) ? `${lines}\n` : `\n${lines}`]];
  }

  #format(value: unknown, collectionStyle: 'any' | 'flow'): string {
    const document = new Document(value, { aliasDuplicateObjects: false });
    visit(document, {
      Scalar: (_, node) => {
        if (typeof node.value === 'string' && !(PLAIN.test(node.value) && this.#isText(node.value)))
          node.type = 'QUOTE_DOUBLE';
      },
    });
    const layout = { lineWidth: 0, indent: this.#indent, indentSeq: this.#indentsLists, collectionStyle };
    return document
      .toString({ ...layout, doubleQuotedAsJSON: true })
      .replaceAll(UNPRINTABLE, (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`)
      .trimEnd();
  }

  get #indentsLists(): boolean {
    return !/^( *)\w.*:\r?\n\1- /m.test(this.#text);
  }

  #lineStart(offset: number): number {
    return this.#text.slice(0, offset).lastIndexOf('\n') + 1;
  }

  #nextLine(offset: number): number {
    return offset === this.#lineStart(offset) ? offset : this.#text.indexOf('\n', offset) + 1 || this.#text.length;
  }
}

function indentOf({ srcToken }: Collection): number {
  return srcToken !== undefined && 'indent' in srcToken ? srcToken.indent : 0;
}

function startOf(node: unknown): number {
  return isPair(node) ? startOf(node.key) : (isNode(node) && node.range?.[0]) || 0;
}

/** The range of a block includes the comments after it, which may be about the next key. */
function endOf(node: unknown): number {
  if (isPair(node)) return endOf(node.value ?? node.key);
  if (isCollection(node) && !node.flow) return endOf(node.items.at(-1));
  return (isNode(node) && node.range?.[1]) || 0;
}
