import { execFile } from 'node:child_process';
import { cp, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { checkOut } from '../../../scripts/rigs/surface/checkout.ts';
import { goldenOf, RELEASES, type Release } from '../../../scripts/rigs/surface/releases.ts';

/** The scripted tasks do not run in earlier releases. */
export const RECORDED_RELEASES: readonly Release[] = RELEASES.slice(RELEASES.indexOf('17d5b54b'));

/** Returns the file with the logs of tasks as a release wrote them. */
export function getRecordingsFile(release: Release): string {
  return join(goldenOf(release), 'checkpoints.json.gz');
}

/** Runs `in-release.ts` on the code of a release, and returns its output. */
export async function runInRelease(release: Release, command: 'record' | 'finish', file: string): Promise<string> {
  const checkout = await mkdtemp(join(tmpdir(), 'mindmesh-checkpoints-'));
  try {
    await checkOut(release, checkout);
    const here = join(checkout, 'test/host/checkpoints');
    await cp(import.meta.dirname, here, { recursive: true });
    const args = [join(here, 'in-release.ts'), command, file];
    return (await promisify(execFile)(process.execPath, args, { cwd: checkout })).stdout;
  } finally {
    await rm(checkout, { recursive: true });
  }
}
