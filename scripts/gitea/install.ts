import { spawnSync } from 'node:child_process';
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
  const manager = ['micromamba', 'conda'].find((name) => spawnSync(name, ['--version']).status === 0);
  if (manager === undefined) throw new Error('cannot fetch Gitea: install micromamba, or set GITEA_BINARY');
  const channel = ['--override-channels', '--channel', 'conda-forge'];
  runProgram(manager, ['create', '--yes', '--prefix', prefix, ...channel, `gitea=${VERSION}`]);
  copyFileSync(join(prefix, 'bin/gitea'), join(folder, 'gitea'));
  rmSync(prefix, { recursive: true });
}
