import { existsSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { joinShellWords } from '#lib/shell-words.ts';
import type { Launcher } from './child.ts';

/** npm adds these directories to PATH, so another terminal does not have them. */
const NPM_BIN = join('node_modules', '.bin');

/** Returns the words that start this program in another terminal, in any directory. */
export function findCommandLine(env: NodeJS.ProcessEnv, { command, args }: Launcher): string {
  const { npm_package_name: name, npm_package_json: packageFile, PATH = '' } = env;
  if (name === 'mindmesh' && packageFile !== undefined)
    return joinShellWords(['npm', '-C', dirname(packageFile), 'run', '-s', 'mindmesh', '--']);
  const isInstalled = PATH.split(delimiter).some((dir) => !dir.endsWith(NPM_BIN) && existsSync(join(dir, 'mindmesh')));
  return isInstalled ? 'mindmesh' : joinShellWords([command, ...args]);
}
