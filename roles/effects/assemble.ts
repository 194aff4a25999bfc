import type { PeerId } from '#protocols/ids.ts';
import type { EffectAdapters, EffectService } from '../ports/effects.ts';
import type { Meter } from '../ports/runtime.ts';
import { Convergence, type ConvergenceOptions } from './convergence.ts';
import { Effects, type EffectsOptions } from './effects.ts';
import { type EffectLedger, LogLedger, type LogLedgerParts } from './ledger.ts';

export interface AssembleEffectsParts extends LogLedgerParts {
  readonly adapters: EffectAdapters;
  readonly meter: Meter;
  /** Default: the log. Tests may replace it to check that a faulty ledger is detected. */
  readonly ledger?: EffectLedger;
}

export interface AssembledEffects {
  readonly service: EffectService;
  start(): Promise<void>;
  stop(): Promise<void>;
}

/** Assembles the services that perform effects and later check them for duplicates. */
export function assembleEffects(
  options: EffectsOptions & ConvergenceOptions & { readonly self: PeerId },
  parts: AssembleEffectsParts,
): AssembledEffects {
  const ledger = parts.ledger ?? new LogLedger({ self: options.self }, parts);
  const convergence = new Convergence(options, { ...parts, ledger });
  const service = new Effects(options, { ...parts, ledger, watch: (act) => convergence.watch(act) });
  return { service, start: () => convergence.start(), stop: () => convergence.stop() };
}
