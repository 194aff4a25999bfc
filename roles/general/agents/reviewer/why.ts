import { generalKind } from '../../../../protocols/generals.ts';
import type { EventId } from '../../../../protocols/ids.ts';
import { REPOSITORY_SETTINGS_FILE } from '../../../../protocols/repository-settings.ts';
import { mayAskReview, reviewCommandIn, reviewIn } from '../../../policy/review.ts';
import { loadStory } from '../../../replica/queries/event-histories.ts';
import { permissionAnswer } from '../../../replica/queries/permissions.ts';
import { ordersFor } from '../../../replica/queries/session-orders.ts';
import { decidedEventsOf } from '../../../replica/queries/subject-events.ts';
import { isEnded, lastFailureOf, type Story, type Task } from '../../../replica/tables/event-history.ts';
import { newestHead } from '../../../replica/tables/reviews.ts';
import { getRow } from '../../../replica/tables/rows.ts';
import type { Redact } from '../../../text/secrets/redact.ts';
import type { AgentOptions, AgentParts } from '../../context/agent-parts.ts';
import { type StepContext, stepContext } from '../../context/step-context.ts';
import { numberedThing } from '../../context/tool-context.ts';
import { perform, servedOf } from '../../loop/publish.ts';
import { incompleteText } from '../../markdown/incomplete.ts';
import { code, oneLine } from '../../markdown/outgoing.ts';
import { reviewsAt } from '../../review/gaps.ts';
import { reviewTasksOf } from '../../review/history.ts';
import { recordedOf } from '../../review/recorded.ts';
import type { Review } from '../../review/remarks.ts';
import { noted } from '../../workflow/analysis.ts';
import { type AgentHandler, handlerOf } from '../../workflow/runner.ts';
import { isWait } from '../../workflow/waits.ts';
import type { Next, TaskContext, Workflow } from '../../workflow/workflow.ts';

/** Answers comments that ask why there is no review, from the records. Any general can do that. */
export function withWhyCommand(next: AgentHandler, options: AgentOptions, parts: AgentParts): AgentHandler {
  const own = handlerOf(why(options, parts));
  return (runner, context, session) => (isWhy(context, parts) ? own : next)(runner, context, session);
}

function isWhy({ event, assignment }: TaskContext, { approvers, tables }: AgentParts): boolean {
  if (assignment === undefined || reviewCommandIn(event)?.name !== 'why') return false;
  return mayAskReview(event, approvers, permissionAnswer(event.id, tables)?.permission);
}

function why(options: AgentOptions, parts: AgentParts): Workflow<null> {
  return {
    begin: () => ({ step: 'tell', state: null }),
    decode: (state) => (state === null ? null : undefined),
    steps: { tell: (_state, context) => tell(stepContext(context, options, parts)) },
  };
}

async function tell(step: StepContext): Promise<Next<null>> {
  const at = numberedThing(step.site);
  const text = whyText(await reviewsOf(step), step.site.redact);
  if (at === undefined) return { end: noted(text) };
  const intent = { kind: 'comment', target: { ...at, since: step.site.since }, body: text } as const;
  const actions = await perform(servedOf([{ name: 'why', intent }], step), step);
  return isWait(actions) ? actions : { end: noted(text), actions };
}

/** What one general did about a head, or what the review waits for. */
interface ReviewState {
  readonly general: string;
  /** Markdown. */
  readonly says: string;
}

interface ReviewStates {
  /** Undefined if neither GitHub nor an event names it. */
  readonly head?: string | undefined;
  readonly isClosed: boolean;
  /** Whether an event asked for a review. */
  readonly isAsked: boolean;
  readonly states: readonly ReviewState[];
}

function whyText({ head, isClosed, isAsked, states }: ReviewStates, redact?: Redact): string {
  const commit = head === undefined ? 'this pull request' : code(head.slice(0, 7), redact);
  if (states.length > 0) {
    const lines = states.map(({ general, says }) => `- ${generalKind(general)?.title ?? general}: ${says}`);
    return [`**Reviews of ${commit}**`, lines.join('\n')].join('\n\n');
  }
  if (isClosed) return `No general reviews ${commit}: the pull request is closed.`;
  if (isAsked) return `No general reviews ${commit}: no route sends this pull request to a general that reviews.`;
  return `No general reviews ${commit}: no event that asks for it has reached the mesh. \`/mindmesh review\` asks for one.`;
}

