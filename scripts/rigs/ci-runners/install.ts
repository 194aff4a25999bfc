// What the tests need to run a CI system's jobs on this machine.
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { CURRENT_PIN } from '../../build/packages/pinned-node.js';
import { selectBuildPackages } from '../../launch/build-packages.js';
import { cached, keepNewest } from '../../shared/cached.ts';
import { runProgram } from '../../shared/run-program.ts';
import { condaPrograms } from '../conda.ts';

const ROOT = join(import.meta.dirname, '../../..');
const NPM_FLAGS = ['--ignore-scripts', '--no-audit', '--no-fund'];
/** One bundled file, without dependencies. */
const GITLAB_CI_LOCAL = { 'gitlab-ci-local': '4.75.1' };
const OLD_NODE = [`node-linux-${process.arch}@20.20.2`, 'npm@10.8.2'];

/** Returns the program that runs workflows of GitHub Actions, fetched once per machine. */
export async function installAct(): Promise<string> {
  return join(await condaPrograms('act', { act: '0.2.87' }), 'act');
}

/** Returns the Node script that runs pipelines of GitLab, fetched once per machine. */
export async function installGitLabCiLocal(): Promise<string> {
  const directory = await cached('gitlab-ci-local', [JSON.stringify(GITLAB_CI_LOCAL)], (part) => {
    writeFileSync(join(part, 'package.json'), JSON.stringify({ private: true, dependencies: GITLAB_CI_LOCAL }));
    runProgram('npm', ['install', ...NPM_FLAGS, '--no-package-lock'], { cwd: part });
  });
  return join(directory, 'node_modules/.bin/gitlab-ci-local');
}

/** Returns a directory with the oldest `node` and `npm` on which the recipes start. */
export async function installOldNode(): Promise<string> {
  const directory = await cached('old-node', OLD_NODE, (part) => {
    runProgram('npm', ['install', '--global', ...NPM_FLAGS, '--prefix', part, ...OLD_NODE]);
  });
  return join(directory, 'bin');
}

/** Returns a cache for npm with the packages of a build from source, so that a job needs no registry. */
export async function fetchBuildPackages(): Promise<string> {
  const packages = selectBuildPackages(ROOT, CURRENT_PIN);
  const lockfile = JSON.stringify({ lockfileVersion: 3, packages });
  const directory = await cached('build-packages', [lockfile, process.platform, process.arch], (part) => {
    writeFileSync(join(part, 'package.json'), JSON.stringify(packages['']));
    writeFileSync(join(part, 'package-lock.json'), lockfile);
    runProgram('npm', ['ci', ...NPM_FLAGS, '--include=dev', '--cache', join(part, 'npm')], { cwd: part });
    rmSync(join(part, 'node_modules'), { recursive: true });
    keepNewest('build-packages', 2);
  });
  return join(directory, 'npm');
}
