import { toLineFeeds } from '#protocols/effects/description.ts';
import { computeDigest } from '#protocols/ids.ts';

/** Shortest prefix by which a person may name a hash. */
export const MIN_HASH_PREFIX = 7;

/**
 * Returns 64 hex digits of sha256 over title and body: what an approval covers. Line endings are normalised, because
 * GitHub's web UI and its API send different ones.
 */
export function issueTextHash({ title, body }: { readonly title: string; readonly body: string }): string {
  return computeDigest([toLineFeeds(title), toLineFeeds(body)]);
}

export function isHashPrefix(text: string): boolean {
  return text.length >= MIN_HASH_PREFIX && text.length <= 64 && /^[0-9a-f]+$/.test(text);
}
