import { diffIndices } from 'node-diff3';
import type { ChangedFile } from '#protocols/api/definitions.ts';
import { normalizeText } from '#protocols/settings/text.ts';
import type { Paint } from '../../output/paint.ts';
import { sanitize } from '../../output/sanitize.ts';

const CONTEXT_LINES = 2;
/** Comparing takes quadratic time if many lines are alike. Longer files are shown as replaced. */
const MAX_COMPARED_LINES = 1_000;

/** Renders the changed lines of a file with some context, like `git diff`. */
export function renderDiff({ name, before, after }: ChangedFile, paint: Paint): string {
  const [old, next] = [splitLines(before), splitLines(after)];
  const lines: string[] = [];
  let position = 0;
  const add = (mark: string, texts: readonly string[], style = (text: string) => text) =>
    lines.push(...texts.map((text) => style(`${mark} ${sanitize(text, '\t')}`.trimEnd())));
  for (const {
    buffer1: [start, length],
    buffer2Content,
  } of compareLines(old, next)) {
    const shownUntil = lines.length === 0 ? 0 : Math.min(start, position + CONTEXT_LINES);
    const resumesAt = Math.max(shownUntil, start - CONTEXT_LINES);
    add(' ', old.slice(position, shownUntil));
    if (resumesAt > shownUntil) lines.push(paint.dim(`@ line ${resumesAt + 1}`));
    add(' ', old.slice(resumesAt, start));
    add('-', old.slice(start, start + length), paint.red);
    add('+', buffer2Content, paint.green);
    position = start + length;
  }
  if (lines.length === 0) lines.push(paint.dim('  (only line endings, invisible characters or masked secrets differ)'));
  else add(' ', old.slice(position, position + CONTEXT_LINES));
  return `${paint.bold(sanitize(name))}\n${lines.map((line) => `${line}\n`).join('')}`;
}

function compareLines(old: string[], next: string[]) {
  if (Math.max(old.length, next.length) <= MAX_COMPARED_LINES) return diffIndices(old, next);
  return [{ buffer1: [0, old.length] as const, buffer2Content: next }];
}

function splitLines(text = ''): string[] {
  return text === '' ? [] : normalizeText(text).replace(/\n$/, '').split('\n');
}
