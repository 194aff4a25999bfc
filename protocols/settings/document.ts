import {
  type Document,
  isAlias,
  isMap,
  isNode,
  isPair,
  isScalar,
  isSeq,
  LineCounter,
  parseDocument,
  Scalar,
  visit,
} from 'yaml';
import type * as z from 'zod';
import { isObject } from '#lib/json.ts';
import { JITLESS } from '../compiled-parser.ts';
import { errorMessage } from '../errors.ts';
import { coerceToSchema } from './coerce.ts';
import { describeIssue, formatPath, isSecretPath } from './issues.ts';
import { BLANK_MESSAGE, RESTRICTIONS } from './off.ts';
import type { Problem, SettingSource } from './problem.ts';
import { getSchemaAtPath } from './shapes.ts';
import { NUL_PROBLEM, normalizeNewlines } from './text.ts';
import { findBlankKeys, getAtPath } from './tree.ts';
import { INLINE_SECRET_MESSAGE } from './type-hints.ts';
import { DEFAULT_YAML_BOUNDS, findExcess, type YamlBounds } from './yaml-bounds.ts';
import { describeMissingSpace, describeYamlError } from './yaml-errors.ts';
import { extractPitfalls, isMergeKey } from './yaml-pitfalls.ts';

/** A YAML file: its values, and the line of each. */
export interface SettingsDocument {
  readonly file: string;
  /** Normalized for the schema. Known keys without a value are omitted, as if they were not in the file. */
  readonly value: Readonly<Record<string, unknown>>;
  /** Paths of the keys without a value. */
  readonly blanks: readonly (readonly PropertyKey[])[];
  readonly problems: readonly Problem[];
  /** Returns the line of the deepest part of a path that the file has. */
  lineOf(path: readonly PropertyKey[]): number;
  has(path: readonly PropertyKey[]): boolean;
}

/** Keys whose values are sentences for a model. */
const PROSE_KEYS: ReadonlySet<unknown> = new Set(['text', 'instructions', 'ask']);
/** ` #12` or ` #ops`, up to a comment that begins with a space. */
const REFERENCE = /^[ \t]+#[\p{L}\p{N}].*?(?=[ \t]+#(?:[ \t]|$)|$)/u;

/** @param file name to use in problems */
export function parseSettings(
  content: string,
  file: string,
  schema: z.ZodType,
  bounds: YamlBounds = DEFAULT_YAML_BOUNDS,
): SettingsDocument {
  const text = stripClosingDashes(normalizeNewlines(content));
  const lines = new LineCounter();
  const document = parseDocument(text, { lineCounter: lines, logLevel: 'error', merge: true });
  const lineAt = (offset: number) => lines.linePos(offset).line;
  const problem = (line: number, text: string, key?: string): Problem => ({
    source: { from: 'file', file, line },
    ...(key && { key }),
    text,
  });
  // Further errors are mostly consequences of the first.
  const problems = document.errors.slice(0, 1).map((error) => {
    const line = lineAt(error.pos[0]);
    return problem(line, describeYamlError(error, text.split('\n')[line - 1] ?? ''));
  });
  if (text.includes('\0')) problems.splice(0, 1, problem(lineAt(text.indexOf('\0')), NUL_PROBLEM));
  const root = document.contents;
  const excess = problems.length === 0 ? findExcess(document, bounds) : undefined;
  if (excess !== undefined) problems.push(problem(lineAt(excess.offset), excess.text));
  if (problems.length === 0 && root !== null && !isMap(root)) problems.push(problem(1, describeRoot(text)));
  if (problems.length === 0) {
    restoreProse(document, text);
    const pitfalls = extractPitfalls(document);
    problems.push(
      ...pitfalls.map(({ path, offset, text }) => {
        return problem(lineAt(offset), isSecretPath(schema, path) ? INLINE_SECRET_MESSAGE : text, formatPath(path));
      }),
    );
  }
  const report = (text: string) => problems.push(problem(1, text));
  const value =
    document.errors.length === 0 && excess === undefined && isMap(root) ? toValue(() => document.toJS(), report) : {};
  const coerced = coerceToSchema(schema, value, (path) => locateDeepest(document, path).written);
  return {
    file,
    value: isObject(coerced) ? coerced : {},
    blanks: findBlankKeys(value),
    problems,
    lineOf: (path) => lineAt(locateDeepest(document, path).offset),
    has: (path) => getAtPath(coerced, path) !== undefined,
  };
}

