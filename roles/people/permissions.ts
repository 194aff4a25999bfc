import { asMeshError } from '../../protocols/errors.ts';
import type { MeshEvent } from '../../protocols/event.ts';
import { type EventId, EventIdSchema, type PeerId } from '../../protocols/ids.ts';
import type { Permission } from '../../protocols/permission.ts';
import { HOUR_MS, timestamp } from '../../protocols/time.ts';
import type { ApproverOptions } from '../policy/approvers.ts';
import { hasForgeAccess } from '../policy/forge-access.ts';
import { rendezvousOrder } from '../policy/rendezvous.ts';
import { TurnTaking } from '../policy/turn-taking.ts';
import type { Forge } from '../ports/forge.ts';
import type { Journal } from '../ports/journal.ts';
import type { Roster } from '../ports/roster.ts';
import type { Runtime } from '../ports/runtime.ts';
import type { Tables } from '../ports/tables.ts';
import { loadEventHistory } from '../replica/queries/event-histories.ts';
import { buildPermissionRecord, getPermissionLookup, needsPermissionLookup } from '../replica/queries/permissions.ts';
import { listRecordPositions } from '../replica/tables/record-positions.ts';

export interface PermissionsOptions {
  readonly self: PeerId;
  readonly org: string;
  readonly approvers?: ApproverOptions;
}

export interface PermissionsParts {
  readonly forge: Pick<Forge, 'permission'>;
  readonly journal: Journal;
  readonly tables: Tables;
  readonly roster: Roster;
  readonly runtime: Pick<Runtime, 'after' | 'monotonic' | 'random' | 'wall' | 'log'>;
}

/** An answer takes less than a second. */
const TURN_MS = 5_000;
/** Longer than any owner waits for an answer. */
const MAX_EVENT_AGE_MS = HOUR_MS;
/**
 * Several comments in a row by one person cost one request. A denial is never cached: it may just have been corrected.
 */
const CACHE_TTL_MS = 60_000;
const MAX_CACHE_ENTRIES = 1_000;

/**
 * Asks the forge what the person behind an event may do in its repository, and records the answer, so that every owner
 * decides alike. The live nodes of the org that can ask take turns: the next one replaces a node that ends meanwhile,
 * or whose token does not cover the repository.
 */
export class Permissions {
  readonly #options: PermissionsOptions;
  readonly #parts: PermissionsParts;
  readonly #turns: TurnTaking;
  readonly #cache = new Map<string, { readonly permission: Permission; readonly until: number }>();

  constructor(options: PermissionsOptions, parts: PermissionsParts) {
    this.#options = options;
    this.#parts = parts;
    this.#turns = new TurnTaking(
      { self: options.self, turnMs: TURN_MS, failure: 'cannot ask GitHub for a permission' },
      parts,
    );
    parts.journal.onCommit((entries) => {
      for (const { decoded } of entries) {
        if (decoded.ok && decoded.record.type === 'event')
          this.#scheduleLookup(decoded.record.event, decoded.record.at);
      }
    });
  }

  /** Catches up with events that were undecided when this node stopped. */
  async start(): Promise<void> {
    const { tables } = this.#parts;
    for (const [key] of await tables.range('open')) {
      const id = EventIdSchema.parse(key);
      if (this.#isDecided(id)) continue;
      const { event, receivedAt = 0 } = await loadEventHistory(id, this.#parts);
      if (event !== undefined) this.#scheduleLookup(event, receivedAt);
    }
  }

  stop(): Promise<void> {
    return this.#turns.stop();
  }

  #scheduleLookup(event: MeshEvent, at: number): void {
    const { tables, runtime } = this.#parts;
    if (at < runtime.wall() - MAX_EVENT_AGE_MS || !needsPermissionLookup(event, tables, this.#options.approvers))
      return;
    this.#turns.add({
      key: event.id,
      order: this.#turnOrder(event),
      facts: { eventId: event.id },
      run: async ({ signal }) => {
        await this.#fetchAndRecord(event, signal);
        return undefined;
      },
    });
  }

  async #fetchAndRecord(event: MeshEvent, signal: AbortSignal): Promise<void> {
    const { tables, journal, runtime } = this.#parts;
    if (getPermissionLookup(event.id, tables) !== undefined || this.#isDecided(event.id)) return;
    const permission = await this.#fetchPermission(event, signal);
    // Another node's token may cover the repository.
    if (permission === undefined && this.#turnOrder(event).at(-1) !== this.#options.self) return;
    await journal.append(buildPermissionRecord(event, permission, timestamp(runtime)));
  }

  /** Undefined if the forge refuses this node's request. @throws MeshError a transient one */
  async #fetchPermission(
    { repository, actor: login }: MeshEvent,
    signal: AbortSignal,
  ): Promise<Permission | undefined> {
    const { forge, runtime } = this.#parts;
    const key = `${repository} ${login}`.toLowerCase();
    const known = this.#cache.get(key);
    if (known !== undefined && runtime.monotonic() < known.until) return known.permission;
    this.#cache.delete(key);
    try {
      const permission = await forge.permission({ repository, login }, signal);
      if (permission === 'admin' || permission === 'write') this.#addToCache(key, permission);
      return permission;
    } catch (error) {
      if (asMeshError(error).retryable) throw error;
      runtime.log.warn(
        { repository, problem: asMeshError(error).message },
        'GitHub refuses to tell this node permissions',
      );
      return undefined;
    }
  }

  #addToCache(key: string, permission: Permission): void {
    const [oldest] = this.#cache.keys();
    if (oldest !== undefined && this.#cache.size >= MAX_CACHE_ENTRIES) this.#cache.delete(oldest);
    this.#cache.set(key, { permission, until: this.#parts.runtime.monotonic() + CACHE_TTL_MS });
  }

  /** Nodes that can ask, in the order of their turns. */
  #turnOrder({ id, repository }: MeshEvent): PeerId[] {
    const eligible = this.#parts.roster
      .members()
      .filter(
        ({ live, presence: { card } }) => live && card.org === this.#options.org && hasForgeAccess(card, repository),
      );
    return rendezvousOrder(
      id,
      eligible.map(({ peer }) => peer),
    );
  }

  #isDecided(eventId: EventId): boolean {
    return listRecordPositions(eventId, this.#parts.tables, { types: ['distribution'] }).length > 0;
  }
}
