import { truncate } from '#lib/truncate.ts';
import type { ExplainView } from '#protocols/api/operator.ts';
import { SEVERITIES } from '#protocols/events/event-constants.ts';
import { getAnswerer } from '#protocols/work/answerer.ts';
import type { Finding } from '#protocols/work/result.ts';
import type { SampleFile } from '../../adapters/forges/sample/sample-change.ts';

/** As many as fit on a screen with the URLs. */
const MAX_FINDINGS = 8;

/** Returns lines that show what the generals found in the sample, and how to find more. */
export function formatFindings({ tasks, settled }: ExplainView, files: readonly SampleFile[]): string[] {
  const results = tasks.flatMap(({ result }) => result ?? []);
  const rows = formatRows(
    results.flatMap(({ answer }) => answer.findings),
    files,
  );
  const unfinished = results.find(({ incomplete }) => incomplete !== undefined);
  if (unfinished !== undefined) {
    const why = unfinished.incomplete?.problem ?? unfinished.degraded ?? unfinished.incomplete?.cause ?? '';
    return [...rows, `The review is incomplete: ${toOneLine(why)}`];
  }
  if (settled === undefined) return [...rows, 'The other generals are still working.'];
  if (rows.length === 0 || results.some((each) => getAnswerer(each).judges)) return rows;
  return [
    ...rows,
    'These findings are from the fixed rules. To review with a model, set OPENAI_API_KEY or OPENAI_BASE_URL and restart.',
  ];
}

/** Several generals report the same finding, which is listed once, above its line of code. */
function formatRows(findings: readonly Finding[], files: readonly SampleFile[]): string[] {
  const cells = findings
    .toSorted((a, b) => SEVERITIES.indexOf(b.severity) - SEVERITIES.indexOf(a.severity) || comparePlaces(a, b))
    .map((each) => ({
      severity: each.severity,
      place: formatPlace(each),
      title: toOneLine(each.title),
      code: findCode(each, files),
    }));
  const distinct = cells.filter(
    ({ place, title }, i) => cells.findIndex((each) => each.place === place && each.title === title) === i,
  );
  const shown = distinct.slice(0, MAX_FINDINGS);
  const width = Math.max(0, ...shown.map(({ place }) => place.length));
  const rows = shown.flatMap(({ severity, place, title, code }) => [
    `  ${severity.padEnd(8)}  ${place.padEnd(width)}  ${title}`,
    ...(code ? [`${' '.repeat(12)}> ${code}`] : []),
  ]);
  return distinct.length > shown.length ? [...rows, `  and ${distinct.length - shown.length} more`] : rows;
}

function findCode({ where, line = 0 }: Finding, files: readonly SampleFile[]): string | undefined {
  const file = files.find(({ path }) => path === where);
  return file?.head.split('\n')[line - 1]?.trim();
}

function comparePlaces(a: Finding, b: Finding): number {
  return formatPlace(a).localeCompare(formatPlace(b), 'en', { numeric: true });
}

function formatPlace({ where = '', line }: Finding): string {
  return toOneLine(line === undefined ? where : `${where}:${line}`);
}

/** The text comes from a model, so it must not control the terminal. */
function toOneLine(text: string): string {
  return truncate(text.replace(/\p{C}+/gu, ' '), 200);
}
