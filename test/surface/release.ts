// node test/surface/release.ts: records the surface of the newest release in test/golden/surface/<release>/.
import { execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { checkOut } from '../../scripts/rigs/surface/checkout.ts';
import { goldenOf, NEWEST_RELEASE } from '../../scripts/rigs/surface/releases.ts';
import { AREA_NAMES, releasedAreas } from './surface.ts';

const golden = goldenOf(NEWEST_RELEASE);
const checkout = mkdtempSync(join(tmpdir(), 'mindmesh-surface-'));
try {
  await checkOut(NEWEST_RELEASE, checkout);
  // Reads the release in the same way as the test reads this checkout.
  for (const folder of ['test/surface', 'scripts/rigs/surface']) {
    cpSync(resolve(import.meta.dirname, '../..', folder), join(checkout, folder), { recursive: true });
  }
  mkdirSync(golden, { recursive: true });
  execFileSync(process.execPath, ['test/surface/write.ts', golden], { cwd: checkout, stdio: 'inherit' });
} finally {
  rmSync(checkout, { recursive: true });
}

for (const name of AREA_NAMES) {
  const [newest, previous] = releasedAreas(name).reverse();
  if (isDeepStrictEqual(newest, previous)) rmSync(join(golden, `${name}.json`));
}
