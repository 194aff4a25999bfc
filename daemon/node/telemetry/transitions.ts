import { errorMessage } from '#protocols/errors.ts';
import type { MeshRecord } from '#protocols/records/record.ts';
import { RUN_PHASES } from '#protocols/work/run.ts';
import { TASK_STATES } from '#protocols/work/task-states.ts';
import type { Meter, Runtime } from '#roles/ports/runtime.ts';
import { tableKey } from '#roles/ports/store/tables.ts';
import { type EventHistoryParts, loadFacts } from '#roles/replica/queries/event-histories.ts';
import { deriveTransitions, type PriorState, SESSION_STATES } from '#roles/replica/queries/transitions.ts';
import { filterByType } from '#roles/replica/tables/event-history.ts';
import { getRow } from '#roles/replica/tables/rows.ts';

export interface TransitionParts extends EventHistoryParts {
  readonly meter: Meter;
  readonly runtime: Pick<Runtime, 'log'>;
}

/** Counts only the transitions that this node records, so that a sum over all nodes counts each once. */
export function countTransitions(parts: TransitionParts): void {
  const { meter, journal } = parts;
  // Initialised to 0, because Prometheus sees no increase in the first sample of a series.
  for (const state of TASK_STATES) meter.count('mindmesh_task_transitions_total', { state }, 0);
  for (const state of SESSION_STATES) meter.count('mindmesh_session_transitions_total', { state }, 0);
  for (const phase of RUN_PHASES) meter.count('mindmesh_run_transitions_total', { phase }, 0);
  journal.onCommit((entries) => {
    for (const { own, decoded } of entries) if (own && decoded.ok) observeRecord(decoded.record, parts);
  });
}

function observeRecord(record: MeshRecord, parts: TransitionParts): void {
  const { tables, runtime } = parts;
  if (record.type === 'distribution' && record.revision > 0) {
    loadEarlierSlots(record, parts).then(
      (slots) => countRecord(record, { slots }, parts),
      (error) =>
        runtime.log.warn(
          { problem: errorMessage(error) },
          'cannot count the tasks of a decision; only metrics are affected',
        ),
    );
  } else if (record.type === 'session-order') {
    const hasRun = getRow(tables, 'openRuns', tableKey(record.eventId, record.slot)) !== undefined;
    countRecord(record, { hasRun }, parts);
  } else {
    countRecord(record, {}, parts);
  }
}

/** A new decision about an event repeats the slots of the earlier ones. */
async function loadEarlierSlots(
  { eventId, revision }: Extract<MeshRecord, { type: 'distribution' }>,
  parts: EventHistoryParts,
): Promise<NonNullable<PriorState['slots']>> {
  const decisions = filterByType(await loadFacts(eventId, parts, { types: ['distribution'] }), 'distribution');
  const earlier = decisions.filter(({ record }) => record.revision < revision);
  return new Set(earlier.flatMap(({ record }) => record.slots.map(({ slot }) => slot)));
}

function countRecord(record: MeshRecord, before: PriorState, { meter }: TransitionParts): void {
  const { tasks = [], session, run } = deriveTransitions(record, before);
  for (const state of tasks) meter.count('mindmesh_task_transitions_total', { state });
  if (session !== undefined) meter.count('mindmesh_session_transitions_total', { state: session });
  if (run !== undefined) meter.count('mindmesh_run_transitions_total', { phase: run });
}
