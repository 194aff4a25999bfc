import {
  type Document,
  isAlias,
  isCollection,
  isMap,
  isPair,
  isScalar,
  isSeq,
  type Node,
  type Pair,
  Scalar,
} from 'yaml';
import { UNREADABLE } from './text.ts';
import { noSpaceAfter } from './yaml-errors.ts';

/** Valid YAML that does not mean what its author meant. */
export interface Slip {
  readonly path: readonly PropertyKey[];
  readonly offset: number;
  readonly text: string;
}

const NUMBER = 'has a number with a comma, which ends a value between braces: write numbers like 1000 and 0.15';
const FOREIGN = 'has characters that are neither UTF-8 nor UTF-16: save the file as UTF-8';
const TAG = 'begins with !, which YAML reads as a tag: quote the value';
const ALIAS = 'begins with *, which YAML reads as an alias: quote the value';
const CYCLE = 'is an alias inside its own anchor, so it would contain itself: write the value instead';
const MERGE = 'takes the alias of a mapping, like *base, or a list of them';
const COMMENT = 'has no value, because # begins a comment: quote the value';

/** Names of channels and labels may begin with `#`. */
const MAY_BEGIN_WITH_HASH = /^(channel|label)$/;

/** Removes slips from the document, so that each is reported only once. */
export function takeOutSlips(document: Document.Parsed): Slip[] {
  return slipsIn(document.contents, [], document);
}

function slipsIn(node: unknown, path: readonly PropertyKey[], document: Document.Parsed): Slip[] {
  const own = slipOf(node, document);
  if (own !== undefined) return [{ path, offset: offsetOf(node), text: own }];
  if (!isCollection(node)) return [];
  const found: Slip[] = [];
  const slipped = new Set<unknown>();
  for (const [at, item] of node.items.entries()) {
    const slips = isPair(item)
      ? slipsOfPair(item, { before: node.items[at - 1], isFlow: isMap(node) && node.flow === true, path }, document)
      : slipsIn(item, [...path, at], document);
    if (slips.length > 0) slipped.add(item);
    found.push(...slips);
  }
  node.items = node.items.filter((item) => !slipped.has(item));
  return found;
}

interface Place {
  readonly before: unknown;
  readonly isFlow: boolean;
  readonly path: readonly PropertyKey[];
}

function slipsOfPair({ key, value }: Pair, place: Place, document: Document.Parsed): Slip[] {
  const name = isMergeKey(key) ? '<<' : isScalar(key) ? String(key.value) : '';
  const slip = (path: readonly PropertyKey[], text: string): Slip[] => [{ path, offset: offsetOf(key), text }];
  const own = [...place.path, name];
  if (name.includes(UNREADABLE)) return slip(place.path, FOREIGN);
  if (isMergeKey(key) && !isMergeable(value, document)) return slip(own, MERGE);
  const hasValue = isAlias(value) || isCollection(value) || (isScalar(value) && value.value !== null);
  if (hasValue) return slipsIn(value, own, document);
  const [, glued] = /^([A-Za-z]\w*):./.exec(name) ?? [];
  if (glued !== undefined) return slip([...place.path, glued], noSpaceAfter(glued));
  const { before } = place;
  if (place.isFlow && /^\d+([.,]\d+)?$/.test(name) && isPair(before) && isNumber(before.value)) {
    return slip([...place.path, isScalar(before.key) ? String(before.key.value) : name], NUMBER);
  }
  const comment = isScalar(value) ? value.comment : undefined;
  return MAY_BEGIN_WITH_HASH.test(name) && /^[\w-]+$/.test(comment ?? '') ? slip(own, COMMENT) : [];
}

function slipOf(node: unknown, document: Document.Parsed): string | undefined {
  if (isAlias(node)) {
    const anchored = node.resolve(document);
    if (anchored === undefined) return ALIAS;
    // An anchor comes before its alias, so only one that has not ended yet can contain it.
    return offsetOf(node) < (anchored.range?.[1] ?? 0) ? CYCLE : undefined;
  }
  if (!isScalar(node)) return undefined;
  if (node.tag?.startsWith('!')) return TAG;
  return typeof node.value === 'string' && node.value.includes(UNREADABLE) ? FOREIGN : undefined;
}

/** `<<`, which copies the keys of other mappings. */
export function isMergeKey(key: unknown): boolean {
  return isScalar(key) && typeof key.value === 'symbol';
}

function isMergeable(value: unknown, document: Document.Parsed): boolean {
  const resolved = (node: unknown) => (isAlias(node) ? node.resolve(document) : node);
  const source = resolved(value);
  return (isSeq(source) ? source.items : [source]).every((each) => isMap(resolved(each)));
}

function isNumber(node: unknown): boolean {
  return isScalar(node) && typeof node.value === 'number' && node.type === Scalar.PLAIN;
}

function offsetOf(node: unknown): number {
  return (node as Partial<Node> | null)?.range?.[0] ?? 0;
}
