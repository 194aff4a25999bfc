import type { ChangedFile } from '../../../ports/forge/forge.ts';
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
  const detail = 'Both sides of the merge are still here, with the conflict markers of git between them.';
  return [{ severity: 'high', title: 'A merge conflict is not resolved', detail, where: path, line: begin.line }];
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
    title: 'Only this test runs',
    detail: 'It makes the test runner skip all others.',
    files: /\.[cm]?[jt]sx?$/,
    pathKind: 'test',
    pattern: /^\s*(?:(?:describe|it|test|suite|context)\.only(?:\.each)?|fdescribe|fit)\s*\(/,
  },
  {
    title: 'The program stops here for a debugger',
    detail: 'This was left over from debugging.',
    files: /\.(?:[cm]?[jt]sx?|vue|svelte)$/,
    pathKind: 'code',
    pattern: /^\s*debugger\s*;?\s*$/,
  },
  {
    title: 'The program stops here for a debugger',
    detail: 'This was left over from debugging.',
    files: /\.(?:py|rb)$/,
    pathKind: 'code',
    pattern:
      /^\s*(?:(?:import\s+i?pdb\s*;\s*)?i?pdb\.set_trace\(\)|breakpoint\(\)|binding\.(?:pry|irb)|byebug)\s*(?:#.*)?$/,
  },
];

function findLeftovers(
  { title, detail, files, pathKind, pattern }: LeftoverRule,
  { path }: ChangedFile,
  added: readonly NewLine[],
): LineFinding[] {
  if (!files.test(path) || !classifyPath(path).has(pathKind)) return [];
  const found = added.find(({ text }) => pattern.test(text));
  return found === undefined ? [] : [{ severity: 'medium', title, detail, where: path, line: found.line }];
}
