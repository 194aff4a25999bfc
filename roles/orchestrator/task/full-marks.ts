import type { PeerId } from '#protocols/ids.ts';
import { BACKOFF_CAP_MS } from '../../policy/backoff.ts';
import type { Runtime } from '../../ports/runtime.ts';
import type { ClusterView } from '../cluster-view.ts';

export interface FullMarksParts {
  readonly clusterView: ClusterView;
  readonly runtime: Runtime;
  /** Called when a node that offers the general no longer counts as full. */
  readonly onEnd: (general: string) => void;
}

const CHECK_INTERVAL_MS = 1_000;

/**
 * A node that was busy or did not answer counts as full until its next presence, so that tasks do not try it in vain one
 * by one. The roster does not report a presence that changes nothing, so each mark is polled until it ends.
 */
export class FullMarks {
  readonly #parts: FullMarksParts;
  readonly #cancels = new Map<string, () => void>();
  #isStopped = false;

  constructor(parts: FullMarksParts) {
    this.#parts = parts;
  }

  /** @param retryAfterMs how long the node asked to be left alone; the end of the mark is not reported earlier */
  mark(peer: PeerId, general: string, retryAfterMs: number): void {
    if (this.#isStopped) return;
    this.#parts.clusterView.countFull(peer, general);
    this.#checkAfter(Math.min(Math.max(retryAfterMs, CHECK_INTERVAL_MS), BACKOFF_CAP_MS), peer, general);
  }

  stop(): void {
    this.#isStopped = true;
    for (const cancel of this.#cancels.values()) cancel();
    this.#cancels.clear();
  }

  #checkAfter(ms: number, peer: PeerId, general: string): void {
    const { clusterView, runtime, onEnd } = this.#parts;
    const key = `${peer}/${general}`;
    const check = () => {
      this.#cancels.delete(key);
      if (clusterView.expireFull(peer, general)) onEnd(general);
      else this.#checkAfter(CHECK_INTERVAL_MS, peer, general);
    };
    this.#cancels.get(key)?.();
    this.#cancels.set(key, runtime.after(ms, check));
  }
}
