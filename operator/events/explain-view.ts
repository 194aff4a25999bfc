import { getCampaignId } from '#agents/automate/campaigns/lookup.ts';
import { omitUndefined } from '#lib/omit-undefined.ts';
import type { EffectView, ExplainView, TaskView } from '#protocols/api/operator.ts';
import type { RunLine } from '#protocols/api/run.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import type { PeerId, SlotId } from '#protocols/ids.ts';
import { logKey, type Position } from '#protocols/ids.ts';
import type { CircuitStatus } from '#protocols/presence.ts';
import { AlertOutcomeSchema } from '#protocols/records/alert-decision.ts';
import type { OfferNote } from '#protocols/work/offer-note.ts';
import { getNotAsked } from '#protocols/work/question.ts';
import type { Judgement } from '#protocols/work/verdicts.ts';
import { parseReviewCommand } from '#roles/policy/review.ts';
import { getEventTitle } from '#roles/policy/title.ts';
import { type EffectHistory, type EventHistory, getRetryTime, type Task } from '#roles/replica/tables/event-history.ts';
import { findHold } from '../work/task-hold.ts';
import { findFix, isRetryFutile } from '../work/task-lines.ts';
import { describeCommand } from './line.ts';

export interface Circuit extends CircuitStatus {
  /** Set if the general's own service is unavailable. */
  readonly endpoint?: string;
}

export interface ExplainFacts {
  /** Names of the nodes that this one knows. */
  readonly names: ReadonlyMap<string, string>;
  /** Offers that this node made for the event, oldest first. */
  readonly offers: readonly OfferNote[];
  /** Current and earlier runs of coding agents for the tasks. */
  readonly runs?: readonly RunLine[];
  /** Returns, for each node with this general, its open circuit, or undefined if it accepts work. */
  readonly circuitsOf?: (general: string) => readonly (Circuit | undefined)[];
  /** Says which nodes a task waits for, if all that can do it are down, or which task it is queued behind. */
  readonly describeWait?: (task: Task) => string | undefined;
  readonly findOfflineHolder?: (task: Task) => TaskView['offline'];
  readonly listActions?: (task: Task) => TaskView['actions'];
  readonly findInterim?: (task: Task) => TaskView['interim'];
  readonly isCancelled?: (task: Task) => boolean;
  /** Tasks that wait for a person. */
  readonly awaited?: ReadonlyMap<SlotId, NonNullable<TaskView['awaits']>>;
  /** Tasks that have asked other generals. */
  readonly trees?: ReadonlyMap<SlotId, NonNullable<TaskView['tree']>>;
  /** Tasks that the model's context window has limited. */
  readonly contextFull?: ReadonlyMap<SlotId, NonNullable<TaskView['contextFull']>>;
  /** Verdicts on remarks for this event. */
  readonly judgements?: readonly Judgement[];
  readonly campaign?: ExplainView['campaign'];
  readonly incidentId?: ExplainView['incidentId'];
  readonly ending?: ExplainView['ending'];
  readonly followUps?: ExplainView['followUps'];
  /** Current owner of the subject; absent if there is none, or this node does not know it. */
  readonly owner?: PeerId;
}

/** Returns undefined until the event itself arrives: a decision about it may arrive first. */
export function buildExplainView(history: EventHistory, facts: ExplainFacts): ExplainView | undefined {
  const { event, position, receivedAt, settled, settledBy } = history;
  if (event === undefined || position === undefined) return undefined;
  const { kind, type, subject, repository, actor } = event;
  const view: Omit<ExplainView, 'names'> = {
    eventId: history.eventId,
    kind,
    type,
    subject,
    repository,
    actor,
    title: event.data.lentTo?.sealed === undefined ? getEventTitle(event) : '',
    ...describeRequester(event),
    ...(describeCommand(history) ?? describeQuestion(event)),
    ...omitUndefined({
      taskText: readTaskText(event, facts),
      campaign: facts.campaign,
      ending: facts.ending,
      campaignId: getCampaignId(event),
    }),
    ...(facts.incidentId && { incidentId: facts.incidentId }),
    ...(facts.followUps && { followUps: facts.followUps }),
    ...(event.data.truncated && { truncated: [...event.data.truncated] }),
    receivedAt: receivedAt ?? 0,
    receivedBy: position.origin,
    position: formatPosition(position),
    owner: facts.owner,
    ...describeDecision(history),
    ...(isCommandIgnored(event, history) && { isCommandIgnored: true }),
    waiting: (history.distribution?.waiting ?? []).map((waiting) => ({ ...waiting })),
    tasks: history.tasks.map((task) => toTaskView(task, facts)),
    ...(history.effects && { effects: history.effects.map(toEffectView) }),
    ...(facts.judgements?.length && { judgements: [...facts.judgements] }),
    ...(settled && { settled: { ...settled, ...(settledBy && { by: settledBy }) } }),
  };
  return { ...view, names: pickNames(view, facts.names) };
}

