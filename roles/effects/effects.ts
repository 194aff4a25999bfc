// An effect, such as a comment, must exist once, although a node may crash after the request, or two nodes may run the
// same task. Every attempt derives the same key for it. If the logs record that key as done, it is not repeated, unless
// it is a standing effect with a new text. An `exact` effect is simply retried, because the service refuses or ignores
// a duplicate. A `converging` effect carries its key in a marker, and takes these steps (E1, E2):
// 1. Write `intended` to disk, so that a later attempt knows that a request may have been sent.
// 2. If a copy may exist, list the items with that key. If there is one, use it instead of steps 3 and 4.
// 3. Write the item.
// 4. List again, keep the lowest id and remove the others. All nodes choose the same item, so one always remains.
// 5. Write `effect` to disk.
// A concurrent request may arrive after step 4, so convergence.ts repeats that step later if another attempt is known.

import { sleep } from '#lib/sleep.ts';
import { CheckBodySchema } from '#protocols/effects/effect-bodies.ts';
import { type EffectRef, effectKey, targetKey } from '#protocols/effects/effects.ts';
import type { Marker } from '#protocols/effects/marker.ts';
import { asMeshError, hasCode, MeshError } from '#protocols/errors.ts';
import type { PeerId } from '#protocols/ids.ts';
import { backoffMs } from '../policy/backoff.ts';
import { detectOutage } from '../policy/failure.ts';
import type {
  ConvergingAdapter,
  Effect,
  EffectAdapters,
  EffectKind,
  EffectResult,
  EffectService,
  ExactAdapter,
} from '../ports/effects.ts';
import type { Meter, Runtime } from '../ports/runtime.ts';
import { type DeduplicationResult, keepLowest } from './keep-lowest.ts';
import type { EffectDescriptor, EffectLedger } from './ledger.ts';

export interface EffectsOptions {
  readonly self: PeerId;
  /** Attempts per execution before the task is released. Default 3; further retries belong to the task (W4). */
  readonly tries?: number;
}

export interface EffectsParts {
  readonly adapters: EffectAdapters;
  readonly ledger: EffectLedger;
  /** Called for effects that may exist twice and must be checked again later. */
  readonly watch: (act: EffectDescriptor) => void;
  readonly runtime: Pick<Runtime, 'after' | 'random' | 'log' | 'tracer'>;
  readonly meter: Meter;
}

const DEFAULT_TRIES = 3;

/** One effect being performed. */
interface EffectCall {
  readonly act: EffectDescriptor;
  readonly effect: Effect;
  readonly marker: Marker;
  readonly signal: AbortSignal;
}

interface WriteResult {
  readonly ref: EffectRef;
  readonly removed: number;
}

/** Performs effects. A crash between any two steps is harmless. */
export class Effects implements EffectService {
  readonly #options: EffectsOptions;
  readonly #parts: EffectsParts;

  constructor(options: EffectsOptions, parts: EffectsParts) {
    this.#options = options;
    this.#parts = parts;
  }

  serves(kind: EffectKind): boolean {
    return this.#parts.adapters[kind] !== undefined;
  }

  async perform(effect: Effect, signal: AbortSignal): Promise<EffectResult> {
    const { eventId, slot, kind, target, hops, says } = effect;
    const act: EffectDescriptor = { eventId, slot, key: deriveEffectKey(effect), kind, target };
    const { ledger, meter, runtime } = this.#parts;
    const before = ledger.status(act);
    const isOutdated = effect.isStanding === true && says !== undefined && says !== before.says;
    if (before.ref !== undefined && !isOutdated) {
      meter.count('mindmesh_effects_total', { kind, outcome: 'repeated' });
      return { key: act.key, ref: before.ref, outcome: 'repeated' };
    }
    const call = { act, effect, marker: { hops, key: act.key }, signal };
    const endSpan = runtime.tracer?.begin(act, { type: 'effect', kind, key: act.key });
    try {
      const isShared = effect.isStanding === true || effect.key !== undefined;
      const { ref, removed } = await this.#dispatch(call, before.intents > 0 || isShared);
      await ledger.record(act, kind === 'check-run' ? withCheckTitle(ref, effect) : ref, removed, says);
      // Another node may have recorded the same intent meanwhile, and a request may still be in flight.
      if (ledger.status(act).intents > 1 || effect.isRepeat) this.#parts.watch(act);
      meter.count('mindmesh_effects_total', { kind, outcome: 'performed' });
      endSpan?.();
      return { key: act.key, ref, outcome: 'performed' };
    } catch (error) {
      meter.count('mindmesh_effects_total', { kind, outcome: isRefusal(error) ? 'refused' : 'unclear' });
      endSpan?.({ error: asMeshError(error).code });
      throw error;
    }
  }

