import type { ChangedFile } from '#roles/ports/forge/forge.ts';
import { classifyPath, type PathKind } from '../paths.ts';
import type { FactRule, LineFinding, NewLine } from './change.ts';

/** Finds conflict markers, focused tests and debugger statements. */
export const findLeftoverFacts: FactRule = ({ files }, lines) =>
  files.flatMap((file) => [
    ...findConflictMarkers(file, lines.of(file)),
    ...LEFTOVER_RULES.flatMap((rule) => findLeftovers(rule, file, lines.of(file))),
  ]);

/** https://git-scm.com/docs/git-merge#_how_conflicts_are_presented */
function findConflictMarkers({ path }: ChangedFile, added: readonly NewLine[]): LineFinding[] {
  const begin = added.find(({ text }) => /^<{7} \S/.test(text));
  const hasAllMarkers =
    added.some(({ text }) => /^={7}$/.test(text)) && added.some(({ text }) => /^>{7} \S/.test(text));
  if (begin === undefined || !hasAllMarkers || classifyPath(path).has('test') || classifyPath(path).has('docs'))
    return [];
  const detail = 'The file still contains git conflict markers. Resolve the conflict and remove the markers.';
  return [{ severity: 'high', title: 'Unresolved merge conflict', detail, where: path, line: begin.line }];
}

interface LeftoverRule {
  readonly title: string;
  readonly detail: string;
  readonly files: RegExp;
  readonly pathKind: PathKind;
  readonly pattern: RegExp;
}

const LEFTOVER_RULES: readonly LeftoverRule[] = [
  {
    title: 'Focused test skips all other tests',
    detail: 'The test runner runs only focused tests. Remove `.only` or the `f` prefix.',
    files: /\.[cm]?[jt]sx?$/,
    pathKind: 'test',
    pattern: /^\s*(?:(?:describe|it|test|suite|context)\.only(?:\.each)?|fdescribe|fit)\s*\(/,
  },
  {
    title: 'Leftover debugger breakpoint',
    detail: 'This statement pauses the program in a debugger. Remove it.',
    files: /\.(?:[cm]?[jt]sx?|vue|svelte)$/,
    pathKind: 'code',
    pattern: /^\s*debugger\s*;?\s*$/,
  },
  {
    title: 'Leftover debugger breakpoint',
    detail: 'This statement pauses the program in a debugger. Remove it.',
    files: /\.(?:py|rb)$/,
    pathKind: 'code',
    pattern:
      /^\s*(?:(?:import\s+i?pdb\s*;\s*)?i?pdb\.set_trace\(\)|breakpoint\(\)|binding\.(?:pry|irb)|byebug)\s*(?:#.*)?$/,
  },
];

function findLeftovers(
  { title, detail, files, pathKind, pattern }: LeftoverRule,
  { path, isNamed }: ChangedFile,
  added: readonly NewLine[],
): LineFinding[] {
  if (!files.test(path) || !classifyPath(path, isNamed).has(pathKind)) return [];
  const found = added.find(({ text }) => pattern.test(text));
  return found === undefined ? [] : [{ severity: 'medium', title, detail, where: path, line: found.line }];
}
