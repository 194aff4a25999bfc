import { mkdtempDisposableSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { cached, keepNewest } from '../cached.ts';
import { runProgram } from '../run-program.ts';
import { checkOut } from './checkout.ts';
import type { Release } from './releases.ts';

/** The first release with a chart and a bootstrap script. */
export const INSTALLED_RELEASE: Release = 'b05bbc6';
export const RELEASED_IMAGE = `mindmesh:${INSTALLED_RELEASE}`;

const BUILD = `
import { copyFileSync } from 'node:fs';
import { daemonImage } from './scripts/images/daemon-image.ts';
import { writeChart } from './scripts/packages/kubernetes.ts';
const [folder, image] = process.argv.slice(1);
writeChart(folder + '/chart.tgz', '0.1.0', image);
copyFileSync(await daemonImage(image), folder + '/image.tar');`;

/** Returns a directory with `chart.tgz` and `image.tar` of that release, built by its own scripts. */
export async function releasedInstall(): Promise<string> {
  // With other packages here, a checkout of the release needs its own, which a test in a cluster cannot download.
  const lock = readFileSync(join(import.meta.dirname, '../../package-lock.json'), 'utf8');
  const folder = await cached('released-install', [INSTALLED_RELEASE, lock], async (part) => {
    using checkout = mkdtempDisposableSync(join(tmpdir(), 'mindmesh-release-'));
    await checkOut(INSTALLED_RELEASE, checkout.path);
    runProgram(process.execPath, ['--input-type=module', '--eval', BUILD, part, RELEASED_IMAGE], {
      cwd: checkout.path,
    });
  });
  keepNewest('released-install', 2);
  return folder;
}
