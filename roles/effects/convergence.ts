import { messageOf } from '../../protocols/errors.ts';
import type { PeerId } from '../../protocols/ids.ts';
import { HOUR_MS } from '../../protocols/time.ts';
import { awayOf } from '../policy/failure.ts';
import type { EffectAdapters, EffectKind } from '../ports/effects.ts';
import type { Committed, Journal } from '../ports/journal.ts';
import type { Meter, Runtime } from '../ports/runtime.ts';
import { keepLowest } from './keep-lowest.ts';
import type { Act, EffectLedger } from './ledger.ts';

export interface ConvergenceOptions {
  readonly self: PeerId;
  /** Waits between the checks of a doubtful effect, in milliseconds. Default 1 s, 15 s, 2 min. */
  readonly looksMs?: readonly number[];
}

export interface ConvergenceParts {
  readonly adapters: EffectAdapters;
  readonly ledger: EffectLedger;
  readonly journal: Journal;
  readonly runtime: Runtime;
  readonly meter: Meter;
}

/** Soon, for what is already there, and again for a request that was still in flight when its sender died. */
const LOOKS_MS = [1_000, 15_000, 120_000] as const;
/**
 * Older doubts are left alone: an earlier boot has checked them, or they no longer matter. An hour of wall-clock time.
 */
const REMEMBERED_MS = HOUR_MS;

/** Shortest wait before checking again while the service is unavailable. */
const AWAY_LOOK_MS = 120_000;

interface Watch {
  readonly act: Act;
  readonly cancel: () => void;
}

/**
 * Removes duplicate effects. Two nodes may have written the same one, in a partition or because one took over from
 * another that was only slow. A node that learns of the other's write checks again and reduces the copies to one (E2).
 * Never writes: what a person deleted stays deleted.
 */
export class Convergence {
  readonly #options: ConvergenceOptions;
  readonly #parts: ConvergenceParts;
  readonly #watched = new Map<string, Watch>();
  readonly #stopping = new AbortController();
  readonly #looking = new Set<Promise<void>>();

  constructor(options: ConvergenceOptions, parts: ConvergenceParts) {
    this.#options = options;
    this.#parts = parts;
    parts.journal.onCommit((entries) => this.#onCommit(entries));
  }

  /** Resumes checks that an earlier boot left open. */
  async start(): Promise<void> {
    const { ledger, runtime } = this.#parts;
    for (const act of await ledger.doubtful(runtime.wall() - REMEMBERED_MS)) this.watch(act);
  }

  async stop(): Promise<void> {
    this.#stopping.abort();
    for (const { cancel } of this.#watched.values()) cancel();
    this.#watched.clear();
    await Promise.allSettled(this.#looking);
  }

  /** Schedules a few checks from now on, replacing earlier ones. */
  watch(act: Act): void {
    const isConverging = this.#adapterOf(act) !== undefined;
    if (isConverging && !this.#stopping.signal.aborted) this.#lookAt(act, this.#options.looksMs ?? LOOKS_MS);
  }

  #onCommit(entries: readonly Committed[]): void {
    for (const { position, decoded } of entries) {
      if (position.origin === this.#options.self || !decoded.ok) continue;
      const { record } = decoded;
      if (record.type !== 'intended' && record.type !== 'effect') continue;
      if (this.#parts.ledger.look(record).by.includes(this.#options.self)) this.watch(record);
    }
  }

  #lookAt(act: Act, [ms, ...further]: readonly number[]): void {
    this.#watched.get(act.key)?.cancel();
    this.#watched.delete(act.key);
    if (ms === undefined) return;
    const cancel = this.#parts.runtime.after(ms, () => {
      this.#lookAt(act, further);
      this.#track(this.#look(act));
    });
    this.#watched.set(act.key, { act, cancel });
  }

  async #look(act: Act): Promise<void> {
    const { ledger, meter, runtime } = this.#parts;
    const adapter = this.#adapterOf(act);
    if (adapter === undefined) return;
    try {
      const { ref, removed } = await keepLowest(adapter, act, this.#stopping.signal);
      const { ref: recorded, says } = ledger.look(act);
      if (removed > 0) meter.count('mindmesh_effects_surplus_total', { kind: act.kind }, removed);
      // If nothing is recorded yet, the task is still running and will record it.
      if (ref !== undefined && recorded !== undefined && (removed > 0 || recorded.id !== ref.id)) {
        await ledger.record(act, ref, removed, says);
      }
    } catch (error) {
      if (this.#stopping.signal.aborted) return;
      runtime.log.warn({ ...act, problem: messageOf(error) }, 'cannot check effect');
      this.#postpone(act, error);
    }
  }

  /**
   * Repeats a check that failed because the service was unavailable, once the service should be back. Replaces the
   * other scheduled checks, which would fail too.
   */
  #postpone(act: Act, error: unknown): void {
    const away = awayOf(error);
    if (away === undefined) return;
    const { wall } = this.#parts.runtime;
    this.#lookAt(act, [Math.max(AWAY_LOOK_MS, (away.until ?? 0) - wall())]);
  }

  #adapterOf({ kind }: Act) {
    const adapter = this.#parts.adapters[kind as EffectKind];
    return adapter?.class === 'converging' ? adapter : undefined;
  }

  #track(look: Promise<void>): void {
    this.#looking.add(look);
    void look.finally(() => this.#looking.delete(look));
  }
}
