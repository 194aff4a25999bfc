// node test/host/checkpoints/record.ts: records the checkpoints of the newest release in test/golden/surface/<release>/.
import { NEWEST_RELEASE } from '../../../scripts/rigs/surface/releases.ts';
import { getRecordingsFile, runInRelease } from './release.ts';

await runInRelease(NEWEST_RELEASE, 'record', getRecordingsFile(NEWEST_RELEASE));
