import type { NodeCard } from '../../../../../protocols/presence.ts';
import { isSingleRepository, readRepositoryName } from '../../../../../protocols/repositories/repository-pattern.ts';
import { deriveCapabilities, meetsNeed, parseForge } from '../../../../../protocols/work/capabilities.ts';
import { matchesRepository } from '../../../../text/patterns/glob.ts';
import type { SearchRefusal } from '../../../context/code-search.ts';
import { listForgeHosts, listOrgCards, type MeshView, toMeshName } from '../alert-repository.ts';

/** Returns the names and patterns of the repositories whose code some node of the org serves to investigations. */
export function listCodeRepositories(parts: MeshView): readonly string[] {
  return [...new Set(listOrgCards(parts).flatMap(({ servesCode = [] }) => servesCode))].sort();
}

/** Whether a node lists a repository in `alerts.repositories`, and has a credential for its forge. */
export function servesRepository(card: NodeCard, repository: string): boolean {
  return (
    isSingleRepository(repository) &&
    meetsNeed(deriveCapabilities(card), 'forge', parseForge(repository)) === true &&
    card.servesCode?.some((pattern) => matchesRepository(pattern, repository)) === true
  );
}

/** Returns the listed repository that a name or URL stands for. The host of its forge may be missing. */
export function findListedRepository(text: string, parts: MeshView): string | undefined {
  const name = toMeshName(readRepositoryName(text), parts);
  const spellings = [name, ...listForgeHosts(parts).map((host) => `${host}/${name}`)];
  return spellings.find((each) => listOrgCards(parts).some((card) => servesRepository(card, each)));
}

export function refuseUnlisted(repository: string, where: string): SearchRefusal {
  return {
    refusal: `${JSON.stringify(repository.slice(0, 200))} is not in alerts.repositories of ${where}, so its changes are unknown. Only an operator can add it there.`,
  };
}
