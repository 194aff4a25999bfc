import type { NodeCard } from '#protocols/presence.ts';
import { parseForgeHost, toForgeHost } from '#protocols/repositories/repository-name.ts';
import { readRepositoryPattern } from '#protocols/repositories/repository-pattern.ts';
import { matchesGlob } from '#roles/text/patterns/glob.ts';

export type ForgeCard = Pick<NodeCard, 'asksGitHub' | 'forges'>;

/**
 * Returns the hosts of the mesh's forges; none if it also uses GitHub, whose names have no host.
 * @param known the repositories from which the mesh has had events
 */
export function listOnlyHosts(cards: readonly ForgeCard[], known: readonly string[]): string[] {
  const hasGitHub = cards.some(({ asksGitHub }) => asksGitHub) || known.some((name) => !parseForgeHost(name));
  return hasGitHub ? [] : [...new Set(cards.flatMap(({ forges = [] }) => forges))];
}

/**
 * Returns the warning for a pattern that is meant for one of these hosts, and cannot match there.
 * @param place where the pattern is written
 * @param depth the number of parts after the host: two for a repository, one for a login
 */
export function findHostProblem(
  place: string,
  written: string,
  hosts: readonly string[],
  depth: 1 | 2 = 2,
): { problem: string; fix: string } | undefined {
  const sign = written.startsWith('!') ? '!' : '';
  const pattern = written.slice(sign.length);
  if (hosts.length === 0 || hosts.some((host) => canMatchOn(host, pattern, depth))) return undefined;
  const parts = readRepositoryPattern(pattern).split('/');
  const path = ['OWNER', ...parts.slice(hosts.includes(parts[0] ?? '') ? 1 : 0)].slice(-depth).join('/');
  return {
    problem: `${place} has ${written}, which matches nothing on ${hosts.join(' or ')}: names there start with the host`,
    fix: `Write ${hosts.map((host) => `${sign}${host}/${path}`).join(' or ')}.`,
  };
}

function canMatchOn(host: string, pattern: string, depth: number): boolean {
  if (pattern.includes('://') && URL.canParse(pattern)) return toForgeHost(pattern) === host;
  const [first = '', ...rest] = readRepositoryPattern(pattern).split('/');
  const [start, ...deeper] = first.split('**');
  if (deeper.length > 0) return matchesGlob(`${start}*`, host);
  return matchesGlob(first, host) && (rest.length >= depth || rest.some((part) => part.includes('**')));
}
