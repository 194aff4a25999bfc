import { resolve } from 'node:path';

/** The only release whose nodes work with this build, and whose interface this build keeps. */
export const NEWEST_RELEASE = '86a6a2515';

/** Oldest first. This build must open the stored data of each. */
export const RELEASES = [
  '1b75ea3',
  'b05bbc6',
  '17d5b54b',
  '78c75dc7',
  '59284aba',
  '7207cd8c0',
  '93038ec63',
  'a50d89703',
  NEWEST_RELEASE,
] as const;

export type Release = (typeof RELEASES)[number];

/** Returns the directory with the recorded surface and data directory of a release. */
export function goldenOf(release: Release): string {
  return resolve(import.meta.dirname, '../../../test/golden/surface', release);
}
