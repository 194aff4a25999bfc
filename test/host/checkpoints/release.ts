import { join } from 'node:path';
import { goldenOf, RELEASES, type Release } from '../../../scripts/rigs/surface/releases.ts';

/** The scripted tasks do not run in earlier releases. In upgrade-review.test.ts, a real node of each writes checkpoints. */
export const RECORDED_RELEASES: readonly Release[] = RELEASES.slice(RELEASES.indexOf('17d5b54b'));

/** Returns the file with the logs of tasks as a release wrote them. */
export function getRecordingsFile(release: Release): string {
  return join(goldenOf(release), 'checkpoints.json.gz');
}
