import { BoundedMap } from '#lib/bounded-map.ts';
import { asMeshError } from '#protocols/errors.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import { type EventId, EventIdSchema, type PeerId } from '#protocols/ids.ts';
import type { NodeCard } from '#protocols/presence.ts';
import { PERMISSION_WAIT_MS, type PermissionLookup } from '#protocols/repositories/permission.ts';
import { HOUR_MS, timestamp } from '#protocols/time.ts';
import type { OverrideFacts, OverrideLookup } from '#protocols/work/override.ts';
import { StandbyRunner } from '#roles/background/standby-runner.ts';
import { type ApproverOptions, scopeApprovers } from '#roles/policy/approvers.ts';
import { canUseCommand } from '#roles/policy/commands.ts';
import { hasForgeAccess } from '#roles/policy/forge-access.ts';
import { rendezvousOrder } from '#roles/policy/rendezvous.ts';
import { findUnconfirmedAuthor, UNKNOWN_ACCOUNT } from '#roles/policy/trust.ts';
import type { Roster } from '#roles/ports/mesh/roster.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import type { Journal } from '#roles/ports/store/journal.ts';
import type { Tables } from '#roles/ports/store/tables.ts';
import { loadEventHistory } from '#roles/replica/queries/event-histories.ts';
import { buildPermissionRecord, getLookupPayload, type LookupPurpose } from '#roles/replica/queries/permissions.ts';
import { listRecordPositions } from '#roles/replica/tables/record-positions.ts';
import type { SealedForge } from '../context/gate/forge-methods.ts';
import { listOverrideCommands } from '../review/overrides/override.ts';
import { findPersonsStatement, needsPermissionLookup } from './needed-lookups.ts';
import { buildRefusalRecord } from './override-lookups.ts';

export interface PermissionsOptions {
  readonly self: PeerId;
  readonly org: string;
  readonly approvers?: ApproverOptions;
}

export interface PermissionsParts {
  readonly forge: Pick<SealedForge, 'permission'>;
  /** Returns undefined for a comment of this node's own account. @throws MeshError with a category */
  readonly readOverrideFacts: (event: MeshEvent, signal: AbortSignal) => Promise<OverrideFacts | undefined>;
  /** Whether the lookups that a node records count (T2). */
  readonly mayVouch: (card: NodeCard) => boolean;
  readonly journal: Journal;
  readonly tables: Tables;
  readonly roster: Roster;
  readonly runtime: Pick<Runtime, 'after' | 'monotonic' | 'random' | 'wall' | 'log'>;
}

interface Lookup {
  readonly event: MeshEvent;
  readonly purpose: LookupPurpose;
  readonly login: string;
  /** Monotonic milliseconds before which the forge is not asked. */
  readonly notBefore?: number;
}

/** A lookup takes less than a second. A review waits for a trust lookup, so those turns are short. */
const TURN_MS: Readonly<Record<LookupPurpose, number>> = { approval: 5_000, trust: 2_000, override: 5_000 };
/** Longer than any owner waits for a trust lookup. */
const MAX_TRUST_AGE_MS = HOUR_MS;
/**
 * The owner's tables and settings may differ from this node's, so it may wait for a lookup that seems needless here.
 * A comment that is undecided after this time therefore gets one.
 */
const UNDECIDED_MS = 30_000;
/** Several events in a row about one author cost one request. Approvals never read the cache. */
const CACHE_TTL_MS = 60_000;
const MAX_CACHE_ENTRIES = 1_000;

/**
 * Looks up the repository permission of the person behind an event, and records it, so that every owner decides alike.
 * The org's live nodes with forge access take turns: the next one steps in if a node stops, or if its token does not
 * cover the repository.
 */
