import { buildEventId, buildSlotId } from '../../protocols/ids.ts';
import { deriveRunId, type RunId } from '../../protocols/work/run.ts';
import type { OpenRun } from '../../roles/policy/run-order.ts';
import type { OpenRunDetails } from '../../roles/replica/queries/open-runs.ts';

/** Returns the run id for an event named by a test. */
export function runNamed(name: string): RunId {
  return deriveRunId(buildEventId('test', name.replaceAll(' ', '-')), buildSlotId('developer-general'));
}

/** Returns a waiting run. Its name does not affect its position among others of the same age. */
export function openRun(name: string, branches: readonly string[], fields: Partial<OpenRun> = {}): OpenRun {
  return { run: runNamed(name), repository: 'acme/app', branches, requestedAt: 0, isAdmitted: false, ...fields };
}

/** The same with the details that people see. */
export function knownRun(
  name: string,
  branches: readonly string[],
  fields: Partial<OpenRunDetails> = {},
): OpenRunDetails {
  const about = { eventId: buildEventId('test', name), slot: buildSlotId('developer-general'), attempt: 1 };
  return { ...openRun(name, branches), ...about, kind: 'code', cluster: 'prod-us', ...fields };
}
