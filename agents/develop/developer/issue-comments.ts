import { parseHops } from '#protocols/effects/marker.ts';
import type { Permission } from '#protocols/repositories/permission.ts';
import { parseIssueSubject } from '#protocols/repositories/subject-name.ts';
import type { TaskContext } from '#roles/general/workflow/workflow.ts';
import { type ApproverOptions, canCommentApprove, scopeApprovers } from '#roles/policy/approvers.ts';
import { isOnlyCommands } from '#roles/policy/commands.ts';
import type { ForgeComment } from '#roles/ports/forge/forge.ts';
import type { Journal } from '#roles/ports/store/journal.ts';
import { type Tables, tableKey } from '#roles/ports/store/tables.ts';
import { getConversation } from '#roles/replica/queries/conversation.ts';
import { loadEventHistory } from '#roles/replica/queries/event-histories.ts';
import { getRow } from '#roles/replica/tables/rows.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import type { SealedForge } from '../../context/gate/forge-methods.ts';
import { fitComments, formatOmissionNote, type RankedComment } from '../../context/prompts/fit-comments.ts';
import { formatOwnAuthor, isOwnComment, parseOwnQuestion } from '../../repository/issues/own-questions.ts';
import { fetchPermissions } from '../../repository/issues/permissions.ts';
import { parseRefinedDescription } from '../../repository/issues/ready-comment.ts';
import { developmentKey } from '../tables/developments.ts';
import type { DeveloperState } from './state.ts';

export type ApprovedComments = NonNullable<DeveloperState['issue']['said']>;

export interface ApprovedCommentsParts {
  readonly forge: SealedForge;
  readonly tables: Pick<Tables, 'get' | 'range'>;
  readonly journal: Journal;
  readonly approvers?: ApproverOptions;
  readonly redact: Redact;
}

/** The time of an approval, or the start of the development if no approval was required. */
interface ApprovalPoint {
  /** Wall clock of the mesh. */
  readonly at: number;
  /** The comment that approved it. */
  readonly commentId?: string;
}

interface RelevantComment extends RankedComment {
  readonly by: string;
}

/** About the length of a long issue. */
const MAX_TOTAL_CHARS = 16_000;

/** Returns the comments on an issue up to the approval of its text: people answer open questions there. */
export async function loadApprovedComments(
  { subject, textHash }: { readonly subject: string; readonly textHash: string },
  { event: { repository }, signal }: Pick<TaskContext, 'event' | 'signal'>,
  parts: ApprovedCommentsParts,
): Promise<ApprovedComments> {
  const { forge, tables } = parts;
  const approvers = scopeApprovers(parts.approvers, repository);
  const key = tableKey(subject, textHash);
  const development = getRow(
    tables,
    'developments',
    developmentKey(subject, textHash, getRow(tables, 'approvals', key)?.round),
  );
  const cutoff = (await loadApprovalPoint(key, parts)) ?? development;
  if (cutoff === undefined) return [];
  const number = parseIssueSubject(subject)?.number ?? 0;
  const { items: comments } = await forge.comments({ repository, number }, signal);
  const permissions = await fetchPermissions(comments, repository, forge, signal);
  const code = getConversation(subject, tables)?.code;
  const discussion = { comments, permissions, textHash, code, repository, redact: parts.redact };
  // An approval given before the issue was ready also covers what approvers added until then, unless someone else added
  // something.
  const isEarly = getRow(tables, 'approvals', key)?.early === true && development !== undefined;
  return selectApprovedComments(
    isEarly && !hasLaterOutsiderComment(cutoff, discussion, approvers) ? development : cutoff,
    discussion,
    approvers,
  );
}

async function loadApprovalPoint(
  key: string,
  { tables, journal }: ApprovedCommentsParts,
): Promise<ApprovalPoint | undefined> {
  const approval = getRow(tables, 'approvals', key);
  if (approval === undefined) return undefined;
  const approvingEvent = approval.eventId && (await loadEventHistory(approval.eventId, { tables, journal })).event;
  return { at: approval.at, commentId: approvingEvent && String(approvingEvent.data.comment?.id) };
}

