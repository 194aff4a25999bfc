import type { EventLine } from '#protocols/api/operator.ts';
import type { Cost, SubjectFinding, SubjectType } from '#protocols/api/results.ts';
import { countBySeverity, isRefuted } from '#protocols/display/results-text.ts';
import type { EventData, Kind, MeshEvent } from '#protocols/events/event.ts';
import { isMonitoringAlert } from '#protocols/node-tools.ts';
import type { DistributionRecord } from '#protocols/records/record.ts';
import { getAnswerer } from '#protocols/work/answerer.ts';
import { toDisplayState } from '#protocols/work/incomplete.ts';
import { asksForProofs, parseProofEvent } from '#roles/policy/proof.ts';
import { isReply, parseReviewRetry } from '#roles/policy/review.ts';
import { newestFirst, tableKey } from '#roles/ports/store/tables.ts';
import type { EventHistory, Task } from '#roles/replica/tables/event-history.ts';
import type { Row } from '#roles/replica/tables/rows.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import { toEventLine } from '../events/line.ts';
import { findHold } from '../work/task-hold.ts';
import { hasRemarks } from './findings.ts';

/** The parts of an event that searches and figures need. Stored: raise `SUMMARIES.version` when it changes. */
export interface EventSummary {
  readonly line: EventLine;
  /** Its searchable texts, masked. */
  readonly text: string;
  readonly type: SubjectType;
  readonly status: string | undefined;
  readonly author: string | undefined;
  readonly findings: readonly SubjectFinding[];
  /** Later events of the subject may change its findings. */
  readonly hasRemarks: boolean;
  readonly tasks: readonly TaskSummary[];
  /** An echo, a housekeeping event or the empty review around a reply, if it led to nothing. */
  readonly isRoutine: boolean;
  /** The commit that is reviewed, or whose findings are proved. */
  readonly head?: string;
  readonly isRetry: boolean;
  readonly isProof: boolean;
  /** When the posting of its findings began, which is after their verification. */
  readonly postedAt?: number;
  /** Of a question: the event whose general asked it. */
  readonly parent?: string;
  /** Without the questions that its generals asked. */
  readonly cost?: Cost;
}

export interface TaskSummary {
  readonly general: string;
  /** Display state. */
  readonly state: string;
  readonly isReview: boolean;
  /** A model wrote its answer. */
  readonly byModel?: boolean;
  /** It found its pull request closed, and read nothing. */
  readonly isAbandoned?: true;
  readonly doneAt?: number;
  /** URL or id of the pull request that the task opened. */
  readonly pullRequest?: string;
}

const HOUSEKEEPING_KINDS: ReadonlySet<Kind> = new Set([
  'access_changed',
  'check_completed',
  'checks_requested',
  'commit_graph',
  'issue_labeled',
  'other',
  'pr_labeled',
  'project_changed',
  'repository_changed',
  'status_changed',
  'workflow_completed',
  'workflow_progressed',
]);
/** Never routine, whoever the actor is. */
const MILESTONE_KINDS: ReadonlySet<Kind> = new Set([
  'pr_created',
  'pr_merged',
  'pr_closed',
  'issue_opened',
  'issue_closed',
  'needs_attention',
  'security_alert',
  'release_published',
  'deployment_status',
]);
/** Every event of a subject repeats its description, but only these are indexed by it. */
const DESCRIBING_KINDS: ReadonlySet<Kind> = new Set(['pr_created', 'pr_updated', 'issue_opened', 'issue_updated']);

export function summarizeEvent(
  row: Row<'events'>,
  history: EventHistory,
  findings: readonly SubjectFinding[],
  redact: Redact,
): EventSummary {
  const { event } = history;
  const standing = findings.filter((finding) => !isRefuted(finding));
  const severity = event?.data.alert && event.severity;
  const unmasked = toEventLine(row, history);
  const line = {
    ...unmasked,
    ...(unmasked.title && { title: redact(unmasked.title) }),
    ...(severity && { severity }),
    ...(standing.length > 0 && { findings: countBySeverity(standing) }),
  };
  const tasks = summarizeTasks(history);
  // The publisher posts a proof, so the task that ran it has no effects.
  const isProof = event !== undefined && parseProofEvent(event) !== undefined;
  const isUneventful =
    !isProof &&
    !isMonitoringAlert(row) &&
    findings.length === 0 &&
    tasks.every(({ state, isReview }) => state === 'done' && !isReview) &&
    history.tasks.every(({ effects }) => effects.length === 0);
  return {
    line,
    text: redact(listTexts(line, history).filter(Boolean).join('\n')),
    ...describeSubject(event?.data ?? {}, event?.causationid !== undefined),
    ...describeCause(history),
    postedAt: findPostingTime(history),
    findings,
    hasRemarks: hasRemarks(history),
    tasks,
    isRoutine:
      isUneventful && (HOUSEKEEPING_KINDS.has(row.kind) || (event !== undefined && (isEcho(event) || isReply(event)))),
  };
}

function describeCause({ event, distribution, tasks }: EventHistory) {
  const [retry, proof] = [event && parseReviewRetry(event), event && parseProofEvent(event)];
  const [reviewed] = tasks.flatMap(({ done }) => done?.result.review ?? []);
  return {
    head: (retry ?? proof ?? distribution?.review ?? reviewed)?.head,
    isRetry: retry !== undefined,
    isProof: event !== undefined && asksForProofs(event),
    parent: event?.data.question?.parent && event.causationid,
  };
}

