import type { NodeCard } from '#protocols/presence.ts';
import { parseCursor } from '#roles/aggregator/poll/cursor.ts';
import { hasForgeAccess } from '#roles/policy/forge-access.ts';
import { rendezvousOwner } from '#roles/policy/rendezvous.ts';
import type { CursorStore, FeedRepository } from '#roles/ports/forge/feed.ts';
import type { Roster } from '#roles/ports/mesh/roster.ts';
import type { Tables } from '#roles/ports/store/tables.ts';
import { listConnections } from '#roles/replica/tables/connections.ts';
import type { RepositoryFacts } from '#roles/replica/tables/repository-keys.ts';
import { getRow, type Row } from '#roles/replica/tables/rows.ts';

export interface ConnectedRepository {
  readonly name: string;
  /** When polling began or its first event arrived, in milliseconds. */
  readonly since: number;
  /** Its key in the table `connections`; absent if it is polled, and so known only by name. */
  readonly key?: string;
  /** It has sent no webhook for long, and may have been disconnected. Only failed reviews are requested again. */
  readonly isDormant?: true;
}

export interface ConnectedParts {
  readonly tables: Tables;
  readonly roster: Pick<Roster, 'members'>;
  /** Absent if this node polls nothing. */
  readonly polling?: { readonly cursors: Pick<CursorStore, 'load'>; repositories(): readonly string[] };
}

/** Why repositories are reconciled without a recent webhook. */
interface Backlog {
  /** Keys of those that this node reconciled until an outage, or that were missing. */
  readonly interrupted?: ReadonlySet<string>;
  readonly hasFailedReviews?: (name: string) => boolean;
}

/**
 * Returns the repositories that this node reconciles: those that it polls, and its share of those with a webhook.
 * @param webhookCutoff wall clock; older webhooks are ignored
 */
export async function listConnected(
  self: NodeCard,
  webhookCutoff: number,
  { tables, roster, polling }: ConnectedParts,
  { interrupted, hasFailedReviews }: Backlog = {},
): Promise<ConnectedRepository[]> {
  const polled: ConnectedRepository[] = [];
  for (const name of polling?.repositories() ?? []) {
    const cursor = parseCursor((await polling?.cursors.load(name)) ?? '');
    if (cursor !== undefined) polled.push({ name, since: cursor.startedAt });
  }
  const polledNames = new Set(polled.map(({ name }) => name.toLowerCase()));
  const delivering = (await listReachable(self, { tables, roster })).flatMap(
    ({ key, isOwn, row: { name, webhookAt } }): ConnectedRepository[] => {
      const since = getRow(tables, 'repositories', key)?.at ?? webhookAt;
      if (polledNames.has(name.toLowerCase())) return [];
      if ((isOwn && webhookAt > webhookCutoff) || interrupted?.has(key)) return [{ name, since, key }];
      return isOwn && webhookAt > 0 && hasFailedReviews?.(name) ? [{ name, since, key, isDormant: true }] : [];
    },
  );
  return [...polled, ...delivering];
}

/** A repository that has sent an event, and whose forge this node can read. */
export interface ReachableRepository {
  readonly key: string;
  readonly row: Row<'connections'>;
  /** It is in this node's share. */
  readonly isOwn: boolean;
}

export async function listReachable(
  self: NodeCard,
  { tables, roster }: ConnectedParts,
): Promise<ReachableRepository[]> {
  const others = roster.members().flatMap(({ live, presence }) => (live && presence.ready ? [presence.card] : []));
  const cards = [self, ...others.filter(({ peer, org }) => peer !== self.peer && org === self.org)];
  return (await listConnections(tables)).flatMap(([key, row]) => {
    const peers = cards.filter((card) => canReconcile(card) && hasForgeAccess(card, row.name)).map(({ peer }) => peer);
    // All nodes must hash the same key, which on Gitea comes from the URL.
    const isOwn = rendezvousOwner(row.urlKey ?? key, peers) === self.peer;
    return peers.includes(self.peer) ? [{ key, row, isOwn }] : [];
  });
}

/** Describes a repository as its events do. */
export function toRepositoryFacts({ id, name, url }: FeedRepository): RepositoryFacts {
  return { source: url, repository: name, type: '', data: { repositoryId: id } };
}

/** Only these roles may write events. */
export function canReconcile({ roles }: NodeCard): boolean {
  return roles.includes('aggregator') || roles.includes('orchestrator');
}
