import { listOwnParagraphs } from '../text/markdown/own-paragraphs.ts';

/** Excludes e-mail addresses, teams and package scopes. A Gitea login may have dots. */
const MENTION = /(?<![\w/@.])@([a-z0-9](?:[\w.-]*\w)?)(?:\[bot\])?(?![\w/-])/gi;
const CODE_SPAN = /`+[^`]*`+/g;
const URL_TEXT = /https?:\/\/\S+/g;
const QUESTION_MARK = /[?？؟]/u;

/**
 * Returns the logins, in lower case, that a comment addresses: one that starts a paragraph, and those in a paragraph
 * with a question mark. Quotes, code and hidden text do not count.
 */
export function listAddressedLogins(comment: string): readonly string[] {
  // Fast path: anybody may comment, and most comments mention nobody.
  if (!comment.includes('@')) return [];
  const logins = listOwnParagraphs(comment).flatMap((paragraph) => {
    const text = paragraph.replaceAll(CODE_SPAN, '…').replaceAll(URL_TEXT, '…');
    const isQuestion = QUESTION_MARK.test(text);
    return [...text.matchAll(MENTION)].flatMap(({ 1: login = '', index }) => (isQuestion || index === 0 ? login : []));
  });
  return [...new Set(logins.map((login) => login.toLowerCase()))];
}

export function removeMentions(text: string): string {
  return text.replaceAll(MENTION, '');
}

/** People mention an App without `[bot]`. */
export function toMentionedLogin(login: string): string {
  return login.replace(/\[bot\]$/, '').toLowerCase();
}