/** An accepted command would have matched its own route. */
function isCommandIgnored(event: MeshEvent, { distribution }: EventHistory): boolean {
  return distribution?.rule === 'pull-request-commented' && parseReviewCommand(event) !== undefined;
}

function describeRequester({ data: { lentTo } }: MeshEvent): Pick<ExplainView, 'askedBy'> {
  if (lentTo === undefined) return {};
  const { org, task, general, rule, proof, peer } = lentTo;
  return { askedBy: { org, task, general, rule, ...(proof && peer && { peer }) } };
}

function describeQuestion({ causationid, data: { question } }: MeshEvent): Pick<ExplainView, 'question'> {
  if (question === undefined) return {};
  const { text, parent } = question;
  const notAsked = getNotAsked(question);
  return {
    question: {
      text,
      ...(notAsked && { notAsked }),
      ...(parent && causationid && { parent: { eventId: causationid, ...parent } }),
    },
  };
}

function readTaskText({ data }: MeshEvent, { runs = [] }: ExplainFacts): string | undefined {
  const { run, issue, pullRequest, comment, review, lentTo } = data;
  // Viewers may not read what partners sent.
  if (lentTo !== undefined) return undefined;
  if (runs.length > 0 && (pullRequest || issue?.isPullRequest)) return (comment ?? review)?.body || undefined;
  const spec = run?.kind === 'code' ? run.spec : undefined;
  const { title, body } = spec?.issue ?? (runs.length > 0 ? issue : undefined) ?? {};
  return [title, body, spec?.promptModification].filter(Boolean).join('\n') || undefined;
}

function describeDecision({ distribution, distributedBy }: EventHistory): Partial<ExplainView> {
  if (distribution === undefined) return {};
  const { rule, strategy, priority, revision, at, trust, reviewedFor, keptHome, variants, weighings } = distribution;
  return {
    rule,
    strategy,
    priority,
    revision,
    distributedAt: at,
    distributedBy,
    trust,
    author: distribution.author,
    ...(distribution.definitions && { definitions: distribution.definitions }),
    variants,
    weighings,
    keptHome,
    notStarted: distribution.withheld,
    ...(distribution.alert && { alert: AlertOutcomeSchema.parse(distribution.alert) }),
    ...(reviewedFor && { reviewedFor: reviewedFor.map(({ general, eventId }) => ({ general, eventId })) }),
  };
}

/** Returns what a task waits for. It continues automatically as soon as one node can take it. */
function findWaitReason({ state, general }: Task, { circuitsOf }: ExplainFacts): TaskView['waitsFor'] {
  if (state !== 'offered' && state !== 'failed') return undefined;
  const all = circuitsOf?.(general) ?? [];
  const openCircuits = all.filter((circuit) => circuit !== undefined);
  const [first] = openCircuits.toSorted((a, b) => a.retryAt - b.retryAt);
  if (first === undefined || openCircuits.length < all.length) return undefined;
  return { until: first.retryAt, service: first.service, ...(first.endpoint && { endpoint: first.endpoint }) };
}

const SERVICE_FIX = 'The task resumes automatically. Run `mindmesh status` to see why the service is unavailable.';

const INTERRUPTED = 'interrupted: its node stopped or became unreachable';

