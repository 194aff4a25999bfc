import type * as z from 'zod';
import { MeshError } from '../errors.ts';
import { collectProblems, type SettingsDocument } from '../settings/document.ts';
import { formatPath } from '../settings/issues.ts';
import { formatProblem, type Problem } from '../settings/problem.ts';
import { ROUTES_FILE } from './definitions.ts';

/** The content of a file, or the reasons why it has none. */
export type Parsed<T> =
  | { readonly value: T; readonly problems?: undefined }
  | { readonly value?: undefined; readonly problems: readonly Problem[] };

/** A problem of a setting that its schema cannot find. */
export interface Mistake {
  readonly path: readonly PropertyKey[];
  readonly text: string;
}

export function problemAt(file: string, line: number, text: string): Problem {
  return { source: { from: 'file', file, line }, text };
}

export function mistakeIf(isFound: boolean, path: readonly PropertyKey[], text: string): Mistake[] {
  return isFound ? [{ path, text }] : [];
}

/** Returns the problems of the schema and the mistakes, by line. A mistake replaces what the schema says about its key. */
export function listProblems(document: SettingsDocument, schema: z.ZodType, mistakes: readonly Mistake[]): Problem[] {
  const explained = mistakes.map(({ path, text }) => ({
    ...problemAt(document.file, document.lineOf(path), text),
    key: formatPath(path),
  }));
  const others = collectProblems(document, schema).filter(({ key }) => !explained.some((each) => each.key === key));
  return [...explained, ...others].sort((a, b) => getLine(a) - getLine(b));
}

function getLine({ source }: Problem): number {
  return source.from === 'file' ? source.line : 0;
}

const MAX_REPORTED_PROBLEMS = 50;
const ROUTES_FIX = `Correct ${ROUTES_FILE}. docs/generals.md describes its routes and pauses.`;

/** @param source the directory or file, or a description of the set */
export function invalidDefinitionsError(
  source: string,
  problems: readonly Problem[],
  fix?: string,
): MeshError<'definitions-invalid'> {
  const omitted = problems.length - MAX_REPORTED_PROBLEMS;
  const lines = [
    ...problems.slice(0, MAX_REPORTED_PROBLEMS).map(formatProblem),
    ...(omitted > 0 ? [`and ${omitted} more`] : []),
  ];
  const problem = lines.map((line) => `\n  ${line}`).join('');
  const isAboutRoutes = problems.every(({ source: at }) => at.from === 'file' && isRoutesFile(at.file));
  return new MeshError('definitions-invalid', { source, problem }, { fix: isAboutRoutes ? ROUTES_FIX : fix });
}

function isRoutesFile(path: string): boolean {
  return path.split(/[/\\]/).at(-1) === ROUTES_FILE;
}
