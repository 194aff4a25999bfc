import { compareText, computeDigest } from '#protocols/ids.ts';

/**
 * Rendezvous hashing (highest random weight): all callers that know the same nodes pick the same owner of a key without
 * coordination, and a node that joins or leaves moves only its own keys.
 */
export function rendezvousOrder<T extends string>(key: string, nodes: readonly T[]): T[] {
  return nodes
    .map((node) => ({ node, weight: rendezvousWeight(key, node) }))
    .sort((a, b) => compareText(b.weight, a.weight) || compareText(a.node, b.node))
    .map(({ node }) => node);
}

/** Returns the first of `rendezvousOrder()`; undefined without nodes. */
export function rendezvousOwner<T extends string>(key: string, nodes: readonly T[]): T | undefined {
  return rendezvousOrder(key, nodes)[0];
}

/** 64 bits of sha256 as text: higher wins. */
export function rendezvousWeight(key: string, node: string): string {
  return computeDigest([key, node], 16);
}
