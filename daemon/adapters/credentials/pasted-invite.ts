import type { InviteLink } from './invites.ts';

/** The token and the id of the root key are each 32 bytes in base64url. */
const PART_CHARS = 43;
const SECRETS = `([\\w-]{${PART_CHARS}})\\.([\\w-]{${PART_CHARS}})`;
/** The last URL before the fragment, because the text around an invite may have others. Mail gateways encode the `#`. */
const ISSUER_URL = '(https?://(?:(?!://)[^#])+?)';
const INVITE = new RegExp(`${ISSUER_URL}(?:#|%23)${SECRETS}`, 'gi');
const FRAGMENT = new RegExp(`${ISSUER_URL}(?:#|%23)([^<>"'\`]*)`, 'i');

/** A line break with the marks of a quoted mail or a box. */
const LINE_BREAK = /[│|]?[\r\n][\s>│|]*/g;
/** Invisible characters, and the backslashes of shells and Markdown. */
const NOISE = /[\p{Cf}\\]/gu;

/**
 * Finds the invite in a pasted text, which may have a prompt, the command, quotes, punctuation or line breaks. Returns
 * undefined unless the text has exactly one invite.
 */
export function parseInvite(text: string): InviteLink | undefined {
  const invites = findInvites(text);
  return invites.length === 1 ? invites[0] : undefined;
}

/** Says why `parseInvite` rejects a text, and how to fix it. Repeats none of the text, which may be a usable secret. */
export function describeInvalidInvite(text: string): string {
  const source = 'the output of `mindmesh org invite`';
  const joined = splitWords(text).join('');
  // Kubernetes passes on the reference if an optional Secret is missing.
  if (joined === '$(INVITE)')
    return 'the variable INVITE is not set. In Kubernetes, create the Secret and key that existingSecrets.org.invite names';
  if (findInvites(text).length > 1) return 'the text has several invites. Pass only one: each admits one node';
  const [, url = '', fragment] = FRAGMENT.exec(joined) ?? [];
  if (!URL.canParse(url) && new RegExp(SECRETS).test(joined))
    return `its URL is missing or damaged. Copy it again from ${source}`;
  if (fragment === undefined) {
    return /https?:\/\//i.test(joined)
      ? `the part from # on is missing. Copy it from ${source} as text, not as a link`
      : `expected URL#TOKEN.KEY, as in ${source}`;
  }
  const expected = 2 * PART_CHARS + 1;
  return fragment.length < expected
    ? `it is truncated, with ${fragment.length} of ${expected} characters after the #. Copy all its lines from ${source}`
    : `the part after the # was altered. Copy it again from ${source}, and send it as code or in a file`;
}

function findInvites(text: string): InviteLink[] {
  const words = splitWords(text);
  const joined = words.join('');
  let length = 0;
  const wordEnds = new Set(words.map((word) => (length += word.length)));
  const invites = new Map<string, InviteLink>();
  for (const { 0: match, 1: url = '', 2: token = '', 3: root = '', index } of joined.matchAll(INVITE)) {
    const end = index + match.length;
    // The next word must not complete a truncated key.
    const isComplete = wordEnds.has(end) || !/[\w-]/.test(joined.charAt(end));
    if (isComplete && URL.canParse(url)) invites.set(token, { url, token, root });
  }
  return [...invites.values()];
}

function splitWords(text: string): string[] {
  return text.replaceAll(NOISE, '').replaceAll(LINE_BREAK, ' ').split(/\s+/);
}
