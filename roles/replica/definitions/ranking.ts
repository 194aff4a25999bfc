import { SET_LIMITS, type SetHeader } from '#protocols/definitions/signed-set.ts';
import { compareText } from '#protocols/ids.ts';

/**
 * Sorts the highest version first. Time and id only break ties. All three are part of the sets, so every node sorts
 * alike, whatever its own clock says.
 */
export function compareSets(a: SetHeader, b: SetHeader): number {
  return b.version - a.version || b.at - a.at || compareText(a.id, b.id);
}

/** Sorts sets that count, the winner first. A set that was replaced never wins, even if versions can rise no further. */
export function rankSets(sets: readonly SetHeader[]): readonly SetHeader[] {
  const replaced = new Set(sets.flatMap(({ ancestors }) => ancestors));
  return sets.toSorted((a, b) => Number(replaced.has(a.id)) - Number(replaced.has(b.id)) || compareSets(a, b));
}

/** True if the winner was applied without knowing this set, such as during a partition. */
export function hasLost({ id, version }: SetHeader, winner: SetHeader): boolean {
  // The winner's list of ancestors does not reach further back.
  const isRecent = version >= winner.version - SET_LIMITS.ancestors;
  return id !== winner.id && isRecent && !winner.ancestors.includes(id);
}

/** Returns the version and the lists of the set that follows these ranked sets. */
export function describeSuccessor(
  ranked: readonly SetHeader[],
): Pick<SetHeader, 'version' | 'ancestors' | 'knownLosers'> {
  const [winner] = ranked;
  if (winner === undefined) return { version: 1, ancestors: [], knownLosers: [] };
  const losers = ranked.filter((set) => hasLost(set, winner)).map(({ id }) => id);
  return {
    version: Math.min(winner.version + 1, Number.MAX_SAFE_INTEGER),
    ancestors: [winner.id, ...winner.ancestors].slice(0, SET_LIMITS.ancestors),
    knownLosers: [...new Set([...losers, ...winner.knownLosers])].slice(0, SET_LIMITS.ancestors),
  };
}
