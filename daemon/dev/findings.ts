import type { ExplainView } from '../../protocols/api/operator.ts';
import { SEVERITIES } from '../../protocols/events/event-constants.ts';
import type { Finding } from '../../protocols/work/result.ts';

/** As many as fit on a screen with the addresses. */
const MAX_FINDINGS = 10;

/** Returns the lines that tell what the generals found in the sample, and how to find more. */
export function formatFindings({ tasks, settled, reviewedFor = [] }: ExplainView): string[] {
  const [earlier] = reviewedFor;
  if (earlier !== undefined) return [`An earlier start with this data has reviewed it: ${earlier.eventId}`];
  const results = tasks.flatMap(({ result }) => result ?? []);
  const rows = formatRows(results.flatMap(({ answer }) => answer.findings));
  const unfinished = results.find(({ incomplete }) => incomplete !== undefined);
  if (unfinished !== undefined) {
    const why = unfinished.incomplete?.problem ?? unfinished.degraded ?? unfinished.incomplete?.cause ?? '';
    return [...rows, `The review is not complete: ${toOneLine(why)}`];
  }
  if (settled === undefined) return [...rows, 'The others are still at work.'];
  if (rows.length === 0 || results.some(({ engine }) => engine === 'model')) return rows;
  return [
    ...rows,
    'Fixed rules found these. A model finds more: set OPENAI_API_KEY, or OPENAI_BASE_URL, and start again.',
  ];
}

/** Several generals report the same finding, which is listed once. */
function formatRows(findings: readonly Finding[]): string[] {
  const cells = findings
    .toSorted((a, b) => SEVERITIES.indexOf(b.severity) - SEVERITIES.indexOf(a.severity) || comparePlaces(a, b))
    .map((each) => ({ severity: each.severity, place: formatPlace(each), title: toOneLine(each.title) }));
  const distinct = cells.filter(
    ({ place, title }, i) => cells.findIndex((each) => each.place === place && each.title === title) === i,
  );
  const shown = distinct.slice(0, MAX_FINDINGS);
  const width = Math.max(0, ...shown.map(({ place }) => place.length));
  const rows = shown.map(({ severity, place, title }) => `  ${severity.padEnd(8)}  ${place.padEnd(width)}  ${title}`);
  return distinct.length > shown.length ? [...rows, `  and ${distinct.length - shown.length} more`] : rows;
}

function comparePlaces(a: Finding, b: Finding): number {
  return formatPlace(a).localeCompare(formatPlace(b), 'en', { numeric: true });
}

function formatPlace({ where = '', line }: Finding): string {
  return toOneLine(line === undefined ? where : `${where}:${line}`);
}

/** A model wrote the text, so it must not steer the terminal. */
function toOneLine(text: string): string {
  return text.replace(/\p{C}+/gu, ' ').slice(0, 200);
}
