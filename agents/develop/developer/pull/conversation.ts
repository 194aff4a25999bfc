import { parseEffectKey, parseHops } from '#protocols/effects/marker.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import { canCommentApprove, scopeApprovers } from '#roles/policy/approvers.ts';
import { isAddressed, isOnlyCommands } from '#roles/policy/commands.ts';
import { isReply } from '#roles/policy/review.ts';
import type { ForgeComment, ForgePullRequest, ForgeReview } from '#roles/ports/forge/forge.ts';
import type { SealedForge } from '../../../context/gate/forge-methods.ts';
import { fitComments } from '../../../context/prompts/fit-comments.ts';
import type { AgentParts } from '../../../context/task/agent-parts.ts';
import { fetchPermissions } from '../../../repository/issues/permissions.ts';
import { isForDeveloper } from '../../../repository/issues/pull-feedback.ts';
import type { Remark, ReviewFeedback } from './feedback.ts';

export type PullConversation = Pick<ReviewFeedback, 'remarks' | 'talk' | 'omissions' | 'isInThreads'>;
type ConversationParts = Pick<AgentParts, 'approvers' | 'redact'> & { readonly forge: SealedForge };
type Statement = ForgeComment | ForgeReview;

const MAX_REMARKS = 50;
const MAX_REMARKS_CHARS = 60_000;
const MAX_TALK_CHARS = 24_000;

/**
 * Loads the requests in the event's comment or review from the forge, and the earlier conversation. Comments by
 * non-approvers and other bots are omitted (T6). `remarks` is empty if the event requests nothing.
 */
export async function loadConversation(
  pull: ForgePullRequest,
  event: MeshEvent,
  parts: ConversationParts,
  signal: AbortSignal,
): Promise<PullConversation> {
  const { forge } = parts;
  const below = (await forge.comments(pull, signal)).items;
  const reviews = (await forge.reviews(pull, signal)).items;
  const onLines = (await forge.reviewComments(pull, signal)).items;
  const { comment, review } = event.data;
  const general = [
    ...below.filter(
      ({ id, body }) => event.kind === 'pr_commented' && id === `${comment?.id}` && isForDeveloper(body, pull.author),
    ),
    ...reviews.filter(({ id, body }) => id === `${review?.id}` && hasText({ body })),
  ];
  // Everything in a review with a body or a verdict is addressed to the author, except commands.
  const isMeant = ({ body }: Statement) =>
    isReply(event) || isAddressed(body) ? isForDeveloper(body, pull.author) : hasText({ body });
  const isOfEvent = (each: ForgeComment) =>
    comment === undefined || event.kind === 'pr_commented'
      ? review !== undefined && isPartOf(review, each)
      : each.id === `${comment.id}`;
  const inThreads = onLines.filter((each) => isOfEvent(each) && isMeant(each));
  const isOwn = ({ author, body }: Statement) => author === pull.author && parseEffectKey(body) !== undefined;
  const ownReviews = reviews.filter(
    ({ author, body, sha }) => author === pull.author && sha === pull.head.sha && parseHops(body) > 0,
  );
  const findings = ownReviews.flatMap((each) => [each, ...onLines.filter((onLine) => isPartOf(each, onLine))]);
  const asked = [...general, ...inThreads];
  // A single comment concerns one thing, but a review concerns the whole change, including open findings.
  const shown = [...asked, ...(review === undefined || isReply(event) || asked.length === 0 ? [] : findings)];
  const source = { ...parts, repository: pull.repository };
  const remarks = fit(shown.slice(0, MAX_REMARKS), MAX_REMARKS_CHARS, (each) => Number(asked.includes(each)), source);
  const threads = new Set(inThreads.map(findThread));
  const isInAskedThread = (each: Statement) => threads.has(findThread(each));
  // Later comments have their own tasks.
  const isLater = (each: Statement) =>
    !isOwn(each) && 'createdAt' in each && Date.parse(each.createdAt) > Date.parse(event.time);
  const before = [
    ...reviews,
    ...[...below, ...onLines].sort((a, b) => Date.parse(a.createdAt) - Date.parse(b.createdAt)),
  ]
    .filter((each) => !shown.includes(each) && hasText(each) && !isLater(each))
    .filter(({ body }) => !isOnlyCommands(body) || isForDeveloper(body, pull.author));
  const permissions = await fetchPermissions(before, pull.repository, forge, signal);
  const heard = before.filter(
    (each) =>
      isOwn(each) ||
      canCommentApprove(each, scopeApprovers(parts.approvers, event.repository), permissions.get(each.author)),
  );
  const rank = (each: Statement) => (isInAskedThread(each) ? 2 : Number(findThread(each) === undefined));
  const talk = fit(heard, MAX_TALK_CHARS, rank, source);
  const toRemark = ([each, text]: readonly [Statement, string], isAnswered: boolean): Remark => ({
    by: isOwn(each) ? `${each.author} (this mesh)` : each.author,
    text,
    ...formatPlace(each),
    ...(isAnswered && { thread: findThread(each) }),
  });
  const omissions = [
    [
      shown.length - remarks.length,
      'further remarks are omitted because of the size limit: mention this in your answer',
    ],
    [heard.length - talk.length, 'earlier comments are omitted because of the size limit'],
    [before.length - heard.length, 'comments by bots and non-approvers are omitted'],
  ] as const;
  return {
    remarks: remarks.map((each) => toRemark(each, asked.includes(each[0]) && isInAskedThread(each[0]))),
    talk: talk.map((each) => toRemark(each, isInAskedThread(each[0]))),
    omissions: omissions.flatMap(([count, what]) => (count === 0 ? [] : [`${count} ${what}.`])),
    isInThreads: general.length === 0 && inThreads.length > 0,
  };
}

/** Returns the statements that fit into `maxChars`, each with its text. */
function fit(
  statements: readonly Statement[],
  maxChars: number,
  rank: (each: Statement) => number,
  { redact, repository }: ConversationParts & { readonly repository: string },
): readonly (readonly [Statement, string])[] {
  const ranked = statements.map((each) => ({ text: each.body, rank: rank(each) }));
  const texts = fitComments(ranked, maxChars, redact, repository);
  return statements.flatMap((each, i) => (texts[i] === undefined ? [] : [[each, texts[i]] as const]));
}

/** On Gitea, a reply by anyone becomes part of the review that it answers. */
function isPartOf(review: { readonly id: string | number; readonly author: string }, comment: ForgeComment): boolean {
  return comment.reviewId === `${review.id}` && comment.author === review.author;
}

function hasText({ body }: Pick<Statement, 'body'>): boolean {
  return body.trim() !== '';
}

function findThread(statement: Statement): number | undefined {
  return 'path' in statement ? Number(statement.inReplyTo ?? statement.id) : undefined;
}

/** A suggestion replaces all lines of its range. */
function formatPlace(statement: Statement): Pick<Remark, 'place'> {
  if (!('path' in statement) || statement.path === undefined) return {};
  const { path, line, startLine = line, oldLine } = statement;
  if (oldLine !== undefined) return { place: `${path} (deleted line ${oldLine} of the base)` };
  if (line === undefined) return { place: path };
  return { place: startLine === line ? `${path}:${line}` : `${path}:${startLine}-${line}` };
}
