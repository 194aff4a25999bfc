import { mkdtempDisposableSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { cached, keepNewest } from '../../shared/cached.ts';
import { runProgram } from '../../shared/run-program.ts';
import { checkOut } from './checkout.ts';
import type { Release } from './releases.ts';

const BUILD_CHART = `
import { copyFileSync } from 'node:fs';
import packageJson from './package.json' with { type: 'json' };
import { writeChart } from './scripts/build/packages/kubernetes.ts';
const [folder, image] = process.argv.slice(1);
writeChart(folder + '/chart.tgz', packageJson.version, image);`;

const BUILD_INSTALL = `${BUILD_CHART}
const { daemonImage } = await import('./scripts/build/images/daemon-image.ts');
copyFileSync(await daemonImage(image), folder + '/image.tar');`;

/** Returns the name of a release's image, in its archive and in its chart. */
export function imageOf(release: Release): string {
  return `mindmesh:${release}`;
}

/** Returns a directory with `chart.tgz` and `image.tar` of a release, built by its own scripts. */
export function releasedInstall(release: Release): Promise<string> {
  return build('released-install', release, BUILD_INSTALL);
}

/** Returns the chart of a release, without building its image. */
export async function releasedChart(release: Release): Promise<string> {
  return join(await build('released-chart', release, BUILD_CHART), 'chart.tgz');
}

async function build(kind: string, release: Release, script: string): Promise<string> {
  // With other packages here, a checkout of the release needs its own, which a test in a cluster cannot download.
  const lock = readFileSync(join(import.meta.dirname, '../../../package-lock.json'), 'utf8');
  const folder = await cached(kind, [release, lock], async (part) => {
    using checkout = mkdtempDisposableSync(join(tmpdir(), 'mindmesh-release-'));
    await checkOut(release, checkout.path);
    runProgram(process.execPath, ['--input-type=module', '--eval', script, part, imageOf(release)], {
      cwd: checkout.path,
      // The shared cache keeps two images, so this one would displace that of the current sources.
      env: { ...process.env, XDG_CACHE_HOME: join(checkout.path, '.cache') },
    });
  });
  keepNewest(kind, 4);
  return folder;
}