/** A node that crashes records no failure. But one that was only cut off may still have delivered the result. */
function isInterrupted({ attempts, done }: Task, index: number): boolean {
  return index < attempts.length - 1 && index !== attempts.findLastIndex(({ by }) => by === done?.by);
}

function toTaskView(task: Task, facts: ExplainFacts): TaskView {
  const { offers, runs = [] } = facts;
  const { slot, general, state, plan, accepted, attempts, effects, done, dead, superseded, handedBack, round } = task;
  const { rule, strategy, priority } = plan;
  const postponedUntil = getRetryTime(task);
  const waits = findWaitReason(task, facts);
  const wait = waits?.endpoint ? undefined : facts.describeWait?.(task);
  const fix = wait === undefined ? (findFix(task) ?? (waits?.endpoint && SERVICE_FIX)) : `The task is ${wait}.`;
  const run = runs.find((each) => each.slot === slot);
  const awaits = facts.awaited?.get(slot);
  const contextFull = facts.contextFull?.get(slot);
  const tree = facts.trees?.get(slot);
  const offline = facts.findOfflineHolder?.(task);
  const actions = facts.listActions?.(task);
  const hold = findHold(task);
  return {
    slot,
    general,
    rule,
    strategy,
    priority,
    state,
    ...(hold && { hold }),
    ...(actions?.length && { actions }),
    candidates: plan.candidates.map((candidate) => ({ ...candidate })),
    ...(accepted && { acceptedBy: accepted.by }),
    attempts: attempts.map(({ number, by, startedAt, failed }, index) => ({
      number,
      by,
      startedAt,
      ...(isInterrupted(task, index) && { error: INTERRUPTED }),
      ...(failed && { error: `${failed.code}: ${failed.message}` }),
    })),
    ...(effects.length > 0 && { effects: effects.map(toEffectView) }),
    run,
    awaits,
    tree,
    ...(contextFull && { contextFull }),
    fix,
    putOffUntil: postponedUntil,
    waitsFor: waits,
    offline,
    interim: facts.findInterim?.(task),
    ...(done && { result: done.result, doneAt: done.at, doneBy: done.by }),
    ...(superseded && { supersededBy: superseded.by }),
    ...(dead && { dead: dead.dropped ? `${dead.reason} (dropped)` : dead.reason }),
    ...(facts.isCancelled?.(task) && { isCancelled: true }),
    ...(dead?.dropped && { isDropped: true }),
    ...(isRetryFutile(task) && { isFinal: true }),
    ...(handedBack.length > 0 && { handedBack: [...handedBack] }),
    ...(round > 0 && { round }),
    offers: offers.filter((offer) => offer.slot === slot).map(({ to, at, answer }) => ({ to, at, answer })),
  };
}

export function toEffectView({ key, kind, target, intended, done, removed }: EffectHistory): EffectView {
  return {
    key,
    kind,
    target,
    removed,
    intended: intended.map((each) => ({ ...each })),
    ...(done && { doneAt: done.at, doneBy: done.by, ref: { ...done.ref } }),
  };
}

function formatPosition(position: Position): string {
  return `${logKey(position)}/${position.seq}`;
}

function listEffectPeers({ intended, doneBy }: EffectView): (string | undefined)[] {
  return [doneBy, ...intended.map(({ by }) => by)];
}

/** Returns only the names that the view needs. */
function pickNames(view: Omit<ExplainView, 'names'>, names: ReadonlyMap<string, string>): Record<string, string> {
  const peers = [
    view.receivedBy,
    view.owner,
    view.distributedBy,
    view.settled?.by,
    ...(view.effects ?? []).flatMap(listEffectPeers),
    ...view.tasks.flatMap((task) => [
      task.acceptedBy,
      task.doneBy,
      ...task.candidates.map(({ peer }) => peer),
      ...task.attempts.map(({ by }) => by),
      ...task.offers.map(({ to }) => to),
      ...(task.handedBack ?? []),
      ...(task.effects ?? []).flatMap(listEffectPeers),
    ]),
  ];
  const known = peers.flatMap((peer) => {
    const name = peer === undefined ? undefined : names.get(peer);
    return peer === undefined || name === undefined ? [] : [[peer, name] as const];
  });
  return Object.fromEntries(known);
}
