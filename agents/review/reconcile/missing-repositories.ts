import { hasCategory } from '#protocols/errors.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import type { Source } from '#protocols/names.ts';
import type { NodeCard } from '#protocols/presence.ts';
import { HOUR_MS, timestamp } from '#protocols/time.ts';
import { derivePolledId } from '#roles/aggregator/poll/act-matcher.ts';
import { isUnavailable } from '#roles/policy/failure.ts';
import { toReconciledType } from '#roles/policy/forges/forges.ts';
import type { Feed } from '#roles/ports/forge/feed.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import { tableKey } from '#roles/ports/store/tables.ts';
import { type EventHistoryParts, loadEventHistory } from '#roles/replica/queries/event-histories.ts';
import { withCurrentName } from '#roles/replica/tables/connections.ts';
import { put, remove } from '#roles/replica/tables/projection.ts';
import { repositoryIdKey } from '#roles/replica/tables/repository-keys.ts';
import { resolveKeyName } from '#roles/replica/tables/repository-names.ts';
import { getRow, rangeRows } from '#roles/replica/tables/rows.ts';
import { REVIEW_TTL_MS } from '../tables/expire-reviews.ts';
import { type ConnectedParts, listReachable, type ReachableRepository, toRepositoryFacts } from './connected.ts';
import type { CoverageParts } from './coverage.ts';

export interface MissingRepositoriesParts extends ConnectedParts, EventHistoryParts, Pick<CoverageParts, 'note'> {
  readonly runtime: Runtime;
  readonly signal: AbortSignal;
  openFeed(repository: string): Promise<Feed>;
}

const LOOKUP_INTERVAL_MS = HOUR_MS;
/** In one round. */
const MAX_LOOKUPS = 20;
/** Prefixes in the table `coverage`: since when a repository is missing, and when its pull requests were ended. */
const MISSING = tableKey('missing', '');
const ENDED = tableKey('ended', '');

/**
 * Ends the open pull requests of repositories that have been missing for the retention, because no event will close
 * them. A forge answers alike for a deleted repository and one that the token may not see, so any of them may return.
 */
export class MissingRepositories {
  readonly #self: NodeCard;
  readonly #retentionMs: number;
  readonly #parts: MissingRepositoriesParts;
  /** By key: the monotonic time of the next lookup. */
  readonly #dueAt = new Map<string, number>();
  readonly #returned = new Set<string>();

  constructor(self: NodeCard, retentionMs: number, parts: MissingRepositoriesParts) {
    this.#self = self;
    this.#retentionMs = retentionMs;
    this.#parts = parts;
  }

  /** Keys of the repositories that have returned. A comparison reopens their pull requests. */
  get returned(): ReadonlySet<string> {
    return this.#returned;
  }

