import type { EffectView, ExplainView, TaskView } from '../../../protocols/api/operator.ts';
import type { RunLine } from '../../../protocols/api/run.ts';
import type { MeshEvent } from '../../../protocols/event.ts';
import type { PeerId, SlotId } from '../../../protocols/ids.ts';
import { logKey, type Position } from '../../../protocols/ids.ts';
import type { GeneralRest } from '../../../protocols/presence.ts';
import { reviewCommandIn } from '../../policy/review.ts';
import { titleOf } from '../../policy/title.ts';
import { putOffUntil, type Story, type Task, type TaskEffect } from '../../replica/tables/event-history.ts';
import { fixOf } from '../work/task-lines.ts';

/** One offer of this node, and the answer. */
export interface OfferNote {
  readonly slot: SlotId;
  readonly to: PeerId;
  /** Wall-clock milliseconds. */
  readonly at: number;
  readonly answer: string;
}

export interface ExplainFacts {
  /** Names of the nodes that this one knows. */
  readonly names: ReadonlyMap<string, string>;
  /** Offers that this node made for the event, oldest first. */
  readonly offers: readonly OfferNote[];
  /** Current and earlier runs of coding agents for the tasks. */
  readonly runs?: readonly RunLine[];
  /** Returns, for each node with this general, why it takes no work now, or undefined. */
  readonly restsOf?: (general: string) => readonly (GeneralRest | undefined)[];
  /** Tasks that wait for a person. */
  readonly awaited?: ReadonlyMap<SlotId, NonNullable<TaskView['awaits']>>;
  /** Current owner of the subject; absent if there is none, or this node cannot tell. */
  readonly owner?: PeerId;
}

/** Returns undefined until the event itself arrives: a decision about it may arrive first. */
export function explainView(story: Story, facts: ExplainFacts): ExplainView | undefined {
  const { event, position, receivedAt, settled, settledBy } = story;
  if (event === undefined || position === undefined) return undefined;
  const { kind, type, subject, repository, actor } = event;
  const view: Omit<ExplainView, 'names'> = {
    eventId: story.eventId,
    kind,
    type,
    subject,
    repository,
    actor,
    title: event.data.lentTo?.sealed === undefined ? titleOf(event) : '',
    ...askedBy(event),
    ...(event.data.truncated && { truncated: [...event.data.truncated] }),
    receivedAt: receivedAt ?? 0,
    receivedBy: position.origin,
    position: formatPosition(position),
    ...(facts.owner !== undefined && { owner: facts.owner }),
    ...decisionOf(story),
    ...(isCommandIgnored(event, story) && { isCommandIgnored: true }),
    waiting: (story.distribution?.waiting ?? []).map((waiting) => ({ ...waiting })),
    tasks: story.tasks.map((task) => taskView(task, facts)),
    ...(story.effects && { effects: story.effects.map(effectView) }),
    ...(settled && { settled: { ...settled, ...(settledBy && { by: settledBy }) } }),
  };
  return { ...view, names: namesIn(view, facts.names) };
}

/** A command that counts also matches a route of its own. */
function isCommandIgnored(event: MeshEvent, { distribution }: Story): boolean {
  return distribution?.rule === 'pull-request-commented' && reviewCommandIn(event) !== undefined;
}

function askedBy({ data: { lentTo } }: MeshEvent): Pick<ExplainView, 'askedBy'> {
  if (lentTo === undefined) return {};
  const { org, task, general, rule, proof, peer } = lentTo;
  return { askedBy: { org, task, general, rule, ...(proof && peer && { peer }) } };
}

function decisionOf({ distribution, distributedBy }: Story): Partial<ExplainView> {
  if (distribution === undefined) return {};
  const { rule, strategy, priority, revision, at, trust, reviewedFor } = distribution;
  return {
    rule,
    strategy,
    priority,
    revision,
    distributedAt: at,
    ...(distributedBy !== undefined && { distributedBy }),
    ...(trust !== undefined && { trust }),
    ...(reviewedFor && { reviewedFor: reviewedFor.map(({ general, eventId }) => ({ general, eventId })) }),
  };
}

/** Returns what a task waits for. It continues automatically as soon as one node can take it. */
function waitsFor({ state, general }: Task, { restsOf }: ExplainFacts): TaskView['waitsFor'] {
  if (state !== 'offered' && state !== 'failed') return undefined;
  const all = restsOf?.(general) ?? [];
  const rests = all.filter((rest) => rest !== undefined);
  const [first] = rests.toSorted((a, b) => a.retryAt - b.retryAt);
  if (first === undefined || rests.length < all.length) return undefined;
  return { until: first.retryAt, ...(first.service !== undefined && { service: first.service }) };
}

function taskView(task: Task, facts: ExplainFacts): TaskView {
  const { offers, runs = [] } = facts;
  const { slot, general, state, plan, accepted, attempts, effects, done, dead, superseded, handedBack, round } = task;
  const { rule, strategy, priority } = plan;
  const fix = fixOf(task);
  const restsUntil = putOffUntil(task);
  const waits = waitsFor(task, facts);
  const run = runs.find((each) => each.slot === slot);
  const awaits = facts.awaited?.get(slot);
  return {
    slot,
    general,
    ...(rule !== undefined && { rule }),
    ...(strategy !== undefined && { strategy }),
    ...(priority !== undefined && { priority }),
    state,
    candidates: plan.candidates.map((candidate) => ({ ...candidate })),
    ...(accepted && { acceptedBy: accepted.by }),
    attempts: attempts.map(({ number, by, startedAt, failed }) => ({
      number,
      by,
      startedAt,
      ...(failed && { error: `${failed.code}: ${failed.message}` }),
    })),
    ...(effects.length > 0 && { effects: effects.map(effectView) }),
    ...(run && { run }),
    ...(awaits && { awaits }),
    ...(fix !== undefined && { fix }),
    ...(restsUntil !== undefined && { putOffUntil: restsUntil }),
    ...(waits && { waitsFor: waits }),
    ...(done && { result: done.result, doneAt: done.at, doneBy: done.by }),
    ...(superseded && { supersededBy: superseded.by }),
    ...(dead && { dead: dead.dropped ? `${dead.reason} (dropped)` : dead.reason }),
    ...(handedBack.length > 0 && { handedBack: [...handedBack] }),
    ...(round > 0 && { round }),
    offers: offers.filter((offer) => offer.slot === slot).map(({ to, at, answer }) => ({ to, at, answer })),
  };
}

function effectView({ key, kind, target, intended, done, removed }: TaskEffect): EffectView {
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

function peersIn({ intended, doneBy }: EffectView): (string | undefined)[] {
  return [doneBy, ...intended.map(({ by }) => by)];
}

/** Returns only the names that the view needs. */
function namesIn(view: Omit<ExplainView, 'names'>, names: ReadonlyMap<string, string>): Record<string, string> {
  const peers = [
    view.receivedBy,
    view.owner,
    view.distributedBy,
    view.settled?.by,
    ...(view.effects ?? []).flatMap(peersIn),
    ...view.tasks.flatMap((task) => [
      task.acceptedBy,
      task.doneBy,
      ...task.candidates.map(({ peer }) => peer),
      ...task.attempts.map(({ by }) => by),
      ...task.offers.map(({ to }) => to),
      ...(task.handedBack ?? []),
      ...(task.effects ?? []).flatMap(peersIn),
    ]),
  ];
  const known = peers.flatMap((peer) => {
    const name = peer === undefined ? undefined : names.get(peer);
    return peer === undefined || name === undefined ? [] : [[peer, name] as const];
  });
  return Object.fromEntries(known);
}
