import type { RunPhase } from './run.ts';

// Not in `run.ts`, which the dashboard cannot import.
export function isFinalPhase(phase: RunPhase): boolean {
  return phase === 'Succeeded' || phase === 'Failed' || phase === 'Cancelled';
}
