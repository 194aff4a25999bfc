import { computeDigest } from '#protocols/ids.ts';

/** Returns the entry of a repository in `polls` of a card. */
export function digestRepositoryName(repository: string): string {
  return computeDigest([repository.toLowerCase()], 8);
}
