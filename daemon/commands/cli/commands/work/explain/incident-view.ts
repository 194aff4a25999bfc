import { plural } from '#lib/plural.ts';
import type { DiagnosisLine, IncidentView } from '#protocols/api/incidents.ts';
import {
  describeAlertCount,
  foldNotifications,
  labelDiagnosis,
  nameIncident,
  SHOWN_ALERTS,
} from '#protocols/display/alert-text.ts';
import { formatChangeVerdict } from '#protocols/display/change-text.ts';
import { formatEnding } from '#protocols/display/ending-text.ts';
import { renderFacts } from '../../../output/facts.ts';
import { formatAge, formatTimestamp } from '../../../output/humanize.ts';
import type { Display } from '../../../output/rendering.ts';
import { sanitize } from '../../../output/sanitize.ts';
import { textWidth } from '../../../output/wrap.ts';
import { formatDetail } from '../../../views/review.ts';
import { formatCost, formatEntry, indentLines } from './timeline-view.ts';

const WIDE_HINT = 'Add -o wide to list them.';

/** Renders what is wrong, why, and what to do, like the top of the incident's page. */
export function renderIncident(incident: IncidentView, display: Display): string {
  const { id, state, severity, startedAt, symptom, diagnosis, progress, change, ending, cost } = incident;
  const formatDiagnosis = (line: DiagnosisLine) =>
    `${labelDiagnosis(line)}, ${formatAge(line.at, display.now)} ago: ${line.cause}`;
  const lists = {
    incident: [id],
    state: [`${state === 'firing' ? severity : `${state}, ${severity}`}, ${describeAlertCount(incident)}`],
    started: [`${formatTimestamp(startedAt)}, ${formatAge(startedAt, display.now)} ago`],
    symptom: [symptom],
    cause: [diagnosis && formatDiagnosis(diagnosis), progress],
    next: incident.nextSteps,
    change: [change && formatChangeVerdict(change)],
    also: incident.otherDiagnoses.map(formatDiagnosis),
    alert: listAlerts(incident, display),
    ending: ending ? formatEnding({ ...ending, diagnosis: undefined, suspect: undefined }) : [],
    'follow-up': incident.questions,
    commands: incident.commands.map((name) => `mindmesh incident ${name} ${incident.eventId}`),
    cost: [formatCost(cost)],
    ...Object.fromEntries(incident.links.map(({ name, url }) => [name, [url]])),
  };
  const rows = Object.entries(lists).flatMap(([label, texts]) =>
    texts.flatMap((text) => (text ? text.split('\n') : [])).map((line) => [label, line] as const),
  );
  return `${display.paint.bold(sanitize(nameIncident(incident)))}\n${renderFacts(rows, display)}`;
}

function listAlerts({ alerts, omitted }: IncidentView, { wide }: Display): string[] {
  const shown = wide ? alerts : alerts.slice(0, SHOWN_ALERTS);
  const rest = alerts.length + omitted - shown.length;
  return [
    ...shown.map(
      ({ name, place, state, symptom }) => `${name}${place && ` in ${place}`}: ${state}${symptom && ` (${symptom})`}`,
    ),
    ...(rest > 0 ? [`and ${rest} more.${wide ? '' : ` ${WIDE_HINT}`}`] : []),
  ];
}

/** Renders the evidence of the diagnosis, and the events of all alerts and follow-ups. */
export function renderIncidentHistory({ diagnosis, timeline, omittedEvents }: IncidentView, display: Display): string {
  const blocks = [
    ...(diagnosis?.result.answer.findings ?? []).map(({ title, where, detail }) => [
      display.paint.bold(sanitize(title)),
      ...indentLines([...(where ? [sanitize(where)] : []), ...formatDetail(detail, textWidth(display))]),
    ]),
    ...(omittedEvents > 0 ? [[`Not shown: ${plural(omittedEvents, 'older event')}.`]] : []),
    ...(display.wide ? timeline : foldNotifications(timeline)).map((item) =>
      Array.isArray(item) ? [`${plural(item.length, 'more notification')}. ${WIDE_HINT}`] : formatEntry(item, display),
    ),
  ];
  return blocks.map((lines) => `${lines.join('\n')}\n`).join('\n');
}
