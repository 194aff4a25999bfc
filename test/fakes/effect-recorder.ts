import { effectKey } from '../../protocols/effects/effects.ts';
import type { MeshError } from '../../protocols/errors.ts';
import type { Effect, EffectResult, EffectService } from '../../roles/ports/effects.ts';

/** Records every effect instead of performing it; fails with `problem` while that is set. */
export class EffectRecorder implements EffectService {
  readonly done: Effect[] = [];
  problem: MeshError | undefined;

  serves(): boolean {
    return true;
  }

  async perform(effect: Effect): Promise<EffectResult> {
    if (this.problem !== undefined) throw this.problem;
    this.done.push(effect);
    return { key: effectKey(effect.eventId, effect.slot, effect.name), ref: { id: '1' }, outcome: 'performed' };
  }
}
