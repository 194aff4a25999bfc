import type { NodeCard } from '#protocols/presence.ts';
import { parseForgeHost } from '#protocols/repositories/repository-name.ts';
import { isSingleRepository, readRepositoryName } from '#protocols/repositories/repository-pattern.ts';
import { deriveEquipment, meetsNeed, parseForge } from '#protocols/work/capabilities.ts';
import { matchesRepository } from '#roles/text/patterns/glob.ts';
import type { ToolRefusal } from '../../context/task/tool-refusal.ts';
import { listForgeHosts, listOrgCards, type MeshView, toMeshName } from '../alert-repository.ts';

/** Returns the names and patterns of the repositories whose code some node of the org serves to investigations. */
export function listCodeRepositories(parts: MeshView): readonly string[] {
  const served = listOrgCards(parts).flatMap((card) =>
    (card.servesCode ?? []).filter((pattern) => servesRepository(card, pattern) || servesPattern(card, pattern)),
  );
  return [...new Set(served)].sort();
}

/** Whether a node lists a repository in `alerts.repositories`, and has a credential for its forge. */
export function servesRepository(card: NodeCard, repository: string): boolean {
  return (
    isSingleRepository(repository) &&
    hasCredential(card, repository) &&
    card.servesCode?.some((pattern) => matchesRepository(pattern, repository)) === true
  );
}

/** Whether a node has exactly this entry with a wildcard, and a credential for its forge. */
export function servesPattern(card: NodeCard, pattern: string): boolean {
  const isListed = !isSingleRepository(pattern) && card.servesCode?.includes(pattern) === true;
  return isListed && (pattern.startsWith('**') || hasCredential(card, pattern));
}

function hasCredential(card: NodeCard, repository: string): boolean {
  return meetsNeed(deriveEquipment(card), 'forge', parseForge(repository)) === true;
}

/** Returns the listed repository that a name or URL stands for. The host of its forge may be missing, if only one fits. */
export function findListedRepository(text: string, parts: MeshView): string | undefined {
  const name = toMeshName(readRepositoryName(text), parts);
  const isServed = (each: string) => listOrgCards(parts).some((card) => servesRepository(card, each));
  if (isServed(name)) return name;
  const [only, ...others] = listForgeHosts(parts)
    .map((host) => `${host}/${name}`)
    .filter(isServed);
  return others.length === 0 ? only : undefined;
}

/** Returns what to add to `alerts.repositories`. A name without a host may be on any forge of the mesh. */
export function suggestEntry(text: string, parts: MeshView): string {
  const name = toMeshName(readRepositoryName(text), parts);
  const hosted = parseForgeHost(name) === undefined ? listForgeHosts(parts).map((host) => `${host}/${name}`) : [];
  const isPossible = hosted.length === 0 || listOrgCards(parts).some((card) => hasCredential(card, name));
  return [...(isPossible ? [name] : []), ...hosted].join(' or ');
}

export function refuseUnlisted(repository: string, where: string): ToolRefusal {
  return {
    refusal: `${JSON.stringify(repository.slice(0, 200))} is not in alerts.repositories of ${where}, so its changes are unknown. Only an operator can add it there.`,
  };
}
