import { errorMessage } from '#protocols/errors.ts';
import type { PeerId } from '#protocols/ids.ts';
import { HOUR_MS } from '#protocols/time.ts';
import { detectOutage } from '../policy/failure.ts';
import type { EffectAdapters, EffectKind } from '../ports/effects.ts';
import type { Meter, Runtime } from '../ports/runtime.ts';
import type { CommittedRecord, Journal } from '../ports/store/journal.ts';
import { keepLowest } from './keep-lowest.ts';
import type { EffectDescriptor, EffectLedger } from './ledger.ts';

export interface ConvergenceOptions {
  readonly self: PeerId;
}

export interface ConvergenceParts {
  readonly adapters: EffectAdapters;
  readonly ledger: EffectLedger;
  readonly journal: Journal;
  readonly runtime: Runtime;
  readonly meter: Meter;
}

/** An early check finds existing duplicates; later ones catch a request that was in flight when its sender died. */
const CHECK_DELAYS_MS = [1_000, 15_000, 120_000] as const;
/** Older in-doubt effects are ignored: an earlier boot has checked them, or they no longer matter. Wall-clock time. */
const RESUME_WINDOW_MS = HOUR_MS;

/** Minimum delay before the next check while the service is unavailable. */
const UNAVAILABLE_RETRY_MS = 120_000;

/**
 * Removes duplicate effects. Two nodes may have written the same one, in a partition or because one took over from
 * another that was only slow. A node that learns of the other's write checks again and reduces the copies to one (E2).
 * Never writes: what a person deleted stays deleted.
 */
export class Convergence {
  readonly #options: ConvergenceOptions;
  readonly #parts: ConvergenceParts;
  /** Cancels the next check, by the key of the effect. */
  readonly #watched = new Map<string, () => void>();
  readonly #stopping = new AbortController();
  readonly #pendingChecks = new Set<Promise<void>>();

  constructor(options: ConvergenceOptions, parts: ConvergenceParts) {
    this.#options = options;
    this.#parts = parts;
    parts.journal.onCommit((entries) => this.#onCommit(entries));
  }

  /** Resumes checks that an earlier boot left open. */
  async start(): Promise<void> {
    const { ledger, runtime } = this.#parts;
    for (const act of await ledger.listInDoubt(runtime.wall() - RESUME_WINDOW_MS)) this.watch(act);
  }

  async stop(): Promise<void> {
    this.#stopping.abort();
    for (const cancel of this.#watched.values()) cancel();
    this.#watched.clear();
    await Promise.allSettled(this.#pendingChecks);
  }

  /** Schedules a few checks from now on, replacing earlier ones. */
  watch(act: EffectDescriptor): void {
    const isConverging = this.#findAdapter(act) !== undefined;
    if (isConverging && !this.#stopping.signal.aborted) this.#scheduleChecks(act, CHECK_DELAYS_MS);
  }

  #onCommit(entries: readonly CommittedRecord[]): void {
    for (const { position, decoded } of entries) {
      if (position.origin === this.#options.self || !decoded.ok) continue;
      const { record } = decoded;
      if (record.type !== 'intended' && record.type !== 'effect') continue;
      if (this.#parts.ledger.status(record).by.includes(this.#options.self)) this.watch(record);
    }
  }

  #scheduleChecks(act: EffectDescriptor, [ms, ...remaining]: readonly number[]): void {
    this.#watched.get(act.key)?.();
    this.#watched.delete(act.key);
    if (ms === undefined) return;
    const cancel = this.#parts.runtime.after(ms, () => {
      this.#scheduleChecks(act, remaining);
      this.#track(this.#check(act));
    });
    this.#watched.set(act.key, cancel);
  }

  async #check(act: EffectDescriptor): Promise<void> {
    const { ledger, meter, runtime } = this.#parts;
    const adapter = this.#findAdapter(act);
    if (adapter === undefined) return;
    try {
      const { ref, removed } = await keepLowest(adapter, act, this.#stopping.signal);
      const { ref: recorded, says } = ledger.status(act);
      if (removed > 0) meter.count('mindmesh_effects_surplus_total', { kind: act.kind }, removed);
      // If nothing is recorded yet, the task is still running and will record it.
      if (ref !== undefined && recorded !== undefined && (removed > 0 || recorded.id !== ref.id)) {
        await ledger.record(act, recorded.title === undefined ? ref : { ...ref, title: recorded.title }, removed, says);
      }
    } catch (error) {
      if (this.#stopping.signal.aborted) return;
      runtime.log.warn(
        { ...act, problem: errorMessage(error) },
        'cannot check an effect for duplicates; a duplicate may remain on the forge',
      );
      this.#postpone(act, error);
    }
  }

  /**
   * Repeats a check that failed because the service was unavailable, once the service should be back. Replaces the
   * other scheduled checks, which would fail too.
   */
  #postpone(act: EffectDescriptor, error: unknown): void {
    const outage = detectOutage(error);
    if (outage === undefined) return;
    const { wall } = this.#parts.runtime;
    this.#scheduleChecks(act, [Math.max(UNAVAILABLE_RETRY_MS, (outage.until ?? 0) - wall())]);
  }

  #findAdapter({ kind }: EffectDescriptor) {
    const adapter = this.#parts.adapters[kind as EffectKind];
    return adapter?.class === 'converging' ? adapter : undefined;
  }

  #track(check: Promise<void>): void {
    this.#pendingChecks.add(check);
    void check.finally(() => this.#pendingChecks.delete(check));
  }
}
