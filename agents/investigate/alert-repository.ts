import type { MeshEvent } from '#protocols/events/event.ts';
import type { NodeCard } from '#protocols/presence.ts';
import { parseForgeHost, withoutHost } from '#protocols/repositories/repository-name.ts';
import { readAlertRepository } from '#roles/policy/alerts.ts';
import type { AgentParts } from '../context/task/agent-parts.ts';

export type MeshView = Pick<AgentParts, 'self' | 'roster'>;

/** Returns the repository that an alert names, as the mesh names it. */
export function findAlertRepository(event: MeshEvent, parts: MeshView): string | undefined {
  const named = readAlertRepository(event);
  return named && toMeshName(named, parts);
}

/** Keeps the host only if it is that of a forge of the mesh: repositories on GitHub Enterprise Server have none. */
export function toMeshName(repository: string, parts: MeshView): string {
  const host = parseForgeHost(repository);
  return host !== undefined && listForgeHosts(parts).includes(host) ? repository : withoutHost(repository);
}

export function listForgeHosts(parts: MeshView): readonly string[] {
  return [...new Set(listOrgCards(parts).flatMap(({ forges = [] }) => forges))];
}

/** This node first. Nodes that are down are included, so that a short outage changes no prompt. */
export function listOrgCards({ self, roster }: MeshView): readonly NodeCard[] {
  const cards = roster?.members().map(({ presence }) => presence.card) ?? [];
  return [self, ...cards.filter(({ org, peer }) => org === self.org && peer !== self.peer)];
}
