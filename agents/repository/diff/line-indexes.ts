/**
 * Maximum pairs of lines to compare, which takes about 0.1 s. Beyond that, only the common prefix and suffix are
 * mapped.
 */
const MAX_LINE_PAIRS = 4_000_000;

/**
 * Returns for each old line the index of the same new line, or -1: a longest common subsequence between the common
 * prefix and suffix.
 */
export function mapLineIndexes(old: readonly string[], current: readonly string[]): readonly number[] {
  const maxCommon = Math.min(old.length, current.length);
  let head = 0;
  while (head < maxCommon && old[head] === current[head]) head += 1;
  let tail = 0;
  while (tail < maxCommon - head && old[old.length - 1 - tail] === current[current.length - 1 - tail]) tail += 1;
  const middle = matchCommonLines(old.slice(head, old.length - tail), current.slice(head, current.length - tail));
  return old.map((_, i) => {
    if (i < head) return i;
    if (i >= old.length - tail) return i + current.length - old.length;
    const index = middle[i - head] ?? -1;
    return index < 0 ? -1 : index + head;
  });
}

function matchCommonLines(old: readonly string[], current: readonly string[]): readonly number[] {
  const indexes = old.map(() => -1);
  if (old.length * current.length > MAX_LINE_PAIRS) return indexes;
  const width = current.length + 1;
  // lengths[i * width + j] is the length of the longest common subsequence of old[i…] and now[j…].
  const lengths = new Uint32Array((old.length + 1) * width);
  const at = (i: number, j: number) => lengths[i * width + j] ?? 0;
  for (let i = old.length - 1; i >= 0; i--) {
    for (let j = current.length - 1; j >= 0; j--) {
      lengths[i * width + j] = old[i] === current[j] ? at(i + 1, j + 1) + 1 : Math.max(at(i + 1, j), at(i, j + 1));
    }
  }
  for (let i = 0, j = 0; i < old.length && j < current.length;) {
    if (old[i] === current[j]) indexes[i++] = j++;
    else if (at(i + 1, j) >= at(i, j + 1)) i += 1;
    else j += 1;
  }
  return indexes;
}
