import { mkdtempDisposableSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { cached, keepNewest } from '../cached.ts';
import { runProgram } from '../run-program.ts';
import { checkOut } from './checkout.ts';
import type { Release } from './releases.ts';

/** The first release with a chart and a bootstrap script. */
export const INSTALLED_RELEASE: Release = 'b05bbc6';
export const RELEASED_IMAGE = imageOf(INSTALLED_RELEASE);

const BUILD = `
import { copyFileSync } from 'node:fs';
import packageJson from './package.json' with { type: 'json' };
import { daemonImage } from './scripts/images/daemon-image.ts';
import { writeChart } from './scripts/packages/kubernetes.ts';
const [folder, image] = process.argv.slice(1);
writeChart(folder + '/chart.tgz', packageJson.version, image);
copyFileSync(await daemonImage(image), folder + '/image.tar');`;

/** Returns the name of a release's image, in its archive and in its chart. */
export function imageOf(release: Release): string {
  return `mindmesh:${release}`;
}

/** Returns a directory with `chart.tgz` and `image.tar` of a release, built by its own scripts. */
export async function releasedInstall(release: Release = INSTALLED_RELEASE): Promise<string> {
  // With other packages here, a checkout of the release needs its own, which a test in a cluster cannot download.
  const lock = readFileSync(join(import.meta.dirname, '../../package-lock.json'), 'utf8');
  const folder = await cached('released-install', [release, lock], async (part) => {
    using checkout = mkdtempDisposableSync(join(tmpdir(), 'mindmesh-release-'));
    await checkOut(release, checkout.path);
    runProgram(process.execPath, ['--input-type=module', '--eval', BUILD, part, imageOf(release)], {
      cwd: checkout.path,
    });
  });
  keepNewest('released-install', 4);
  return folder;
}
