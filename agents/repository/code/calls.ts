import type { ChangedFile } from '#roles/ports/forge/forge.ts';
import { parseHunks } from '#roles/text/diff/hunks.ts';
import { detectLanguage, isCode, type Language, parseDefinition } from './definitions.ts';
import { stripText } from './rank-uses.ts';
import { parseQualifier, type Reference } from './resolver.ts';

/** A call in a changed line. */
export interface Call extends Reference {
  readonly name: string;
  readonly language: Language;
  /** Its line, in the version that has it. */
  readonly text: string;
  /** Whether only removed lines of its file have it. */
  readonly isRemoved: boolean;
  /** Whether both added and removed lines of its file have it. */
  readonly isKept: boolean;
}

const CALL = /(?<![\w$#])(#?[A-Za-z_$][\w$]*)[!?]?(?:(?:::)?<[\w, [\]]+>)?\(/g;
const KEYWORD = /^(?:if|for|while|switch|catch|return|func|function|fn|async|super|sizeof|typeof)$/;
/** A longer line is minified, or data. */
const MAX_LINE_CHARS = 500;

/** Returns each call once for each file. Those that the change adds or removes come before those that it keeps. */
export function listCalls(files: readonly ChangedFile[]): Call[] {
  return files.flatMap(listCallsOf).sort((a, b) => Number(a.isKept) - Number(b.isKept));
}

function listCallsOf({ path, patch = '' }: ChangedFile): Call[] {
  const language = detectLanguage(path);
  if (language === undefined) return [];
  const calls = (['+', '-'] as const).flatMap((sign) =>
    listChangedLines(patch, sign).flatMap(({ text, index }) => {
      const code = stripText(text, path);
      const defined = parseDefinition(text, language)?.name;
      return [...code.matchAll(CALL)]
        .map(({ 1: name = '', index: start }) => ({ name, qualifier: parseQualifier(code.slice(0, start)) }))
        .filter(({ name }) => name !== defined && !KEYWORD.test(name))
        .map((call) => ({ ...call, path, language, text, index, isRemoved: sign === '-' }));
    }),
  );
  return [...Map.groupBy(calls, ({ name, qualifier }) => `${qualifier?.word} ${name}`).values()].flatMap((same) =>
    same.slice(0, 1).map((call) => ({ ...call, isKept: same.some(({ isRemoved }) => isRemoved !== call.isRemoved) })),
  );
}

function listChangedLines(patch: string, sign: '+' | '-'): { readonly text: string; readonly index: number }[] {
  return (parseHunks(patch) ?? []).flatMap(({ lines, oldStart, newStart }) =>
    lines
      .filter((line) => line.startsWith(sign) || line.startsWith(' '))
      .map((line, offset) => ({ line, text: line.slice(1), index: (sign === '+' ? newStart : oldStart) - 1 + offset }))
      .filter(({ line, text }) => line.startsWith(sign) && text.length <= MAX_LINE_CHARS && isCode(text))
      .map(({ text, index }) => ({ text, index })),
  );
}
