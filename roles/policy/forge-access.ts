import type { NodeCard } from '#protocols/presence.ts';
import { parseForgeHost } from '#protocols/repositories/repository-name.ts';

type ForgeAccess = Pick<NodeCard, 'asksGitHub' | 'forges'>;

/** Whether a node has credentials for the forge of a repository or subject. */
export function hasForgeAccess({ asksGitHub, forges = [] }: ForgeAccess, subject: string): boolean {
  const host = parseForgeHost(subject);
  return host === undefined ? asksGitHub === true : forges.includes(host);
}

/** Whether the kinds of effects on a node's card hold for the forge of a repository or subject. */
export function writesToForge(card: ForgeAccess, subject: string): boolean {
  // compat: 0.1.0 does not announce `asksGitHub`, so a node without another forge is assumed to write to GitHub.
  return hasForgeAccess(card, subject) || (parseForgeHost(subject) === undefined && !card.forges?.length);
}