  #dispatch(call: EffectCall, isDoubtful: boolean): Promise<WriteResult> {
    const { kind } = call.effect;
    const adapter = this.#parts.adapters[kind];
    if (adapter === undefined) throw new MeshError('effect-unserved', { kind });
    return adapter.class === 'exact' ? this.#create(adapter, call) : this.#converge(adapter, call, isDoubtful);
  }

  async #create(adapter: ExactAdapter, call: EffectCall): Promise<WriteResult> {
    const { act, effect, marker, signal } = call;
    await this.#parts.ledger.intend(act);
    return this.#withRetries(call, async () => {
      const result = await adapter.create(act.target, marker, effect.body, signal);
      if (result.outcome !== 'conflict') return { ref: result.ref, removed: 0 };
      throw new MeshError(
        'effect-conflict',
        { kind: act.kind, key: act.key, problem: result.problem },
        { fix: result.fix },
      );
    });
  }

  async #converge(adapter: ConvergingAdapter, call: EffectCall, isDoubtful: boolean): Promise<WriteResult> {
    const { act, effect, marker, signal } = call;
    let mayExist = isDoubtful;
    return this.#withRetries(call, async () => {
      // Recorded before every write, so that a second write is detectable even after a crash.
      await this.#parts.ledger.intend(act);
      let found: DeduplicationResult | undefined;
      if (mayExist) found = await this.#deduplicate(adapter, call);
      else if (effect.isRepeat) found = await this.#tryDeduplicate(adapter, call);
      if (found?.ref !== undefined)
        return this.#reuseExisting(adapter, call, { ref: found.ref, removed: found.removed });
      mayExist = true;
      const written = await adapter.write(act.target, marker, effect.body, signal);
      const survivor = await this.#tryDeduplicate(adapter, call);
      // The list may lag behind and not show the new item yet.
      if (survivor.ref === undefined || survivor.ref.id === written.id)
        return { ref: written, removed: survivor.removed };
      return this.#reuseExisting(adapter, call, { ref: survivor.ref, removed: survivor.removed });
    });
  }

  /**
   * The effect already exists: the first copy stays. A standing effect, shared by several events, is updated with this
   * event's text.
   */
  async #reuseExisting(
    adapter: ConvergingAdapter,
    { act, effect, marker, signal }: EffectCall,
    existing: WriteResult,
  ): Promise<WriteResult> {
    if (effect.isStanding === true) await adapter.rewrite?.(act.target, existing.ref.id, marker, effect.body, signal);
    return existing;
  }

  async #deduplicate(adapter: ConvergingAdapter, { act, effect, signal }: EffectCall) {
    const survivor = await keepLowest(adapter, act, signal);
    if (survivor.removed > 0)
      this.#parts.meter.count('mindmesh_effects_surplus_total', { kind: effect.kind }, survivor.removed);
    return survivor;
  }

  /** Finds nothing for an urgent effect while listing is rate-limited. `Convergence` removes a copy that this misses. */
  async #tryDeduplicate(adapter: ConvergingAdapter, call: EffectCall): Promise<DeduplicationResult> {
    try {
      return await this.#deduplicate(adapter, call);
    } catch (error) {
      if (call.effect.isUrgent !== true || detectOutage(error)?.until === undefined) throw error;
      return { removed: 0 };
    }
  }

  /**
   * Retries a few times, unless the service rejected the request or gave a retry-after time. After a stall, the caller
   * must decide again whether the effect is needed.
   */
  async #withRetries<T>({ act, signal }: EffectCall, step: () => Promise<T>): Promise<T> {
    for (let tries = 1; ; tries++) {
      try {
        return await step();
      } catch (error) {
        const isFutile = isRefusal(error) || hasCode(error, 'disk-stalled') || detectOutage(error)?.until !== undefined;
        if (isFutile || signal.aborted || tries >= (this.#options.tries ?? DEFAULT_TRIES)) throw error;
        const { code, message } = asMeshError(error);
        this.#parts.runtime.log.warn(
          { ...act, code, problem: message },
          'effect failed with an unknown outcome; retrying',
        );
        await sleep(this.#parts.runtime, backoffMs(tries, this.#parts.runtime.random()), signal);
      }
    }
  }
}

function deriveEffectKey({ eventId, slot, name, target, isStanding, key }: Effect) {
  return key ?? (isStanding === true ? targetKey(target, name) : effectKey(eventId, slot, name));
}

/** True if the service or this node rejected the effect. After an unexpected error, the outcome is unknown. */
function isRefusal(error: unknown): boolean {
  return error instanceof MeshError && !error.retryable && !hasCode(error, 'internal');
}

/** Bodies are not recorded, but `explain` should tell the checks of a commit apart. */
function withCheckTitle(ref: EffectRef, { body }: Effect): EffectRef {
  const check = CheckBodySchema.safeParse(body).data;
  return check === undefined ? ref : { ...ref, title: `${check.name}: ${check.unfinished ?? check.conclusion}` };
}
