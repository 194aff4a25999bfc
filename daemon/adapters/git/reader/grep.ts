import { MeshError } from '#protocols/errors.ts';
import { compareText } from '#protocols/ids.ts';
import type { GrepQuery, GrepResult, LineMatch } from '#roles/ports/code/git-reader.ts';
import { listCommitFiles } from '../shallow-clone.ts';
import { filterLines, NO_MATCH_CODE, patternError, TEXT_LOCALE } from './filter-lines.ts';
import type { LocalCommit } from './git-directories.ts';
import { BYTE_ORDER_MARKS, readMarkedLines } from './marked-files.ts';
import { confineToPart, markParts } from './match-parts.ts';

/** About 100 000 lines of code with their paths. */
const MAX_OUTPUT_BYTES = 16 * 2 ** 20;
/** Pins the output format, which a checkout's configuration could change. */
const FORMAT = ['-z', '-n', '--full-name', '--no-color', '--no-column', '--no-textconv'];
/** Lets `$` match before a carriage return, which git keeps in the line. */
const ANY_LINE_END = '(*ANYCRLF)';
/** They are arguments of a process, and git compares each with every file. */
const MAX_PATHSPECS = 200;

type Engine = '-F' | '-P' | '-E';

/** @throws MeshError `git-failed` */
export async function grepCommit(commit: LocalCommit, query: GrepQuery, signal: AbortSignal): Promise<GrepResult> {
  const { git, sha, files } = commit;
  const { paths = [], select } = query;
  const selected = select && new Set(select((files ?? (await listCommitFiles(sha, git))).map(({ path }) => path)));
  if (selected?.size === 0) return { sha, items: [], cut: false, isSelectionEmpty: true, matchParts: async () => [] };
  const pathspecs = selected ? toPathspecs([...selected]) : paths.map((path) => `:(top)${path}`);
  const run = async (options: readonly string[], locale: string, input?: Buffer) => {
    const args = ['grep', ...FORMAT, '--no-recurse-submodules', ...options, sha, '--', ...pathspecs] as const;
    const env = { GIT_LITERAL_PATHSPECS: '0', LC_ALL: locale };
    const { code, output, problem, isCut } = await git.read(args, MAX_OUTPUT_BYTES, { env, signal, input });
    const items = parseMatches(String(output), sha).filter(({ path }) => selected?.has(path) ?? true);
    const hasFailed = !isCut && code !== 0 && code !== NO_MATCH_CODE;
    return { items, problem, hasFailed, cut: isCut || problem.includes('unable to read') };
  };
  const runText = (engine: Engine) => run(['-I', ...toOptions(query, engine)], TEXT_LOCALE);
  const preferred = query.syntax === 'fixed' ? '-F' : '-P';
  const [first, marks] = await Promise.all([
    runText(preferred),
    query.decodesText ? run(['-E', '-a', '-o', '-f', '-'], 'C', BYTE_ORDER_MARKS) : undefined,
  ]);
  const isPosix = first.hasFailed && first.problem.includes('not compiled with USE_LIBPCRE');
  const engine = isPosix ? '-E' : preferred;
  const found = isPosix ? await runText(engine) : first;
  if (found.hasFailed) throw patternError(found.problem.replace(ANY_LINE_END, ''));
  if (marks?.hasFailed) throw new MeshError('git-failed', { what: 'grep for UTF-16', problem: marks.problem });

  const firstLines = marks?.items.filter(({ line }) => line === 1) ?? [];
  const { lines, decoded, cut } = await readMarkedLines(commit, firstLines, signal);
  const marked = new Set(firstLines.map(({ path }) => path));
  const items = found.items
    .filter(({ path, line }) => !decoded.has(path) && !(line === 1 && marked.has(path)))
    .concat(await filterLines(lines, toOptions(query, engine), signal))
    .map((match) => ({ ...match, text: match.text.replace(/\r$/, '') }))
    .sort((a, b) => compareText(a.path, b.path) || a.line - b.line);
  return {
    sha,
    items,
    cut: found.cut || marks?.cut === true || cut,
    isPosix,
    decoded,
    matchParts: (parts) => matchParts(parts, query, engine, signal),
  };
}

function toOptions({ pattern, ignoresCase, decodesText }: GrepQuery, engine: Engine): string[] {
  const flags = ignoresCase ? [engine, '-i'] : [engine];
  // Without the parentheses, git first tries the pattern on the whole file, where `\A` and lookarounds see other lines.
  return engine === '-P' && decodesText
    ? [...flags, '(', '-e', ANY_LINE_END + pattern, ')']
    : [...flags, '-e', pattern];
}

async function matchParts(
  lines: readonly (readonly string[])[],
  query: GrepQuery,
  engine: Engine,
  signal: AbortSignal,
): Promise<readonly number[]> {
  // POSIX has no syntax that confines a match to a part.
  if (engine === '-E') return [];
  const parts = lines.flatMap((each, index) => markParts(each).map((text) => ({ index, text })));
  const pattern = engine === '-P' ? confineToPart(query.pattern) : query.pattern;
  return (await filterLines(parts, toOptions({ ...query, pattern }, engine), signal)).map(({ index }) => index);
}

/** Returns pathspecs that cover the files: their own paths, or else their directories, as deep as the limit allows. */
function toPathspecs(paths: readonly string[]): string[] {
  for (const depth of [undefined, 4, 3, 2, 1]) {
    const prefixes = new Set(paths.map((path) => path.split('/', depth).join('/')));
    // After `:(top,literal)`, no character of a path has a meaning.
    if (prefixes.size <= MAX_PATHSPECS) return [...prefixes].map((path) => `:(top,literal)${path}`);
  }
  return [];
}

/** Parses `sha:path NUL line NUL text LF`. A path may contain LF, and a text NUL. An incomplete end is dropped. */
function parseMatches(output: string, sha: string): LineMatch[] {
  const matches: LineMatch[] = [];
  for (let start = 0; ;) {
    const pathEnd = output.indexOf('\0', start);
    const numberEnd = output.indexOf('\0', pathEnd + 1);
    const end = output.indexOf('\n', numberEnd);
    if (pathEnd < 0 || numberEnd < 0 || end < 0) return matches;
    matches.push({
      path: output.slice(start + sha.length + 1, pathEnd),
      line: Number(output.slice(pathEnd + 1, numberEnd)),
      text: output.slice(numberEnd + 1, end),
    });
    start = end + 1;
  }
}
