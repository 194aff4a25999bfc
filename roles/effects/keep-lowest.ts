import type { EffectRef } from '#protocols/effects/effects.ts';
import type { ConvergingAdapter } from '../ports/effects.ts';
import type { EffectDescriptor } from './ledger.ts';

export interface DeduplicationResult {
  /** Absent if nothing with this key exists. */
  readonly ref?: EffectRef;
  readonly removed: number;
}

/**
 * Lists by key, keeps the lowest id and removes the others. Safe for several nodes at any time: the lowest id of all is
 * the lowest in every list that contains it, so nobody ever removes it.
 */
export async function keepLowest(
  adapter: ConvergingAdapter,
  act: EffectDescriptor,
  signal: AbortSignal,
): Promise<DeduplicationResult> {
  const [ref, ...surplus] = await adapter.list(act.target, act.key, signal);
  for (const { id } of surplus) await adapter.remove(act.target, id, signal);
  return { removed: surplus.length, ref };
}
