// Prints the directory of the program for this copy of the repository, after installing it if necessary.
// With --ci-cache-key, only prints the key under which a CI system should keep it, or nothing if that would not help.
// With --release-tag, only prints the tag of the release that the user named, or nothing.
// This directory runs on the system's Node (>= 20) when nothing is installed: plain JavaScript, no packages.

import { dirname } from 'node:path';
import { fileURLToPath } from 'node:url';
import { WINDOWS_MESSAGE } from '../install-state.js';
import { buildProgram, identifyBuild } from './build-program.js';
import { createCiCacheKey, restoreFromCiCache, saveToCiCache } from './ci-cache.js';
import { findRelease } from './find-release.js';
import { interruption, LaunchError, log } from './processes.js';
import { findProgram, installProgram, openCache } from './program-cache.js';
import { downloadPackage } from './release-package.js';

const root = dirname(dirname(dirname(fileURLToPath(import.meta.url))));

async function main() {
  if (process.platform === 'win32') throw new LaunchError(WINDOWS_MESSAGE);
  const cache = openCache();
  const build = identifyBuild(root);
  const release = findRelease(root);
  if (process.argv.includes('--release-tag')) return release?.tag;
  // A package has a name of its own, so that it is never used for a pinned commit.
  const released = `${build}-release`;
  const found = (release && findProgram(cache, released)) ?? findProgram(cache, build);
  if (process.argv.includes('--ci-cache-key')) return found ? undefined : createCiCacheKey(build);
  return (
    found ??
    (await installProgram(cache, build, (work) => restoreFromCiCache(build, work))) ??
    (release && (await installProgram(cache, released, (work) => downloadPackage(release, work)))) ??
    (await installProgram(cache, build, async (work) => {
      const program = await buildProgram(root, work);
      await saveToCiCache(build, program);
      return program;
    }))
  );
}

try {
  console.log((await main()) ?? '');
} catch (error) {
  if (interruption.aborted) process.kill(process.pid, interruption.reason);
  // Errors of the system, such as a full disk, have a `syscall` and name the path.
  else if (error instanceof LaunchError || (error instanceof Error && 'syscall' in error)) log(error.message);
  else throw error;
  process.exitCode = 1;
}
