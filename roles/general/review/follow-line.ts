/** Where a line is in a later version of its file. */
export interface Followed {
  /** First line: the line itself, or the lines that replaced it. */
  readonly from: number;
  readonly to: number;
  readonly isSame: boolean;
}

/**
 * Most pairs of lines to compare: a tenth of a second. Beyond that only lines in the unchanged beginning and end are
 * followed.
 */
const MOST_PAIRS = 4_000_000;

/**
 * Returns a function that follows a line, counted from 1, to a later version of its file. Undefined: it was deleted
 * without a replacement.
 */
export function lineFollower(before: string, after: string): (line: number) => Followed | undefined {
  const places = placesOf(before.split('\n'), after.split('\n'));
  return (line) => {
    const place = places[line - 1];
    if (place === undefined) return undefined;
    if (place >= 0) return { from: place + 1, to: place + 1, isSame: true };
    const above = places.slice(0, line - 1).findLast((each) => each >= 0) ?? -1;
    const below = places.slice(line).find((each) => each >= 0) ?? after.split('\n').length;
    return below - above > 1 ? { from: above + 2, to: below, isSame: false } : undefined;
  };
}

/**
 * Returns for each old line the index of the same new line, or -1: a longest common subsequence between equal
 * beginnings and ends.
 */
function placesOf(old: readonly string[], now: readonly string[]): readonly number[] {
  const most = Math.min(old.length, now.length);
  let head = 0;
  while (head < most && old[head] === now[head]) head += 1;
  let tail = 0;
  while (tail < most - head && old[old.length - 1 - tail] === now[now.length - 1 - tail]) tail += 1;
  const middle = commonLines(old.slice(head, old.length - tail), now.slice(head, now.length - tail));
  return old.map((_, i) => {
    if (i < head) return i;
    if (i >= old.length - tail) return i + now.length - old.length;
    const place = middle[i - head] ?? -1;
    return place < 0 ? -1 : place + head;
  });
}

function commonLines(old: readonly string[], now: readonly string[]): readonly number[] {
  const places = old.map(() => -1);
  if (old.length * now.length > MOST_PAIRS) return places;
  const width = now.length + 1;
  // lengths[i * width + j] is the length of the longest common subsequence of old[i…] and now[j…].
  const lengths = new Uint32Array((old.length + 1) * width);
  const at = (i: number, j: number) => lengths[i * width + j] ?? 0;
  for (let i = old.length - 1; i >= 0; i--) {
    for (let j = now.length - 1; j >= 0; j--) {
      lengths[i * width + j] = old[i] === now[j] ? at(i + 1, j + 1) + 1 : Math.max(at(i + 1, j), at(i, j + 1));
    }
  }
  for (let i = 0, j = 0; i < old.length && j < now.length; ) {
    if (old[i] === now[j]) places[i++] = j++;
    else if (at(i + 1, j) >= at(i, j + 1)) i += 1;
    else j += 1;
  }
  return places;
}
