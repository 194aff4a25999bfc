import { parseHops } from '#protocols/effects/marker.ts';

/**
 * Counts how far an event is from a person's act (T6). The mesh marks whatever it writes in public places, and the
 * webhook that comes back is read here:
 *
 * - texts (a comment, a body, a commit message) carry the hidden marker of `protocols/effects/marker.ts`;
 * - a push or a check carries no text, so its branch name carries the count: `mindmesh/hops-2/…`.
 *
 * An effect has one hop more than the event that caused it. The number is untrusted, but a forged marker can only raise
 * it, and a high number stops work, never starts it.
 */
const HOPS_BRANCH = /(?:^|\/)mindmesh\/hops-(\d{1,3})(?:\/|$)/;

/** Returns the highest number found, or 0 if there is none: then a person acted. */
export function readHops(texts: readonly string[], branch: string): number {
  return Math.max(Number(HOPS_BRANCH.exec(branch)?.[1] ?? 0), ...texts.map(parseHops));
}
