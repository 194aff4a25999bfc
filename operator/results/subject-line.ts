import type { SubjectLine } from '#protocols/api/results.ts';
import { countBySeverity, isUnfixed } from '#protocols/display/results-text.ts';
import { mergeRepeats } from './findings.ts';
import type { EventSummary } from './summary.ts';

const WORST_FIRST = [
  'dead',
  'not done',
  'failed',
  'cancelled',
  'partial',
  'paused',
  'waiting',
  'running',
  'accepted',
  'offered',
  'received',
  'skipped',
  'done',
];

/** @param events newest first */
export function toSubjectLine(subject: string, events: readonly EventSummary[]): SubjectLine {
  const latest = findLatest(events);
  // An event about a check has the title of that check.
  const described = events.find(({ type, line }) => type !== 'other' && line.title !== undefined) ?? latest;
  const statuses = events.flatMap(({ status }) => status || []);
  const findings = mergeRepeats(events.flatMap((each) => each.findings));
  const dismissed = findings.flatMap(({ severity, dismissal }) => (dismissal ? { severity, ...dismissal } : []));
  return {
    subject,
    type: described?.type ?? 'other',
    title: described?.line.title ?? '',
    // Later events may have a short form of the pull request, in which a merged one is just closed.
    status: statuses.includes('merged') ? 'merged' : statuses[0],
    state: findWorstState(events),
    severity: described?.line.severity,
    author: events.find(({ author }) => author)?.author,
    at: latest?.line.at ?? 0,
    // The findings of an alert are the evidence of its diagnosis.
    findings: countBySeverity(statuses[0] === 'resolved' ? [] : findings.filter(isUnfixed)),
    ...(dismissed.length > 0 && { dismissed }),
  };
}

/** Returns the newest event that lists show by default, or else the newest. */
export function findLatest(events: readonly EventSummary[]): EventSummary | undefined {
  return events.find(({ isRoutine }) => !isRoutine) ?? events[0];
}

/** Whether an event has no effect on the line of a subject that also has events that are not routine. */
export function isInert({ isRoutine, type, tasks, line }: EventSummary): boolean {
  return isRoutine && type === 'other' && tasks.length === 0 && line.state !== 'received';
}

/** Only later work of the same type replaces a task's state: a reply to a comment does not complete a review. */
function findWorstState(events: readonly EventSummary[]): string | undefined {
  const latest = new Map<string, string>();
  for (const { line, tasks } of events.toReversed()) {
    if (line.state === 'received') latest.set(line.eventId, line.state);
    const byWork = Map.groupBy(tasks, ({ general, isReview }) => `${general} ${isReview ? 'review' : line.type}`);
    for (const [work, same] of byWork) {
      const state = pickWorstState(same.map((task) => task.state));
      if (state !== undefined) latest.set(work, state);
    }
  }
  return pickWorstState([...latest.values()]);
}

export function pickWorstState(states: readonly string[]): string | undefined {
  return WORST_FIRST.find((state) => states.includes(state));
}
