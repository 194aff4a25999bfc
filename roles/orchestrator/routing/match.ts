import { NEED_LABELS } from '#protocols/display/capability-text.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import { findGeneralKind, GENERALS, hasTrait } from '#protocols/generals.ts';
import { parseForgeHost } from '#protocols/repositories/repository-name.ts';
import { meetsNeed } from '#protocols/work/capabilities.ts';
import { isQuestionSubject } from '#protocols/work/question.ts';
import { canAnswerQuestions } from '../../policy/question.ts';
import { canRunCommand } from '../../policy/thread-commands.ts';
import type { ClusterView } from '../cluster-view.ts';
import type { TaskNeeds } from './needs.ts';
import { isLive, type Offering, preferTools, requireModel } from './offering.ts';

interface MatchTerms {
  /** The event is a question on a pull request. */
  readonly isQuestion?: boolean;
  readonly needs?: TaskNeeds;
  /** The task has a slot, so it must end somewhere. */
  readonly isPlaced?: boolean;
}

const BUILT_IN_REVIEWERS = GENERALS.map(({ name }) => name).filter((name) => hasTrait(name, 'reviews-commits'));

/**
 * Compares what a task needs with what each node has (W13). Omits the nodes that cannot read the task, and marks those
 * that would do it worse than another.
 */
export function matchNodes(
  { id, subject }: Pick<MeshEvent, 'id' | 'subject'>,
  general: string,
  { isQuestion, needs, isPlaced = false }: MatchTerms,
  view: ClusterView,
): readonly Offering[] {
  const command = needs?.command;
  if (command !== undefined) {
    const able = view.listForgeAskers(command.repository).filter((card) => canRunCommand(card, command));
    return view.offerings(general).filter(({ peer }) => able.some((card) => card.peer === peer));
  }
  const known = needs?.isOnPull ? listOfferingsForPull(general, needs, isPlaced, view) : view.offerings(general);
  const host = parseForgeHost(subject);
  // Other nodes would take the host for an owner on GitHub. Scripts may name repositories on any other host.
  const all = host && view.isForgeHost(host) ? known.filter((each) => meetsNeed(each, 'forge', host)) : known;
  const mark = (able: readonly Offering[]) => (needs === undefined ? able : markUnfit(able, needs, view.org));
  // Questions are about what a cluster's tools can see, so nodes without tools answer only if no other node can.
  if (isQuestionSubject(id)) return preferTools(mark(all), view.org);
  if (isQuestion && canAnswerQuestions(general)) return mark(all.filter((each) => each.answersQuestions));
  if (needs?.proposal === undefined) return mark(all);
  const marked = markWithoutWaiver(all, needs);
  // A placed task falls back to marked nodes.
  return mark(isPlaced ? marked.filter(({ missing }) => missing === undefined) : marked);
}

/**
 * True if the general reviews commits, so that each head of a pull request needs its own review. After a start with
 * an empty disk no node may be known yet, so a general that no card mentions counts as a reviewer.
 */
export function reviewsCommits(general: string, view: ClusterView): boolean {
  if (findGeneralKind(general) !== undefined) return hasTrait(general, 'reviews-commits');
  const offers = view.listOffers(general);
  return offers.length === 0 || offers.some(({ reviews }) => reviews === true);
}

function listOfferingsForPull(general: string, task: TaskNeeds, isPlaced: boolean, view: ClusterView): Offering[] {
  const { needs, forge, namedClusters } = task;
  const known = [...view.offerings(general)];
  // The check does not accept fixed rules while a model is on record, however long its node has been absent. So if no
  // other node has a model, a review waits for that node even after its card has expired.
  if (!known.some(({ hasModel }) => hasModel) && reviewsCommits(general, view))
    known.push(...view.expiredOfferings(general).filter(({ hasModel }) => hasModel));
  const isNewReview = !isPlaced && needs.includes('forge') && needs.includes('model') && namedClusters.length === 0;
  if (!isNewReview || known.some((each) => meetsNeed(each, 'forge', forge) !== false)) return known;
  // A review without the diff would fail every check. If another reviewer can read it, this one counts as not offered.
  const canRead = (reviewer: string) => view.offerings(reviewer).some((each) => meetsNeed(each, 'forge', forge));
  return BUILT_IN_REVIEWERS.some(canRead) && reviewsCommits(general, view) ? [] : known;
}

/** Marks the nodes that would not build a proposal. If no node has the waiver any more, any of them reports that. */
function markWithoutWaiver(offerings: readonly Offering[], { proposal }: TaskNeeds): readonly Offering[] {
  const waiving = offerings.filter((each) => proposal?.isWaivedBy(each));
  return offerings.map((each) =>
    waiving.length === 0 || waiving.includes(each) ? each : { ...each, missing: 'an entry in approvals.waive' },
  );
}

/**
 * Marks the nodes that are missing something that another node has, even one that is down. A need that no node meets
 * excludes nobody (W9).
 */
export function markUnfit<T extends Offering>(offerings: readonly T[], needs: TaskNeeds, org: string): readonly T[] {
  const isNamed = ({ cluster }: Offering) => needs.namedClusters.includes(cluster);
  const marks = new Map<Offering, string>();
  const markAmong = (pool: readonly Offering[], isJudged: (offering: Offering) => boolean) => {
    for (const [offering, label] of findUnfit(pool, needs, org)) if (isJudged(offering)) marks.set(offering, label);
  };
  markAmong(offerings, (each) => !isNamed(each));
  for (const group of Map.groupBy(offerings.filter(isNamed), ({ cluster }) => cluster).values())
    markAmong(group, () => true);
  return offerings.map((each) => (marks.has(each) ? { ...each, missing: marks.get(each) } : each));
}

function findUnfit(pool: readonly Offering[], task: TaskNeeds, org: string): ReadonlyMap<Offering, string> {
  const unfit = new Map<Offering, string>();
  // Only its state may keep such a node from the task, so waiting for it helps.
  const canReturn = (each: Offering) => isLive({ ...requireModel(each, task.model), state: 'live' }, org);
  const isLocalAlert = task.isAlert && task.namedClusters.length > 0;
  let fit = pool.filter(canReturn);
  for (const need of task.needs) {
    const isMet = (each: Offering) =>
      (need === 'sandbox' && task.isProof && each.hasProofSandbox) || meetsNeed(each, need, task.forge);
    // An alert may be about the very outage of its cluster. A model answers now, and the cluster follows up.
    const counts = (each: Offering) => !(isLocalAlert && need === 'tools') || isLive(each, org);
    if (!fit.some((each) => isMet(each) === true && counts(each))) continue;
    for (const each of fit) if (isMet(each) === false) unfit.set(each, NEED_LABELS[need]);
    fit = fit.filter((each) => !unfit.has(each));
  }
  if (task.writesIssue && fit.some((each) => each.writesIssues))
    for (const each of fit) if (!each.writesIssues) unfit.set(each, 'effects.issues');
  return unfit;
}
