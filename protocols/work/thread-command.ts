/** What a channel can allow its askers to do in an incident's thread. `help` is always allowed. */
export const THREAD_COMMANDS = ['revert', 'issue', 'investigate'] as const;
export type ThreadCommand = (typeof THREAD_COMMANDS)[number];
