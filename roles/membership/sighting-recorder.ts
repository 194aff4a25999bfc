import { errorMessage } from '#protocols/errors.ts';
import type { PeerId } from '#protocols/ids.ts';
import type { Roster } from '../ports/mesh/roster.ts';
import type { Runtime } from '../ports/runtime.ts';
import type { TableOp } from '../ports/store/tables.ts';
import { toSighting } from '../replica/queries/nodes/known-nodes.ts';
import { put } from '../replica/tables/projection.ts';

export interface SightingRecorderParts {
  readonly roster: Pick<Roster, 'members'>;
  /** Writes rows to this node's disk. */
  readonly note: (ops: readonly TableOp[]) => Promise<void>;
  readonly runtime: Pick<Runtime, 'after' | 'log'>;
}

/** Polled, because the roster also reports every change of load. */
const CHECK_INTERVAL_MS = 5_000;

/**
 * Stores when a peer starts, leaves or falls silent (W1). The roster forgets a peer after a day or a restart, and the
 * logs say neither when its heartbeats stopped nor, after the retention, who it was.
 */
export class SightingRecorder {
  readonly #self: PeerId;
  readonly #parts: SightingRecorderParts;
  /** Epoch and state of each member, as stored. */
  #stored = new Map<PeerId, string>();
  #cancel = (): void => {};

  constructor({ self }: { readonly self: PeerId }, parts: SightingRecorderParts) {
    this.#self = self;
    this.#parts = parts;
  }

  start(): void {
    const check = () => {
      void this.#record();
      this.start();
    };
    this.#cancel = this.#parts.runtime.after(CHECK_INTERVAL_MS, check, 'poll');
  }

  async stop(): Promise<void> {
    this.#cancel();
    await this.#record();
  }

  async #record(): Promise<void> {
    const { roster, note, runtime } = this.#parts;
    const before = this.#stored;
    const sightings = roster.members().flatMap((member) => (member.peer === this.#self ? [] : [toSighting(member)]));
    this.#stored = new Map(sightings.map(({ card, epoch, state }) => [card.peer, `${epoch} ${state}`]));
    const changed = sightings.filter(({ card: { peer } }) => before.get(peer) !== this.#stored.get(peer));
    if (changed.length === 0) return;
    await note(changed.map((sighting) => put('sightings', sighting.card.peer, sighting))).catch((error: unknown) => {
      this.#stored = new Map();
      runtime.log.warn({ problem: errorMessage(error) }, 'cannot store the state of the peers; will retry');
    });
  }
}
