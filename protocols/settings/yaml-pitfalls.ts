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
import { REPLACEMENT_CHARACTER } from './text.ts';
import { describeMissingSpace } from './yaml-errors.ts';

/** Valid YAML that does not mean what its author intended. */
export interface YamlPitfall {
  readonly path: readonly PropertyKey[];
  readonly offset: number;
  readonly text: string;
}

const NUMBER_MESSAGE = 'has a number with a comma, which ends a value between braces: write numbers like 1000 and 0.15';
const ENCODING_MESSAGE = 'has characters that are neither UTF-8 nor UTF-16: save the file as UTF-8';
const TAG_MESSAGE = 'starts with !, which YAML reads as a tag: quote the value';
const ALIAS_MESSAGE = 'starts with *, which YAML reads as an alias: quote the value';
const CYCLE_MESSAGE = 'is an alias inside its own anchor, so it would contain itself: write the value instead';
const MERGE_MESSAGE = 'must be an alias of a mapping, like *base, or a list of them';
const COMMENT_MESSAGE = 'has no value, because # starts a comment: quote the value';

/** Names of channels and labels may begin with `#`. */
const HASH_PREFIXED_KEYS = /^(channel|label)$/;
/** These keys require a value, so a comment directly after them was meant as the value. */
const REQUIRED_HASH_PATHS = /channels\.(?:\d+\.)?(?:slack|discord)$|schedule\.ask$|instructions\.(?:\d+\.)?text$/;

/** Removes pitfalls from the document and returns them, so that each is reported only once. */
export function extractPitfalls(document: Document.Parsed): YamlPitfall[] {
  return collectPitfalls(document.contents, [], document);
}

function collectPitfalls(node: unknown, path: readonly PropertyKey[], document: Document.Parsed): YamlPitfall[] {
  const problem = describePitfall(node, document);
  if (problem !== undefined) return [{ path, offset: offsetOf(node), text: problem }];
  if (!isCollection(node)) return [];
  const found: YamlPitfall[] = [];
  const removed = new Set<unknown>();
  for (const [index, item] of node.items.entries()) {
    const pitfalls = isPair(item)
      ? collectPairPitfalls(
          item,
          { before: node.items[index - 1], isFlow: isMap(node) && node.flow === true, path },
          document,
        )
      : collectPitfalls(item, [...path, index], document);
    if (pitfalls.length > 0) removed.add(item);
    found.push(...pitfalls);
  }
  node.items = node.items.filter((item) => !removed.has(item));
  return found;
}

interface PairContext {
  readonly before: unknown;
  readonly isFlow: boolean;
  readonly path: readonly PropertyKey[];
}

function collectPairPitfalls({ key, value }: Pair, context: PairContext, document: Document.Parsed): YamlPitfall[] {
  const name = isMergeKey(key) ? '<<' : isScalar(key) ? String(key.value) : '';
  const pitfall = (path: readonly PropertyKey[], text: string): YamlPitfall[] => [
    { path, offset: offsetOf(key), text },
  ];
  const keyPath = [...context.path, name];
  if (name.includes(REPLACEMENT_CHARACTER)) return pitfall(context.path, ENCODING_MESSAGE);
  if (isMergeKey(key) && !isMergeable(value, document)) return pitfall(keyPath, MERGE_MESSAGE);
  const hasValue = isAlias(value) || isCollection(value) || (isScalar(value) && value.value !== null);
  if (hasValue) return collectPitfalls(value, keyPath, document);
  const [, gluedKey] = /^([A-Za-z]\w*):./.exec(name) ?? [];
  if (gluedKey !== undefined) return pitfall([...context.path, gluedKey], describeMissingSpace(gluedKey));
  const { before } = context;
  if (context.isFlow && /^\d+([.,]\d+)?$/.test(name) && isPair(before) && isNumber(before.value)) {
    return pitfall([...context.path, isScalar(before.key) ? String(before.key.value) : name], NUMBER_MESSAGE);
  }
  const comment = (isScalar(value) && value.comment) || '';
  const isValue = HASH_PREFIXED_KEYS.test(name)
    ? /^[\w-]+$/.test(comment)
    : REQUIRED_HASH_PATHS.test(keyPath.join('.')) && /^\S/.test(comment);
  return isValue ? pitfall(keyPath, COMMENT_MESSAGE) : [];
}

function describePitfall(node: unknown, document: Document.Parsed): string | undefined {
  if (isAlias(node)) {
    const anchored = node.resolve(document);
    if (anchored === undefined) return ALIAS_MESSAGE;
    // An anchor comes before its alias, so only one that has not ended yet can contain it.
    return offsetOf(node) < (anchored.range?.[1] ?? 0) ? CYCLE_MESSAGE : undefined;
  }
  if (!isScalar(node)) return undefined;
  if (node.tag?.startsWith('!')) return TAG_MESSAGE;
  return typeof node.value === 'string' && node.value.includes(REPLACEMENT_CHARACTER) ? ENCODING_MESSAGE : undefined;
}

/** `<<`, which copies the keys of other mappings. */
export function isMergeKey(key: unknown): boolean {
  return isScalar(key) && typeof key.value === 'symbol';
}

function isMergeable(value: unknown, document: Document.Parsed): boolean {
  const resolveAlias = (node: unknown) => (isAlias(node) ? node.resolve(document) : node);
  const source = resolveAlias(value);
  return (isSeq(source) ? source.items : [source]).every((each) => isMap(resolveAlias(each)));
}

function isNumber(node: unknown): boolean {
  return isScalar(node) && typeof node.value === 'number' && node.type === Scalar.PLAIN;
}

function offsetOf(node: unknown): number {
  return (node as Partial<Node> | null)?.range?.[0] ?? 0;
}
