import type { MeshEvent } from '#protocols/events/event.ts';
import { findGeneralKind } from '#protocols/generals.ts';
import { type ApproverOptions, isWrittenByPerson, scopeApprovers } from './approvers.ts';
import { findCommands, getCommentPlace, isAddressed } from './commands.ts';
import { listAddressedLogins, removeMentions } from './mentions.ts';
import { parseReviewCommand } from './review.ts';

/** A comment on a pull request that the mesh may have to answer. */
export interface Question {
  readonly comment: NonNullable<MeshEvent['data']['comment']>;
  /** True for `/mindmesh ask`. False for a mention, and for a reply in a thread, which may be anybody's. */
  readonly isCommand: boolean;
  /** Logins that the comment addresses and that may be the mesh's. Addressing the mesh counts as `/mindmesh ask`. */
  readonly mentions: readonly string[];
}

/** Words that ask nothing and teach nothing. A model judges the replies that have others. */
const COURTESIES: ReadonlySet<string> = new Set(
  'ack addressed agreed applied catch commit do done fixed good great in it lgtm nice now ok okay point resolved thank thanks thx ty updated will you'.split(
    ' ',
  ),
);
const SHA = /^[0-9a-f]{7,40}$/;

/** Bots, texts with a marker of any mesh, the mesh's own account and edits ask nothing (T6). */
export function parseQuestion(event: MeshEvent, approvers: ApproverOptions = {}): Question | undefined {
  const { comment, readers } = event.data;
  if (comment === undefined || getCommentPlace(event) !== 'pull request' || readers === 'nobody') return undefined;
  const { isOwn, isAskable } = scopeApprovers(approvers, event.repository);
  if (!isWrittenByPerson(event, comment) || isOwn?.(event.actor) === true) return undefined;
  if (isAddressed(comment.body)) {
    const isAsking = findCommands(event, 'ask').length > 0;
    return isAsking && parseReviewCommand(event) === undefined ? { comment, isCommand: true, mentions: [] } : undefined;
  }
  if (isCourtesy(removeMentions(comment.body))) return undefined;
  const mentions = listAddressedLogins(comment.body).filter((login) => isAskable?.(login) !== false);
  return comment.inReplyTo === undefined && mentions.length === 0 ? undefined : { comment, isCommand: false, mentions };
}

/** Whether a comment asks the mesh by a mention. False on a node that does not know the mesh's account. */
export function mentionsMesh(event: MeshEvent, approvers: ApproverOptions | undefined): boolean {
  const { isAskable } = scopeApprovers(approvers, event.repository);
  return parseQuestion(event, approvers)?.mentions.some((login) => isAskable?.(login) === true) === true;
}

/** Custom generals get comments that are routed to them like any other event. */
export function canAnswerQuestions(general: string): boolean {
  return findGeneralKind(general) !== undefined;
}

function isCourtesy(text: string): boolean {
  if (/[?？؟❓👎]/u.test(text)) return false;
  const words = text.toLowerCase().match(/[\p{L}\p{N}]+/gu) ?? [];
  return words.every((word) => COURTESIES.has(word) || SHA.test(word));
}
