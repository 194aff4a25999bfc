import { truncate } from '#lib/truncate.ts';
import { filterInTurns } from '#lib/turns.ts';
import { isAtLeast } from '#protocols/events/event-constants.ts';
import type { ReviewSignal } from '#protocols/manifest.ts';
import type { ChangedFile } from '#roles/ports/forge/forge.ts';
import { changesOnlyComments, isCommentLine } from '#roles/text/diff/comments.ts';
import { isPathSelected } from '#roles/text/patterns/selection.ts';
import { isTrustedAuthor } from '../../context/task/author-trust.ts';
import { hasOwnManifest, readSharedPull, type StepContext } from '../../context/task/step-context.ts';
import { toIssueRef } from '../../context/task/tool-context.ts';
import { unlessRefused } from '../../context/task/unless-refused.ts';
import { IMPORT_LINE } from '../../repository/code/imports.ts';
import { findSkipReason } from '../../repository/diff/changed-files.ts';
import type { ReviewScope } from '../../repository/diff/scope.ts';
import { type LineFinding, NewLines } from '../../runtime/rules/facts/change.ts';
import { findRuleFindings } from '../../runtime/rules/offline-answer.ts';
import { classifyPath } from '../../runtime/rules/paths.ts';

const MAX_PATH_CHARS = 200;