/** Uses the first intent, because the summary is rewritten later. */
function findPostingTime({ tasks, effects = [] }: EventHistory): number | undefined {
  // After a clean review, a comment can only be about something else, such as a check that fails much later.
  if (!tasks.some(({ done }) => done?.result.answer.findings.length)) return undefined;
  const posts = effects.filter(({ kind }) => kind === 'review' || kind === 'comment');
  const times = posts.flatMap(({ intended }) => intended.map(({ at }) => at));
  return times.length === 0 ? undefined : Math.min(...times);
}

/** Most events contribute to no figure. */
export function isCounted({ type, line, findings, tasks, cost }: EventSummary): boolean {
  if (type === 'alert' || line.severity !== undefined || findings.length > 0 || cost !== undefined) return true;
  return tasks.some(({ isReview, pullRequest }) => isReview || pullRequest);
}

/** Returns what figures and filters need, which is much faster to read. */
export function omitTexts(summary: EventSummary): EventSummary {
  const findings = summary.findings.map(({ severity, state }) => ({
    severity,
    state,
    title: '',
    detail: '',
    generals: [],
  }));
  return { ...summary, text: '', findings };
}

/** Key in the tables `events` and `summaries`. */
export function toSortKey({ line }: EventSummary): string {
  return tableKey(newestFirst(line.at), line.eventId);
}

function isEcho({ kind, hops, actortype, data }: MeshEvent): boolean {
  if (MILESTONE_KINDS.has(kind) || data.alert !== undefined || data.lentTo !== undefined) return false;
  return hops > 0 || (actortype === 'bot' && kind !== 'question');
}

/** @param isDerived the mesh created the event, with an old copy of the issue or alert, or a placeholder */
function describeSubject(
  { pullRequest, issue, alert }: EventData,
  isDerived: boolean,
): Pick<EventSummary, 'type' | 'status' | 'author'> {
  if (pullRequest !== undefined) {
    const { merged, draft, state, author } = pullRequest;
    return { type: 'pull-request', status: merged ? 'merged' : draft && state === 'open' ? 'draft' : state, author };
  }
  // A comment does not show whether the pull request is a draft or merged.
  if (issue?.isPullRequest) return { type: 'pull-request', status: undefined, author: issue.author };
  if (issue !== undefined) return { type: 'issue', status: isDerived ? undefined : issue.state, author: issue.author };
  return {
    type: alert === undefined ? 'other' : 'alert',
    status: isDerived ? undefined : alert?.status,
    author: undefined,
  };
}

function summarizeTasks(history: EventHistory): TaskSummary[] {
  const { event, distribution, tasks } = history;
  const isRetry = event !== undefined && parseReviewRetry(event) !== undefined;
  const isReview = (general: string) => isRetry || distribution?.review?.generals.includes(general) === true;
  return [
    ...listWaiting(history).map(({ general }) => ({ general, state: 'waiting', isReview: isReview(general) })),
    ...tasks.map((task) => {
      const { general, done, effects } = task;
      const opened = effects.find(({ kind }) => kind === 'pull-request')?.done?.ref;
      const state = describeTaskState(task);
      const { review, leftOut } = done?.result ?? {};
      const isReplayed = event?.id.startsWith('replay:') === true && review !== undefined && !review.ofChecks;
      return {
        general,
        state,
        isReview: isReview(general) || isReplayed,
        byModel: getAnswerer(done?.result ?? {}).judges,
        ...(leftOut === 'closed' && { isAbandoned: true as const }),
        doneAt: done?.at,
        pullRequest: opened?.url ?? opened?.id,
      };
    }),
  ];
}

/** Returns the generals that no node offers yet. A dead-lettered one has a task. */
export function listWaiting({ distribution, settled }: EventHistory): DistributionRecord['waiting'] {
  return settled === undefined ? (distribution?.waiting ?? []) : [];
}

/** skipped: a setting of the repository excludes the change, so nothing was reviewed. */
export function describeTaskState(task: Task): string {
  const { state, done } = task;
  const hold = findHold(task);
  if (hold !== undefined) return hold;
  return done?.result.leftOut === undefined ? toDisplayState(state, done?.result.incomplete?.state) : 'skipped';
}

function listTexts({ eventId, subject, repository, actor, title, kind }: EventLine, history: EventHistory) {
  const names = [eventId, subject, repository, actor, title];
  // Viewers may not read what partners sent.
  if (history.event === undefined || history.event.data.lentTo !== undefined) return names;
  const { pullRequest, issue, comment, review, alert, question, push, release, label } = history.event.data;
  const answers = history.tasks.flatMap(({ done }) => done?.result.answer ?? []);
  return [
    ...names,
    DESCRIBING_KINDS.has(kind) ? (pullRequest ?? issue)?.body : '',
    comment?.body,
    review?.body,
    release?.body,
    question?.text,
    label,
    alert?.summary,
    ...Object.values(alert?.labels ?? {}),
    ...(push?.commits ?? []).map(({ message }) => message),
    ...answers.flatMap(({ summary, recommendations }) => [summary, ...recommendations]),
    ...answers.flatMap(({ findings }) => findings.flatMap((each) => [each.title, each.detail, each.where])),
  ];
}
