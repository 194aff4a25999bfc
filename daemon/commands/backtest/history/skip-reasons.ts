import type { SkipReason } from './history.ts';
import { GIT_TIMEOUT_MS, MAX_BUGS_PER_COMMIT, MAX_CHANGE, MAX_FIX } from './limits.ts';

/** Each completes "Skipped, because …". */
export const SKIP_REASONS: Readonly<Record<SkipReason, string>> = {
  'not-a-bug':
    'the fix changes only tests, documentation, translations, comments, formatting, version numbers, CI, build files or dependencies',
  'fix-too-large': `the fix changes more than ${MAX_FIX.lines} lines or ${MAX_FIX.files} files of source code`,
  'no-culprit': 'the changed lines lead to no earlier commit',
  'same-branch': 'the bug was fixed before its branch was merged',
  'culprit-too-large': `the bug came with a change of more than ${MAX_CHANGE.lines} lines or ${MAX_CHANGE.files} files`,
  'initial-import': 'the bug is as old as the repository',
  'beyond-history': 'the bug is older than the commits that were searched',
  'missing-objects': 'the clone does not contain the files of that time',
  reverted: 'the fix was reverted',
  timeout: `git took longer than ${GIT_TIMEOUT_MS / 1000} s`,
  'same-culprit': `the sample already has ${MAX_BUGS_PER_COMMIT} bugs of the same commit`,
  'not-drawn': 'the sample is full (--limit)',
};

/** Ends the examination of one fix. */
export class Skip extends Error {
  readonly reason: SkipReason;

  constructor(reason: SkipReason) {
    super(SKIP_REASONS[reason]);
    this.reason = reason;
  }
}

/** Returns the `Skip` that ends the work instead of throwing it. */
export async function catchSkip<T>(work: Promise<T>): Promise<T | Skip> {
  try {
    return await work;
  } catch (error) {
    if (error instanceof Skip) return error;
    throw error;
  }
}
