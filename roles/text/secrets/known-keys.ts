import { KEY_MASK } from '#protocols/secrets/replace-secrets.ts';
import { listKeyValues, maskKeys } from './mask-keys.ts';
import { listEncodings, MIN_CHARS } from './own-secrets.ts';
import type { Redact } from './redact.ts';

/**
 * Returns a function that masks the values of these files in any text, such as the output of a command. A value of
 * fewer than six characters occurs in unrelated texts, so it is masked only as a part of its line.
 */
export function createKeyMask(files: Iterable<readonly [path: string, text: string]>): Redact {
  const maskedLines = new Map<string, string>();
  const values: string[] = [];
  for (const [path, text] of files) {
    const masked = maskKeys(path, text).split('\n');
    for (const [index, line] of text.split('\n').entries())
      if (line !== masked[index]) maskedLines.set(line.trim(), masked[index]?.trim() ?? KEY_MASK);
    for (const value of listKeyValues(path, text)) values.push(value);
  }
  // A bundle of certificates has too many lines for one regular expression. Longest first, so that no rest remains.
  const encodings = [...new Set([...maskedLines.keys(), ...values].flatMap(listEncodings))];
  const lengths = new Map<string, number[]>();
  for (const [start, all] of Map.groupBy(encodings, (each) => each.slice(0, MIN_CHARS)))
    lengths.set(
      start,
      [...new Set(all.map(({ length }) => length))].sort((a, b) => b - a),
    );
  const known = new Set(encodings);
  return (text) => {
    let [masked, copied] = ['', 0];
    for (let at = 0; known.size > 0 && at < text.length; at = Math.max(at + 1, copied)) {
      const length = lengths.get(text.slice(at, at + MIN_CHARS))?.find((each) => known.has(text.slice(at, at + each)));
      if (length === undefined) continue;
      masked += text.slice(copied, at) + (maskedLines.get(text.slice(at, at + length)) ?? KEY_MASK);
      copied = at + length;
    }
    return masked + text.slice(copied);
  };
}
