/** The search reads this many commits, the newest first. */
export const MAX_COMMITS = 10_000;
export const MAX_LOG_BYTES = 64 * 2 ** 20;
export const MAX_MESSAGE_CHARS = 8000;
/** Independent of the number of culprits that a user asks for, so that a longer list extends a shorter one. */
export const MAX_FIXES = 200;
/** Source code that a fix may change. In a larger fix, blame cannot separate the correction from the rest. */
export const MAX_FIX = { files: 50, lines: 1000 } as const;
/** The review of a larger change would cost as much as the rest of the sample. */
export const MAX_CHANGE = { files: 200, lines: 5000 } as const;
/** One bad commit must not dominate the totals. */
export const MAX_BUGS_PER_COMMIT = 3;
/** Of one diff or blame. */
export const MAX_OUTPUT_BYTES = 8 * 2 ** 20;
export const GIT_TIMEOUT_MS = 30_000;
/** A younger change may have no fix only because nobody has found its bug yet. */
export const MIN_OTHER_AGE_MS = 30 * 24 * 60 * 60 * 1000;
/** Changes that are measured to find those without a known fix. */
export const MAX_OTHER_CANDIDATES = 500;
