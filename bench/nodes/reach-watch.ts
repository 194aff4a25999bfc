import { setTimeout as delay } from 'node:timers/promises';
import type { Core } from '../../daemon/node/core.ts';
import { parseEpoch, parsePeerId } from '../../protocols/ids.ts';
import { monotonicMs } from '../monotonic.ts';
import type { Reached, ReachJob } from './messages.ts';

/** Precise enough to measure seconds. */
const POLL_MS = 5;

/** Detects when a node has connected to a peer, and when it has received a complete log. */
export class ReachWatch {
  readonly #parts: Pick<Core, 'replica' | 'store'>;
  readonly #contact = Promise.withResolvers<number>();

  constructor({ mesh, replica, store }: Pick<Core, 'mesh' | 'replica' | 'store'>) {
    this.#parts = { replica, store };
    mesh.onPeer((_peer, connected) => {
      if (connected) this.#contact.resolve(monotonicMs());
    });
  }

  async reach({ origin, epoch, length, lastEventId }: ReachJob): Promise<Reached> {
    const log = { origin: parsePeerId(origin), epoch: parseEpoch(epoch) };
    const connectedAt = await this.#contact.promise;
    const syncedAt = await when(() => this.#parts.replica.lengthOf(log) >= length);
    const projectedAt = await when(() => this.#parts.store.tables.get('ids', lastEventId) !== undefined);
    return { connectedAt, syncedAt, projectedAt };
  }
}

async function when(isSo: () => boolean): Promise<number> {
  while (!isSo()) await delay(POLL_MS);
  return monotonicMs();
}
