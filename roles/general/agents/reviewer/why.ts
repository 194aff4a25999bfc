import { findGeneralKind } from '../../../../protocols/generals.ts';
import type { EventId } from '../../../../protocols/ids.ts';
import { REPOSITORY_SETTINGS_FILE } from '../../../../protocols/repositories/repository-settings.ts';
import { formatReviewReason, UNTRUSTED } from '../../../../protocols/work/review-state.ts';
import { canRequestReview, getHeadToReview, OUTDATED_REQUEST, parseReviewCommand } from '../../../policy/review.ts';
import { loadEventHistory } from '../../../replica/queries/event-histories.ts';
import { getSessionOrders } from '../../../replica/queries/session-orders.ts';
import { loadDecidedEvents } from '../../../replica/queries/subject-events.ts';
import { type EventHistory, findLastFailure, isEnded, type Task } from '../../../replica/tables/event-history.ts';
import { pickNewestHead } from '../../../replica/tables/reviews.ts';
import { getRow } from '../../../replica/tables/rows.ts';
import type { Redact } from '../../../text/secrets/redact.ts';
import type { AgentParts } from '../../context/agent-parts.ts';
import { createStepContext, type StepContext } from '../../context/step-context.ts';
import { toIssueRef } from '../../context/tool-context.ts';
import { filterServedOutputs, performPlan } from '../../default-workflow/publish.ts';
import { checkActor } from '../../development/actor-permission.ts';
import { formatIncompleteNotice } from '../../markdown/incomplete.ts';
import { renderCode, renderInline } from '../../markdown/outgoing.ts';
import { selectReviewsForHead } from '../../review/gaps.ts';
import { filterReviewTasks } from '../../review/history.ts';
import { loadPullRecords } from '../../review/pull-records.ts';
import type { Review } from '../../review/remarks.ts';
import { createNoteAnalysis } from '../../workflow/analysis.ts';
import type { HandlerSelector } from '../../workflow/runner.ts';
import { toAgentHandler } from '../../workflow/runner.ts';
import { isWait } from '../../workflow/waits.ts';
import type { StepResult, TaskContext, Workflow } from '../../workflow/workflow.ts';

const REQUEST_REVIEW = 'Comment `/mindmesh review` to request a review.';

/** Answers `/mindmesh why` from the records. Any general can handle it. */
export function selectWhyCommand(parts: AgentParts): HandlerSelector {
  const explain = toAgentHandler(createWhyWorkflow(parts));
  return async (context) => ((await isWhyCommand(context, parts)) ? explain : undefined);
}

async function isWhyCommand({ event, assignment, signal }: TaskContext, parts: AgentParts): Promise<boolean> {
  if (assignment === undefined || parseReviewCommand(event)?.name !== 'why') return false;
  return checkActor({ event, signal }, parts, (permission) => canRequestReview(event, parts.approvers, permission));
}

function createWhyWorkflow(parts: AgentParts): Workflow<null> {
  return {
    begin: () => ({ step: 'tell', state: null }),
    decode: (state) => (state === null ? null : undefined),
    steps: { tell: (_state, context) => postExplanation(createStepContext(context, parts)) },
  };
}

async function postExplanation(step: StepContext): Promise<StepResult<null>> {
  const issueRef = toIssueRef(step.toolContext);
  const text = formatExplanation(await loadReviewStates(step), step.toolContext.redact);
  if (issueRef === undefined) return { end: createNoteAnalysis(text) };
  const intent = { kind: 'comment', target: { ...issueRef, since: step.toolContext.since }, body: text } as const;
  const actions = await performPlan(filterServedOutputs([{ name: 'why', intent }], step), step);
  return isWait(actions) ? actions : { end: createNoteAnalysis(text), actions };
}

/** One general's review status for a head. */
interface ReviewState {
  readonly general: string;
  /** Markdown. */
  readonly status: string;
}

interface ReviewStates {
  /** Undefined if neither the forge nor an event provides it. */
  readonly head?: string;
  readonly isClosed: boolean;
  /** Whether an event requested a review. */
  readonly isAsked: boolean;
  readonly states: readonly ReviewState[];
}

function formatExplanation({ head, isClosed, isAsked, states }: ReviewStates, redact: Redact): string {
  const commit = head === undefined ? 'this pull request' : renderCode(head.slice(0, 7), redact);
  if (states.length > 0) {
    const lines = states.map(({ general, status }) => `- ${findGeneralKind(general)?.title ?? general}: ${status}`);
    return [`**Reviews of ${commit}**`, lines.join('\n')].join('\n\n');
  }
  if (isClosed) return `No review of ${commit}: the pull request is closed.`;
  if (isAsked) return `No review of ${commit}: no route sends this pull request to a reviewer.`;
  return `No review of ${commit}: mindmesh has received no event that triggers one. ${REQUEST_REVIEW}`;
}

