import type { Candidate } from '../../protocols/records/record.ts';

/**
 * Says that a task waits for the only nodes that can do it, and how to end that (W13). Undefined if no node was excluded
 * because of what it is missing.
 * @param names the nodes that have everything, and are down
 */
export function describeAwaitedNodes(names: readonly string[], candidates: readonly Candidate[]): string | undefined {
  const missing = [...new Set(candidates.flatMap((each) => each.missing ?? []))];
  const [first] = names;
  if (missing.length === 0 || first === undefined) return undefined;
  const awaited = [...new Set(names)].join(' or ');
  return `waiting for ${awaited}, because the other nodes are missing ${missing.join(' or ')}. If ${first} was removed permanently, run \`mindmesh peers forget ${first}\``;
}
