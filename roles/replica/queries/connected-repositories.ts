import { asMeshError } from '#protocols/errors.ts';
import { compareText } from '#protocols/ids.ts';
import type { NodeCard } from '#protocols/presence.ts';
import { readRepositoryName } from '#protocols/repositories/repository-pattern.ts';
import { formatNames } from '../../policy/format-names.ts';
import { digestRepositoryName } from '../../policy/repository-digest.ts';
import type { ListedRepository } from '../../ports/forge/platform.ts';
import { MAX_LISTED_REPOSITORIES } from '../../ports/forge/platform.ts';
import type { Roster } from '../../ports/mesh/roster.ts';
import type { Tables } from '../../ports/store/tables.ts';
import { matchesRepository } from '../../text/patterns/glob.ts';
import { isSelected } from '../../text/patterns/selection.ts';
import { listConnections } from '../tables/connections.ts';
import { resolveKnownName } from '../tables/repository-names.ts';

export interface ConnectedList {
  /** Current names, sorted. */
  readonly names: readonly string[];
  /** A sentence that says why further repositories may be missing. */
  readonly caveat?: string;
}

export type ListConnected = (patterns: readonly string[]) => Promise<ConnectedList>;

interface ConnectedParts {
  readonly self: NodeCard;
  readonly tables: Tables;
  readonly roster: Pick<Roster, 'members'>;
  /** Returns what this node's credentials can read of a pattern's owner. */
  readonly listReadable: (pattern: string) => Promise<readonly ListedRepository[]>;
  readonly sendsEvents: (repository: string) => Promise<boolean | undefined>;
  /** Whether the forge responds that it has no such repository. False if it cannot be asked. */
  readonly isMissing: (repository: string) => Promise<boolean>;
}

const CONCURRENT_LOOKUPS = 8;

/** As in routes, a renamed repository also matches by its first name. Patterns with `!` exclude. */
export function selectsRepository(patterns: readonly string[], name: string, tables: Pick<Tables, 'get'>): boolean {
  return isSelected(patterns, [name, resolveKnownName(name, tables)], matchesRepository);
}

/**
 * Returns the matching repositories that have sent an event, are polled, or would send their events to the mesh. Those
 * that are known to be archived or deleted are omitted.
 */
export async function listConnectedRepositories(
  patterns: readonly string[],
  parts: ConnectedParts,
): Promise<ConnectedList> {
  const { self, tables, roster } = parts;
  const isWanted = ({ name }: ListedRepository) => selectsRepository(patterns, name, tables);
  const presences = roster.members().flatMap(({ presence }) => (presence.card.org === self.org ? presence : []));
  const polled = new Set(presences.flatMap(({ card }) => card.polls ?? []));
  const reported = presences.flatMap(({ health }) => health?.polls ?? []).map(({ repository }) => repository);
  const rows = (await listConnections(tables)).map(([, row]) => row).sort((a, b) => a.at - b.at);
  // An aggregator may poll a repository by a former name.
  const heard = new Set(rows.flatMap(({ names }) => names).map(digestRepositoryName));
  const found = new Map<string, ListedRepository>();
  const add = (repository: ListedRepository) => found.set(repository.name.toLowerCase(), repository);
  for (const name of reported) if (!heard.has(digestRepositoryName(name))) add({ name, isArchived: false });
  for (const { name, closedAt = 0, reopenedAt = 0 } of rows) add({ name, isArchived: closedAt > reopenedAt });
  const problems: string[] = [];
  const unconnected: string[] = [];
  const listed = new Set<string>();
  const addIfConnected = async (each: ListedRepository) => {
    listed.add(each.name);
    const isKnown = found.has(each.name.toLowerCase()) || polled.has(digestRepositoryName(each.name));
    const isConnected = isKnown || (!each.isArchived && (await parts.sendsEvents(each.name)));
    if (isConnected) add(each);
    // The webhook of its organisation is invisible here, so its owner may expect it in the campaign.
    else if (!each.isArchived) unconnected.push(each.name);
  };
  for (const owner of listOwners(patterns)) {
    try {
      const readable = await parts.listReadable(owner);
      if (readable.length === 0) problems.push(`${self.name} has no credential that lists ${owner}`);
      if (readable.length >= MAX_LISTED_REPOSITORIES) problems.push(`the list of ${owner} was truncated`);
      await lookUpAll(readable.filter(isWanted), addIfConnected);
    } catch (error) {
      problems.push(`cannot list ${owner} (${asMeshError(error).code})`);
    }
  }
  const names = [...found.values()].filter((each) => !each.isArchived && isWanted(each)).map(({ name }) => name);
  // A list may lack readable repositories. A forge responds alike for deleted and hidden ones, so both are named.
  const missing: string[] = [];
  const unlisted = names.filter((name) => !listed.has(name));
  await lookUpAll(unlisted, async (name) => {
    if (await parts.isMissing(name)) missing.push(name);
  });
  const caveats = [
    problems[0] && `Repositories that have sent no event may be missing: ${problems[0]}.`,
    unconnected[0] &&
      `Omitted, because they are not polled and have sent no event: ${formatNames(unconnected.sort(compareText))}.`,
    missing[0] &&
      `Omitted, because they were deleted or ${self.name} may not read them: ${formatNames(missing.sort(compareText))}.`,
  ];
  return {
    names: names.filter((name) => !missing.includes(name)).sort(compareText),
    caveat: caveats.filter(Boolean).join(' ') || undefined,
  };
}

async function lookUpAll<T>(items: readonly T[], lookUp: (item: T) => Promise<void>): Promise<void> {
  for (let i = 0; i < items.length; i += CONCURRENT_LOOKUPS)
    await Promise.all(items.slice(i, i + CONCURRENT_LOOKUPS).map(lookUp));
}

/** Returns `OWNER/*` once for all patterns of an owner. */
function listOwners(patterns: readonly string[]): ReadonlySet<string> {
  const included = patterns.filter((pattern) => !pattern.startsWith('!')).map(readRepositoryName);
  return new Set(included.map((pattern) => pattern.replace(/\/(?!\*\*)[^/]+$/, '/*')));
}
