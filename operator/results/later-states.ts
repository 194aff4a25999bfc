import { loadCampaignRow } from '#agents/automate/campaigns/row.ts';
import type { ReviewStateParts } from '#agents/review/queries/review-state.ts';
import type { SubjectLine } from '#protocols/api/results.ts';
import { formatCampaignState } from '#protocols/display/campaign-text.ts';
import { isRefuted } from '#protocols/display/results-text.ts';
import type { Severity } from '#protocols/events/event.ts';
import { SEVERITIES } from '#protocols/events/event-constants.ts';
import { buildSlotId, type EventId } from '#protocols/ids.ts';
import { REPOSITORY_TASK_TYPE } from '#protocols/work/campaign.ts';
import { newestFirst, type Tables, tableKey } from '#roles/ports/store/tables.ts';
import { type EventHistoryParts, loadEventHistory } from '#roles/replica/queries/event-histories.ts';
import { isCancelled } from '#roles/replica/queries/session-orders.ts';
import { isUnreported } from '#roles/replica/tables/alert-reminders.ts';
import { getRow } from '#roles/replica/tables/rows.ts';
import { findLatest, isInert, toSubjectLine } from './subject-line.ts';
import type { EventSummary } from './summary.ts';
import { findUnknownSeverity } from './unknown-findings.ts';

const UNKNOWN_ALERT = 'Unknown alert, whose notifications have expired';

// What a stored summary cannot know, because it is in the history of no event, or of another one.

/** Tells the tasks that a person cancelled from dead letters. */
export function withCancellations(summary: EventSummary, tables: Pick<Tables, 'get'>): EventSummary {
  const { line } = summary;
  const tasks = summary.tasks.map((task) =>
    isCancelled(line.eventId, { state: task.state, slot: buildSlotId(task.general) }, tables)
      ? { ...task, state: 'cancelled' }
      : task,
  );
  const has = (state: string) => tasks.some((task) => task.state === state);
  return { ...summary, tasks, line: has('cancelled') && !has('dead') ? { ...line, isCancelled: true } : line };
}

/** @param events newest first */
export function loadSubjectLine(
  subject: string,
  events: readonly EventSummary[],
  parts: ReviewStateParts,
): Promise<SubjectLine> {
  return withCampaignState(withReportState(toListedLine(subject, events, parts.tables), parts), parts);
}

/** Adds what the sender of an alert has last reported. It depends on the time, so no stored line has it. */
export function withReportState(listed: ListedLine, { runtime, tables }: ReviewStateParts): ListedLine {
  const { line } = listed;
  if (line.status !== 'firing') return listed;
  if (isUnreported(line.subject, runtime.wall(), tables)) return { ...listed, line: { ...line, status: 'unreported' } };
  const { on = [], leftOut = 0 } = getRow(tables, 'alert_groups', line.subject)?.alerts ?? {};
  return { ...listed, line: { ...line, firing: Math.max(1, on.length + leftOut) } };
}

/** True for an alert that has neither events nor reminders any more. */
export function isForgotten({ line }: ListedLine): boolean {
  return line.status === 'unreported' && line.title === UNKNOWN_ALERT;
}

/** A line with what the filters of a list need. Stored: raise `SUMMARIES.version` when it changes. */
export interface ListedLine {
  readonly line: SubjectLine;
  /** Sorts like `line.at`, newest first. */
  readonly key: string;
  /** All its events are routine. */
  readonly isRoutine: boolean;
  /** It fires, or has a severity or a finding, whatever became of that. */
  readonly isSevere: boolean;
  /** The highest severity of its alerts, and of its findings that were not refuted. */
  readonly standing?: Severity;
  readonly repositories: readonly string[];
  /** Set if its latest event is the task of a campaign. */
  readonly campaignTask?: EventId;
}

/** @param events newest first; none if those of an open pull request or a firing alert have expired */
export function toListedLine(subject: string, events: readonly EventSummary[], tables: Tables): ListedLine {
  const latest = findLatest(events);
  const pull = latest === undefined ? getRow(tables, 'pulls', subject) : undefined;
  const group = latest === undefined ? getRow(tables, 'alert_groups', subject) : undefined;
  const unknownUpTo = findUnknownSeverity(subject, events, tables);
  const line: SubjectLine = {
    ...toSubjectLine(
      subject,
      events.map((each) => withCancellations(each, tables)),
    ),
    ...(pull?.isOpen && { type: 'pull-request', status: pull.isDraft ? 'draft' : 'open', at: pull.at }),
    ...(group?.alerts?.on[0] !== undefined && { type: 'alert', status: 'firing', title: UNKNOWN_ALERT, at: group.at }),
    ...(unknownUpTo && { unknownUpTo }),
  };
  const findings = events.flatMap((each) => each.findings);
  const rated = [...findings.filter((each) => !isRefuted(each)), ...events.map((each) => each.line)];
  const standing = SEVERITIES.findLast((severity) => rated.some((each) => each.severity === severity));
  return {
    line,
    key: tableKey(newestFirst(line.at), latest?.line.eventId ?? subject),
    isRoutine: latest?.isRoutine ?? false,
    isSevere: standing !== undefined || findings.length > 0 || line.status === 'firing' || unknownUpTo !== undefined,
    standing,
    repositories: [
      ...new Set(
        events.flatMap((each) => (each !== latest && isInert(each) ? [] : each.line.repository.toLowerCase())),
      ),
    ],
    campaignTask: latest?.line.type === REPOSITORY_TASK_TYPE ? latest.line.eventId : undefined,
  };
}

/** A repository of a campaign has the state of its row: its task is done as soon as it has proposed something. */
export async function withCampaignState(
  { line, campaignTask }: ListedLine,
  parts: EventHistoryParts,
): Promise<SubjectLine> {
  if (line.state !== 'done' || campaignTask === undefined) return line;
  const row = await loadCampaignRow(await loadEventHistory(campaignTask, parts), false, parts);
  return { ...line, state: formatCampaignState(row), proposal: row.proposal?.subject };
}
