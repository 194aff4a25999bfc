import type { MeshEvent } from '#protocols/events/event.ts';
import { isWaiverEvent } from '#protocols/work/waiver.ts';
import { issueTextHash } from '#roles/policy/text-hash.ts';

/** The label that marks an issue as ready to build. It authorises nothing on its own. */
export const READY_LABEL = 'ready-for-dev';
export const UNCLEAR_LABEL = 'needs-clarification';
/** Source of the events that report an approval given outside a comment. */
export const APPROVAL_SOURCE = 'approval';
/** Source of the events that notify an issue of a change to another subject. */
export const RELAY_SOURCE = 'relay';

/** Forges ignore the case of labels. */
export function hasLabel(labels: readonly string[], label: string): boolean {
  return labels.some((each) => each.toLowerCase() === label);
}

export interface RelayFacts {
  /** Number of the issue's pull request, which was closed without a merge. */
  readonly closedPull?: number;
  /** Number of the sub-issue that has changed. */
  readonly part?: number;
  readonly isBrief?: true;
  /** Time of the record with a person's verdict on the issue's plan. */
  readonly decidedAt?: number;
}

/** Returns undefined for an event that the mesh did not report itself. */
export function parseRelayFacts({ id, data: { facts } }: Pick<MeshEvent, 'id' | 'data'>): RelayFacts | undefined {
  if (!id.startsWith(`${RELAY_SOURCE}:`) && !id.startsWith(`${APPROVAL_SOURCE}:`)) return undefined;
  const { closedPull, part, decidedAt } = facts ?? {};
  return {
    ...(typeof closedPull === 'number' && { closedPull }),
    ...(typeof part === 'number' && { part }),
    ...(typeof decidedAt === 'number' && { decidedAt }),
  };
}

/** What is known when an event of an issue is decided. */
export interface DevelopmentFacts {
  readonly event: MeshEvent;
  /** Whether development in this repository requires a member's approval of the exact text. */
  readonly isWanted: boolean;
  /** Returns the latest verdict on a text of this issue. */
  readonly verdictOn: (textHash: string) => 'approved' | 'denied' | undefined;
  /** Whether an earlier event of the issue started the development that the latest verdict on this text is for. */
  readonly hasBegun: (textHash: string) => boolean;
  /** The event approves a text that was announced as ready, and may have overtaken its label. Default: no. */
  readonly approvesAnnounced?: boolean;
}

export type DevelopmentDecision =
  | { readonly may: true; readonly textHash: string }
  | {
      readonly may: false;
      readonly why: 'no-issue' | 'closed' | 'not-ready' | 'cut' | 'begun' | 'denied' | 'unapproved';
    };

/**
 * Whether this event starts the development of an issue: the event that completes the pair of label and approval.
 * Events of an issue are decided one by one, so exactly one event starts each text, whichever of the two came last.
 * Editing the text after its approval makes it a new text. The same text is built again only for a new approval.
 */
export function decideDevelopment(facts: DevelopmentFacts): DevelopmentDecision {
  const { event, isWanted, verdictOn, hasBegun, approvesAnnounced = false } = facts;
  const { issue } = event.data;
  // Another org's issue has no repository here.
  if (issue === undefined || issue.isPullRequest || event.repository === '') return { may: false, why: 'no-issue' };
  if (issue.state !== 'open') return { may: false, why: 'closed' };
  const isLabeled = hasLabel(issue.labels, READY_LABEL);
  // The node that pushes checks the waiver (T13).
  const isWaived = isWaiverEvent(event.id);
  if (!isLabeled && !approvesAnnounced && !isWaived) return { may: false, why: 'not-ready' };
  const textHash = computeEventTextHash(event);
  if (textHash === undefined) return { may: false, why: 'cut' };
  if (hasBegun(textHash)) return { may: false, why: 'begun' };
  const verdict = verdictOn(textHash);
  if (verdict === 'denied') return { may: false, why: 'denied' };
  return isWanted && !isWaived && verdict !== 'approved' ? { may: false, why: 'unapproved' } : { may: true, textHash };
}

/** Returns the hash of title and body of the event's issue; undefined if they are truncated or missing. */
export function computeEventTextHash({ id, data }: Pick<MeshEvent, 'id' | 'data'>): string | undefined {
  const { issue, facts, truncated = [] } = data;
  const isOwn = id.startsWith(`${APPROVAL_SOURCE}:`) || isWaiverEvent(id);
  if (isOwn && typeof facts?.textHash === 'string') return facts.textHash;
  const isTruncated = truncated.some((field) => field === 'issue.title' || field === 'issue.body');
  return issue === undefined || issue.isPullRequest || isTruncated ? undefined : issueTextHash(issue);
}
