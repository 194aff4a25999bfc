import type { PeerId } from '#protocols/ids.ts';
import type { Presence } from '#protocols/presence.ts';
import type { DuplicateNode } from '../ports/mesh/roster.ts';

interface Boot {
  readonly presence: Presence;
  /** Monotonic milliseconds. */
  readonly heardAt: number;
  /** How often this process was heard again after another process with the same key. */
  readonly returns: number;
}

/** Duplicates take over each other's connections, so each is unreachable until it redials. */
const SILENCE_TIMEOUT_MS = 40_000;

/** One late presence of a process that was killed proves nothing. */
const MIN_RETURNS = 2;

/**
 * Detects two processes that run with the same key. After a restart the old process is never heard again, whereas
 * duplicates keep alternating.
 */
export class DuplicateDetector {
  readonly #now: () => number;
  /** The processes of each key, the one last heard of at the end. */
  readonly #boots = new Map<PeerId, Map<string, Boot>>();

  /** @param now monotonic milliseconds */
  constructor(now: () => number) {
    this.#now = now;
  }

  observe(presence: Presence): void {
    const id = presence.health?.boot;
    if (id === undefined) return;
    const boots = this.#boots.getOrInsertComputed(presence.card.peer, () => new Map());
    const previous = boots.get(id);
    if (previous !== undefined && presence.counter <= previous.presence.counter) return;
    const hasReturned = previous !== undefined && [...boots.keys()].at(-1) !== id;
    boots.delete(id);
    boots.set(id, { presence, heardAt: this.#now(), returns: (previous?.returns ?? 0) + Number(hasReturned) });
  }

  /** Also removes processes that have timed out. */
  list(): DuplicateNode[] {
    for (const [peer, boots] of this.#boots) {
      for (const [id, { heardAt }] of boots) if (this.#now() - heardAt >= SILENCE_TIMEOUT_MS) boots.delete(id);
      if (boots.size === 0) this.#boots.delete(peer);
    }
    return [...this.#boots].flatMap(([peer, boots]) => {
      const running = [...boots.values()].filter(
        ({ returns, presence }) => returns >= MIN_RETURNS && !presence.draining,
      );
      return running.length < 2
        ? []
        : [{ peer, processes: running.map(({ presence }) => describeProcess(presence)).sort() }];
    });
  }
}

function describeProcess({ card, addresses: [address] = [] }: Presence): string {
  return address === undefined ? card.name : `${card.name} at ${address}`;
}
