import type { EffectLedger } from '../../../roles/effects/ledger.ts';
import type { Plant } from './plants.ts';

/** Returns the memory of effects; with one plant a file next to the log records that an effect was done. */
export function plantedLedger(plant: Plant | undefined, ledger: EffectLedger, flags: Set<string>): EffectLedger {
  if (plant !== 'flag beside the log') return ledger;
  return {
    // A flag cannot express that an effect is only intended.
    status: (act) =>
      flags.has(act.key) ? { intents: 1, by: [], ref: { id: 'as the flag says' } } : ledger.status(act),
    intend: async (act) => {
      flags.add(act.key);
      await ledger.intend(act);
    },
    record: (act, ref, removed) => ledger.record(act, ref, removed),
    listInDoubt: (since) => ledger.listInDoubt(since),
  };
}
