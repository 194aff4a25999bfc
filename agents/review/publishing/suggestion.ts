import { isYaml } from '#protocols/settings/is-yaml.ts';
import type { Syntax } from '#roles/ports/code/syntax.ts';
import type { ChangedFile } from '#roles/ports/forge/forge.ts';
import { parseDiffLines, splitHunks } from '#roles/text/diff/lines.ts';
import { cleanPlain } from '#roles/text/markdown/untrusted.ts';
import { maskKeys } from '#roles/text/secrets/mask-keys.ts';
import { findMasks, type Redact } from '#roles/text/secrets/redact.ts';
import { renderSuggestion } from '../../context/markdown/outgoing.ts';
import { checkSyntax } from '../../repository/code/syntax-errors.ts';
import type { ReadFile } from '../../repository/file-reader.ts';
import { createLineMapper } from '../remarks/follow-line.ts';
import type { Remark } from '../remarks/remarks.ts';

/** A replacement that a forge can commit. */
export interface Suggestion {
  /** First and last line at the newest commit. */
  readonly from: number;
  readonly to: number;
  /** The replacement lines. Empty to delete the range. */
  readonly lines: readonly string[];
}

/**
 * `useless`: is for lines that do not exist, changes nothing or breaks JSON or YAML, and is dropped. `unverified`: may be
 * right, like code that only a grammar doubts, and is shown as plain code.
 */
export type SuggestionProblem = 'useless' | 'unverified';

export interface SuggestionSource {
  /** The newest commit, and the files of the diff that leads to it. */
  readonly head: string;
  readonly files: readonly ChangedFile[];
  readonly read: ReadFile;
  /** Absent: only prose and YAML get suggestions. */
  readonly syntax?: Syntax;
  readonly redact: Redact;
}

/** Files that have no syntax to break. */
const PROSE = /\.(md|markdown|rst|adoc|txt)$/i;
const BUILD_TEXT = /(^|\/)(CMakeLists|requirements[^/]*|constraints)\.txt$/i;
const MAX_RANGE_LINES = 50;

/** Returns the fix of a remark as a suggestion, if it applies byte for byte and the file parses no worse than before. */
export async function validateSuggestion(
  { path, line, head, fix }: Pick<Remark, 'path' | 'line' | 'head' | 'fix'>,
  source: SuggestionSource,
): Promise<Suggestion | SuggestionProblem> {
  const file = source.files.find((each) => each.path === path);
  if (file === undefined || line === undefined || fix === undefined) return 'unverified';
  const count = fix.endLine - line + 1;
  const reviewed = await source.read({ path: file.path, ref: head });
  const text = await source.read({ path: file.path, ref: source.head });
  if (reviewed === undefined || text === undefined || count > MAX_RANGE_LINES) return 'unverified';
  if (fix.endLine > splitReplacement(reviewed).length) return 'useless';
  const from = reviewed === text ? line : createLineMapper(reviewed, text)(line)?.from;
  if (from === undefined) return 'unverified';
  const suggestion = { from, to: from + count - 1, lines: splitReplacement(fix.replacement) };
  const old = sliceLines(text, suggestion);
  if (old !== sliceLines(reviewed, { from: line, to: fix.endLine })) return 'unverified';
  if (suggestion.lines.length > 0 && old.replaceAll(/\r$/gm, '') === suggestion.lines.join('\n')) return 'useless';
  const hasNoKey = sliceLines(maskKeys(file.path, text), suggestion) === old;
  if (!hasNoKey || !isInOneHunk(suggestion, old, file) || !isExact(suggestion, text, source.redact))
    return 'unverified';
  return (await findSyntaxProblem(file.path, text, suggestion, source.syntax)) ?? suggestion;
}

/** A final line break ends the last line, and adds none. */
export function splitReplacement(replacement: string): readonly string[] {
  return replacement === '' ? [] : replacement.replace(/\r?\n$/, '').split(/\r?\n/);
}

function sliceLines(text: string, { from, to }: Pick<Suggestion, 'from' | 'to'>): string {
  return text
    .split('\n')
    .slice(from - 1, to)
    .join('\n');
}

/** Also compares the lines, because a file's text may have lost a byte order mark, or been decoded with losses. */
function isInOneHunk({ from, to }: Suggestion, old: string, { patch = '', isFromGit }: ChangedFile): boolean {
  const isInRange = ({ line = 0 }: { readonly line?: number }) => line >= from && line <= to;
  const isWhole = (hunk: string) => {
    const rows = parseDiffLines(hunk).filter(isInRange);
    return rows.length === to - from + 1 && rows.map(({ text }) => text.slice(1)).join('\n') === old;
  };
  return isFromGit !== true && splitHunks(patch).some(isWhole);
}

/** Whether the model saw the lines as they are, and the forge will commit what it wrote. */
function isExact(suggestion: Suggestion, text: string, redact: Redact): boolean {
  const { lines } = suggestion;
  const [old, code] = [sliceLines(text, suggestion), lines.join('\n')];
  const isSeen = sliceLines(redact(text), suggestion) === old && findMasks(old).length === 0;
  const isVisible = [old, code].every((each) => cleanPlain(each).value === each);
  // Markdown has no carriage returns, and GitHub does not say which line endings it commits.
  const keepsEndings = !text.includes('\r');
  // A forge saves the whole file as UTF-8, and would edit the pointer of a file in Git LFS.
  const isPlainText = !(text + code).includes('\ufffd') && !text.startsWith('version https://git-lfs.');
  // An empty suggestion deletes, and Markdown barely distinguishes it from one with only blank lines.
  const isBlank = lines.length > 0 && code.trim() === '';
  return (
    isSeen && isVisible && keepsEndings && isPlainText && !isBlank && renderSuggestion(lines, redact) !== undefined
  );
}

async function findSyntaxProblem(
  path: string,
  text: string,
  { from, to, lines }: Suggestion,
  syntax: Syntax | undefined,
): Promise<SuggestionProblem | undefined> {
  if (PROSE.test(path) && !BUILD_TEXT.test(path)) return undefined;
  const changed = text
    .split('\n')
    .toSpliced(from - 1, to - from + 1, ...lines)
    .join('\n');
  if (/\.ya?ml$/i.test(path)) return isYaml(changed) ? undefined : isYaml(text) ? 'useless' : 'unverified';
  const { errors, isAccepted } = await checkSyntax({ path, text: changed }, async () => text, syntax);
  if (errors.length > 0) return 'useless';
  return isAccepted ? undefined : 'unverified';
}
