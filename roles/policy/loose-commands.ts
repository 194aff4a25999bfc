import type { MeshEvent } from '#protocols/events/event.ts';
import { findCommandLines } from '../text/markdown/command-lines.ts';
import { listOwnParagraphs } from '../text/markdown/own-paragraphs.ts';
import { type ApproverOptions, isWrittenByPerson, scopeApprovers } from './approvers.ts';
import { COMMAND_NAMES, type CommandName } from './command-table.ts';
import { getCommentPlace, isCommandComment } from './commands.ts';
import { removeMentions } from './mentions.ts';
import { mentionsMesh } from './question.ts';

export interface LooseCommand {
  /** Absent if the word names no built-in command. */
  readonly name?: CommandName;
  /** The comment that runs in its place. Only a request for a review has one, because a wrong guess is harmless. */
  readonly runsAs?: string;
}

const COMMAND = /(?:^|[\s*_(])\/mindmesh\s+([a-z]+)(?![a-z0-9-])/i;
/** Code that is a whole paragraph or comment was meant to run. Within a sentence it is only talked about. */
const ONLY_CODE = /^(?:`{3}\w*\s+|`+)(\/mindmesh\s[^`]*)`+\.?$/i;
const CODE_SPAN = /`+[^`]*`+/g;
const QUESTION_MARK = /[?？؟]/u;
/** Other reviewers start with these words after a mention. Any further word makes a question for the model. */
const REVIEW_WORDS: ReadonlySet<string> = new Set(
  'again can could full it mindmesh please pr re review the this you'.split(' '),
);

/**
 * Returns the command that a person plainly meant, but wrote in a form or a place in which commands do not run. It
 * leads to a hint or a review, so a wrong guess approves and overrides nothing.
 */
export function findLooseCommand(event: MeshEvent, approvers: ApproverOptions | undefined): LooseCommand | undefined {
  const { comment, review } = event.data;
  const statement = event.kind === 'review_submitted' ? review : getCommentPlace(event) && comment;
  if (statement === undefined || !isWrittenByPerson(event, statement) || isCommandComment(event)) return undefined;
  if (scopeApprovers(approvers, event.repository).isOwn?.(event.actor) === true) return undefined;
  const { body } = statement;
  if (mentionsMesh(event, approvers)) return parseReviewRequest(removeMentions(body));
  // Anybody may comment: most comments are not parsed.
  if (!/\/mindmesh/i.test(body)) return undefined;
  const texts = [...findCommandLines(body), ONLY_CODE.exec(body.trim())?.[1], ...listOwnParagraphs(body).map(dropTalk)];
  for (const text of texts) {
    const match = COMMAND.exec(text ?? '');
    const name = COMMAND_NAMES.find((each) => each === match?.[1]?.toLowerCase());
    // After other words, an unknown word may just continue the sentence.
    if (name !== undefined || match?.index === 0) return { name };
  }
  return undefined;
}

/** Removes what is only said about commands: code within a sentence, and a question such as "Did you try …?". */
function dropTalk(paragraph: string): string {
  const isQuestion = QUESTION_MARK.test(paragraph) && !paragraph.startsWith('/');
  return ONLY_CODE.exec(paragraph)?.[1] ?? (isQuestion ? '' : paragraph.replaceAll(CODE_SPAN, '…'));
}

function parseReviewRequest(text: string): LooseCommand | undefined {
  const words: readonly string[] = text.toLowerCase().match(/[\p{L}\p{N}]+/gu) ?? [];
  if (!words.includes('review') || !words.every((word) => REVIEW_WORDS.has(word))) return undefined;
  return { name: 'review', runsAs: words.includes('full') ? '/mindmesh review full' : '/mindmesh review' };
}
