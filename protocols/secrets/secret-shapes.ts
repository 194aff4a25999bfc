/**
 * Distinguishes secrets from words that only look like one, where no pattern can. Each function reads every character
 * once.
 */

interface CharacterStats {
  readonly lower: number;
  readonly upper: number;
  readonly digits: number;
  /** Number of different characters. */
  readonly distinct: number;
}

function countCharacters(word: string): CharacterStats {
  let [lower, upper, digits] = [0, 0, 0];
  const seen = new Set<number>();
  for (let i = 0; i < word.length; i++) {
    const code = word.charCodeAt(i);
    seen.add(code);
    if (code >= 48 && code <= 57) digits += 1;
    else if (code >= 65 && code <= 90) upper += 1;
    else if (code >= 97 && code <= 122) lower += 1;
  }
  return { lower, upper, digits, distinct: seen.size };
}

/**
 * Whether a word is random, made of upper and lower case letters and digits. 40 such characters have about 30 different
 * ones and hardly ever fewer than 24; an identifier of that length has fewer, or consists of words.
 */
export function isRandom(word: string): boolean {
  const { lower, upper, digits, distinct } = countCharacters(word);
  const isMixed = lower >= 2 && upper >= 2 && digits >= 1 && distinct >= Math.min(24, word.length * 0.6);
  return isMixed && word.replaceAll(/[A-Z][a-z]{2,30}/g, '').length > word.length * 0.3 && !isMostlyWords(word);
}

const WORD = /(?:[A-Z][a-z]{2,15}|(?<![a-z])[a-z]{3,16})(?![a-z])/g;

/** Whether a name or a path consists mostly of words. Few stretches of a random text look like one. */
export function isMostlyWords(text: string, minShare = 0.75): boolean {
  const letters = (part: string) => part.replaceAll(/[^A-Za-z0-9]/g, '').length;
  return (
    letters(text.replaceAll(WORD, (word) => (/[aeiouy]/i.test(word) ? '' : word))) <= letters(text) * (1 - minShare)
  );
}

/** Whether a word is the base64 of `name:password`, as in HTTP basic authentication. */
export function isBasicCredentials(match: string): boolean {
  const base64 = /[A-Za-z0-9+/]+={0,2}$/.exec(match)?.[0] ?? '';
  return /^[\x20-\x7e]{0,500}:[\x20-\x7e]{3,500}$/.test(Buffer.from(base64, 'base64').toString('latin1'));
}

/** A number, or what code and manuals write in its place. */
const PORT = /^(?:[\d.]{1,8}|\$\w{1,40}|%\w|\w{0,40}port)(?:[/?#]|$)/i;
const PATH_SCHEME = /^(?:https?|wss?|file):/i;

/** Whether the text between the colon and the `@` of a URL is a password with a slash, and not a port and a path. */
export function isPasswordWithSlash(scheme: string, text: string): boolean {
  const hasPort = PORT.test(text);
  if (!hasPort && !/^[./]|\/$/.test(text)) return true;
  const isBase64 = /^(?=.{0,400}[a-z])(?=.{0,400}[A-Z])[A-Za-z\d+/]{8,400}={0,2}$/.test(text) && !isMostlyWords(text);
  return isBase64 && !(hasPort && PATH_SCHEME.test(scheme));
}

/** Whether some value of the header is long and has a digit: `theme=dark` identifies nobody. */
export function hasSessionValue(header: string): boolean {
  return header.split(/[;,]/).some((pair) => /=\s?"?(?=\D{0,200}\d)[^\s"]{16}/.test(pair));
}
