import type { NodeCard } from '../../protocols/presence.ts';
import { parseForgeHost } from '../../protocols/repositories/repository-name.ts';

export type ForgeAccess = Pick<NodeCard, 'asksGitHub' | 'forges'>;

/** Whether a node has credentials for the forge of a repository or subject. */
export function hasForgeAccess({ asksGitHub, forges = [] }: ForgeAccess, subject: string): boolean {
  const host = parseForgeHost(subject);
  return host === undefined ? asksGitHub === true : forges.includes(host);
}

/** Whether the kinds of effects on a node's card hold for the forge of a repository or subject. */
export function writesToForge(card: ForgeAccess, subject: string): boolean {
  // compat: 1b75ea3 does not announce `asksGitHub`, so a node without another forge is assumed to write to GitHub.
  return hasForgeAccess(card, subject) || (parseForgeHost(subject) === undefined && !card.forges?.length);
}

/**
 * Returns the nodes that may work on a subject.
 * @param hosts the forges other than GitHub that the org is connected to. Scripts may name repositories anywhere else.
 */
export function filterByForge<N extends ForgeAccess>(
  nodes: readonly N[],
  subject: string,
  hosts: ReadonlySet<string>,
): readonly N[] {
  if (hosts.size === 0) return nodes;
  const host = parseForgeHost(subject);
  const isServed =
    host === undefined ? /^[^/]+\/[^/]+[#@]/.test(subject) && nodes.some((node) => node.asksGitHub) : hosts.has(host);
  return isServed ? nodes.filter((node) => writesToForge(node, subject)) : nodes;
}
