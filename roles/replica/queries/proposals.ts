import type { MeshEvent } from '#protocols/events/event.ts';
import type { NodeCard } from '#protocols/presence.ts';
import type { Brief } from '#protocols/work/proposal.ts';
import { describeWaiverObstacle, isProposalText, parseBrief } from '#protocols/work/proposal.ts';
import { isWaiverEvent } from '#protocols/work/waiver.ts';
import type { Tables } from '../../ports/store/tables.ts';
import { tableKey } from '../../ports/store/tables.ts';
import { matchesRepository } from '../../text/patterns/glob.ts';
import { lookupEventPull } from '../tables/developed-pulls.ts';
import type { Row } from '../tables/rows.ts';
import { getRow, rangeRows } from '../tables/rows.ts';

type Rows = Pick<Tables, 'get'>;

/** One text of one issue. */
export interface IssueText {
  readonly subject: string;
  readonly textHash: string;
  /** The current name of its repository, if that is known. */
  readonly repository?: string;
}

export function getBrief(subject: string, tables: Rows): Brief | undefined {
  return parseBrief(getRow(tables, 'conversations', subject));
}

/** Whether a general proposed the event's issue. The record may be late, and a person may remove the marker. */
export function isProposalIssue({ id, subject, data: { issue, facts } }: MeshEvent, tables: Rows): boolean {
  if (issue === undefined || issue.isPullRequest) return false;
  if (isWaiverEvent(id) || facts?.isBrief === true) return true;
  return isProposalText(issue.body) || getBrief(subject, tables) !== undefined;
}

/** Whether the event is about a proposed issue, or about the draft of a brief. */
export function isAboutProposal(event: MeshEvent, tables: Rows): boolean {
  const draft = lookupEventPull(event, tables);
  return draft === undefined ? isProposalIssue(event, tables) : getBrief(draft.subject, tables) !== undefined;
}

/** Whether a node's waivers name this text, in its repository as it was named then and as it is now. */
export function matchesWaiver(
  { waives = [] }: Pick<NodeCard, 'waives'>,
  { subject, textHash, repository }: IssueText,
  tables: Rows,
): boolean {
  const conversation = getRow(tables, 'conversations', subject);
  const brief = parseBrief(conversation);
  if (conversation === undefined || brief?.textHash !== textHash) return false;
  if (brief.isObsolete || brief.manual === 'all' || describeWaiverObstacle(brief) !== undefined) return false;
  const patterns = waives.flatMap(({ digest, repositories }) => (digest === brief.digest ? repositories : []));
  const names = [conversation.repo_full_name, repository ?? conversation.repo_full_name];
  return names.every((name) => patterns.some((pattern) => matchesRepository(pattern, name)));
}

/** Whether a node may build a text without an approval (T13). Rewording a denied brief does not restore the waiver. */
export async function isWaivedBy(card: NodeCard, text: IssueText, tables: Tables): Promise<boolean> {
  if (!matchesWaiver(card, text, tables)) return false;
  const verdicts = await rangeRows(tables, 'approvals', { prefix: tableKey(text.subject, '') });
  return verdicts.every(([, { verdict }]) => verdict !== 'denied');
}

export function getVerdict({ subject, textHash }: IssueText, tables: Rows): Row<'approvals'>['verdict'] | undefined {
  return getRow(tables, 'approvals', tableKey(subject, textHash))?.verdict;
}
