import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { cached } from '../../shared/cached.ts';
import { runProgram } from '../../shared/run-program.ts';

const KEYRING = '/usr/share/keyrings/debian-archive-keyring.gpg';
const NPM = 'npm@11.21.3';

/**
 * Returns the root directory of a stand-in for the Dockerfile's base, so that tests need no image registry. Like the
 * original, it has Debian's required packages, and Node with npm in /usr/local.
 */
export async function installTestBase(): Promise<string> {
  const dockerfile = readFileSync(join(import.meta.dirname, '../../../Dockerfile'), 'utf8');
  const [, node, suite] = /^ARG BASE=\S+\/node:([\d.]+)-(\w+)-slim\b/m.exec(dockerfile) ?? [];
  if (suite === undefined) throw new Error('Cannot imitate BASE of the Dockerfile: use node:VERSION-SUITE-slim');
  const packages = [`node-linux-${process.arch}@${node}`, NPM];
  const folder = await cached('dockerfile-base', [suite, ...packages], (part) => {
    console.error(`building a base image from the packages of Debian ${suite}`);
    const root = join(part, 'root');
    // In a mount namespace, so that an interrupted build leaves no /dev or /proc mounted in the cache.
    runProgram('unshare', ['--mount', 'mmdebstrap', '--variant=minbase', `--keyring=${KEYRING}`, suite, root]);
    rmSync(join(root, 'dev'), { recursive: true });
    runProgram('npm', ['install', '--global', '--ignore-scripts', '--prefix', join(root, 'usr/local'), ...packages]);
  });
  return join(folder, 'root');
}
