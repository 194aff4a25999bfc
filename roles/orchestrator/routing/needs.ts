import type { MeshEvent } from '#protocols/events/event.ts';
import { hasTrait } from '#protocols/generals.ts';
import { isMonitoringAlert } from '#protocols/node-tools.ts';
import {
  type GeneralFacts,
  type Need,
  parseForge,
  REPOSITORY_NEEDS,
  WORK_NEEDS,
  type WorkKind,
} from '#protocols/work/capabilities.ts';
import { type ForgeCommand, parseForgeCommand } from '#protocols/work/thread-command.ts';
import { isWaiverEvent } from '#protocols/work/waiver.ts';
import { listAlertClusters } from '../../policy/alerts.ts';
import { mayUseNodeTools } from '../../policy/allowed-tools.ts';
import { asksForProofs } from '../../policy/proof.ts';
import { parseReviewCommand, parseReviewRetry } from '../../policy/review.ts';
import type { Tables } from '../../ports/store/tables.ts';
import { isBackgroundWork } from '../../replica/queries/background-work.ts';
import { getVerdict, isAboutProposal, matchesWaiver } from '../../replica/queries/proposals.ts';
import { lookupEventPull } from '../../replica/tables/developed-pulls.ts';
import type { Assets } from './assets.ts';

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
  /** Set for the development of an issue that a general proposed. */
  readonly proposal?: ProposalNeeds;
  /** Only a node whose settings allow it gets a command. */
  readonly command?: ForgeCommand;
  /** See `isBackgroundWork`. */
  readonly isBackground?: boolean;
  /** The general's output is a proposal. */
  readonly writesIssue?: boolean;
  /** The model of a route's variant. */
  readonly model?: string;
}

interface ProposalNeeds {
  /** True if the text has no verdict yet, and the node may build it without one. */
  readonly isWaivedBy: (node: Assets) => boolean;
}

interface NeedsContext extends GeneralFacts, Pick<TaskNeeds, 'model' | 'writesIssue'> {
  readonly clusterLabel?: string;
}

export function deriveNeeds(event: MeshEvent, general: string, context: NeedsContext, tables: Tables): TaskNeeds {
  const { clusterLabel, model, writesIssue } = context;
  const isAlert = isMonitoringAlert(event);
  // A retry names the cluster of the failed review, which may be the very reason that it failed.
  const chosen = parseReviewRetry(event) === undefined ? (event.data.asked?.clusters ?? []) : [];
  const namedClusters = [...chosen, ...(isAlert ? listAlertClusters(event, clusterLabel) : [])];
  const develops = hasTrait(general, 'develops');
  const isProof = develops && asksForProofs(event);
  return {
    needs: listNeeds(event, general, context),
    forge: parseForge(event.repository),
    namedClusters,
    isAlert,
    isOnPull: isOnOpenPull(event),
    isProof,
    proposal: develops && !isProof && isAboutProposal(event, tables) ? deriveProposalNeeds(event, tables) : undefined,
    command: parseForgeCommand(event),
    isBackground: isBackgroundWork(event, tables),
    writesIssue,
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

function deriveProposalNeeds(event: MeshEvent, tables: Tables): ProposalNeeds {
  const started = { subject: event.subject, textHash: String(event.data.facts?.textHash) };
  const text = isWaiverEvent(event.id) ? started : lookupEventPull(event, tables);
  return {
    isWaivedBy: (node) => text !== undefined && !getVerdict(text, tables) && matchesWaiver(node, text, tables),
  };
}
