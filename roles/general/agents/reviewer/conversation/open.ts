import { truncateGraphemes } from '../../../../../lib/truncate.ts';
import { type EffectKey, sharedKey } from '../../../../../protocols/effects/effects.ts';
import { parseEffectKey, parseRemarkId } from '../../../../../protocols/effects/marker.ts';
import { canApprove } from '../../../../policy/approvers.ts';
import { toMentionedLogin } from '../../../../policy/mentions.ts';
import type { Question } from '../../../../policy/question.ts';
import { canRequestReview } from '../../../../policy/review.ts';
import type { Forge, ForgeComment, IssueRef } from '../../../../ports/forge/forge.ts';
import { getPermissionLookup } from '../../../../replica/queries/permissions.ts';
import { cleanPlain, presentMarkdown } from '../../../../text/markdown/untrusted.ts';
import type { Redact } from '../../../../text/secrets/redact.ts';
import type { StepContext } from '../../../context/step-context.ts';
import { unlessRefused } from '../../../context/unless-refused.ts';
import type { Conversation, Standing } from './state.ts';

const MAX_QUESTION_CHARS = 8_000;
const MAX_COMMENT_CHARS = 2_000;
const MAX_EARLIER_COMMENTS = 12;
const MAX_TITLE_CHARS = 200;

/** A question that may get an answer, with the number of answers that the forge shows already. */
export interface OpenedConversation {
  readonly conversation: Conversation;
  readonly answers: { readonly inThread: number; readonly inPull: number };
}

/** The same for every event that reports this comment, and for every general. */
export function deriveAnswerKey(subject: string, comment: number): EffectKey {
  return sharedKey(subject, `answer-${comment}`);
}

/** Reads the place of a question from the forge. Returns why there is no answer, if nobody is owed one. */
export async function openConversation(
  { comment, mentions, ...question }: Question,
  { forge, ref }: { readonly forge: Forge; readonly ref: IssueRef },
  step: StepContext,
): Promise<OpenedConversation | { readonly skip: string }> {
  const { event, signal } = step.task;
  const { redact } = step.toolContext;
  const login = await step.parts.threads?.ownLogin?.(event.repository);
  const isCommand = question.isCommand || (login !== undefined && mentions.includes(toMentionedLogin(login)));
  if (!isCommand && comment.inReplyTo === undefined) return { skip: 'the comment is for somebody else' };
  const isOwn = createOwnPredicate(login);
  const onLines = (await forge.reviewComments(ref, signal)).items;
  const isInThread = event.kind === 'review_commented';
  // An older node does not record which thread a comment is in.
  const rootId = comment.inReplyTo ?? onLines.find(({ id }) => id === `${comment.id}`)?.inReplyTo ?? comment.id;
  const root = isInThread ? onLines.find(({ id }) => id === `${rootId}`) : undefined;
  const remark = root !== undefined && isOwn(root) ? parseRemarkId(root.body) : undefined;
  if (!isCommand && remark === undefined) return { skip: 'the thread is not one of the mesh' };
  if (isInThread && root === undefined && `${rootId}` !== `${comment.id}`) return { skip: 'the thread was deleted' };
  const standing = await resolveStanding(forge, step);
  if (standing === undefined || (standing === 'outsider' && remark === undefined))
    return { skip: `${event.actor} may not ask` };

  const below = (await forge.comments(ref, signal)).items;
  const key = deriveAnswerKey(event.subject, comment.id);
  const own = [...onLines.filter(({ inReplyTo }) => inReplyTo !== undefined), ...below].filter(isOwn);
  if (own.some(({ body }) => parseEffectKey(body) === key)) return { skip: 'it has been answered' };
  const place = isInThread ? onLines.filter(({ id, inReplyTo }) => (inReplyTo ?? id) === `${rootId}`) : below;
  const before = place.filter((each) => Number(each.id) < comment.id || isOwn(each));
  // The first comment says what a thread is about, and the last ones where it stands.
  const shown = before.filter((_, i) => i === 0 || i > before.length - MAX_EARLIER_COMMENTS);
  const { title, body, author, head, base } = await forge.pullRequest(ref, signal);
  const clean = (markdown: string, maxChars: number) =>
    fit(presentMarkdown(markdown, event.repository), maxChars, redact);
  const heading = clean(root?.body ?? '', MAX_TITLE_CHARS).split('\n', 1)[0] ?? '';
  const conversation: Conversation = {
    standing,
    isCommand,
    comment: { id: comment.id, url: comment.url, text: clean(comment.body, MAX_QUESTION_CHARS) },
    ...(isInThread && {
      thread: {
        root: Number(rootId),
        path: comment.path ?? root?.path ?? '',
        line: root?.line ?? comment.line,
        ...(remark !== undefined && { remark: { id: remark, title: heading } }),
      },
    }),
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

/** Anybody can copy a marker. The forge keeps only the login of an App's installation from us, and that is a bot. */
function createOwnPredicate(login: string | undefined): (comment: ForgeComment) => boolean {
  return ({ author, isBot, body }) =>
    parseEffectKey(body) !== undefined && (login === undefined ? isBot : author.toLowerCase() === login.toLowerCase());
}

/** Asks only now, so that replies in people's own threads cost no request. Undefined for strangers. */
async function resolveStanding(forge: Forge, { task, parts }: StepContext): Promise<Standing | undefined> {
  const { event, signal } = task;
  const { actor: login, repository, data } = event;
  // `approvers` learns it in the background, which may not have ended after a start.
  if (login.toLowerCase() === (await parts.threads?.ownLogin?.(event.repository))?.toLowerCase()) return undefined;
  const permission =
    getPermissionLookup(event.id, parts.tables)?.permission ??
    (await unlessRefused(forge.permission({ repository, login }, signal), signal));
  if (canApprove(event, { author: login }, parts.approvers, permission)) return 'approver';
  if (canRequestReview(event, parts.approvers, permission)) return 'writer';
  return (data.pullRequest ?? data.issue)?.author === login ? 'outsider' : undefined;
}

/** Masked before it is cut: a partial secret is not recognised. */
function fit(cleaned: string, maxChars: number, redact: Redact): string {
  const text = redact(cleaned).trim();
  return text.length <= maxChars ? text : `${truncateGraphemes(text, maxChars)} [cut]`;
}
