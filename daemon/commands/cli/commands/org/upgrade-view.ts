import type { Rendering } from '../../output/rendering.ts';
import { sanitize } from '../../output/sanitize.ts';
import { type Column, renderTable } from '../../output/table.ts';

interface ChangedFile {
  readonly file: string;
  readonly change: string;
}

export interface UpgradedFolderView {
  readonly folder: string;
  /** Versions of the template. */
  readonly from: number;
  readonly to: number;
  readonly files: readonly ChangedFile[];
}

const COLUMNS: readonly Column<ChangedFile>[] = [
  { head: 'FILE', cell: ({ file }) => file },
  {
    head: 'CHANGE',
    cell: ({ change }) => change,
    paint: ({ change }, paint) => (change === 'conflict' ? paint.red : (text) => text),
  },
];

export const upgradedFolderRendering: Rendering<UpgradedFolderView> = {
  names: ({ files }) => files.map(({ file }) => file),
  table: ({ folder, to, files }, display) => {
    if (files.length === 0) return `${sanitize(folder)} is up to date: version ${to} of the template\n`;
    const conflicts = files.filter(({ change }) => change === 'conflict');
    const fix =
      conflicts.length === 0 ? '' : '\nResolve the conflicts, which are marked with <<<<<<< in these files.\n';
    return `${renderTable(files, COLUMNS, display)}${fix}`;
  },
};
