import { compareText } from '#protocols/ids.ts';
import { rendezvousOwner } from '#roles/policy/rendezvous.ts';
import { matchesRepository } from '#roles/text/patterns/glob.ts';

/** Assigns a repository to a cluster, whatever is live: two clusters must never both consider it theirs. */
export interface HomeRule {
  /** `owner/name`, with `*` for any part. */
  readonly repository: string;
  readonly cluster: string;
}

/**
 * Returns the cluster that decides about a repository (E3): that of the first matching rule, else by rendezvous over
 * the configured clusters. Nodes with the same configuration agree. Undefined if no cluster is configured.
 */
export function chooseHomeCluster(
  repository: string,
  clusters: readonly string[],
  configured: readonly HomeRule[],
): string | undefined {
  const rule = configured.find((each) => matchesRepository(each.repository, repository));
  if (rule !== undefined) return rule.cluster;
  return rendezvousOwner(repository.toLowerCase(), [...new Set(clusters)].sort(compareText));
}
