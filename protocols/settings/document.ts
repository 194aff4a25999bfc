import { type Document, isAlias, isMap, isNode, isScalar, isSeq, LineCounter, parseDocument } from 'yaml';
import type * as z from 'zod';
import { ONCE } from '../compiled.ts';
import { messageOf } from '../errors.ts';
import { describeIssue, formatPath, isSecretAt } from './issues.ts';
import type { Problem, Source } from './problem.ts';
import { isMergeKey, takeOutSlips } from './slips.ts';
import { respell } from './spelling.ts';
import { NO_SECRET } from './takes.ts';
import { withLineFeeds } from './text.ts';
import { blanksIn, isRecord, valueAt } from './tree.ts';
import { describeYamlError, noSpaceAfter } from './yaml-errors.ts';

/** A YAML file: its values, and the line of each. */
export interface SettingsDocument {
  readonly file: string;
  /** Normalized for the schema. Known keys without a value are left out, as if they were not in the file. */
  readonly value: Readonly<Record<string, unknown>>;
  /** Paths of the keys without a value. */
  readonly blanks: readonly (readonly PropertyKey[])[];
  readonly problems: readonly Problem[];
  /** Returns the line of the deepest part of a path that the file has. */
  lineOf(path: readonly PropertyKey[]): number;
  has(path: readonly PropertyKey[]): boolean;
}

/** @param file its name in problems */
export function parseSettings(content: string, file: string, schema: z.ZodType): SettingsDocument {
  const text = withoutClosingDashes(withLineFeeds(content));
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
  const root = document.contents;
  if (problems.length === 0 && root !== null && !isMap(root)) problems.push(problem(1, describeRoot(text)));
  if (problems.length === 0) {
    const slips = takeOutSlips(document);
    problems.push(
      ...slips.map(({ path, offset, text }) => {
        return problem(lineAt(offset), isSecretAt(schema, path) ? NO_SECRET : text, formatPath(path));
      }),
    );
  }
  const refuse = (text: string) => problems.push(problem(1, text));
  const value = document.errors.length === 0 && isMap(root) ? toValue(() => document.toJS(), refuse) : {};
  const spelled = respell(schema, value, (path) => deepest(document, path).written);
  return {
    file,
    value: isRecord(spelled) ? spelled : {},
    blanks: blanksIn(value),
    problems,
    lineOf: (path) => lineAt(deepest(document, path).offset),
    has: (path) => valueAt(spelled, path) !== undefined,
  };
}

/** People close a file with `---`, as they would front matter. To YAML that begins a second, empty document. */
function withoutClosingDashes(text: string): string {
  const lines = text.split('\n');
  const last = lines.findLastIndex((line) => !/^\s*(?:#.*)?$/.test(line));
  return /^---\s*(?:\s#.*)?$/.test(lines[last] ?? '') ? lines.with(last, '').join('\n') : text;
}

function describeRoot(text: string): string {
  const [, glued] = /^([A-Za-z]\w*):\S/.exec(text.trimStart()) ?? [];
  return glued === undefined ? 'is not a mapping of keys' : noSpaceAfter(glued);
}

/** Returns the problems of the text and of the values, in the order of the lines. */
export function problemsOf(document: SettingsDocument, schema: z.ZodType): Problem[] {
  const issues = schema.safeParse(document.value, ONCE).error?.issues ?? [];
  const sourceOf = (path: readonly PropertyKey[]): Source => ({
    from: 'file',
    file: document.file,
    line: document.lineOf(path),
  });
  const found = issues.flatMap((issue) => describeIssue(issue, { schema, sourceOf, values: document.value }));
  return [...document.problems, ...found].sort((a, b) => lineOf(a) - lineOf(b));
}

function lineOf({ source }: Problem): number {
  return source.from === 'file' ? source.line : 0;
}

/** Only `toJS` resolves aliases, and there may be too many of them. */
function toValue(convert: () => unknown, refuse: (text: string) => void): unknown {
  try {
    return convert();
  } catch (error) {
    refuse(`is not readable as YAML: ${messageOf(error)}`);
    return {};
  }
}

/** @returns `written`: the text of the value, if the whole path exists */
function deepest(document: Document, path: readonly PropertyKey[]): { offset: number; written?: string | undefined } {
  let node: unknown = document.contents;
  let offset = document.contents?.range?.[0] ?? 0;
  for (const part of path) {
    const next = stepInto(node, part, document);
    if (next === undefined) return { offset };
    offset = next.offset;
    node = resolved(next.node, document);
  }
  return { offset, written: isScalar(node) ? node.source : undefined };
}

function resolved(node: unknown, document: Document): unknown {
  return isAlias(node) ? node.resolve(document) : node;
}

function stepInto(node: unknown, part: PropertyKey, document: Document): { node: unknown; offset: number } | undefined {
  if (isMap(node)) {
    const pair = node.items.find(({ key }) => isScalar(key) && String(key.value) === String(part));
    if (pair !== undefined && isNode(pair.key)) return { node: pair.value, offset: pair.key.range?.[0] ?? 0 };
    const merged = resolved(node.items.find(({ key }) => isMergeKey(key))?.value, document);
    for (const source of isSeq(merged) ? merged.items : [merged]) {
      const found = stepInto(resolved(source, document), part, document);
      if (found !== undefined) return found;
    }
    return undefined;
  }
  const item: unknown = isSeq(node) ? node.items[Number(part)] : undefined;
  return isNode(item) ? { node: item, offset: item.range?.[0] ?? 0 } : undefined;
}
