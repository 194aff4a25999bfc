import { listOwnParagraphs } from '../text/markdown/own-paragraphs.ts';

/** Not an address, a team or a package's scope. A login at Gitea may have dots. */
const MENTION = /(?<![\w/@.])@([a-z0-9](?:[\w.-]*\w)?)(?:\[bot\])?(?![\w/-])/gi;
const CODE_SPAN = /`+[^`]*`+/g;
const URL_TEXT = /https?:\/\/\S+/g;
const QUESTION_MARK = /[?？؟]/u;

/**
 * Returns the logins, in lower case, to which a comment speaks: one that begins a paragraph, and those in a paragraph
 * with a question mark. Quotes, code and hidden text do not count.
 */
export function listAddressedLogins(comment: string): readonly string[] {
  // Anybody may comment: most comments are not parsed.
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