  /** Looks up the repositories that are due. */
  async check(): Promise<void> {
    const { runtime, tables } = this.#parts;
    const dueAt = ({ key }: ReachableRepository) => this.#dueAt.get(key) ?? Number.NEGATIVE_INFINITY;
    const reachable = await listReachable(this.#self, this.#parts);
    let lookups = 0;
    for (const repository of reachable.sort((a, b) => dueAt(a) - dueAt(b))) {
      if (dueAt(repository) > runtime.monotonic() || lookups === MAX_LOOKUPS) return;
      const { key, isOwn, row } = repository;
      this.#dueAt.set(key, runtime.monotonic() + LOOKUP_INTERVAL_MS);
      const endedAt = getRow(tables, 'coverage', ENDED + key);
      const isAwaited = endedAt !== undefined && runtime.wall() - endedAt < REVIEW_TTL_MS;
      // An event shows that the repository exists.
      const isQuiet = runtime.wall() - row.at >= LOOKUP_INTERVAL_MS;
      if (!isAwaited && !(isOwn && isQuiet && (await this.#listOpen(repository, 1)).length > 0)) {
        this.#returned.delete(key);
        await this.#forget([MISSING + key, ENDED + key]);
        continue;
      }
      lookups += 1;
      const found = await this.#lookUp(repository);
      if (found === 'unavailable') return;
      if (found === 'present') await this.#onPresent(key, isAwaited);
      else if (found !== 'unknown') await this.#onMissing(repository, found.missingFrom);
    }
  }

  async #lookUp({ key, row }: ReachableRepository) {
    const { signal } = this.#parts;
    let feed: Feed | undefined;
    try {
      feed = await this.#parts.openFeed(row.name);
      // Another repository may have taken the name.
      const isSame = repositoryIdKey(toRepositoryFacts(await feed.readRepository(signal))) === key;
      return isSame ? 'present' : { missingFrom: feed.source };
    } catch (error) {
      if (feed !== undefined && hasCategory(error, 'not-found')) return { missingFrom: feed.source };
      // Any other error says nothing about the repository. The comparison and the poller report it.
      return isUnavailable(error) || signal.aborted ? 'unavailable' : 'unknown';
    }
  }

  /** One that has returned is compared until its next lookup, which leaves time for many pull requests. */
  async #onPresent(key: string, isAwaited: boolean): Promise<void> {
    if (this.#returned.delete(key)) return this.#forget([ENDED + key]);
    if (isAwaited) this.#returned.add(key);
    await this.#forget([MISSING + key]);
  }

  async #onMissing(repository: ReachableRepository, source: Source): Promise<void> {
    const { runtime, tables, note } = this.#parts;
    const { key, row } = repository;
    this.#returned.delete(key);
    const now = runtime.wall();
    const since = getRow(tables, 'coverage', MISSING + key);
    if (since === undefined || since < row.at) return note([put('coverage', MISSING + key, now)]);
    const open = now - since < this.#retentionMs ? [] : await this.#listOpen(repository);
    if (open.length === 0) return;
    await note([put('coverage', ENDED + key, now)]);
    for (const subject of open) await this.#end(subject, source);
    runtime.log.info({ repository: row.name, pulls: open.length }, 'ended the pull requests of a missing repository');
  }

  async #listOpen({ key, row }: ReachableRepository, limit?: number): Promise<string[]> {
    const { tables } = this.#parts;
    const name = resolveKeyName(key, tables) ?? resolveKeyName(row.urlKey ?? key, tables);
    if (name === undefined) return [];
    return (await rangeRows(tables, 'open_pulls', { prefix: `${name}#`, limit })).map(([subject]) => subject);
  }

  /** Repeats the last description as closed, in an event that no built-in route sends to a general. */
  async #end(subject: string, source: Source): Promise<void> {
    const { journal, runtime, tables } = this.#parts;
    const row = getRow(tables, 'pulls', subject);
    const stored = row && (await loadEventHistory(row.eventId, this.#parts)).event;
    if (row === undefined || stored === undefined) return;
    const { data, dataref: _, ...envelope } = withCurrentName(stored, tables);
    const { pullRequest, repositoryId, knownAs, truncated } = data;
    const id = derivePolledId(source, String(repositoryId), `missing ${subject} ${row.eventId}`);
    const event: MeshEvent = {
      ...envelope,
      id,
      correlationid: id,
      type: toReconciledType(stored),
      kind: 'pr_updated',
      time: new Date(Math.max(runtime.wall(), row.time)).toISOString(),
      actor: '',
      actortype: 'unknown',
      data: {
        action: 'reconciled',
        pullRequest: pullRequest && { ...pullRequest, state: 'closed' },
        repositoryId,
        knownAs,
        private: data.private,
        truncated,
        readers: 'nobody',
        facts: { reconciled: true, repositoryMissing: true },
      },
    };
    await journal.append({ type: 'event', at: timestamp(runtime), event });
  }

  async #forget(keys: readonly string[]): Promise<void> {
    const stored = keys.filter((key) => this.#parts.tables.get('coverage', key) !== undefined);
    if (stored.length > 0) await this.#parts.note(stored.map((key) => remove('coverage', key)));
  }
}
