import { copyFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { cached } from '../cached.ts';
import { runProgram } from '../run-program.ts';

const VERSION = '1.25.5';

/** Returns the program that tests start: `GITEA_BINARY`, or else conda-forge's build, which is fetched once. */
export async function installGitea(): Promise<string> {
  return process.env.GITEA_BINARY || join(await cached('gitea', [VERSION], download), 'gitea');
}

function download(folder: string): void {
  const prefix = join(folder, 'prefix');
  try {
    runProgram('micromamba', ['create', '--yes', '--prefix', prefix, '--channel', 'conda-forge', `gitea=${VERSION}`]);
  } catch (cause) {
    throw new Error(`cannot fetch Gitea ${VERSION}: install micromamba, or set GITEA_BINARY to the program`, { cause });
  }
  copyFileSync(join(prefix, 'bin/gitea'), join(folder, 'gitea'));
  rmSync(prefix, { recursive: true });
}
