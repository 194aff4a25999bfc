import { plural } from '#lib/plural.ts';
import { sumBy } from '#lib/sum.ts';
import { parseHops } from '#protocols/effects/marker.ts';
import { TEXT_LIMITS } from '#protocols/events/event-constants.ts';
import type { TaskContext } from '#roles/general/workflow/workflow.ts';
import { type ApproverOptions, canApprove, canCommentApprove } from '#roles/policy/approvers.ts';
import { isOnlyCommands } from '#roles/policy/commands.ts';
import { issueTextHash } from '#roles/policy/text-hash.ts';
import type { ForgeComment } from '#roles/ports/forge/forge.ts';
import { IMAGE_PLACEHOLDER } from '#roles/text/markdown/page-text.ts';
import { formatUnreadNote, type RemovalCounts } from '#roles/text/markdown/removals.ts';
import { cleanJson } from '#roles/text/markdown/untrusted.ts';
import type { SealedForge } from '../../context/gate/forge-methods.ts';
import { unlessRefused } from '../../context/task/unless-refused.ts';
import { formatOwnAuthor, isOwnComment, parseOwnQuestion } from '../../repository/issues/own-questions.ts';
import { fetchPermissions } from '../../repository/issues/permissions.ts';
import { parseRefinedDescription } from '../../repository/issues/ready-comment.ts';
import { computeEventTextHash } from '../tables/development-rule.ts';

/** The current state of an issue, with the comments of people. */
export interface IssueSnapshot {
  readonly number: number;
  readonly title: string;
  readonly body: string;
  readonly author: string;
  readonly labels: readonly string[];
  readonly isOpen: boolean;
  /** Nobody can comment on it. */
  readonly isLocked?: boolean;
  /** Hash of title and body; empty if only a part of them is known. */
  readonly textHash: string;
  /** Comments of people, without pure commands to the mesh; the oldest first. */
  readonly comments: readonly { readonly author: string; readonly body: string }[];
  /** Priority of each comment when not all of them fit. */
  readonly ranks?: readonly number[];
  /** What the mesh wrote before those comments. It is kept apart, because approval codes cover only `comments`. */
  readonly ownComments?: readonly OwnComment[];
  /** The issue has more comments than the forge lists: the newest are missing. */
  readonly isCut?: boolean;
  /** Number of files that are attached to the issue and to those comments. */
  readonly attachments?: number;
  /**
   * Cursor: identifies the last of those comments and the last edit of any; empty before the first, undefined if
   * unknown.
   */
  readonly heard: string | undefined;
  /** A non-approver has written or edited a comment since the last snapshot. */
  readonly isAddedTo?: boolean;
  /** What agents of any node wrote on the issue; their records may not have replicated here yet. */
  readonly said: AgentStatements;
}

/** A question or description of the mesh that people have replied to. */
interface OwnComment {
  readonly author: string;
  readonly body: string;
  /** Index of the next comment of a person. */
  readonly before: number;
}

/** The parts of agents' comments that must not be repeated. */
interface AgentStatements {
  readonly questions: readonly string[];
  /** Hash prefixes that were posted for approval. */
  readonly hashes: readonly string[];
}

export interface ReadIssueOptions {
  readonly approvers?: ApproverOptions;
  /** `heard` of an earlier snapshot. */
  readonly heard?: string;
  /** Code with which the issue was last reported ready. */
  readonly code?: string;
}

/**
 * Reads the current issue, because an event shows an earlier state. Returns undefined if the event is not about an
 * issue.
 */
export async function readIssue(
  { event, actorPermission, signal }: Pick<TaskContext, 'event' | 'actorPermission' | 'signal'>,
  forge: SealedForge | undefined,
  { approvers = {}, heard, code }: ReadIssueOptions = {},
): Promise<IssueSnapshot | undefined> {
  const { issue } = event.data;
  if (issue === undefined || issue.isPullRequest || event.repository === '') return undefined;
  if (forge === undefined) return snapshotFromEvent({ event, actorPermission }, approvers);
  const issueRef = { repository: event.repository, number: issue.number };
  const current = await forge.issue(issueRef, signal);
  const { items, cut } = await forge.comments(issueRef, signal);
  const { number, title, body, author, labels, state, locked } = current;
  const humanComments = items.filter(isHumanComment);
  const textHash = computeTextHash(current);
  const permissions = await unlessRefused(fetchPermissions(humanComments, event.repository, forge, signal), signal);
  const mayApprove = (comment: ForgeComment) =>
    canCommentApprove(comment, approvers, permissions?.get(comment.author) ?? 'none');
  return {
    number,
    title,
    body,
    author,
    labels,
    isOpen: state === 'open',
    textHash,
    isLocked: locked ?? event.data.readers === 'nobody',
    comments: humanComments.map((comment) => ({ author: comment.author, body: comment.body })),
    ranks: rankComments(items, author, mayApprove),
    ownComments: listOwnComments(items, { textHash, code }, approvers),
    ...(cut && { isCut: true }),
    attachments: sumBy([current, ...humanComments], (each) => each.attachments ?? 0) || undefined,
    heard: computeCursor(humanComments),
    isAddedTo: filterSinceCursor(humanComments, heard).some((comment) => !mayApprove(comment)),
    said: parseAgentStatements(items.filter(({ body: text }) => parseHops(text) > 0).map(({ body: text }) => text)),
  };
}

/** Counts the hidden text in an issue and its comments, which neither readers nor models see. */
export function findHiddenText(
  { title, body, comments }: Pick<IssueSnapshot, 'title' | 'body' | 'comments'>,
  repository: string,
): RemovalCounts {
  return cleanJson({ title, body, comments }, repository).removed;
}

