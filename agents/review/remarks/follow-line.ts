import { mapLineIndexes } from '../../repository/diff/line-indexes.ts';

/** Where a line is in a later version of its file. */
export interface LineMapping {
  /** First line: the line itself, or the lines that replaced it. */
  readonly from: number;
  readonly to: number;
  readonly isSame: boolean;
}

/**
 * Returns a function that follows a line, counted from 1, to a later version of its file. Undefined: it was deleted
 * without a replacement.
 */
export function createLineMapper(before: string, after: string): (line: number) => LineMapping | undefined {
  const indexes = mapLineIndexes(before.split('\n'), after.split('\n'));
  return (line) => {
    const index = indexes[line - 1];
    if (index === undefined) return undefined;
    if (index >= 0) return { from: index + 1, to: index + 1, isSame: true };
    const above = indexes.slice(0, line - 1).findLast((each) => each >= 0) ?? -1;
    const below = indexes.slice(line).find((each) => each >= 0) ?? after.split('\n').length;
    return below - above > 1 ? { from: above + 2, to: below, isSame: false } : undefined;
  };
}
