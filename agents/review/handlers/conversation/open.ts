import { truncateGraphemes } from '#lib/truncate.ts';
import { type EffectKey, sharedKey } from '#protocols/effects/effects.ts';
import { parseEffectKey, parseRemarkId } from '#protocols/effects/marker.ts';
import { canApprove } from '#roles/policy/approvers.ts';
import { toMentionedLogin } from '#roles/policy/mentions.ts';
import type { Question } from '#roles/policy/question.ts';
import { canRequestReview } from '#roles/policy/review.ts';
import type { ForgeComment, IssueRef } from '#roles/ports/forge/forge.ts';
import { getPermissionLookup } from '#roles/replica/queries/permissions.ts';
import { cleanPlain, presentMarkdown } from '#roles/text/markdown/untrusted.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import type { SealedForge } from '../../../context/gate/forge-methods.ts';
import type { StepContext } from '../../../context/task/step-context.ts';
import { unlessRefused } from '../../../context/task/unless-refused.ts';
import { loadDisputable } from './findings.ts';
import type { Conversation, Standing } from './state.ts';

const MAX_QUESTION_CHARS = 8_000;
const MAX_COMMENT_CHARS = 2_000;
const MAX_EARLIER_COMMENTS = 12;
const MAX_TITLE_CHARS = 200;
const MAX_DETAIL_CHARS = 500;

/** A question that may be answered, with the number of answers already on the forge. */
export interface OpenedConversation {
  readonly conversation: Conversation;
  readonly answers: { readonly inThread: number; readonly inPull: number };
}

/** The same for every event that reports this comment, and for every general. */
export function deriveAnswerKey(subject: string, comment: number): EffectKey {
  return sharedKey(subject, `answer-${comment}`);
}

/** Loads the context of a question from the forge, or returns why the question is not answered. */
export async function openConversation(
  { comment, mentions, ...question }: Question,
  { forge, ref }: { readonly forge: SealedForge; readonly ref: IssueRef },
  step: StepContext,
): Promise<OpenedConversation | { readonly skip: string }> {
  const { event, signal } = step.task;
  const { redact } = step.toolContext;
  const login = await step.parts.threads?.ownLogin?.(event.repository);
  const isCommand = question.isCommand || (login !== undefined && mentions.includes(toMentionedLogin(login)));
  if (!isCommand && comment.inReplyTo === undefined) return { skip: 'the comment addresses somebody else' };
  const isOwn = createOwnPredicate(login);
  const onLines = (await forge.reviewComments(ref, signal)).items;
  const isInThread = event.kind === 'review_commented';
  // compat: 0.1.0 does not record which thread a comment is in.
  const rootId = comment.inReplyTo ?? onLines.find(({ id }) => id === `${comment.id}`)?.inReplyTo ?? comment.id;
  const root = isInThread ? onLines.find(({ id }) => id === `${rootId}`) : undefined;
  const remark = root !== undefined && isOwn(root) ? parseRemarkId(root.body) : undefined;
  if (!isCommand && remark === undefined) return { skip: 'mindmesh did not start the thread' };
  if (isInThread && root === undefined && `${rootId}` !== `${comment.id}`) return { skip: 'the thread was deleted' };
  const standing = await resolveStanding(forge, step);
  if (standing === undefined || (standing === 'outsider' && remark === undefined))
    return { skip: `${event.actor} is not allowed to ask questions without write access` };

  const below = (await forge.comments(ref, signal)).items;
  const key = deriveAnswerKey(event.subject, comment.id);
  const own = [...onLines.filter(({ inReplyTo }) => inReplyTo !== undefined), ...below].filter(isOwn);
  if (own.some(({ body }) => parseEffectKey(body) === key)) return { skip: 'the comment has already been answered' };
  const place = isInThread ? onLines.filter(({ id, inReplyTo }) => (inReplyTo ?? id) === `${rootId}`) : below;
  const before = place.filter((each) => Number(each.id) < comment.id || isOwn(each));
  // The first comment gives the topic of a thread, and the last ones its current state.
  const shown = before.filter((_, i) => i === 0 || i > before.length - MAX_EARLIER_COMMENTS);
  const { title, body, author, head, base } = await forge.pullRequest(ref, signal);
  const clean = (markdown: string, maxChars: number) =>
    fit(presentMarkdown(markdown, event.repository), maxChars, redact);
  const heading = clean(root?.body ?? '', MAX_TITLE_CHARS).split('\n', 1)[0] ?? '';
  const text = clean(comment.body, MAX_QUESTION_CHARS);
  const disputable = remark === undefined ? await loadDisputable(text, { ref, head: head.sha }, step) : undefined;
  const conversation: Conversation = {
    standing,
    isCommand,
    comment: { id: comment.id, url: comment.url, text },
    ...(isInThread && {
      thread: {
        root: Number(rootId),
        path: comment.path ?? root?.path ?? '',
        line: root?.line ?? comment.line,
        ...(remark !== undefined && { remark: { id: remark, title: heading } }),
      },
    }),
    findings: disputable?.shown.map(({ id, severity, title, path, line, detail }) => ({
      id,
      severity,
      title: fit(cleanPlain(title).value, MAX_TITLE_CHARS, redact),
      where: path && fit(cleanPlain(line ? `${path}:${line}` : path).value, MAX_TITLE_CHARS, redact),
      detail: clean(detail, MAX_DETAIL_CHARS),
    })),
    target: disputable?.target,
    earlier: shown.map((each) => ({
      by: each.author,
      isOwn: isOwn(each),
      text: clean(each.body, MAX_COMMENT_CHARS),
    })),
    omitted: before.length - shown.length,
    pull: {
      title: fit(cleanPlain(title).value, MAX_TITLE_CHARS, redact),
      description: clean(body, MAX_COMMENT_CHARS),
      author,
      head: head.sha,
      base,
    },
  };
  const inThread = own.filter(({ inReplyTo }) => isInThread && inReplyTo === `${rootId}`).length;
  return { conversation, answers: { inThread, inPull: own.length } };
}

/** Anybody can copy a marker. Nothing is ours while our login is unknown. */
function createOwnPredicate(login: string | undefined): (comment: ForgeComment) => boolean {
  return ({ author, body }) => parseEffectKey(body) !== undefined && author.toLowerCase() === login?.toLowerCase();
}

/** Called late, so that replies in other people's threads cost no request. Undefined if the user may not ask. */
async function resolveStanding(forge: SealedForge, { task, parts }: StepContext): Promise<Standing | undefined> {
  const { event, signal } = task;
  const { actor: login, repository, data } = event;
  // `approvers` loads our login in the background, and may not have it yet shortly after startup.
  if (login.toLowerCase() === (await parts.threads?.ownLogin?.(event.repository))?.toLowerCase()) return undefined;
  const permission =
    task.actorPermission ??
    getPermissionLookup(event.id, parts.tables)?.permission ??
    (await unlessRefused(forge.permission({ repository, login }, signal), signal)) ??
    'none';
  if (canApprove(event, { author: login }, parts.approvers, permission)) return 'approver';
  if (canRequestReview(event, parts.approvers, permission)) return 'writer';
  return (data.pullRequest ?? data.issue)?.author === login ? 'outsider' : undefined;
}

/** Masks before truncating, because a partial secret is not recognised. */
function fit(cleaned: string, maxChars: number, redact: Redact): string {
  const text = redact(cleaned).trim();
  return text.length <= maxChars ? text : `${truncateGraphemes(text, maxChars)} [truncated]`;
}