async function reviewsOf(step: StepContext): Promise<ReviewStates> {
  const { task, site, parts } = step;
  const { subject } = task.event;
  const at = numberedThing(site);
  const pull = at && (await site.forge?.pullRequest(at, site.signal));
  const head = pull?.head.sha ?? newestHead(getRow(parts.tables, 'pull_heads', subject))?.head;
  const asks = Object.entries(getRow(parts.tables, 'reviews', subject) ?? {}).sort((a, b) => b[1].number - a[1].number);
  const stories = await Promise.all(asks.map(([id]) => loadStory(id as EventId, parts)));
  const generals = [...new Set(asks.flatMap(([, ask]) => ask.generals))].sort();
  const recorded = await recordedOf(subject, parts);
  const reviews = head === undefined ? [] : reviewsAt(head, recorded.reviews);
  const states = generals.map((general) => {
    const review = reviews.find((each) => each.general === general);
    const isWorking = recorded.open.flatMap(reviewTasksOf).some((task) => task.general === general && !isEnded(task));
    // A review that is under way says more than the one that it follows.
    const isCurrent = review !== undefined && (review.incomplete === undefined || !isWorking);
    const all = [...recorded.open, ...stories];
    return {
      general,
      says: isCurrent ? reviewSays(review, site.redact) : oneLine(saysOf(general, head, all, step), site.redact),
    };
  });
  const isAsked = asks.length > 0 || (await hasAsked(step));
  return { head, isClosed: pull?.state === 'closed', isAsked, states };
}

async function hasAsked({ task, parts }: StepContext): Promise<boolean> {
  for (const { eventId } of await decidedEventsOf(task.event.subject, parts.tables)) {
    const { event } = await loadStory(eventId, parts);
    if (event !== undefined && reviewIn(event) !== undefined) return true;
  }
  return false;
}

function reviewSays({ incomplete, degraded }: Review, redact: Redact): string {
  if (incomplete !== undefined) return incompleteText(incomplete, redact).replace(/^./, (first) => first.toLowerCase());
  return degraded === undefined
    ? 'it has reviewed this commit.'
    : 'fixed rules have checked this commit, without a model.';
}

/** @param stories events that asked for a review, newest first */
function saysOf(general: string, head: string | undefined, stories: readonly Story[], step: StepContext): string {
  const tasks = stories.flatMap((story) =>
    story.tasks.filter((task) => task.general === general).map((task) => ({ task, eventId: story.eventId, story })),
  );
  if (tasks.some(({ task, story }) => isDoneFor(head, task, story))) return 'it has reviewed this commit.';
  const open = tasks.find(({ task }) => !isEnded(task));
  if (open !== undefined) return openSays(open.task, open.eventId, step);
  if (stories.some(({ distribution }) => distribution?.waiting.some((each) => each.general === general))) {
    return 'no node offers it at the moment. It begins as soon as one does.';
  }
  const last = tasks.find(({ task }) => task.state !== 'superseded')?.task;
  const leftOut = last?.done?.result.leftOut;
  if (leftOut === 'closed') return 'the pull request was closed when its turn came.';
  if (leftOut !== undefined) return `\`${leftOut}\` in \`${REPOSITORY_SETTINGS_FILE}\` excludes this pull request.`;
  if (last?.dead !== undefined) return 'it failed too often and was given up. `/mindmesh review` asks again.';
  const before = last?.done?.result.review?.head;
  return before === undefined
    ? 'it was not asked to review this commit. `/mindmesh review` asks it.'
    : `it has reviewed \`${before.slice(0, 7)}\`, and was not asked to review this commit. \`/mindmesh review\` asks it.`;
}

/** Older nodes do not record the head that they reviewed: it was the event's. */
function isDoneFor(head: string | undefined, { done }: Task, { event, distribution }: Story): boolean {
  if (done === undefined || done.result.leftOut !== undefined || done.result.incomplete !== undefined) return false;
  const asked = event?.data.pullRequest?.head.sha ?? distribution?.review?.head;
  return head === undefined || (done.result.review?.head ?? asked) === head;
}

function openSays(task: Task, eventId: EventId, { parts }: StepContext): string {
  const { state, by } = ordersFor({ eventId, slot: task.slot }, parts.tables);
  if (state === 'paused') return `${by} has paused it. \`/mindmesh resume\` continues it.`;
  const failure = task.state === 'failed' ? lastFailureOf(task) : undefined;
  if (failure?.away !== undefined) return `it waits for ${failure.away}, which is not available.`;
  if (failure?.notBefore !== undefined) return `it continues at ${new Date(failure.notBefore).toISOString()}.`;
  if (task.state === 'running') return 'it is reviewing now.';
  return task.state === 'failed' ? 'it failed, and will be retried.' : 'it waits for its turn.';
}
