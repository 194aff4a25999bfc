import type { ChangedFile } from '#roles/ports/forge/forge.ts';
import { parseDiffLines } from '#roles/text/diff/lines.ts';

interface LinePosition {
  readonly path: string;
  readonly line: number;
  /** The old file, or the new one. */
  readonly side: 'LEFT' | 'RIGHT';
}

/** Returns the text of a line, if the diff shows it. */
export function findShownLine(files: readonly ChangedFile[], { path, line, side }: LinePosition): string | undefined {
  const rows = parseDiffLines(files.find((file) => file.path === path)?.patch ?? '');
  return rows.find((row) => row.text !== '' && (side === 'LEFT' ? row.oldLine : row.line) === line)?.text.slice(1);
}
