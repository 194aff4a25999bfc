import type { QuotaFigures, QuotaState } from '#protocols/orgs/border.ts';
import type { Runtime } from '../ports/runtime.ts';

/** A partner takes no work because of its quota. Times are wall-clock milliseconds. */
export interface QuotaPause {
  readonly since: number;
  readonly retryAt: number;
  readonly reason: string;
}

export interface QuotaPausesParts {
  readonly runtime: Pick<Runtime, 'wall' | 'after'>;
  /** Called when a pause begins or ends. */
  readonly changed: (org: string) => void;
}

/** An offer is repeated after this time at the latest, so that a partner cannot pause its tasks for ever. */
export const MAX_QUOTA_PAUSE_MS = 15 * 60_000;

/** Pauses offers to partners whose quota is exhausted, until they change it or the day ends. */
export class QuotaPauses {
  readonly #parts: QuotaPausesParts;
  readonly #pauses = new Map<string, { pause: QuotaPause; limits: string | undefined; cancel: () => void }>();
  readonly #reported = new Map<string, QuotaState>();

  constructor(parts: QuotaPausesParts) {
    this.#parts = parts;
  }

  /** @param declined.limits the limits under which the partner declined */
  pause(org: string, declined: { ms: number; reason: string; limits?: QuotaFigures }): void {
    const { runtime, changed } = this.#parts;
    const before = this.#pauses.get(org);
    before?.cancel();
    const [now, ms] = [Math.round(runtime.wall()), Math.min(declined.ms, MAX_QUOTA_PAUSE_MS)];
    const pause = { since: before?.pause.since ?? now, retryAt: now + ms, reason: declined.reason };
    const cancel = runtime.after(ms, () => this.#lift(org));
    this.#pauses.set(org, { pause, limits: JSON.stringify(declined.limits), cancel });
    changed(org);
  }

  /** Records the quota that a partner reports now. */
  report(org: string, quota: QuotaState | undefined): void {
    if (quota === undefined) return void this.#reported.delete(org);
    this.#reported.set(org, quota);
    if (this.#pauses.get(org)?.limits !== JSON.stringify(quota.limits)) this.#lift(org);
  }

  pauseOf(org: string): QuotaPause | undefined {
    return this.#pauses.get(org)?.pause;
  }

  /** Returns the quota that a partner last reported; undefined if it reports none. */
  quotaAt(org: string): QuotaState | undefined {
    return this.#reported.get(org);
  }

  stop(): void {
    for (const { cancel } of this.#pauses.values()) cancel();
  }

  #lift(org: string): void {
    this.#pauses.get(org)?.cancel();
    if (this.#pauses.delete(org)) this.#parts.changed(org);
  }
}
