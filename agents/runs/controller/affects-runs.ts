import type { MeshRecord } from '#protocols/records/record.ts';

/**
 * Whether a record may cause the next step of a run: records of runs, and orders of people to the session behind one.
 */
export function affectsRuns({ type }: Pick<MeshRecord, 'type'>): boolean {
  return type.startsWith('run-') || type === 'session-order';
}
