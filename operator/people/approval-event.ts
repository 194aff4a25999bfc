import { createBlankIssue } from '#agents/develop/routing/issue-event.ts';
import { APPROVAL_SOURCE, READY_LABEL } from '#agents/develop/tables/development-rule.ts';
import { parseSplit } from '#agents/develop/tables/issue-plan.ts';
import type { Issue, MeshEvent } from '#protocols/events/event.ts';
import { buildEventId } from '#protocols/ids.ts';
import { parseBrief } from '#protocols/work/proposal.ts';
import type { ConversationRow } from '#roles/replica/queries/conversation.ts';
import type { Row } from '#roles/replica/tables/rows.ts';

export interface ApprovalEventOptions {
  readonly conversation: ConversationRow;
  /** URL of the conversation's repository. */
  readonly source: string;
  readonly decision: Pick<Row<'approvals'>, 'verdict' | 'by' | 'reason'>;
  /** The same decision was made before, so it is not posted again. */
  readonly isRepeat: boolean;
  /** Wall-clock milliseconds. */
  readonly at: number;
  readonly org: string;
  /** Makes the event id unique. */
  readonly unique: string;
  /** Last event of the conversation, if it is still known. */
  readonly last?: MeshEvent;
}

/**
 * Returns an event for a decision that was made outside of the forge, so that it has its place among the events of the
 * issue, is posted there, and can start development. The event carries the hash of the text, and the label that
 * matches the decision.
 */
export function createApprovalEvent(options: ApprovalEventOptions): MeshEvent {
  const { conversation, source, decision, isRepeat, at, org, unique, last } = options;
  const { textHash } = conversation;
  const { verdict, by, reason } = decision;
  const id = buildEventId(APPROVAL_SOURCE, unique);
  // The event of a brief is about whatever started its general.
  const brief = parseBrief(conversation);
  const defaultBranch = brief?.base ?? last?.data.defaultBranch;
  return {
    specversion: '1.0',
    id,
    source,
    type: 'dev.mindmesh.approval',
    subject: conversation.id,
    time: new Date(at).toISOString(),
    datacontenttype: 'application/json',
    kind: 'issue_updated',
    org,
    repository: conversation.repo_full_name,
    actor: by,
    actortype: 'unknown',
    authorassociation: 'UNKNOWN',
    hops: 0,
    correlationid: last?.correlationid ?? id,
    ...(last && { causationid: last.id }),
    data: {
      action: verdict,
      issue: buildIssue(conversation, verdict === 'approved', brief === undefined ? last?.data.issue : undefined),
      facts: {
        textHash,
        ...(!isRepeat && { verdict, ...(reason && { reason }) }),
        ...(brief && { isBrief: true }),
        ...(parseSplit(conversation).plan && { decidedAt: at }),
      },
      defaultBranch,
    },
  };
}

function buildIssue(
  { issue_number: number }: Row<'conversations'>,
  isApproved: boolean,
  last: Issue | undefined,
): Issue {
  const known = last ?? createBlankIssue(number);
  const labels = known.labels.filter((label) => label.toLowerCase() !== READY_LABEL);
  return { ...known, state: 'open', labels: isApproved ? [...labels, READY_LABEL] : labels };
}
