import { yieldIfDue } from '#lib/turns.ts';
import type { ChangedFile } from '#roles/ports/forge/forge.ts';
import { type Hunk, parseHunks } from '#roles/text/diff/hunks.ts';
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

/**
 * Returns the first calls, each once for each file. Those that the change adds or removes come before those that it
 * keeps.
 */
export async function listCalls(files: readonly ChangedFile[], limit: number): Promise<Call[]> {
  const changed: Call[] = [];
  const kept: Call[] = [];
  for (const file of files) {
    if (changed.length >= limit) break;
    await yieldIfDue();
    for (const call of await listCallsOf(file)) (call.isKept ? kept : changed).push(call);
    kept.splice(limit);
  }
  return [...changed, ...kept].slice(0, limit);
}

async function listCallsOf({ path, patch = '' }: ChangedFile): Promise<Iterable<Call>> {
  const language = detectLanguage(path);
  if (language === undefined) return [];
  const hunks = parseHunks(patch) ?? [];
  const calls = new Map<string, Call>();
  for (const sign of ['+', '-'] as const) {
    const isRemoved = sign === '-';
    for (const { text, index } of listChangedLines(hunks, sign)) {
      await yieldIfDue();
      const code = stripText(text, path);
      const defined = parseDefinition(text, language)?.name;
      for (const { 1: name = '', index: start } of code.matchAll(CALL)) {
        if (name === defined || KEYWORD.test(name)) continue;
        const qualifier = parseQualifier(code.slice(0, start));
        const key = `${qualifier?.word} ${name}`;
        const first = calls.get(key) ?? { name, qualifier, path, language, text, index, isRemoved, isKept: false };
        calls.set(key, first.isRemoved === isRemoved ? first : { ...first, isKept: true });
      }
    }
  }
  return calls.values();
}

function* listChangedLines(hunks: readonly Hunk[], sign: '+' | '-'): Generator<Pick<Call, 'text' | 'index'>> {
  for (const { lines, oldStart, newStart } of hunks) {
    const side = lines.filter((line) => line.startsWith(sign) || line.startsWith(' '));
    for (const [offset, line] of side.entries()) {
      const text = line.slice(1);
      if (line.startsWith(sign) && text.length <= MAX_LINE_CHARS && isCode(text))
        yield { text, index: (sign === '+' ? newStart : oldStart) - 1 + offset };
    }
  }
}
