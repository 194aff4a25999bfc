import { computeDigest } from '#protocols/ids.ts';

/** The number of hex digits that a double represents exactly. */
const HASH_DIGITS = 13;

/**
 * Weighted rendezvous hashing: each choice comes first for its share of all keys, on every node. Changing a weight or
 * adding a choice moves as few keys as possible.
 */
export function orderByWeight<T extends { readonly name: string; readonly weight: number }>(
  key: readonly string[],
  choices: readonly T[],
): T[] {
  const draw = ({ name, weight }: T) => {
    const hash = Number.parseInt(computeDigest([...key, name], HASH_DIGITS), 16);
    return -Math.log((hash + 1) / 16 ** HASH_DIGITS) / weight;
  };
  return choices
    .map((choice) => ({ choice, drawn: draw(choice) }))
    .sort((a, b) => a.drawn - b.drawn)
    .map(({ choice }) => choice);
}