export interface IssueDiscussion {
  readonly repository?: string;
  readonly comments: readonly ForgeComment[];
  /** Permissions of the authors on the forge. Default: none known. */
  readonly permissions?: ReadonlyMap<string, Permission>;
  readonly textHash: string;
  /** Code by which the text was approved. Default: its hash. */
  readonly code?: string;
  readonly redact: Redact;
}

/**
 * Returns the comments of people who may approve, the questions of the mesh between them, and the product owner's
 * summary of the text. Only comments that existed at the cutoff count: nobody approved what was written or edited later.
 */
export function selectApprovedComments(
  cutoff: ApprovalPoint,
  discussion: IssueDiscussion,
  approvers: ApproverOptions = {},
): ApprovedComments {
  const relevant = filterCommentsUntil(cutoff, discussion.comments).flatMap((comment) =>
    extractRelevant(comment, discussion, approvers),
  );
  return fitToBudget(relevant, discussion);
}

/** Whether someone who may not approve wrote or edited a comment after the cutoff. */
export function hasLaterOutsiderComment(
  cutoff: ApprovalPoint,
  { comments, permissions }: IssueDiscussion,
  approvers: ApproverOptions = {},
): boolean {
  const before = new Set(filterCommentsUntil(cutoff, comments));
  return comments.some((comment) => {
    const { author, isBot, body } = comment;
    const isByPerson = !isBot && parseHops(body) === 0 && !isOnlyCommands(body);
    return isByPerson && !before.has(comment) && !canCommentApprove(comment, approvers, permissions?.get(author));
  });
}

function filterCommentsUntil(
  { at, commentId }: ApprovalPoint,
  comments: readonly ForgeComment[],
): readonly ForgeComment[] {
  const index = comments.findIndex(({ id }) => id === commentId);
  const approval = comments[index];
  // If the approval is a comment, the forge's own order and clock decide.
  const until = approval === undefined ? at : Date.parse(approval.createdAt);
  return (approval === undefined ? comments : comments.slice(0, index + 1)).filter((comment) =>
    wasUnchangedSince(until, comment),
  );
}

function wasUnchangedSince(until: number, { createdAt, editedAt }: ForgeComment): boolean {
  // Forges report whole seconds: an edit in the same second may have come later.
  return Date.parse(createdAt) <= until && (editedAt === undefined || Date.parse(editedAt) < until);
}

function extractRelevant(
  comment: ForgeComment,
  { permissions, textHash, code }: IssueDiscussion,
  approvers: ApproverOptions,
): RelevantComment[] {
  const { author, body } = comment;
  const keep = (by: string, text = '', rank = 0) => (text.trim() === '' ? [] : [{ by, text, rank }]);
  if (canCommentApprove(comment, approvers, permissions?.get(author)))
    return isOnlyCommands(body) ? [] : keep(author, body);
  if (!isOwnComment(comment, approvers)) return [];
  const description = parseRefinedDescription(body, textHash, code);
  // The product owner's description summarises the answers, so it ranks higher.
  return description === undefined
    ? keep(formatOwnAuthor(author), parseOwnQuestion(comment, approvers))
    : keep(formatOwnAuthor(author), description, 1);
}

function fitToBudget(comments: readonly RelevantComment[], { repository, redact }: IssueDiscussion): ApprovedComments {
  const texts = fitComments(comments, MAX_TOTAL_CHARS, redact, repository);
  const kept = comments.flatMap(({ by }, index) => {
    const text = texts[index];
    return text === undefined ? [] : [{ by, text }];
  });
  const note = formatOmissionNote(texts);
  return note === undefined ? kept : [{ by: 'mindmesh', text: note }, ...kept];
}
