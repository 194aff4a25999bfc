import type { IncidentLine } from '#protocols/api/incidents.ts';
import { nameIncident } from '#protocols/display/alert-text.ts';
import { isOn } from '../../args.ts';
import type { CommandHandler } from '../../command.ts';
import { formatAge, formatTimestamp } from '../../output/humanize.ts';
import type { Rendering } from '../../output/rendering.ts';
import { type Column, renderTable } from '../../output/table.ts';
import { createListHandler } from '../view-handler.ts';

const COLUMNS: readonly Column<IncidentLine>[] = [
  { head: 'AGE', right: true, cell: ({ startedAt }, { now }) => formatAge(startedAt, now) },
  { head: 'STARTED', wide: true, cell: ({ startedAt }) => formatTimestamp(startedAt) },
  {
    head: 'SEVERITY',
    cell: ({ severity, state }) => (state === 'firing' ? severity : state),
    paint: ({ severity, state }, paint) =>
      state !== 'firing' ? paint.dim : severity === 'critical' ? paint.red : String,
  },
  { head: 'FIRING', right: true, cell: ({ firing, total }) => `${firing}/${total}` },
  { head: 'ALERT', flexible: true, cell: nameIncident },
  { head: 'SYMPTOM', wide: true, cell: ({ symptom }) => symptom },
  { head: 'CAUSE', flexible: true, optional: 1, cell: ({ diagnosis, progress = '' }) => diagnosis?.cause ?? progress },
  { head: 'INCIDENT', id: true, cell: ({ id }) => id },
];

const incidentsRendering: Rendering<readonly IncidentLine[]> = {
  names: (incidents) => incidents.map(({ id }) => id),
  table: (incidents, display) => renderTable(incidents, COLUMNS, display),
};

export const run: CommandHandler = createListHandler(
  'incidents',
  (args) => ({ all: isOn(args, 'all') }),
  incidentsRendering,
  async (_client, args, isEmpty) => (isEmpty ? describeEmpty(isOn(args, 'all')) : ''),
);

function describeEmpty(all: boolean): string {
  return all
    ? 'No incident is stored. To send alerts from Alertmanager or Grafana, see docs/alerts.md.\n'
    : 'No incident is firing. Add --all to include those that have ended.\n';
}
