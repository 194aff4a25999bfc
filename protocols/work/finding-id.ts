const FINDING_ID = /^F-([0-9a-f]{6})$/i;

/** Returns the id by which people name a remark, such as `F-1a2b3c`. */
export function formatFindingId(remarkId: string): string {
  return `F-${remarkId}`;
}

/** Returns the id of the remark that a word names; undefined for any other word. */
export function parseFindingId(word: string): string | undefined {
  return FINDING_ID.exec(word)?.[1]?.toLowerCase();
}