/** Returns the note for the author on what no model has read; empty if the model has read everything. */
export function formatUnreadContent(
  { title, body, comments, attachments = 0 }: IssueSnapshot,
  repository: string,
): string {
  const source = { title, body, comments };
  const { value, removed } = cleanJson(source, repository);
  // Code may contain the same word as the placeholder.
  const images = countImagePlaceholders(value) - countImagePlaceholders(source);
  const files = [images > 0 && plural(images, 'image'), attachments > 0 && plural(attachments, 'attachment')].filter(
    Boolean,
  );
  return [
    files.length > 0 && `Not read: ${files.join(' and ')}. Paste any text from them that matters into a comment.`,
    // The note on an image covers its alt text.
    formatUnreadNote('this issue', { ...removed, image: undefined }),
  ]
    .filter(Boolean)
    .join(' ');
}

/** After a `!`, the word is an alt text. */
function countImagePlaceholders(value: unknown): number {
  const textsBefore = JSON.stringify(value).split(IMAGE_PLACEHOLDER).slice(0, -1);
  return textsBefore.filter((text) => !text.endsWith('!')).length;
}

/**
 * Comments of the issue's author and of people who may approve outrank all others. Among equals, a person's first
 * comment after questions of the mesh comes first.
 */
function rankComments(
  comments: readonly ForgeComment[],
  opener: string,
  mayApprove: (comment: ForgeComment) => boolean,
): number[] {
  let answered: Set<string> | undefined;
  return comments.flatMap((comment) => {
    const { author, body } = comment;
    if (parseHops(body) > 0 && parseAgentStatements([body]).questions.length > 0) answered = new Set();
    if (!isHumanComment(comment)) return [];
    const isAnswer = answered?.has(author) === false;
    answered?.add(author);
    return (author === opener || mayApprove(comment) ? 2 : 0) + (isAnswer ? 1 : 0);
  });
}

function listOwnComments(
  comments: readonly ForgeComment[],
  { textHash, code }: { readonly textHash: string; readonly code?: string },
  approvers: ApproverOptions,
): OwnComment[] {
  let before = 0;
  return comments.slice(0, comments.findLastIndex(isHumanComment) + 1).flatMap((comment) => {
    if (isHumanComment(comment)) before += 1;
    if (!isOwnComment(comment, approvers)) return [];
    const body = parseRefinedDescription(comment.body, textHash, code) ?? parseOwnQuestion(comment, approvers);
    return body === undefined ? [] : [{ author: formatOwnAuthor(comment.author), body, before }];
  });
}

function computeCursor(comments: readonly ForgeComment[]): string {
  const edited = comments
    .flatMap(({ editedAt }) => editedAt ?? [])
    .sort()
    .at(-1);
  return [comments.at(-1)?.id ?? '', edited ?? ''].join(' ').trim();
}

/** Returns comments that were written or edited after an earlier snapshot. */
function filterSinceCursor(comments: readonly ForgeComment[], cursor = ''): readonly ForgeComment[] {
  const [last, lastEdit = ''] = cursor.split(' ');
  const lastIndex = comments.findIndex(({ id }) => id === last);
  return comments.filter(({ editedAt = '' }, i) => i > lastIndex || editedAt > lastEdit);
}

/** Without access to GitHub, only the event is known: its issue, and at most one comment. */
function snapshotFromEvent(
  { event, actorPermission }: Pick<TaskContext, 'event' | 'actorPermission'>,
  approvers: ApproverOptions | undefined,
): IssueSnapshot | undefined {
  const { data, id, actor, actortype, hops, time } = event;
  const { issue, comment, action } = data;
  if (issue === undefined) return undefined;
  const { number, title, body, author, labels, state } = issue;
  const hasComment = comment !== undefined && action !== 'deleted';
  const isFromPerson = hasComment && hops === 0 && actortype === 'user' && !isOnlyCommands(comment.body);
  return {
    number,
    title,
    body,
    author,
    labels,
    isOpen: state === 'open',
    textHash: computeEventTextHash({ id, data }) ?? '',
    isLocked: data.readers === 'nobody',
    comments: isFromPerson ? [{ author: actor, body: comment.body }] : [],
    heard: isFromPerson ? `${comment.id}${action === 'edited' ? ` ${time}` : ''}` : undefined,
    isAddedTo: isFromPerson && !canApprove(event, comment, approvers, actorPermission),
    said: parseAgentStatements([]),
  };
}

/** A text that exceeds the limits of an event is truncated for the deciding nodes, so nobody can approve it. */
function computeTextHash({ title, body }: { readonly title: string; readonly body: string }): string {
  const isWithinLimits = title.length <= TEXT_LIMITS.title && body.length <= TEXT_LIMITS.body;
  return isWithinLimits ? issueTextHash({ title, body }) : '';
}

/** Parses comments written by `comments.ts`. Forging one can only keep the mesh from repeating itself. */
function parseAgentStatements(bodies: readonly string[]): AgentStatements {
  const text = bodies.join('\n');
  return {
    questions: [...text.matchAll(/^\d{1,2}\. (.{1,500})$/gm)].map(([, question = '']) => question),
    hashes: [...text.matchAll(/\/mindmesh ok ([0-9a-f]{12})/g)].map(([, hash = '']) => hash),
  };
}

/** Excludes agents and bots, whose comments do not answer for a person. */
function isHumanComment({ isBot, body }: ForgeComment): boolean {
  return !isBot && parseHops(body) === 0 && !isOnlyCommands(body);
}
