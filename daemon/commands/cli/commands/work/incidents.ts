import { plural } from '#lib/plural.ts';
import type { IncidentLine, IncidentList } from '#protocols/api/incidents.ts';
import { describeFiring, nameIncident } from '#protocols/display/alert-text.ts';
import { getString, isOn } from '../../args.ts';
import type { CommandHandler } from '../../command.ts';
import { formatAge, formatTimestamp } from '../../output/humanize.ts';
import type { Rendering } from '../../output/rendering.ts';
import { type Column, renderTable } from '../../output/table.ts';
import { createViewAndNoticeHandler } from '../view-handler.ts';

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

/** Lists the incidents. Notes go to standard error, so that `-o json` remains a list. */
export const run: CommandHandler = createViewAndNoticeHandler(async (client, args) => {
  const all = isOn(args, 'all');
  const list = await client.incidents({ all, limit: Number(getString(args, 'limit') ?? 50) });
  return { view: list.incidents, notice: noteMissing(list, all) };
}, incidentsRendering);

function noteMissing(list: IncidentList, all: boolean): string {
  const { incidents, hasMore } = list;
  if (hasMore)
    return `${describeFiring(list)} Showing the first ${plural(incidents.length, 'incident')}. Increase --limit.\n`;
  if (incidents.length > 0) return '';
  return all
    ? 'No incident is stored. To send alerts from Alertmanager or Grafana, see docs/alerts.md.\n'
    : `${describeFiring(list)} Add --all to include those that have ended.\n`;
}
