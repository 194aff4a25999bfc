import { computeDigest } from '#protocols/ids.ts';

/**
 * Puts untrusted text between two markers whose digest depends on that text, so that its author cannot predict them.
 * What lies between them is data (T7).
 * @param label one trusted upper-case word that says what the text is
 */
export function fenceUntrusted(label: string, text: string): string {
  const mark = computeDigest([label, text], 16);
  return `<<<${label} ${mark}\n${text}\n${label} ${mark}>>>`;
}
