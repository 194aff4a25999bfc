import { MeshError } from '#protocols/errors.ts';
import type { PeerId } from '#protocols/ids.ts';
import type { NodeCard } from '#protocols/presence.ts';
import type { ReviewDefaults } from '#protocols/repositories/review-defaults.ts';
import type { Roster } from '#roles/ports/mesh/roster.ts';
import {
  type Announcer,
  collectReviewDefaults,
  listAnnouncers,
  omitReplaced,
} from '#roles/replica/queries/nodes/announcers.ts';
import { isForgotten } from '#roles/replica/queries/nodes/capable-nodes.ts';
import type { Replica } from '#roles/replica/replica.ts';
import type { LogSync } from '#roles/replica/sync/log-sync.ts';
import { getRow, type Row, rangeRows } from '#roles/replica/tables/rows.ts';
import { type AnnouncedValues, parseAnnouncement, selectAnnouncedValues } from '../config/announced.ts';
import type { LoadedSettings } from '../config/load.ts';
import { inheritSettings, type SettingsInForce } from './inherit.ts';

/** The fields of a card that say what the organisation has decided. */
export type OrgCardFields = Pick<NodeCard, 'reviewDefaults' | 'settings' | 'unapplied'>;

/** Returns the fields that a node keeps from its last card until it has started, so that a restart lifts nothing. */
export function selectAnnounced({ reviewDefaults, settings, unapplied }: OrgCardFields = {}): OrgCardFields {
  return { reviewDefaults, settings, unapplied };
}

export interface OrgSettingsParts {
  readonly self: Pick<NodeCard, 'peer' | 'org'>;
  readonly roster: Pick<Roster, 'members' | 'onChange'>;
  readonly replica: Pick<Replica, 'tables' | 'writers' | 'onCommit'>;
  readonly sync: Pick<LogSync, 'isCaughtUp'>;
  readonly revoked: { has(peer: PeerId): boolean };
}

/** Follows what the orchestrators of the org announce, or announced before they went down (T16). */
export class OrgSettings {
  /** The values that somebody has set on this node. Inherited ones are never announced, or they could never end. */
  readonly ownValues: AnnouncedValues;
  readonly #own: LoadedSettings['settings'];
  readonly #parts: OrgSettingsParts;
  /** The latest card in the log of each orchestrator. */
  readonly #stored = new Map<PeerId, Row<'cards'>>();
  readonly #listeners = new Set<() => void>();
  #current: SettingsInForce;
  #fingerprint = '[]';
  #unapplied: readonly Announcer[] = [];
  #hasHeard = false;

  constructor({ settings, sources }: LoadedSettings, parts: OrgSettingsParts) {
    this.ownValues = selectAnnouncedValues(settings, sources);
    this.#own = settings;
    this.#parts = parts;
    this.#current = inheritSettings(settings, this.ownValues, []);
  }

  /** Reads the cards in the logs. Must be called after the replica has started, and before the roles do. */
  async start(): Promise<void> {
    const { replica, roster } = this.#parts;
    replica.onCommit((entries) => {
      for (const { decoded, position } of entries) {
        if (!decoded.ok || (decoded.record.type !== 'card' && decoded.record.type !== 'node-forgotten')) continue;
        this.#store(position.origin);
        this.refresh();
      }
    });
    roster.onChange(() => this.refresh());
    for (const [, { card }] of await rangeRows(replica.tables, 'cards')) this.#store(card.peer);
    this.#hasHeard = this.#stored.size > 0;
    this.refresh();
  }

  /** Changes when another orchestrator announces new values, so callers must not keep it. */
  get current(): SettingsInForce {
    return this.#current;
  }

  /** The orchestrators whose `definitions.dir` has files that were never applied. Work on repositories waits for them. */
  get unapplied(): readonly Announcer[] {
    return this.#unapplied;
  }

  /**
   * A replaced orchestrator still counts here: it may only share its name with another, and a file that a model has read
   * cannot be taken back.
   * @throws MeshError `definitions-unapplied`
   */
  readonly reviewDefaults: ReviewDefaults = () => {
    const [waitedFor] = this.#unapplied;
    if (waitedFor !== undefined) throw new MeshError('definitions-unapplied', { node: waitedFor.card.name });
    return collectReviewDefaults(this.#listAnnouncers());
  };

  /** False on a new node until it has the logs, which hold the announcements and what was spent. */
  hasHeard(): boolean {
    this.#hasHeard ||= this.#stored.size > 0 && this.#parts.sync.isCaughtUp();
    return this.#hasHeard;
  }

  /** Calls the listener after `current` has changed. Returns a function that unsubscribes. */
  onChange(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** Reads the announcements again. Call it after a revocation. */
  refresh(): void {
    const announcers = omitReplaced(this.#listAnnouncers());
    this.#unapplied = announcers.filter(({ card }) => card.unapplied !== undefined);
    const announced = announcers.flatMap(({ card: { peer, name, settings } }) =>
      peer === this.#parts.self.peer || settings === undefined ? [] : { name, settings },
    );
    const fingerprint = JSON.stringify(announced);
    if (fingerprint === this.#fingerprint) return;
    this.#fingerprint = fingerprint;
    const announcements = announced.map(({ name, settings }) => parseAnnouncement(name, settings));
    this.#current = inheritSettings(this.#own, this.ownValues, announcements);
    for (const listener of this.#listeners) listener();
  }

  #store(peer: PeerId): void {
    const row = getRow(this.#parts.replica.tables, 'cards', peer);
    if (row?.card.roles.includes('orchestrator')) this.#stored.set(peer, row);
    else this.#stored.delete(peer);
  }

  /** The roster has already checked the rights of its members. */
  #listAnnouncers(): Announcer[] {
    const { self, roster, replica, revoked } = this.#parts;
    const { writers, tables } = replica;
    const mayAnnounce = ({ card: { peer } }: Row<'cards'>) =>
      !revoked.has(peer) &&
      (writers.requirement === undefined || writers.findLastRights(peer)?.roles.includes('orchestrator'));
    return listAnnouncers(self.org, roster.members(), [...this.#stored.values()].filter(mayAnnounce)).filter(
      ({ card, isLive }) => isLive || !isForgotten(card.peer, tables),
    );
  }
}
