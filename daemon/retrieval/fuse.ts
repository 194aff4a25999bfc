/**
 * Reduces the weight of the first ranks. 60 is the constant of Cormack, Clarke and Büttcher, Reciprocal Rank Fusion
 * (SIGIR 2009).
 */
const DAMPING = 60;

/**
 * Merges several rankings whose scores cannot be compared.
 * @param lists names, best first
 * @returns names with their merged scores, best first; with equal scores, names of earlier lists come first
 */
export function fuseRankings(
  lists: readonly (readonly string[])[],
): readonly (readonly [name: string, score: number])[] {
  const scores = new Map<string, number>();
  for (const list of lists) {
    for (const [rank, name] of list.entries()) {
      scores.set(name, (scores.get(name) ?? 0) + 1 / (DAMPING + rank + 1));
    }
  }
  return [...scores].sort(([, a], [, b]) => b - a);
}
