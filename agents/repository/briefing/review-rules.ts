import { listDirectories } from '#lib/list-directories.ts';
import { MeshError } from '#protocols/errors.ts';
import type { ForgeFile, Listing } from '#roles/ports/forge/forge.ts';
import { matchesPath } from '#roles/text/patterns/path-pattern.ts';
import { isSelected } from '#roles/text/patterns/selection.ts';
import { followLinks } from '../../context/settings/follow-links.ts';
import type { ToolContext } from '../../context/task/tool-context.ts';
import { REASONS, type RuleFiles, readRuleFiles } from './rule-files.ts';
import { ALL_FILES, parseRuleScope } from './rule-scope.ts';

/** The files of a repository at one ref. */
export interface RuleSource {
  readonly ref: string;
  readonly tree: Listing<string> | undefined;
  readonly read: (path: string) => Promise<ForgeFile | undefined>;
}

interface Candidate {
  readonly path: string;
  /** It applies only below this directory. */
  readonly directory: string;
  /** Its tool applies it only on request, unless it names paths. */
  readonly needsPaths: boolean;
}

const ROOT_FILES = ['REVIEW.md', '.cursor/BUGBOT.md'];
const REVIEW_FILE = /^(?:REVIEW|(.*\/)?\.cursor\/BUGBOT)\.md$/;
/** The group is the directory. A name without an extension matches too: it may link to a directory, which is reported. */
const FORMATS = [
  { form: REVIEW_FILE, needsPaths: false },
  { form: /^\.github\/instructions(?:\/.+\.instructions\.md|\/[^.]+)?$/, needsPaths: true },
  { form: /^(.*\/)?\.claude\/rules(?:\/.+\.md|\/[^.]+)?$/, needsPaths: false },
  { form: /^(.*\/)?\.cursor\/rules(?:\/.+\.mdc|\/[^.]+)?$/, needsPaths: true },
] as const;

/** Only the text of a file shows whether it applies. */
export const MAX_EXAMINED_RULES = 60;
export const MAX_REVIEW_RULES = 20;
/** More files are read from the clone, if the node has one. */
const MAX_REQUESTS = 4;

/** Reads the rules for other reviewers that apply to the changed files: those for reviews, then those with paths. */
export async function readReviewRules(
  changed: readonly string[],
  source: RuleSource,
  isReadable: (path: string) => boolean,
  toolContext: ToolContext,
): Promise<RuleFiles & { readonly general: readonly string[] }> {
  const all = listCandidates(changed, source.tree);
  const examined = all.slice(0, MAX_EXAMINED_RULES);
  const read = await prefetch(examined.map(({ path }) => path).filter(isReadable), source, toolContext);
  const rules = await Promise.all(examined.map((each) => examine(each, changed, read, isReadable)));
  const applying = rules.filter((rule) => rule?.body !== undefined).sort((a, b) => a.rank - b.rank);
  // Teams keep copies of a rule for several tools, and each copy may name other paths.
  const copies = new Map<string, string[]>();
  for (const { body, scope } of applying) copies.getOrInsertComputed(body, () => []).push(scope);
  const scopes = new Map(applying.map(({ name, body }) => [name, [...new Set(copies.get(body))].join('; ')]));
  const readBody = withoutFrontMatter(read);
  const { files, unread } = await readRuleFiles([...scopes.keys()], readBody, isReadable, MAX_REVIEW_RULES);
  const surplus = `at most ${MAX_EXAMINED_RULES} rule files are examined`;
  return {
    files: files.map((file) => ({
      ...file,
      name: `${file.name} (for ${scopes.get(file.origin)})`,
    })),
    // The origins of the files that apply to every change.
    general: applying.filter(({ isEverywhere }) => isEverywhere).map(({ name }) => name),
    unread: [
      ...unread,
      ...rules.filter((rule) => rule?.reason !== undefined),
      ...all.slice(MAX_EXAMINED_RULES).map(({ path }) => ({ name: path, reason: surplus })),
      ...(source.tree?.cut
        ? [{ name: 'any unlisted rule files', reason: 'the forge truncated the list of files' }]
        : []),
    ],
  };
}

export function withoutFrontMatter(read: RuleSource['read']): RuleSource['read'] {
  return async (path) => {
    const file = await read(path);
    return file && { ...file, text: parseRuleScope(file.text)?.body ?? file.text };
  };
}

/** Whether a file holds rules for other reviewers. */
export function isReviewRulePath(path: string): boolean {
  return FORMATS.some(({ form }) => form.test(path));
}

function listCandidates(changed: readonly string[], tree: RuleSource['tree']): Candidate[] {
  const directories = new Set(changed.flatMap(listDirectories));
  const listed = [...(tree?.cut ? ROOT_FILES : []), ...(tree?.items ?? [])];
  return FORMATS.flatMap(({ form, needsPaths }) =>
    [...new Set(listed.filter((path) => form.test(path)))]
      .sort()
      .map((path) => ({ path, directory: form.exec(path)?.[1] ?? '', needsPaths }))
      .filter(({ directory }) => directories.has(directory)),
  );
}

/** Returns a reader that asks the forge only for what git did not return. */
async function prefetch(
  paths: readonly string[],
  { ref, read }: RuleSource,
  { repository, git, signal }: ToolContext,
): Promise<RuleSource['read']> {
  if (git === undefined || paths.length <= MAX_REQUESTS) return read;
  const texts = await git.readFiles({ repository, ref, paths }, signal).catch((error: unknown) => {
    if (signal.aborted || !(error instanceof MeshError)) throw error;
  });
  return async (path) => {
    const text = texts?.get(path);
    // A text without a line end may be the target of a symbolic link.
    return text?.includes('\n') ? { text, cut: false } : read(path);
  };
}

/** Returns a rule that applies, or why it cannot be used; undefined if it is for other files or tasks. */
async function examine(
  { path: name, directory, needsPaths }: Candidate,
  changed: readonly string[],
  read: RuleSource['read'],
  isReadable: (path: string) => boolean,
) {
  const found = await followLinks(name, read, isReadable);
  if ('problem' in found) {
    const isProbe = found.problem === 'missing' && ROOT_FILES.includes(name);
    return isProbe ? undefined : { name, reason: REASONS[found.problem] };
  }
  if (found.file.cut) return { name, reason: REASONS.unreadable };
  const rule = parseRuleScope(found.file.text);
  if (rule === undefined) return { name, reason: 'their front matter is not closed, or is too large' };
  const { patterns, isForReviews, body } = rule;
  if (!isForReviews) return undefined;
  if (needsPaths && patterns.length === 0) return { name, reason: 'they have no applyTo, globs or alwaysApply: true' };
  // The patterns of a nested rule start at its directory or at the root.
  const applies = (path: string) =>
    path.startsWith(directory) && isSelected(patterns, [path.slice(directory.length), path], matchesPath);
  if (!changed.some(applies)) return undefined;
  const isGeneral = patterns.every((each) => each === ALL_FILES || each === '**/*');
  const scope = `${isGeneral ? 'all files' : patterns.join(', ')}${directory && ` in ${directory}`}`;
  const isEverywhere = isGeneral && directory === '';
  return { name, body, scope, isEverywhere, rank: [REVIEW_FILE.test(name), !isEverywhere, true].indexOf(true) };
}