/** People end a file with `---`, like front matter. In YAML that starts a second, empty document. */
export function stripClosingDashes(text: string): string {
  const lines = text.split('\n');
  const last = lines.findLastIndex((line) => !/^\s*(?:#.*)?$/.test(line));
  return /^---\s*(?:\s#.*)?$/.test(lines[last] ?? '') ? lines.with(last, '').join('\n') : text;
}

function describeRoot(text: string): string {
  const [, key] = /^([A-Za-z]\w*):\S/.exec(text.trimStart()) ?? [];
  return key === undefined ? 'is not a YAML mapping' : describeMissingSpace(key);
}

/** Returns the syntax and value problems, sorted by line. */
export function collectProblems(document: SettingsDocument, schema: z.ZodType): Problem[] {
  const issues = schema.safeParse(document.value, JITLESS).error?.issues ?? [];
  const sourceOf = (path: readonly PropertyKey[]): SettingSource => ({
    from: 'file',
    file: document.file,
    line: document.lineOf(path),
  });
  const valueProblems = issues.flatMap((issue) => {
    const problems = describeIssue(issue, { schema, sourceOf, values: document.value });
    const written = findShortForm(document.value, issue.path);
    return written === undefined || issue.code === 'invalid_type'
      ? problems
      : problems.map((problem) => ({ ...problem, key: formatPath(written) }));
  });
  const blankProblems = document.blanks
    .filter((path) => isRestriction(schema, path))
    .map((path) => ({ source: sourceOf(path), key: formatPath(path), text: BLANK_MESSAGE }));
  return [...document.problems, ...valueProblems, ...blankProblems].sort((a, b) => lineOf(a) - lineOf(b));
}

/** If a schema expanded a plain value to an object, returns its path without the key, which the file does not have. */
function findShortForm(values: unknown, path: readonly PropertyKey[]): readonly PropertyKey[] | undefined {
  const isPlain = (length: number) =>
    ['string', 'number', 'boolean'].includes(typeof getAtPath(values, path.slice(0, length)));
  return typeof path.at(-1) === 'string' && path.keys().some(isPlain) ? path.slice(0, -1) : undefined;
}

export function isRestriction(root: z.ZodType, path: readonly PropertyKey[]): boolean {
  const schema = getSchemaAtPath(root, path);
  return schema !== undefined && RESTRICTIONS.has(schema);
}

function lineOf({ source }: Problem): number {
  return source.from === 'file' ? source.line : 0;
}

/** Only `toJS` resolves aliases, and there may be too many of them. */
function toValue(convert: () => unknown, report: (text: string) => void): unknown {
  try {
    return convert();
  } catch (error) {
    report(`cannot be parsed as YAML: ${errorMessage(error)}`);
    return {};
  }
}

/** @returns `written`: the source text of the value, if the full path exists */
function locateDeepest(document: Document, path: readonly PropertyKey[]): { offset: number; written?: string } {
  let node: unknown = document.contents;
  let offset = document.contents?.range?.[0] ?? 0;
  for (const part of path) {
    const next = stepInto(node, part, document);
    if (next === undefined) return { offset };
    offset = next.offset;
    node = resolveAlias(next.node, document);
  }
  return { offset, written: isScalar(node) ? node.source : undefined };
}

function resolveAlias(node: unknown, document: Document): unknown {
  return isAlias(node) ? node.resolve(document) : node;
}

function stepInto(node: unknown, part: PropertyKey, document: Document): { node: unknown; offset: number } | undefined {
  if (isMap(node)) {
    const pair = node.items.find(({ key }) => isScalar(key) && String(key.value) === String(part));
    if (pair !== undefined && isNode(pair.key)) return { node: pair.value, offset: pair.key.range?.[0] ?? 0 };
    const merged = resolveAlias(node.items.find(({ key }) => isMergeKey(key))?.value, document);
    for (const source of isSeq(merged) ? merged.items : [merged]) {
      const found = stepInto(resolveAlias(source, document), part, document);
      if (found !== undefined) return found;
    }
    return undefined;
  }
  const item: unknown = isSeq(node) ? node.items[Number(part)] : undefined;
  return isNode(item) ? { node: item, offset: item.range?.[0] ?? 0 } : undefined;
}

/** YAML reads ` #12` in an unquoted sentence as the start of a comment. Restores the rest of such sentences. */
function restoreProse(document: Document.Parsed, text: string): void {
  visit(document, {
    Scalar: (position, node, ancestors) => {
      if (position === 'key' || node.type !== Scalar.PLAIN || !node.source || !node.range) return;
      const key = ancestors.findLast(isPair)?.key;
      if (!isScalar(key) || !PROSE_KEYS.has(key.value)) return;
      const [restOfLine = ''] = text.slice(node.range[1]).split('\n', 1);
      const [rest] = REFERENCE.exec(restOfLine) ?? [];
      if (rest !== undefined) node.value = `${node.source}${rest.trimEnd()}`;
    },
  });
}
