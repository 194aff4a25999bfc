import { eventIdOf, slotOf } from '../../protocols/ids.ts';
import { type RunId, runIdOf } from '../../protocols/run.ts';
import type { OpenRun } from '../../roles/policy/run-order.ts';
import type { KnownRun } from '../../roles/replica/queries/open-runs.ts';

/** Returns the run id for an event named by a test. */
export function runNamed(name: string): RunId {
  return runIdOf(eventIdOf('test', name.replaceAll(' ', '-')), slotOf('developer-general'));
}

/** Returns a waiting run. Its name does not affect its position among others of the same age. */
export function openRun(name: string, branches: readonly string[], fields: Partial<OpenRun> = {}): OpenRun {
  return { run: runNamed(name), repository: 'acme/app', branches, requestedAt: 0, isAdmitted: false, ...fields };
}

/** The same with the details that people see. */
export function knownRun(name: string, branches: readonly string[], fields: Partial<KnownRun> = {}): KnownRun {
  const about = { eventId: eventIdOf('test', name), slot: slotOf('developer-general'), attempt: 1 };
  return { ...openRun(name, branches), ...about, kind: 'code', cluster: 'prod-us', ...fields };
}
