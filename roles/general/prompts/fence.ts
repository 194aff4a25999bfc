import { digestOf } from '../../../protocols/ids.ts';

/**
 * Puts a foreign text between two markers whose digest depends on that text, so that its author cannot predict them.
 * What lies between them is data (T7).
 * @param what one word of ours in capitals that says what the text is
 */
export function fenced(what: string, text: string): string {
  const mark = digestOf([what, text], 16);
  return `<<<${what} ${mark}\n${text}\n${what} ${mark}>>>`;
}
