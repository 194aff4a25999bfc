import { asObject } from '../../../lib/json.ts';

/** Masks of secrets, like `[a GitHub token]`, and the ellipsis of a truncated text. */
const ALTERATION = /\[[^[\]\n]{3,80}\]|…$/;

/**
 * Whether a recorded answer matches the signed one. Secrets may be masked and long texts truncated, as they are before
 * an answer is recorded.
 */
export function isSameAnswer(recorded: unknown, signed: unknown): boolean {
  if (typeof recorded === 'string') return typeof signed === 'string' && isSameText(recorded, signed);
  if (Array.isArray(recorded)) {
    return Array.isArray(signed) && recorded.every((each, at) => isSameAnswer(each, signed[at]));
  }
  if (typeof recorded !== 'object' || recorded === null) return recorded === signed;
  return Object.entries(recorded).every(
    ([name, each]) => ALTERATION.test(name) || isSameAnswer(each, asObject(signed)[name]),
  );
}

/** Every piece between two changes has to be in the signed text, in the same order. */
function isSameText(recorded: string, signed: string): boolean {
  const pieces = recorded.split(ALTERATION);
  if (pieces.length === 1) return recorded === signed;
  let from = 0;
  return pieces.every((piece) => {
    const at = signed.indexOf(piece, from);
    from = at + piece.length;
    return at !== -1;
  });
}
