// node test/host/checkpoints/record.ts: records the checkpoints of the newest release in test/golden/surface/<release>/.
import { execFileSync } from 'node:child_process';
import { cpSync, mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { checkOut } from '../../../scripts/rigs/surface/checkout.ts';
import { NEWEST_RELEASE } from '../../../scripts/rigs/surface/releases.ts';
import { getRecordingsFile } from './release.ts';

using checkout = mkdtempDisposableSync(join(tmpdir(), 'mindmesh-checkpoints-'));
await checkOut(NEWEST_RELEASE, checkout.path);
const copy = join(checkout.path, 'test/host/checkpoints');
cpSync(import.meta.dirname, copy, { recursive: true });
const args = [join(copy, 'in-release.ts'), getRecordingsFile(NEWEST_RELEASE)];
execFileSync(process.execPath, args, { cwd: checkout.path, stdio: 'inherit' });
