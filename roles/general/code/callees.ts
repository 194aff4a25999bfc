import { MeshError } from '../../../protocols/errors.ts';
import type { GitReader } from '../../ports/code/git-reader.ts';
import type { ChangedFile } from '../../ports/forge/forge.ts';
import { classifyGenerated, rankFiles } from '../../text/diff/rank.ts';
import { cleanPlain } from '../../text/markdown/untrusted.ts';
import { createReadableFilter } from '../context/reviewed-paths.ts';
import type { ToolContext } from '../context/tool-context.ts';
import { isTestPath } from './changed-names.ts';
import { detectLanguage, findEnd, isCode, parseDefinition } from './definitions.ts';
import { splitLines } from './hunks.ts';
import { mayHoldPrivateKey } from './mask-matches.ts';
import { isNamedAfter } from './rank-uses.ts';

/** Not a method of an expression, as in `date().format(`: its class is unknown. */
const CALL = /(?:\b(\w+)(?:\.|::)|(?<![\w$.]|->))(\w+)[!?]?\(/g;
/** What precedes the name in a definition. Searching for the names alone would find all their uses. */
const KEYWORD = String.raw`(def|function|func|fn|fun|const) (self\.|\([^)]*\) )?`;
const MAX_CALLS = 60;
export const MAX_LINES = 25;
export const MAX_CHARS = 3_000;

/** Returns the short functions of unchanged files that added lines call. Masked, but untrusted. */
export async function findCallees(files: readonly ChangedFile[], toolContext: ToolContext): Promise<readonly string[]> {
  try {
    return toolContext.git === undefined ? [] : await searchCallees(files, toolContext, toolContext.git);
  } catch (error) {
    if (toolContext.signal.aborted || !(error instanceof MeshError)) throw error;
    return [];
  }
}

async function searchCallees(files: readonly ChangedFile[], toolContext: ToolContext, git: GitReader) {
  const { repository, ref, redact, signal } = toolContext;
  const isReadable = await createReadableFilter(toolContext);
  const isSource = (path: string) => isReadable(path) && !isTestPath(path) && classifyGenerated(path) === undefined;
  const calls = rankFiles(files.filter(({ path }) => isSource(path)))
    .flatMap(listCalls)
    .slice(0, MAX_CALLS);
  if (calls.length === 0) return [];
  const pattern = `${KEYWORD}(${[...new Set(calls.map(({ name }) => name))].join('|')})([^A-Za-z0-9_]|$)`;
  const paths = [...new Set(calls.flatMap(({ language }) => language.extensions))].map((extension) => `*.${extension}`);
  const { sha, items, cut } = await git.grep({ repository, ref, pattern, syntax: 'regex', paths }, signal);
  if (cut) return [];
  const byName = Map.groupBy(
    items.filter(({ path }) => isSource(path)),
    ({ path, text }) => {
      const language = detectLanguage(path);
      const definition = language && parseDefinition(text, language);
      return definition?.kind === 'function' && !language?.local?.test(text) ? definition.name : undefined;
    },
  );
  const found = calls.flatMap(({ owner, name, language }) => {
    // A method on any other object may be that of a library.
    const matches = (byName.get(name) ?? []).filter(
      ({ path, text }) => detectLanguage(path) === language && (owner ? isNamedAfter(path, owner) : /^\S/.test(text)),
    );
    return matches.length === 1 ? matches.filter(({ path }) => !files.some((file) => file.path === path)) : [];
  });
  const texts = await git.readFiles(
    { repository, ref: sha, paths: [...new Set(found.map(({ path }) => path))] },
    signal,
  );
  let remaining = MAX_CHARS;
  return [...new Set(found)].flatMap(({ path, line }) => {
    const lines = splitLines(texts.get(path) ?? '');
    const end = findEnd(lines, line - 1);
    if (line > lines.length || end - line >= MAX_LINES || lines.some(mayHoldPrivateKey)) return [];
    const text = redact(cleanPlain([`=== ${path}:${line}-${end}`, ...lines.slice(line - 1, end)].join('\n')).value);
    if (text.length > remaining) return [];
    remaining -= text.length;
    return [text];
  });
}

/** Returns each call in the added lines once. */
function listCalls({ path, patch = '' }: ChangedFile) {
  const language = detectLanguage(path);
  if (language === undefined) return [];
  const added = patch.split('\n').filter((line) => line.startsWith('+') && isCode(line.slice(1)));
  const calls = new Map(
    Array.from(added.join('\n').matchAll(CALL), ([call, owner, name = '']) => [call, { owner, name, language }]),
  );
  return [...calls.values()];
}
