/**
 * The syntax that a forge, git or another bot acts on, and the one way to defuse it (T7): a zero-width space is inserted
 * into it, so no text is deleted.
 */

export const ZERO_WIDTH_SPACE = '\u200b';

/**
 * - `markdown`: prose that a forge renders.
 * - `plain`: prose of a commit message or a title.
 * - `commit`: all text that may become a commit message, where a forge ignores backticks.
 */
type TextKind = 'markdown' | 'plain' | 'commit';

interface ActiveSyntax {
  /** Ends where the space is inserted. */
  readonly pattern: RegExp;
  readonly places: readonly TextKind[];
}

/** The words of GitHub and Gitea that close or reopen an issue. */
export const CLOSING_KEYWORD = String.raw`\b(?:clos|fix|resolv|reopen)[a-z]{0,3}`;
const GAP = String.raw`(?:[\s:*_~([<]|&\w{1,20};)+`;

/**
 * A link that every forge recognises. Anything less certain is defused, because it may be shown as text. GitHub links
 * nothing between brackets.
 */
const BRACKETS_OR_URL =
  /\[[^[\]]*\]|(?<url>(?:(?<![\w\\])https?:\/\/|(?<=[ (])www\.(?=[a-z\d.-]+\/))[a-z\d-]+(?:\.[a-z\d-]+)*(?::\d+)?[/?#](?:(?<=[a-zA-Z\d/=#])[@#!]|[\w.~:/?&+,;=%$-])*)/g;

/** A command for Prow, GitLab or mindmesh, such as `/lgtm`. A path such as `/usr/bin` is none. */
const SLASH_COMMAND = /^[ \t]*(?=\/\p{L}[\p{L}\p{N}_-]*(?![\p{L}\p{N}_/-]))/gmu;

const ACTIVE_SYNTAX: readonly ActiveSyntax[] = [
  // A mention, but neither `ada@example.org` nor `react@19`. One can follow an email address, which becomes a link.
  { pattern: /@(?<=(?:^|[^a-zA-Z\d]|@[\w.+-]{1,255})@)(?=[\p{L}\p{N}&])/gu, places: ['markdown', 'plain'] },
  // A reference to an issue. Gitea also has `!7`, and GitHub has `GH-7`.
  { pattern: /(?:[#!]|GH\\?-)(?=\d)/gi, places: ['markdown'] },
  { pattern: SLASH_COMMAND, places: ['markdown', 'plain'] },
  // A closing keyword. Its number gets the space, so that `fix: ` stays a Conventional Commits type.
  {
    pattern: new RegExp(String.raw`${CLOSING_KEYWORD}${GAP}(?:(?:[\w.-]{1,100}/[\w.-]{1,100})?[#!]|GH-)(?=\d)`, 'giu'),
    places: ['commit'],
  },
  {
    pattern: new RegExp(String.raw`${CLOSING_KEYWORD}(?=${GAP}https?://\S{1,300}/(?:issues|pulls?)/\d)`, 'giu'),
    places: ['markdown', 'commit'],
  },
  // A trailer that speaks for a person, or controls GitHub's checks.
  {
    pattern:
      /^[ \t]*(?:(?:co-authored|signed-off|reviewed|approved|acked|tested)-by|on-behalf-of|(?:skip|request)-checks)(?=[ \t]*:)/gim,
    places: ['commit'],
  },
  // A directive that skips CI, such as `[skip ci]`, `[actions skip]` or `***NO_CI***`.
  {
    pattern: /\[(?=\s*(?:skip[ _-][\w -]{1,20}|[\w -]{1,20}[ _-]skip|no[ _-]ci)\s*\])|\*(?=NO_CI\\?\*)/gi,
    places: ['commit'],
  },
];

/** Defuses what is active in a place. A URL in prose stays unchanged. */
export function defuse(text: string, place: TextKind): string {
  let result = text;
  for (const { pattern, places } of ACTIVE_SYNTAX) {
    if (!places.includes(place)) continue;
    const isInUrl = place === 'commit' ? [] : markUrls(result);
    result = result.replaceAll(pattern, (match, at: number) =>
      isInUrl[at + match.length] ? match : `${match}${ZERO_WIDTH_SPACE}`,
    );
  }
  return result;
}

/**
 * Undoes the defusing of a name such as `@types/node`. It mentions no user, and a team only if its scope is the owner of
 * the repository. The result must not be truncated, because `@types` is a mention.
 */
export function restorePackageNames(defused: string, owner: string): string {
  return defused.replaceAll(/@\u200b(?=([a-z\d-]+)\/[a-z\d])/gi, (match, scope: string) =>
    scope.toLowerCase() === owner.toLowerCase() ? match : '@',
  );
}

function markUrls(text: string): Uint8Array {
  const marks = new Uint8Array(text.length);
  for (const { index, groups } of text.matchAll(BRACKETS_OR_URL))
    marks.fill(1, index + 1, index + (groups?.url?.length ?? 0));
  return marks;
}

/** Bots read the raw text, so they also obey a line of code. */
export function hasSlashCommand(code: string): boolean {
  return code.search(SLASH_COMMAND) !== -1;
}
