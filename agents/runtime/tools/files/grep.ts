import * as z from 'zod';
import type { LineMatch } from '#roles/ports/code/git-reader.ts';
import { splitLines } from '#roles/text/diff/hunks.ts';
import { selectPaths } from '#roles/text/patterns/search-glob.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import { countFitting, formatTextResult } from '../../../context/tools/tool-result.ts';
import { dropSecretMatches, maskMatches } from '../../../repository/code/mask-matches.ts';
import {
  defineFileTool,
  type FileContext,
  type FileOutcome,
  NO_FILE_REFUSAL,
  OneLineSchema,
  PlaceSchema,
  refuseGitFailure,
} from './file-tool.ts';

const MAX_MATCHES = 80;
/** Limits a page of matches with their context. */
const MAX_LINES = 300;
/** If fewer fit with their context, the rest of these is listed without it. */
const MAX_LISTED_WITH_CONTEXT = 30;
/** Matches that are reported as `places`, so that one broad search does not displace the files that were read. */
const MAX_PLACES = 15;
const MAX_INDENT_CHARS = 40;
const DEFINING_WORDS = 'class|interface|enum|record|struct|trait|type|module|function|func|fun|fn|def';
const CUT_NOTE = 'The search did not cover all files. Narrow it down.';
const POSIX_NOTE =
  'This git has no PCRE, so it read the pattern as a POSIX extended regex: \\d and (?…) do not work, $ fails before a carriage return, and lines with a secret are skipped.';

const GrepArgumentsSchema = z.strictObject({
  pattern: OneLineSchema.min(1, 'must not be empty; to see a file use read_file, and for a directory list_paths'),
  regex: z.boolean().optional(),
  ignoreCase: z.boolean().optional(),
  path: PlaceSchema.optional(),
  context: z.int().min(0).max(40).optional(),
  skip: z.int().min(0).max(1_000_000).optional(),
});

export const GREP = defineFileTool(
  'Finds lines with an exact text, or with a Perl regex if regex is true. A match lies within one line. path: a file, a directory, or a ripgrep glob such as *.ts, src/**/*.{c,h} or !*.md. context: lines to show around each match, which often saves reading the file.',
  GrepArgumentsSchema,
  (args, context) => refuseGitFailure(searchLines(args, context), context),
);

/** Returns one page of the matches outside exclusions and secrets, with their total. */
export async function searchLines(
  { pattern, regex, ignoreCase, path: place, context = 0, skip = 0 }: z.infer<typeof GrepArgumentsSchema>,
  { files, isReadable, redact }: FileContext,
  tool = 'grep',
): Promise<FileOutcome> {
  const select = place ? (paths: readonly string[]) => selectPaths(place, paths.filter(isReadable)) : undefined;
  const syntax = regex ? 'regex' : 'fixed';
  const found = await files.grep({ pattern, syntax, ignoresCase: ignoreCase, select, decodesText: true });
  if (found.isSelectionEmpty) return NO_FILE_REFUSAL;
  const readFiles = async (paths: readonly string[]) =>
    new Map([...(await found.readFiles(paths)), ...(found.decoded ?? [])]);
  const kept = await dropSecretMatches(found.items, { ...found, readFiles }, redact);
  const matches = kept.length > MAX_MATCHES ? putDefinitionsFirst(kept, pattern) : kept;
  const gaps = [...(found.cut ? [CUT_NOTE] : []), ...(found.isPosix ? [POSIX_NOTE] : [])];
  if (matches.length === 0 && gaps.length === 0)
    return { text: regex ? 'No line matches.' : 'No line contains this exact text.' };
  const total = `${gaps.length > 0 ? 'at least ' : ''}${matches.length}`;
  const page = matches.slice(skip, skip + Math.min(MAX_MATCHES, Math.floor(MAX_LINES / (2 * context + 1))));
  const isUnreadable = found.cut && matches.length === 0;
  if (page.length === 0) return { refusal: [`There are ${total} matches.`, ...gaps].join(' '), isUnreadable };
  // Much context leaves room for few matches. The next ones show whether another page is worth a call.
  const further = matches.slice(skip + page.length, skip + MAX_LISTED_WITH_CONTEXT);
  const texts = await readFiles([...page, ...further].map(({ path }) => path));
  const source = { texts, redact, sought: pattern };
  const blocks = context === 0 ? formatLines(page, source) : formatWithContext(page, context, source);
  const preview = formatLines(further, source).map((line, index) => (index === 0 ? `Further matches:\n${line}` : line));
  const all = [...blocks, ...preview];
  const shown = all.slice(0, Math.max(1, countFitting(all)));
  const last = skip + Math.min(shown.length, blocks.length);
  const notes = [
    `Matches ${skip + 1} to ${last} of ${total}; files: ${new Set(matches.map(({ path }) => path)).size}.`,
    ...(last < matches.length ? [`Continue with ${tool} and skip ${last}.`] : []),
    ...gaps,
  ];
  const places = page
    .slice(0, Math.min(shown.length, MAX_PLACES))
    .map(({ path, line }) => ({ path, from: Math.max(1, line - context), to: line + context }));
  // Already masked. Masking again would mistake `password.ts:12` for a secret.
  return { text: formatTextResult('MATCHES', shown.join('\n'), (text) => text, notes), places };
}

/** In the order of paths, documentation and tests could fill the first page. A file's matches stay together. */
function putDefinitionsFirst(matches: readonly LineMatch[], name: string): readonly LineMatch[] {
  const definition = new RegExp(`\\b(?:${DEFINING_WORDS}) (?:\\(.{1,80}\\) )?${RegExp.escape(name)}\\b`);
  const defining = new Set(matches.filter(({ text }) => definition.test(text)).map(({ path }) => path));
  return matches.toSorted((a, b) => Number(defining.has(b.path)) - Number(defining.has(a.path)));
}

interface MatchSource {
  readonly texts: ReadonlyMap<string, string>;
  readonly redact: Redact;
  readonly sought: string;
}

function formatLines(matches: readonly LineMatch[], source: MatchSource): string[] {
  return maskMatches(matches, source.texts, source).map(({ path, line, text }) => `${path}:${line}: ${text}`);
}

/** Returns one block for each match, as `rg --heading` prints them: `12:` marks a match, and no line is repeated. */
function formatWithContext(matches: readonly LineMatch[], context: number, source: MatchSource): string[] {
  return [...Map.groupBy(matches, ({ path }) => path)].flatMap(([path, inFile]) => {
    const lines = splitLines(source.texts.get(path) ?? '');
    let end = 0;
    return inFile.map(({ line: match }, index) => {
      const from = Math.max(end + 1, match - context);
      const hasGap = from > end + 1;
      const next = inFile[index + 1]?.line ?? Number.POSITIVE_INFINITY;
      end = Math.max(match, Math.min(match + context, next - 1, lines.length));
      const wanted = Array.from({ length: end - from + 1 }, (_, offset) => ({ path, line: from + offset, text: '' }));
      const masked = maskMatches(wanted, source.texts, source);
      const rows = masked.map(({ line, text }) => {
        const indent = /^[ \t]*/.exec(lines[line - 1]?.slice(0, MAX_INDENT_CHARS) ?? '')?.[0];
        return `${line}${line === match ? ':' : '-'} ${indent}${text}`.trimEnd();
      });
      const heading = index === 0 ? [`=== ${masked[0]?.path}`] : hasGap ? ['--'] : [];
      return [...heading, ...rows].join('\n');
    });
  });
}
