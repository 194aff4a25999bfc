import { execFile, spawn } from 'node:child_process';
import type { Readable } from 'node:stream';
import { promisify } from 'node:util';
import { sumBy } from '#lib/sum.ts';
import { TAR_BLOCKS, WORK_DIR } from './sandbox-args.ts';

const PAGE_BYTES = 4_096;
/** Arguments: the archives, `--`, and the command that writes the last one. */
const CONCATENATE = 'while [ "$1" != -- ]; do cat -- "$1" || exit; shift; done; shift; exec "$@"';

/**
 * Starts a process that writes the archives, and then the directories as one more, in which later files replace earlier
 * ones. Files keep their times, so that builds can detect stale output, and links keep their targets.
 */
export function packInput(archives: readonly string[], layers: readonly string[]): Readable {
  const folders = layers.map((from) => from.slice(1));
  const transforms = folders.map((from) => `--transform=s|^${escapeTarPattern(from)}|${WORK_DIR.slice(1)}|S`);
  const tar = [
    'tar',
    '-c',
    '-b',
    String(TAR_BLOCKS),
    '-f',
    '-',
    '-C',
    '/',
    ...transforms,
    '--files-from=/dev/null',
    '--',
    ...folders,
  ];
  const args = ['-c', CONCATENATE, 'sh', ...archives, '--', ...tar];
  // If the process cannot start, tar in the sandbox reports the empty input.
  return spawn('sh', args, { stdio: ['ignore', 'pipe', 'ignore'] }).on('error', () => {}).stdout;
}

/** Returns the memory that a copy of the directories takes: whole pages for each file, and one page for each name. */
export async function estimateTmpfsBytes(folders: readonly string[], timeoutMs: number): Promise<number> {
  if (folders.length === 0) return 0;
  const options = { maxBuffer: Number.POSITIVE_INFINITY, timeout: timeoutMs };
  const { stdout } = await promisify(execFile)('find', [...folders, '-printf', '%s\\n'], options);
  return sumBy(stdout.split('\n'), (size) => PAGE_BYTES * (1 + Math.ceil(Number(size) / PAGE_BYTES)));
}

/** Escapes a path for the regular expressions of tar. */
function escapeTarPattern(path: string): string {
  return path.replaceAll(/[\\.*[\]^$|]/g, '\\$&');
}