export class Permissions {
  readonly #options: PermissionsOptions;
  readonly #parts: PermissionsParts;
  readonly #turns: Readonly<Record<LookupPurpose, StandbyRunner>>;
  readonly #cache = new BoundedMap<string, { readonly answer: PermissionLookup; readonly until: number }>(
    MAX_CACHE_ENTRIES,
  );

  constructor(options: PermissionsOptions, parts: PermissionsParts) {
    this.#options = options;
    this.#parts = parts;
    const createTurns = (turnMs: number) =>
      new StandbyRunner({ self: options.self, turnMs, failure: 'cannot look up a repository permission' }, parts);
    this.#turns = {
      approval: createTurns(TURN_MS.approval),
      trust: createTurns(TURN_MS.trust),
      override: createTurns(TURN_MS.override),
    };
    parts.journal.onCommit((entries) => {
      for (const { decoded } of entries) {
        if (!decoded.ok || decoded.record.type !== 'event') continue;
        const { event, at } = decoded.record;
        this.#scheduleLookups(event, parts.runtime.wall() - at);
      }
    });
  }

  /** Catches up with events that were undecided when this node stopped. */
  async start(): Promise<void> {
    const { tables } = this.#parts;
    for (const [key] of await tables.range('open')) {
      const id = EventIdSchema.parse(key);
      if (this.#isDecided(id)) continue;
      const { event } = await loadEventHistory(id, this.#parts);
      if (event !== undefined) this.#scheduleLookups(event, 0);
    }
  }

  async stop(): Promise<void> {
    await Promise.all(Object.values(this.#turns).map((turns) => turns.stop()));
  }

  /** @param ageMs 0 if the event is known to be undecided. The decision about an old one may not have arrived yet. */
  #scheduleLookups(event: MeshEvent, ageMs: number): void {
    if (ageMs > PERMISSION_WAIT_MS) return;
    const isApproval = needsPermissionLookup(event, this.#parts.tables, this.#options.approvers);
    const author = ageMs > MAX_TRUST_AGE_MS ? undefined : findUnconfirmedAuthor(event);
    const notBefore = isApproval ? undefined : this.#parts.runtime.monotonic() + UNDECIDED_MS;
    if (findPersonsStatement(event)) this.#schedule({ event, purpose: 'approval', login: event.actor, notBefore });
    if (!isApproval && author !== undefined) this.#schedule({ event, purpose: 'trust', login: author });
    if (listOverrideCommands(event).length > 0) this.#schedule({ event, purpose: 'override', login: event.actor });
  }

  #schedule(lookup: Lookup): void {
    const { event, purpose, notBefore = 0 } = lookup;
    this.#turns[purpose].add({
      key: event.id,
      // A poll may bring several events of one author together, which then share a lookup.
      ...(purpose === 'trust' && { group: toCacheKey(lookup) }),
      order: this.#turnOrder(lookup),
      facts: { eventId: event.id },
      run: async ({ signal }) => {
        if (getLookupPayload(event.id, purpose, this.#parts.tables) !== undefined || this.#isDecided(event.id))
          return undefined;
        const earlyMs = notBefore - this.#parts.runtime.monotonic();
        if (earlyMs > 0) return earlyMs;
        await (purpose === 'override' ? this.#recordOverride(lookup, signal) : this.#fetchAndRecord(lookup, signal));
        return undefined;
      },
    });
  }

  async #fetchAndRecord(lookup: Lookup, signal: AbortSignal): Promise<void> {
    const { event, purpose } = lookup;
    const { journal, runtime } = this.#parts;
    const answer = this.#getCached(lookup) ?? this.#addToCache(lookup, await this.#fetchPermission(lookup, signal));
    // Another node's token may cover the repository.
    if (answer.permission === undefined && !this.#isLast(lookup)) return;
    await journal.append(buildPermissionRecord(event, purpose, answer, timestamp(runtime)));
  }

  async #recordOverride(lookup: Lookup, signal: AbortSignal): Promise<void> {
    const { event, purpose } = lookup;
    const { journal, runtime } = this.#parts;
    if (!this.#listAskers(lookup).some((card) => card.peer === this.#options.self && this.#parts.mayVouch(card))) {
      if (this.#isLast(lookup))
        await journal.append(buildRefusalRecord(event, [{ code: 'unconfirmed' }], timestamp(runtime)));
      return;
    }
    const answer = await this.#fetchOverride(lookup, signal);
    if (answer.problem !== undefined && !this.#isLast(lookup)) return;
    await journal.append(buildPermissionRecord(event, purpose, answer, timestamp(runtime)));
  }

  /** Reads the pull request only for somebody who may approve. @throws MeshError if the failure is transient */
  async #fetchOverride(lookup: Lookup, signal: AbortSignal): Promise<OverrideLookup> {
    const { event, login } = lookup;
    const { approvers } = this.#options;
    const isListed = scopeApprovers(approvers, event.repository).isAlways?.(login) === true;
    const { problem, ...answer } = await this.#fetchPermission(lookup, signal);
    if (problem !== undefined && !isListed) return { ...answer, problem };
    if (!canUseCommand('override', event, approvers, answer.permission)) return answer;
    try {
      return { ...answer, facts: await this.#parts.readOverrideFacts(event, signal) };
    } catch (error) {
      const { retryable, message, fix } = asMeshError(error);
      if (retryable) throw error;
      const facts = { eventId: event.id, problem: message, fix };
      this.#parts.runtime.log.warn(facts, 'cannot read the pull request of an override');
      return { ...answer, problem: message };
    }
  }

  /** Returns the problem if the forge rejects this node's request. @throws MeshError if the failure is transient */
  async #fetchPermission({ event: { repository }, login }: Lookup, signal: AbortSignal): Promise<PermissionLookup> {
    const { forge, runtime } = this.#parts;
    try {
      const permission = await forge.permission({ repository, login }, signal);
      return { login, repository, ...(permission ? { permission } : { problem: UNKNOWN_ACCOUNT }) };
    } catch (error) {
      const { retryable, message: problem } = asMeshError(error);
      if (retryable) throw error;
      runtime.log.warn(
        { repository, problem },
        'the forge rejected a permission lookup; check that the token or the App has access to the repository',
      );
      return { login, repository, problem };
    }
  }

  #getCached(lookup: Lookup): PermissionLookup | undefined {
    const known = lookup.purpose === 'trust' ? this.#cache.get(toCacheKey(lookup)) : undefined;
    return known !== undefined && this.#parts.runtime.monotonic() < known.until ? known.answer : undefined;
  }

  #addToCache(lookup: Lookup, answer: PermissionLookup): PermissionLookup {
    this.#cache.set(toCacheKey(lookup), { answer, until: this.#parts.runtime.monotonic() + CACHE_TTL_MS });
    return answer;
  }

  /** The live nodes with access to the forge. */
  #listAskers({ event }: Lookup): NodeCard[] {
    return this.#parts.roster
      .members()
      .flatMap(({ live, presence: { card } }) => (live ? [card] : []))
      .filter((card) => card.org === this.#options.org && hasForgeAccess(card, event.repository));
  }

  /** Those whose lookup counts take turns. If there is none, another refuses an override, so that nobody waits for it. */
  #turnOrder(lookup: Lookup): PeerId[] {
    const askers = this.#listAskers(lookup);
    const vouching = askers.filter(this.#parts.mayVouch);
    const eligible = vouching.length === 0 && lookup.purpose === 'override' ? askers : vouching;
    const order = rendezvousOrder(
      lookup.event.id,
      eligible.map(({ peer }) => peer),
    );
    if (lookup.purpose === 'approval') return order;
    // Nodes that only run generals go last. All nodes must compute the same order.
    const isGeneralOnly = (peer: PeerId) =>
      eligible.some((card) => card.peer === peer && card.roles.every((role) => role === 'general'));
    return order.toSorted((a, b) => Number(isGeneralOnly(a)) - Number(isGeneralOnly(b)));
  }

  #isLast(lookup: Lookup): boolean {
    return this.#turnOrder(lookup).at(-1) === this.#options.self;
  }

  #isDecided(eventId: EventId): boolean {
    return listRecordPositions(eventId, this.#parts.tables, { types: ['distribution'] }).length > 0;
  }
}

function toCacheKey({ event, login }: Lookup): string {
  return `${event.repository} ${login}`;
}
