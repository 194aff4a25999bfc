// node test/surface/release.ts: records the surface of the newest release in test/golden/surface/<release>/.
import { execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { checkOut } from '../../scripts/rigs/surface/checkout.ts';
import { goldenOf, NEWEST_RELEASE, RELEASES } from '../../scripts/rigs/surface/releases.ts';
import { AREA_NAMES, getAreaFile, STORED_AREAS } from './surface.ts';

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

// The interface is compared with the newest release only.
for (const release of RELEASES.slice(0, -1)) {
  for (const name of AREA_NAMES) if (!STORED_AREAS.includes(name)) rmSync(getAreaFile(release, name), { force: true });
}
