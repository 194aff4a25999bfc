// A search must not reveal whether it matched a secret. So a line with one counts only if the pattern also matches
// within a visible part, in a way that holds whatever the secret is. Each part is searched as a line of its own, with a
// marker where a secret was. No match may touch a marker, which keeps `^` and `$` from matching there.

const [AFTER_SECRET, BEFORE_SECRET] = ['\x01', '\x02'];
/** Lookarounds, possessive quantifiers and these escapes can depend on text outside the match, so they find no part. */
const MAY_LOOK_OUTSIDE = /\(\?(?!:|i\))|\(\*|[*+?}]\+|\\[BEQRXgz]/;
/** A word that touches a secret is dropped, because `\b` would test the secret's first or last character. */
const FIRST_WORD = /^[\p{L}\p{M}\p{N}\p{Pc}]+/u;
const LAST_WORD = /(?<![\p{L}\p{M}\p{N}\p{Pc}])[\p{L}\p{M}\p{N}\p{Pc}]+$/u;
const NOTHING = '(*FAIL)';

/** Returns the visible parts of one line as lines to search. */
export function markParts(parts: readonly string[]): string[] {
  return parts.map((part, index) => {
    const marked = index === 0 ? part : AFTER_SECRET + part.replace(FIRST_WORD, '');
    return index === parts.length - 1 ? marked : marked.replace(LAST_WORD, '') + BEFORE_SECRET;
  });
}

/** Returns a Perl regex for marked parts. */
export function confineToPart(regex: string): string {
  return MAY_LOOK_OUTSIDE.test(regex) ? NOTHING : `(?!${AFTER_SECRET})(?:${regex})(?<!${BEFORE_SECRET})`;
}
