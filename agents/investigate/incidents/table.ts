import { tableKey } from '#roles/ports/store/tables.ts';
import { isLowerPosition } from '#roles/replica/tables/events.ts';
import { byType, type Projection, put, remove } from '#roles/replica/tables/projection.ts';
import type { Row } from '#roles/replica/tables/rows.ts';
import { getRow } from '#roles/replica/tables/rows.ts';
import { listFiringGroups } from './queries.ts';

/** Decisions about alert groups, and an index of them by incident. Of rival decisions, the lowest position counts. */
export const ALERT_DECISIONS: Projection = {
  name: 'alert-decisions',
  version: 2,
  tables: ['alert_decisions', 'incident_events'],
  expireWithEvent: (eventId, tables) =>
    listIncidentKeys(getRow(tables, 'alert_decisions', eventId)).map((key) => remove('incident_events', key)),
  listOpenSubjects: listFiringGroups,
  project: byType({
    distribution: ({ record: { alert, eventId, subject, revision, at }, position }, rows) => {
      if (alert === undefined || revision > 0) return [];
      const known = rows.get('alert_decisions', eventId);
      if (!isLowerPosition(position, known)) return [];
      const row = { ...position, ...alert, eventId, subject, at };
      return [
        ...listIncidentKeys(known).map((key) => remove('incident_events', key)),
        ...listIncidentKeys(row).map((key) => put('incident_events', key, true)),
        put('alert_decisions', eventId, row),
      ];
    },
  }),
};

/** Returns the key that links a decision to its incident, if it has one. */
function listIncidentKeys(row: Row<'alert_decisions'> | undefined): string[] {
  return row?.incident === undefined ? [] : [tableKey(row.incident, row.eventId)];
}
