import * as z from 'zod';

/** What a path is, unless it is a regular file. `unknown`: the forge did not report it. */
export const FileModeSchema = z.enum(['executable', 'link', 'submodule', 'unknown']);
export type FileMode = z.infer<typeof FileModeSchema>;

const GIT_MODES: Readonly<Record<string, FileMode>> = { 100755: 'executable', 120000: 'link', 160000: 'submodule' };

/** Returns undefined for a regular file, and for git's mode of a missing one. */
export function parseGitMode(mode: string): FileMode | undefined {
  return GIT_MODES[mode];
}

/** Whether the content is a target or a commit, whatever the name of the path suggests. */
export function isPointer(mode: FileMode | undefined): boolean {
  return mode === 'link' || mode === 'submodule';
}
