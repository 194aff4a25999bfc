import type { IncidentView } from '#protocols/api/incidents.ts';
import { formatChangeHeadline } from '#protocols/display/change-text.ts';
import { formatEnding } from '#protocols/display/ending-text.ts';

/** Returns the rows that `explain` shows first for an alert. */
export function listIncidentFacts({
  alerts,
  omitted,
  diagnosis,
  progress,
  ending,
  questions,
}: IncidentView): [string, string][] {
  const { answer, change } = diagnosis?.result ?? {};
  const lists = {
    alert: [
      ...alerts.map(({ name, place, state }) => `${name}${place && ` in ${place}`}: ${state}`),
      omitted > 0 && `and ${omitted} more`,
    ],
    cause: [diagnosis && `${diagnosis.label}: ${diagnosis.cause}`, progress],
    next: answer?.recommendations ?? [],
    change: [change && formatChangeHeadline(change)],
    ending: ending ? formatEnding({ ...ending, diagnosis: undefined }) : [],
    asked: questions,
  };
  return Object.entries(lists).flatMap(([label, lines]) =>
    lines.flatMap((line): [string, string][] => (line ? [[label, line]] : [])),
  );
}
