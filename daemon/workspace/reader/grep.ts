import { MeshError } from '../../../protocols/errors.ts';
import type { GrepQuery, GrepResult, LineMatch } from '../../../roles/ports/code/git-reader.ts';
import type { LocalCommit } from './git-directories.ts';

/** About 100 000 lines of code with their paths. */
const MAX_OUTPUT_BYTES = 16 * 2 ** 20;
/** Pins the output format, which a checkout's configuration could change. */
const FORMAT = ['-z', '-n', '-I', '--full-name', '--no-color', '--no-column', '--no-textconv'];
const NO_MATCH_CODE = 1;

/** @throws MeshError `git-failed` */
export async function grepCommit(
  { git, sha }: LocalCommit,
  { pattern, syntax, ignoresCase, isWord, paths = [] }: GrepQuery,
  signal: AbortSignal,
): Promise<GrepResult> {
  const flags = [...FORMAT, '--no-recurse-submodules', ...(ignoresCase ? ['-i'] : []), ...(isWord ? ['-w'] : [])];
  // After `:(top)`, a colon at the start of a path has no meaning.
  const operands = ['-e', pattern, sha, '--', ...paths.map((path) => `:(top)${path}`)];
  // In the C locale, `.` matches one byte and case folding is ASCII-only.
  const env = { GIT_LITERAL_PATHSPECS: '0', LC_ALL: 'C.UTF-8' };
  const run = (engine: string) => git.read(['grep', engine, ...flags, ...operands], MAX_OUTPUT_BYTES, { env, signal });
  const first = await run(syntax === 'fixed' ? '-F' : '-P');
  const { code, output, problem, isCut } = first.problem.includes('USE_LIBPCRE') ? await run('-E') : first;
  if (!isCut && code !== 0 && code !== NO_MATCH_CODE)
    throw new MeshError('git-failed', { what: 'grep', problem }, { fix: 'Check the search pattern and the path.' });
  return { sha, items: parseMatches(String(output), sha), cut: isCut || problem.includes('unable to read') };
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
