import { MeshError } from '../../../protocols/errors.ts';
import type { GrepQuery, GrepResult, LineMatch } from '../../../roles/ports/code/git-reader.ts';
import { listCommitFiles } from '../shallow-clone.ts';
import { widenAnchors } from './anchors.ts';
import type { LocalCommit } from './git-directories.ts';
import { grepUtf16, UTF16_MARK } from './grep-utf16.ts';
import { matchParts } from './match-parts.ts';

/** About 100 000 lines of code with their paths. */
const MAX_OUTPUT_BYTES = 16 * 2 ** 20;
/** Pins the output format, which a checkout's configuration could change. */
const FORMAT = ['-z', '-n', '--full-name', '--no-color', '--no-column', '--no-textconv'];
const NO_MATCH_CODE = 1;
/** POSIX reads these differently: an escape of anything but an operator, an escape in a class, and a special group. */
const PERL_SYNTAX = /\\[^.[\](){}*+?|^$\\]|\[[^\]]*\\|\(\?/;
/** They are arguments of a process, and git compares each with every file. */
const MAX_PATHSPECS = 200;

/** @throws MeshError `git-failed` */
export async function grepCommit(commit: LocalCommit, query: GrepQuery, signal: AbortSignal): Promise<GrepResult> {
  const { git, sha, files } = commit;
  const { pattern, syntax, ignoresCase, isWord, paths = [], select } = query;
  const search: Pick<GrepResult, 'sha' | 'matchParts'> = { sha, matchParts: (lines) => matchParts(query, lines) };
  const selected = select && new Set(select((files ?? (await listCommitFiles(sha, git))).map(({ path }) => path)));
  if (selected?.size === 0) return { ...search, items: [], cut: false, isSelectionEmpty: true };
  const pathspecs = selected ? toPathspecs([...selected]) : paths.map((path) => `:(top)${path}`);
  const run = async (options: readonly string[], locale: string, input?: Buffer) => {
    const args = ['grep', ...FORMAT, '--no-recurse-submodules', ...options, sha, '--', ...pathspecs] as const;
    const env = { GIT_LITERAL_PATHSPECS: '0', LC_ALL: locale };
    const { code, output, problem, isCut } = await git.read(args, MAX_OUTPUT_BYTES, { env, signal, input });
    const items = parseMatches(String(output), sha).filter(({ path }) => selected?.has(path) ?? true);
    const hasFailed = !isCut && code !== 0 && code !== NO_MATCH_CODE;
    return { items, problem, hasFailed, cut: hasFailed || isCut || problem.includes('unable to read') };
  };
  const flags = ['-I', ...(ignoresCase ? ['-i'] : []), ...(isWord ? ['-w'] : [])];
  // In the C locale, `.` matches one byte and case folding is ASCII-only.
  const runText = (engine: string, sought = pattern) => run([engine, ...flags, '-e', sought], 'C.UTF-8');
  const regex = query.decodesText ? widenAnchors(pattern) : pattern;
  const [first, marks] = await Promise.all([
    syntax === 'fixed' ? runText('-F') : runText('-P', regex),
    query.decodesText ? run(['-E', '-a', '-o', '-f', '-'], 'C', UTF16_MARK) : undefined,
  ]);
  const lacksPcre = first.hasFailed && first.problem.includes('not compiled with USE_LIBPCRE');
  const { items, problem, hasFailed, cut } = lacksPcre ? await runText('-E') : first;
  if (hasFailed)
    throw new MeshError(
      'git-failed',
      { what: 'grep', problem: problem.replace(regex, () => pattern) },
      { fix: 'Check the search pattern.' },
    );
  const marked = new Set(marks?.items.flatMap(({ path, line }) => (line === 1 ? [path] : [])));
  const utf16 = await grepUtf16(commit, [...marked], query, signal);
  const needsPcre = regex !== pattern || PERL_SYNTAX.test(pattern.replaceAll('\\\\', ''));
  const isMisread = lacksPcre && query.decodesText === true && needsPcre;
  const isCutBySyntax = isMisread || utf16.isCutBySyntax;
  return {
    ...search,
    items: [...items.filter(({ path }) => !utf16.decoded.has(path)), ...utf16.items],
    cut: cut || marks?.cut === true || utf16.cut || isCutBySyntax,
    isCutBySyntax,
    decoded: utf16.decoded,
  };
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
  for (let start = 0; ; ) {
    const pathEnd = output.indexOf('\0', start);
    const numberEnd = output.indexOf('\0', pathEnd + 1);
    const end = output.indexOf('\n', numberEnd);
    if (pathEnd < 0 || numberEnd < 0 || end < 0) return matches;
    matches.push({
      path: output.slice(start + sha.length + 1, pathEnd),
      line: Number(output.slice(pathEnd + 1, numberEnd)),
      text: output.slice(numberEnd + 1, output[end - 1] === '\r' ? end - 1 : end),
    });
    start = end + 1;
  }
}