/** Code that is too common to be a signal, but that a specialist reads when it has joined. */
const FIELD_CODE: Readonly<Record<string, readonly RegExp[]>> = {
  'security-general': [
    // Request headers
    /headers\b|header(?:value|line|param)?[.(\]]|(?:request|from|typed)header|\breq(?:uest)?\.get\(/i,
    /\bHTTP_[A-Z]|[Cc]ookie|[Aa]uthorization/,
    // Secrets, and the environment that holds them
    /secret|passw|credential|token\b|(?:api|access|private|signing)[_-]?key/i,
    /\benv(?:[.[(]|::var)|\benviron\b|(?:get|lookup)env/i,
    // Decryption
    /decrypt|cipher|unseal|\b(?:aead|gcm)\.open\(/i,
  ],
};

/** Describes the first of a manifest's signals that the change shows, with its file. */
export async function findSignal(scope: ReviewScope, step: StepContext): Promise<string | undefined> {
  for await (const { signal, about, found } of matchSignals(scope, step)) {
    const [file] = found;
    if (file !== undefined && (!signal.externalAuthor || (await hasExternalAuthor(step))))
      return `${about} (${truncate(file.path, MAX_PATH_CHARS)})`;
  }
  return undefined;
}

/** Returns the files that show a signal, whoever wrote them, or code of the field, and those that the manifest names. */
export async function listFieldFiles(scope: ReviewScope, step: StepContext): Promise<ChangedFile[]> {
  const { name, signals = [], appliesTo } = step.manifest;
  const named = await filterInTurns(
    scope.files,
    (file) => (appliesTo && touchesPaths(appliesTo.paths, file)) || signals.some(({ paths }) => namesPath(paths, file)),
  );
  const related = await filterInTurns(scope.files, (file) => showsCode(file, FIELD_CODE[name] ?? []));
  return [...named, ...related, ...(await Array.fromAsync(matchSignals(scope, step))).flatMap(({ found }) => found)];
}

/** Unchanged lines of the patch count, because an edit beside a check can disable it. */
function showsCode({ path, isNamed, patch = '' }: ChangedFile, patterns: readonly RegExp[]): boolean {
  const isMatch = (line: string) => patterns.some((each) => each.test(line)) && !isCommentLine(line.slice(1));
  return classifyPath(path, isNamed).has('code') && patch.split('\n').some(isMatch);
}

async function* matchSignals(scope: ReviewScope, step: StepContext) {
  // The whole patches, but only of files that changed since the general's last review.
  const unread = new Set(scope.files.map(({ path }) => path));
  const files = scope.change.filter(({ path }) => unread.has(path));
  const lines = await NewLines.load(scope.change);
  for (const signal of step.manifest.signals ?? []) {
    // A team's own signal may be about comments, and a secret in a comment is a finding.
    const readsComments = hasOwnManifest(step) || signal.externalAuthor === true || signal.ruleFinding !== undefined;
    // The whole patch does not show a line that one push added and the next removed.
    let found = await filterInTurns(signal.changes ? scope.files : files, (file) =>
      matchesSignal(signal, file, lines, readsComments),
    );
    let { about } = signal;
    if (found.length > 0 && signal.ruleFinding !== undefined) {
      const { findings, hasGap } = await findRuleFindings(step);
      const flagged = filterByFindings(found, findings, signal.ruleFinding);
      // Rules that could not look have not ruled the signal out.
      if (flagged.length === 0 && hasGap) about = 'files that the fixed rules could not check';
      else found = flagged;
    }
    yield { signal, about, found };
  }
}

/** Unlike `touchesPaths`, false for patterns that only exclude. */
function namesPath(patterns: readonly string[], file: ChangedFile): boolean {
  return patterns.some((each) => !each.startsWith('!')) && touchesPaths(patterns, file);
}

/** A rename counts for both paths, so that it cannot move a file out of sight. */
export function touchesPaths(patterns: readonly string[], { path, previousPath = path }: ChangedFile): boolean {
  return isPathSelected(patterns, path) || (previousPath !== path && isPathSelected(patterns, previousPath));
}

function matchesSignal(signal: ReviewSignal, file: ChangedFile, lines: NewLines, readsComments: boolean): boolean {
  const { paths, kind, adds, changes, deleted, externalAuthor } = signal;
  if (!touchesPaths(paths, file) || (kind !== undefined && !classifyPath(file.path).has(kind))) return false;
  if (deleted && file.status !== 'removed') return false;
  // Most patches have none of the texts, and need not be split into lines.
  if ([adds, changes].some((texts) => texts && !containsAny(texts, file.patch ?? ''))) return false;
  // Nobody reads a lock file, but who changed it matters.
  if (!externalAuthor && (findSkipReason(file) !== undefined || isVersionBump(file))) return false;
  if (!readsComments && file.status === 'modified' && changesOnlyComments(file.patch)) return false;
  const contains = (texts: readonly string[], line: string) =>
    containsAny(texts, line) && (readsComments || !isCommentLine(line));
  if (changes !== undefined && !changesText(file, (line) => contains(changes, line))) return false;
  return adds === undefined || lines.of(file).some(({ text }) => contains(adds, text));
}

const PATTERNS = new WeakMap<readonly string[], RegExp>();

/** Reads the text once, however many texts a signal has. */
function containsAny(texts: readonly string[], text: string): boolean {
  const compile = () => new RegExp(texts.map(RegExp.escape).join('|'));
  return texts.length > 0 && PATTERNS.getOrInsertComputed(texts, compile).test(text);
}

/** An indented `using` or `use` may be a statement. */
function isImport(line: string): boolean {
  return /^\S/.test(line) && IMPORT_LINE.test(line);
}

/** A moved line counts, because a check may then guard other code. One that is only indented does not. */
function changesText({ patch = '' }: ChangedFile, hasText: (line: string) => boolean): boolean {
  const isMatch = (line: string) => hasText(line.slice(1)) && !isImport(line.slice(1));
  if (changesContinuation(patch, isMatch)) return true;
  return patch.split(/\n[ @].*/).some((block) => {
    const lines = block.split('\n').filter(isMatch);
    const select = (sign: string) => lines.flatMap((line) => (line[0] === sign ? line.slice(1).trim() : [])).join('\n');
    return select('-') !== select('+');
  });
}

/** Whether a changed line continues the arguments or the list that an unchanged, matching line has opened. */
function changesContinuation(patch: string, isMatch: (line: string) => boolean): boolean {
  let openIndent: number | undefined;
  return patch.split('\n').some((line) => {
    const indent = line.slice(1).search(/\S/);
    if (openIndent !== undefined && indent > openIndent) return line[0] !== ' ';
    openIndent = line[0] === ' ' && /[,([]$/.test(line.trimEnd()) && isMatch(line) ? indent : undefined;
    return false;
  });
}

/** `1.2.3`, `@v4`, `:3.12`, or the hash of a commit or an image. */
const VERSION = /(?<![\d.])\d+\.\d+\.\d+(?![\d.])|(?<=@v)\d+|(?<=:)\d+\.\d+|\b[0-9a-f]{40}(?:[0-9a-f]{24})?\b/g;

/** Whether the changed lines differ in versions only. */
function isVersionBump({ patch = '' }: ChangedFile): boolean {
  if (!patch.includes('\n-')) return false;
  const lines = patch.split('\n');
  const select = (sign: string) => lines.flatMap((line) => (line.startsWith(sign) ? line.slice(1) : [])).join('\n');
  const [before, after] = [select('-'), select('+')];
  return before !== '' && before !== after && before.replaceAll(VERSION, '0') === after.replaceAll(VERSION, '0');
}

function filterByFindings(
  files: readonly ChangedFile[],
  findings: readonly LineFinding[],
  least: NonNullable<ReviewSignal['ruleFinding']>,
): ChangedFile[] {
  return files.filter(({ path }) =>
    findings.some(({ where, severity }) => where === path && isAtLeast(severity, least)),
  );
}

/** Asks the forge, because the event may be a member's comment. A bot in the repository was installed by its owners. */
async function hasExternalAuthor({ toolContext }: StepContext): Promise<boolean> {
  const { forge, signal } = toolContext;
  const issueRef = toIssueRef(toolContext);
  const pull = forge && issueRef && (await unlessRefused(readSharedPull(issueRef, forge, toolContext), signal));
  if (forge === undefined || pull === undefined) return true;
  const isOwnBot = pull.author.endsWith('[bot]') && pull.head.repository === pull.repository;
  return !isOwnBot && !(await isTrustedAuthor(pull, forge, signal));
}
