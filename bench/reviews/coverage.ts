import { findMasks } from '../../roles/text/secrets/redact.ts';
import type { ChangedLine, FileChange } from './changed-lines.ts';

export interface Coverage {
  /** Added and removed lines of source. */
  readonly lines: number;
  /** Lines that arrived with a placeholder for a secret, as `path:+12` (added) or `path:-12` (removed). */
  readonly masked: readonly string[];
  /** Lines that are in no prompt, in the same form. */
  readonly missing: readonly string[];
}

/** The changed lines of one file in the prompts. Removed lines have no number there. */
interface ShownFile {
  readonly added: Map<number, string>;
  readonly removed: string[];
}

const DIFF_FENCE = /<<<DIFF (\w+)\n([\s\S]*?)\nDIFF \1>>>/g;
const ANY_FENCE = /<<<([A-Z_]+ \w+)\n[\s\S]*?\n\1>>>/g;

export const CODE_REVIEWER = 'code-review-general';

/** Returns the general that a prompt addresses, in any of its messages. Fenced text may claim anything. */
export function findGeneral(prompt: string): string | undefined {
  return /^You are ([\w-]+), the .+ agent of /m.exec(prompt.replaceAll(ANY_FENCE, ''))?.[1];
}

/** Returns the first added line of the diff that contains the text. */
export function findAddedLine(
  prompt: string,
  text = '',
): { readonly where: string; readonly line: number } | undefined {
  for (const [where, { added }] of shownFiles([prompt]))
    for (const [line, shown] of added) if (shown.includes(text)) return { where, line };
  return undefined;
}

/** Looks for each changed line of source in the prompts: in its own file, and an added one under its own number. */
export function coverageOf(changes: readonly FileChange[], prompts: readonly string[]): Coverage {
  const shown = shownFiles(prompts);
  const source = changes.filter(({ exclusion }) => exclusion === undefined);
  const masked: string[] = [];
  const missing: string[] = [];
  for (const { path, lines } of source) {
    const file = shown.get(path);
    const differing = lines.filter((line) => !take(file, line, (text) => visible(text) === visible(line.text)));
    for (const line of differing) {
      const isMasked = take(file, line, (text) => isMaskOf(text, line.text));
      (isMasked ? masked : missing).push(`${path}:${line.sign}${line.number}`);
    }
  }
  return { lines: source.reduce((sum, { lines }) => sum + lines.length, 0), masked, missing };
}

function shownFiles(prompts: readonly string[]): ReadonlyMap<string, ShownFile> {
  // Each turn of a conversation repeats its diff.
  const diffs = new Set(prompts.flatMap((prompt) => [...prompt.matchAll(DIFF_FENCE)].map(([, , diff = '']) => diff)));
  const files = new Map<string, ShownFile>();
  for (const section of [...diffs].flatMap((diff) => `\n${diff}`.split('\n=== ').slice(1))) {
    const [path = '', ...rows] = section.split('\n');
    const file: ShownFile = files.get(path) ?? { added: new Map(), removed: [] };
    files.set(path, file);
    for (const row of rows) {
      const [, number, sign, text = ''] = /^ *(\d*) ([+-])(.*)$/s.exec(row) ?? [];
      if (sign === '+' && number !== '') file.added.set(Number(number), text);
      if (sign === '-' && number === '') file.removed.push(text);
    }
  }
  return files;
}

/** Whether the line is shown. A removed line of the prompts stands for one line only. */
function take(file: ShownFile | undefined, { sign, number }: ChangedLine, matches: (text: string) => boolean): boolean {
  if (file === undefined) return false;
  if (sign === '+') {
    const text = file.added.get(number);
    return text !== undefined && matches(text);
  }
  const index = file.removed.findIndex(matches);
  if (index !== -1) file.removed.splice(index, 1);
  return index !== -1;
}

/** Whether `shown` is the original with placeholders in the place of some parts. */
function isMaskOf(shown: string, original: string): boolean {
  const masks = findMasks(shown);
  if (masks.length === 0) return false;
  const parts = visible(shown).split(new RegExp(masks.map(RegExp.escape).join('|')));
  return new RegExp(`^${parts.map(RegExp.escape).join('.*')}$`, 's').test(visible(original));
}

/** Prompts leave out the characters that people do not see. */
function visible(text: string): string {
  return text.replaceAll(/[\r\p{Default_Ignorable_Code_Point}]/gu, '');
}
