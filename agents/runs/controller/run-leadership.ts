import type { NodeCard } from '#protocols/presence.ts';
import type { Roster } from '#roles/ports/mesh/roster.ts';
import type { Leadership } from '#roles/ports/runs/leadership.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import type { Tables } from '#roles/ports/store/tables.ts';
import { rangeRows } from '#roles/replica/tables/rows.ts';
import { canControl } from './roster-leadership.ts';

export interface RunLeadershipParts {
  readonly leadership: Leadership;
  readonly tables: Tables;
  readonly roster: Roster;
  readonly runtime: Pick<Runtime, 'monotonic'>;
  /** Whether this node has caught up with every record it knows of. */
  isReady(): boolean;
}

/** Wait after another node may have decided: three presences, and time for its last records to arrive. */
const TAKEOVER_MS = 20_000;

/**
 * Determines whether this node may decide about its cluster's runs: it is the leader, and knows what the former leader
 * decided.
 */
export class RunLeadership {
  readonly #self: NodeCard;
  readonly #parts: RunLeadershipParts;
  /** Start of this node's leadership, monotonic milliseconds. */
  #since: number | undefined;

  constructor({ self }: { readonly self: NodeCard }, parts: RunLeadershipParts) {
    this.#self = self;
    this.#parts = parts;
    parts.leadership.onChange(() => this.#updateSince());
  }

  /** Reports that leadership may have changed. The end of a takeover is not reported. */
  onChange(listener: () => void): void {
    this.#parts.leadership.onChange(listener);
  }

  async isHeld(): Promise<boolean> {
    const since = this.#updateSince();
    if (since === undefined || !this.#parts.isReady()) return false;
    const { monotonic } = this.#parts.runtime;
    return monotonic() - since >= TAKEOVER_MS || !(await this.#hasPredecessors());
  }

  #updateSince(): number | undefined {
    this.#since = this.#parts.leadership.isLeader() ? (this.#since ?? this.#parts.runtime.monotonic()) : undefined;
    return this.#since;
  }

  /** Whether any other node may have decided about runs of this cluster. */
  async #hasPredecessors(): Promise<boolean> {
    const self = this.#self;
    const cards = await rangeRows(this.#parts.tables, 'cards');
    const logged = cards.map(([, { card }]) => card);
    const announced = this.#parts.roster.members().map(({ presence }) => presence.card);
    return [...logged, ...announced].some(
      (card) => card.peer !== self.peer && canControl(card, self.cluster, self.org),
    );
  }
}
