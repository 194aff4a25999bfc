import { mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { cached, keepNewest } from '../../shared/cached.ts';
import { runProgram } from '../../shared/run-program.ts';
import { checkOut } from './checkout.ts';
import type { Release } from './releases.ts';

const ROOT = join(import.meta.dirname, '../../..');
/** compat: 0.6.0 copies a library to its path on this machine, where the image's loader may not look. It gets our file. */
const GATHER_PROGRAM = 'scripts/build/images/gather-program.ts';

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
  const lock = readFileSync(join(ROOT, 'package-lock.json'), 'utf8');
  const gatherProgram = readFileSync(join(ROOT, GATHER_PROGRAM), 'utf8');
  const folder = await cached(kind, [release, lock, gatherProgram], async (part) => {
    using checkout = mkdtempDisposableSync(join(tmpdir(), 'mindmesh-release-'));
    await checkOut(release, checkout.path);
    writeFileSync(join(checkout.path, GATHER_PROGRAM), gatherProgram);
    runProgram(process.execPath, ['--input-type=module', '--eval', script, part, imageOf(release)], {
      cwd: checkout.path,
      // The shared cache keeps two images, so this one would displace that of the current sources.
      env: { ...process.env, XDG_CACHE_HOME: join(checkout.path, '.cache') },
    });
  });
  keepNewest(kind, 4);
  return folder;
}
