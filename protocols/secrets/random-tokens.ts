import { isRandom } from './secret-shapes.ts';

/**
 * Tokens without any mark of their kind. Alone they are recognised by length: 40 characters (AWS, Cloudflare and many
 * others), or the base64 of 32, 64 or 68 bytes: keys of most ciphers, bearer tokens, the key of a node.
 */
const BARE_TOKEN = /(?<![\w+/.~-])(?:[\w+/-]{40}|[\w+/-]{43}=?|[\w+/-]{86}(?:==)?|[\w+/-]{91}=)(?![\w+/=-])/g;
/** A token after the name of its service, such as `acme_live_…`, may have any length above that of an id. */
const PREFIXED_TOKEN =
  /(?<=(?<![\w+/.~-])[a-z][a-z0-9]{1,11}(?:[_-][a-z0-9]{1,10}){0,3}[_-])[A-Za-z0-9]{30,200}(?![\w+/=-])/g;

export const RANDOM_TOKEN_KIND = 'a random token';

/** Names of digests and public keys, and markers before names. */
const PUBLIC_CONTEXT =
  /(?:(?:sha-?\d{0,3}|md5|h1|integrity|digest|checksum|fingerprint|nonce|public[ _-]?key|"(?:x|y|n|kid|x5t(?:#S256)?)")["']?\s?[-=:~]\s?["']?|[%@#])$/i;
/** `source/Name/id`, like the subject of an alert. It may have a token's length, but no token begins and ends so. */
const PATH_TO_ID = /^[a-z]{5,20}\/[\w-]{1,80}\/[0-9a-f]{12,16}$/;
const PUBLIC_CONTEXT_CHARS = 24;
/** No shorter word matches either pattern. */
const MIN_CHARS = 33;

/**
 * @param word a long word of token characters
 * @param before the text before it
 */
export function replaceRandom(word: string, before: string, mask: () => string): string {
  if (word.length < MIN_CHARS) return word;
  const replace = (token: string, at: number) => {
    const isPublic = PUBLIC_CONTEXT.test(`${before}${word.slice(0, at)}`.slice(-PUBLIC_CONTEXT_CHARS));
    return isRandom(token) && !isPublic && !PATH_TO_ID.test(token) ? mask() : token;
  };
  return word.replace(BARE_TOKEN, replace).replace(PREFIXED_TOKEN, replace);
}
