// npm runs this before it packs the repository, which it also does to install from a git URL. It also runs it after
// `npm ci`, where no build is needed. Plain JavaScript without packages, because the user's Node may be too old.
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { explainUnusableNode } from './install-state.js';

const root = dirname(dirname(fileURLToPath(import.meta.url)));
const { npm_command: command, npm_package_resolved: packed, npm_execpath: npm = '' } = process.env;

// npm sets the first variable in the new clone of a git URL. With --global it would then install a link to that
// clone, which it removes.
if (process.env._PACOTE_NO_PREPARE_ && process.env.npm_config_global === 'true') {
  process.stderr.write(
    'mindmesh: npm cannot install from a git URL with --global; pack it first: `npm pack --allow-git=all URL`, then `npm install --global ./mindmesh-*.tgz`.\n',
  );
  process.exit(1);
}

const problem = explainUnusableNode();
if (problem !== undefined) {
  process.stderr.write(`${problem}\n`);
  process.exit(1);
}

// To install from a git URL, npm runs this twice in the same clone.
const isBuilt = command === 'install' && existsSync(join(root, 'dist/mindmesh.js'));
if (packed !== undefined && !isBuilt) {
  const { status } = spawnSync(process.execPath, [npm, 'run', 'build'], { cwd: root, stdio: 'inherit' });
  process.exitCode = status ?? 1;
}
