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

/** The part of a changed file that describes its modes. */
interface ModeChange {
  readonly status: string;
  readonly mode?: FileMode;
  readonly previousMode?: FileMode;
}

const NAMES: Readonly<Record<FileMode, string>> = {
  executable: 'executable file',
  link: 'symbolic link',
  submodule: 'submodule',
  unknown: 'unknown',
};

export function formatMode(mode: FileMode | undefined): string {
  return mode === undefined ? 'non-executable file' : NAMES[mode];
}

/** Returns undefined for a file that is regular on each side where it exists. */
export function describeModes(file: ModeChange): string | undefined {
  const { status, mode, previousMode } = file;
  if (mode === previousMode || status === 'added' || status === 'removed') {
    const only = mode ?? previousMode;
    return only && `mode: ${formatMode(only)}`;
  }
  return `old mode: ${formatMode(previousMode)}; new mode: ${formatMode(mode)}`;
}

export function hasUnknownMode({ mode, previousMode }: ModeChange): boolean {
  return mode === 'unknown' || previousMode === 'unknown';
}
