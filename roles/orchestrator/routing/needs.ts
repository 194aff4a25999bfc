import { NEED_LABELS } from '../../../protocols/display/capability-text.ts';
import type { MeshEvent } from '../../../protocols/events/event.ts';
import { hasTrait } from '../../../protocols/generals.ts';
import { isMonitoringAlert } from '../../../protocols/node-tools.ts';
import {
  type GeneralFacts,
  meetsNeed,
  type Need,
  parseForge,
  REPOSITORY_NEEDS,
  WORK_NEEDS,
  type WorkKind,
} from '../../../protocols/work/capabilities.ts';
import { listAlertClusters } from '../../policy/alerts.ts';
import { mayUseNodeTools } from '../../policy/allowed-tools.ts';
import { asksForProofs } from '../../policy/proof.ts';
import { parseReviewCommand, parseReviewRetry } from '../../policy/review.ts';
import type { IssueText } from '../../replica/queries/proposals.ts';
import { findUnavailableReason, type Offering, requireModel } from './offering.ts';

/** What a node must have for a task (W13). */
export interface TaskNeeds {
  /** The most important first, for a mesh in which no node has everything. */
  readonly needs: readonly Need[];
  /** The forge that the needs `forge` and `comments` refer to. */
  readonly forge: string;
  /** Clusters that an alert or a person names. Each does the work with the best node that it has. */
  readonly namedClusters: readonly string[];
  readonly isAlert: boolean;
  /** The event is about an open pull request. */
  readonly isOnPull: boolean;
  readonly isProof: boolean;
  /** Set for the development of an issue that a general proposed. `text` may depend on a waiver. */
  readonly proposal?: { readonly text?: IssueText };
  /** See `isBackgroundWork`. */
  readonly isBackground?: boolean;
  /** The general's output is a proposal. */
  readonly writesIssue?: boolean;
  /** The model of a route's variant. */
  readonly model?: string;
}

export interface NeedsContext extends GeneralFacts {
  readonly clusterLabel?: string;
  readonly model?: string;
}

/** Continues "is missing". */
const UNANNOUNCED_SANDBOX = 'a version that announces its sandbox';

export function deriveNeeds(event: MeshEvent, general: string, context: NeedsContext): TaskNeeds {
  const { clusterLabel, model } = context;
  const isAlert = isMonitoringAlert(event);
  // A retry names the cluster of the failed review, which may be the very reason that it failed.
  const chosen = parseReviewRetry(event) === undefined ? (event.data.asked?.clusters ?? []) : [];
  const namedClusters = [...chosen, ...(isAlert ? listAlertClusters(event, clusterLabel) : [])];
  return {
    needs: listNeeds(event, general, context),
    forge: parseForge(event.repository),
    namedClusters,
    isAlert,
    isOnPull: isOnOpenPull(event),
    isProof: hasTrait(general, 'develops') && asksForProofs(event),
    model,
  };
}

function listNeeds(event: MeshEvent, general: string, context: NeedsContext): readonly Need[] {
  const needs: readonly Need[] = WORK_NEEDS[classifyWork(event, general, context)];
  const isOnRepository = event.repository !== '' && !isMonitoringAlert(event);
  return isOnRepository ? needs : needs.filter((need) => !REPOSITORY_NEEDS.includes(need));
}

function classifyWork(event: MeshEvent, general: string, { usesTools, isBorrowed }: NeedsContext): WorkKind {
  if (isBorrowed || event.data.run !== undefined) return 'delegated';
  if (mayUseNodeTools(event)) return usesTools ? 'investigation' : 'answer';
  if (event.data.question !== undefined) return 'question';
  if (parseReviewCommand(event)?.name === 'why') return 'why';
  if (hasTrait(general, 'develops')) return 'development';
  if (!isOnOpenPull(event)) return event.data.push === undefined ? 'issue' : 'push';
  return hasTrait(general, 'writes-check') && !isComment(event) ? 'check' : 'review';
}

/** A comment gets a reply and no check, unless it requests a review. */
function isComment(event: MeshEvent): boolean {
  return event.data.comment !== undefined && parseReviewCommand(event) === undefined;
}

function isOnOpenPull({ data: { pullRequest, issue } }: MeshEvent): boolean {
  return pullRequest === undefined ? issue?.isPullRequest === true : pullRequest.state !== 'closed';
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
    const isAvailable = fit.some((each) => isMet(each) === true && counts(each));
    // compat: 78c75dc7 may have a sandbox without announcing it. No task waits for that chance.
    const unsure = need === 'sandbox' ? fit.filter((each) => isMet(each) === undefined) : [];
    if (!isAvailable && !unsure.some((each) => isLive(each, org))) continue;
    for (const each of fit) if (isMet(each) === false) unfit.set(each, NEED_LABELS[need]);
    if (isAvailable) for (const each of unsure) unfit.set(each, UNANNOUNCED_SANDBOX);
    fit = fit.filter((each) => !unfit.has(each));
  }
  if (task.writesIssue && fit.some(({ writesIssues }) => writesIssues))
    for (const each of fit) if (!each.writesIssues) unfit.set(each, 'effects.issues');
  return unfit;
}

function isLive(offering: Offering, org: string): boolean {
  return findUnavailableReason(offering, org) === undefined;
}
