import type { EffectTarget } from '#protocols/effects/effects.ts';
import type { Marker } from '#protocols/effects/marker.ts';
import type { CreationOutcome, ExactAdapter } from '#roles/ports/effects.ts';

/** The arguments of `ExactAdapter.create`. */
export interface Creation {
  readonly target: EffectTarget;
  readonly marker: Marker;
  readonly body: unknown;
  readonly signal: AbortSignal;
}

/** An exact effect has one operation and no state, so a function implements it. */
export function toExactAdapter<Parts>(
  create: (parts: Parts, creation: Creation) => Promise<CreationOutcome>,
  parts: NoInfer<Parts>,
): ExactAdapter {
  return { class: 'exact', create: (target, marker, body, signal) => create(parts, { target, marker, body, signal }) };
}
