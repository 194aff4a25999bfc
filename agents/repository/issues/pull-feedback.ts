import { isAddressed, isOnlyCommands, parseCommands } from '#roles/policy/commands.ts';

/** Words that request nothing. Omits "ok" and "do it", which may answer a question of the developer. */
const COURTESIES: ReadonlySet<string> = new Set(
  'a good great job lgtm looks lot me much nice perfect thank thanks thx to ty very work you'.split(' '),
);
const MENTION = /(?<![\w`/])@([a-z0-9][\w-]*(?:\/[\w-]+)?)(?:\[bot\])?/gi;

/**
 * Whether the developer answers a comment on its pull request, provided that its author is authorised. Among commands,
 * it handles only `steer` and `fix`.
 * @param login the account that opened the pull request
 */
export function isForDeveloper(body: string, login: string): boolean {
  if (isAddressed(body)) {
    const names = new Set<string>(parseCommands(body).map(({ name }) => name));
    return (names.has('steer') || names.has('fix')) && !names.has('ask') && !names.has('why');
  }
  const text = body.replaceAll(/^ {0,3}>.*$/gm, '').trim();
  const own = login.replace(/\[bot\]$/, '').toLowerCase();
  const isMentioned = [...text.matchAll(MENTION)].some(([, name]) => name?.toLowerCase() === own);
  // It is for another person, or a command for another bot.
  if (/^(?:@[a-z0-9]|\/[a-z-]+(?:\s|$))/i.test(text) && !isMentioned) return false;
  const words =
    text
      .replaceAll(MENTION, '')
      .toLowerCase()
      .match(/[\p{L}\p{N}]+/gu) ?? [];
  // A mention alone asks for what was said before it.
  if (words.length === 0) return isMentioned;
  return /[?？؟]/u.test(text) || !words.every((word) => COURTESIES.has(word));
}

/** Whether a comment may say what a pull request should do, to whomever it is addressed. */
export function isRequest(body: string): boolean {
  if (!isAddressed(body)) return isForDeveloper(body.replaceAll(MENTION, ''), '');
  return (
    !isOnlyCommands(body) ||
    parseCommands(body).some((each) => each.name === 'steer' || (each.name === 'fix' && each.hasText))
  );
}
