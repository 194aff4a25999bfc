import { NEED_LABELS } from '#protocols/display/capability-text.ts';
import type { Candidate } from '#protocols/records/record.ts';
import { type Equipment, meetsNeed, NeedSchema, WORK_NEEDS } from '#protocols/work/capabilities.ts';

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

/**
 * True if a node has all that the candidates were missing, and a model and a credential if an awaited node has them.
 * A candidate records only the first need that it does not meet.
 */
export function canReplaceAwaited(
  node: Equipment,
  awaited: readonly Equipment[],
  candidates: readonly Candidate[],
  forge: string,
): boolean {
  const labels = candidates.flatMap(({ missing }) => missing ?? []);
  const missed = labels.map((label) => NeedSchema.options.find((need) => NEED_LABELS[need] === label));
  const basic = WORK_NEEDS.review.filter((need) => awaited.some((each) => meetsNeed(each, need, forge)));
  return [...missed, ...basic].every((need) => need !== undefined && meetsNeed(node, need, forge));
}
