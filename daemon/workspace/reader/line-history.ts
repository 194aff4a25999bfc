import type { LineCommit, LineHistoryQuery } from '../../../roles/ports/code/git-reader.ts';
import type { Listing } from '../../../roles/ports/forge/forge.ts';
import type { LocalCommit } from './git-directories.ts';

/** The configuration of a checkout must neither change the output nor start a program. */
const PLAIN = ['--no-patch', '--no-color', '--no-notes', '--no-show-signature', '--no-ext-diff', '--no-textconv'];
/** Messages cannot contain NUL. */
const FORMAT = ['--encoding=UTF-8', '--date=short', '--format=%x00%H%n%P%n%ad%n%B'];

/** @throws MeshError `git-failed`, also for a file or a line that does not exist */
export async function logLines(
  { git, sha }: LocalCommit,
  { path, from, to, limit }: LineHistoryQuery,
  signal: AbortSignal,
): Promise<Listing<LineCommit>> {
  const range = [`-L${from},${to}:${path}`, '--find-renames', `--max-count=${limit + 1}`];
  const log = await git.run(['log', ...PLAIN, ...FORMAT, ...range, sha], { signal });
  const items: LineCommit[] = [];
  let isShallow = false;
  for (const entry of log.split('\0').slice(1)) {
    const [id = '', parents, date = '', ...message] = entry.split('\n');
    // The last commit of a shallow clone seems to add every line; only its raw text names its parents.
    const isBoundary =
      parents === '' && /^tree \w+\nparent /.test(await git.run(['cat-file', 'commit', id], { signal }));
    if (isBoundary) isShallow = true;
    else items.push({ sha: id, date, message: message.join('\n').trim() });
  }
  return { items: items.slice(0, limit), cut: isShallow || items.length > limit };
}
