import type { FileMode } from '../../../protocols/repositories/file-mode.ts';
import type { ChangedFile } from '../../ports/forge/forge.ts';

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
export function describeModes(file: ChangedFile): string | undefined {
  const { status, mode, previousMode } = file;
  if (mode === previousMode || status === 'added' || status === 'removed') {
    const only = mode ?? previousMode;
    return only && `mode: ${formatMode(only)}`;
  }
  return `old mode: ${formatMode(previousMode)}; new mode: ${formatMode(mode)}`;
}

export function hasUnknownMode({ mode, previousMode }: ChangedFile): boolean {
  return mode === 'unknown' || previousMode === 'unknown';
}