async function loadReviewStates(step: StepContext): Promise<ReviewStates> {
  const { task, toolContext, parts } = step;
  const { subject } = task.event;
  const issueRef = toIssueRef(toolContext);
  const pull = issueRef && (await toolContext.forge?.pullRequest(issueRef, toolContext.signal));
  const head = pull?.head.sha ?? pickNewestHead(getRow(parts.tables, 'pull_heads', subject))?.head;
  const requests = Object.entries(getRow(parts.tables, 'reviews', subject) ?? {}).sort(
    (a, b) => b[1].number - a[1].number,
  );
  const histories = await Promise.all(requests.map(([id]) => loadEventHistory(id as EventId, parts)));
  const generals = [...new Set(requests.flatMap(([, request]) => request.generals))].sort();
  const recorded = await loadPullRecords(subject, parts);
  const reviews = head === undefined ? [] : selectReviewsForHead(head, recorded.reviews);
  const states = generals.map((general) => {
    const review = reviews.find((each) => each.general === general);
    const isWorking = recorded.open
      .flatMap(filterReviewTasks)
      .some((task) => task.general === general && !isEnded(task));
    // A review in progress takes precedence over the incomplete one before it.
    const isCurrent = review !== undefined && (review.incomplete === undefined || !isWorking);
    const all = [...recorded.open, ...histories];
    return {
      general,
      status: isCurrent
        ? describeReview(review, toolContext.redact)
        : renderInline(describeTasks(general, head, all, step), toolContext.redact),
    };
  });
  const isAsked = requests.length > 0 || (await wasReviewRequested(step));
  return { head, isClosed: pull?.state === 'closed', isAsked, states };
}

async function wasReviewRequested({ task, parts }: StepContext): Promise<boolean> {
  for (const { eventId } of await loadDecidedEvents(task.event.subject, parts.tables)) {
    const { event } = await loadEventHistory(eventId, parts);
    if (event !== undefined && getHeadToReview(event) !== undefined) return true;
  }
  return false;
}

function describeReview({ incomplete, degraded, passed }: Review, redact: Redact): string {
  if (incomplete !== undefined)
    return formatIncompleteNotice(incomplete, redact).replace(/^./, (first) => first.toLowerCase());
  if (passed !== undefined) return renderInline(describePass(passed), redact);
  return degraded === undefined ? 'reviewed this commit.' : 'checked this commit with fixed rules, without a model.';
}

function describePass(reason: string): string {
  return `skipped: ${reason}. Use \`/mindmesh review full\` to force a review.`;
}

/** @param histories events that requested a review, newest first */
function describeTasks(
  general: string,
  head: string | undefined,
  histories: readonly EventHistory[],
  step: StepContext,
): string {
  const tasks = histories.flatMap((history) =>
    history.tasks
      .filter((task) => task.general === general)
      .map((task) => ({ task, eventId: history.eventId, history })),
  );
  const results = tasks
    .filter(({ task, history }) => hasReviewedHead(head, task, history))
    .map(({ task }) => task.done?.result);
  if (results.some((result) => result?.passed === undefined)) return 'reviewed this commit.';
  if (results[0]?.passed !== undefined) return describePass(results[0].passed);
  const open = tasks.find(({ task }) => !isEnded(task));
  if (open !== undefined) return describeOpenTask(open.task, open.eventId, step);
  if (histories.some(({ distribution }) => distribution?.waiting.some((each) => each.general === general))) {
    return 'pending: no node runs this general. The review starts as soon as one does.';
  }
  const last = tasks.find(({ task }) => task.state !== 'superseded')?.task;
  const leftOut = last?.done?.result.leftOut;
  if (leftOut === UNTRUSTED) return `${formatReviewReason({ reason: 'excluded', cause: leftOut })}.`;
  if (leftOut === 'closed') return 'skipped: the pull request was closed before the review started.';
  if (leftOut !== undefined && leftOut !== OUTDATED_REQUEST)
    return `\`${leftOut}\` in \`${REPOSITORY_SETTINGS_FILE}\` excludes this pull request.`;
  if (last?.dead !== undefined) return `failed permanently after repeated attempts. ${REQUEST_REVIEW}`;
  const before = last?.done?.result.review?.head;
  const verb = last?.done?.result.passed === undefined ? 'reviewed' : 'skipped';
  return before === undefined
    ? `no review of this commit was requested. ${REQUEST_REVIEW}`
    : `${verb} \`${before.slice(0, 7)}\`, but no review of this commit was requested. ${REQUEST_REVIEW}`;
}

/** compat: 1b75ea3 does not record the head that it reviewed, which was the event's. */
function hasReviewedHead(head: string | undefined, { done }: Task, { event, distribution }: EventHistory): boolean {
  if (done === undefined || done.result.leftOut !== undefined || done.result.incomplete !== undefined) return false;
  const eventHead = event?.data.pullRequest?.head.sha ?? distribution?.review?.head;
  return head === undefined || (done.result.review?.head ?? eventHead) === head;
}

function describeOpenTask(task: Task, eventId: EventId, { parts }: StepContext): string {
  const { state, by } = getSessionOrders({ eventId, slot: task.slot }, parts.tables);
  if (state === 'paused') return `paused by ${by}. Comment \`/mindmesh resume\` to continue.`;
  const failure = task.state === 'failed' ? findLastFailure(task) : undefined;
  if (failure?.away !== undefined) return `waiting for ${failure.away}, which is unavailable.`;
  if (failure?.notBefore !== undefined) return `postponed until ${new Date(failure.notBefore).toISOString()}.`;
  if (task.state === 'running') return 'review in progress.';
  return task.state === 'failed' ? 'failed and will be retried.' : 'queued.';
}
