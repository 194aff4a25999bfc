import type { NodeCard } from '#protocols/presence.ts';
import { digestRepositoryName } from '../../policy/repository-digest.ts';
import type { Roster } from '../../ports/mesh/roster.ts';
import type { Tables } from '../../ports/store/tables.ts';
import { rangeRows } from '../../replica/tables/rows.ts';

/** Announces the repositories that an aggregator polls. */
export function withPolls({ polls: _, ...card }: NodeCard, repositories: readonly string[]): NodeCard {
  const isPolling = card.roles.includes('aggregator') && repositories.length > 0;
  return isPolling ? { ...card, polls: repositories.map(digestRepositoryName) } : card;
}

/** Returns a test for whether any node of the org polls a repository. A node that is down counts: it will catch up. */
export async function watchPolledRepositories(
  self: NodeCard,
  { roster, tables }: { readonly roster: Roster; readonly tables: Tables },
): Promise<(repository: string) => boolean> {
  const digests = new Set<string>();
  const learn = (cards: readonly NodeCard[]) => {
    for (const digest of cards.flatMap(({ org, polls = [] }) => (org === self.org ? polls : []))) digests.add(digest);
  };
  roster.onChange(() => learn(roster.members().map(({ presence }) => presence.card)));
  learn([self, ...(await rangeRows(tables, 'cards', {})).map(([, { card }]) => card)]);
  return (repository) => digests.size > 0 && digests.has(digestRepositoryName(repository));
}
