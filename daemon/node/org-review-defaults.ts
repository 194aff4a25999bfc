import type { PeerId } from '#protocols/ids.ts';
import type { NodeCard } from '#protocols/presence.ts';
import type { ReviewDefaults } from '#protocols/repositories/review-defaults.ts';
import type { Roster } from '#roles/ports/mesh/roster.ts';
import { isForgotten } from '#roles/replica/queries/nodes/capable-nodes.ts';
import { collectReviewDefaults } from '#roles/replica/queries/nodes/review-defaults.ts';
import type { Replica } from '#roles/replica/replica.ts';
import { rangeRows } from '#roles/replica/tables/rows.ts';

export interface OrgReviewDefaultsParts {
  readonly roster: Pick<Roster, 'members'>;
  readonly replica: Pick<Replica, 'tables' | 'writers'>;
  readonly revoked: { has(peer: PeerId): boolean };
}

/** The defaults for all repositories that the orchestrators of the org announce, or announced before they went down. */
export class OrgReviewDefaults {
  readonly #org: string;
  readonly #parts: OrgReviewDefaultsParts;
  #stored: readonly NodeCard[] = [];

  constructor(org: string, parts: OrgReviewDefaultsParts) {
    this.#org = org;
    this.#parts = parts;
  }

  /** Reads the cards in the logs. Must be called after the replica has started, and before the roles do. */
  async load(): Promise<void> {
    const rows = await rangeRows(this.#parts.replica.tables, 'cards');
    this.#stored = rows.flatMap(([, { card }]) => (card.reviewDefaults ? card : []));
  }

  readonly current: ReviewDefaults = () => {
    const { roster, replica, revoked } = this.#parts;
    const counts = ({ peer }: NodeCard) =>
      !revoked.has(peer) &&
      !isForgotten(peer, replica.tables) &&
      (replica.writers.requirement === undefined ||
        replica.writers.findLastRights(peer)?.roles.includes('orchestrator'));
    return collectReviewDefaults(this.#org, roster.members(), this.#stored.filter(counts));
  };
}
