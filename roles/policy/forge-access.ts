import type { NodeCard } from '#protocols/presence.ts';
import { parseForgeHost } from '#protocols/repositories/repository-name.ts';

type ForgeAccess = Pick<NodeCard, 'asksGitHub' | 'forges'>;

/** Whether a node has credentials for the forge of a repository or subject. */
export function hasForgeAccess({ asksGitHub, forges = [] }: ForgeAccess, subject: string): boolean {
  const host = parseForgeHost(subject);
  return host === undefined ? asksGitHub === true : forges.includes(host);
}
