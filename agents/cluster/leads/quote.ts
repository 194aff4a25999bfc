import { truncateMiddle } from '#lib/truncate.ts';

/** What a program wrote is shown as a quotation, so that nobody takes it for the diagnosis or for advice. */

const QUOTATION = /“[^“”]*”/g;

/** The text cannot end its own quotation. */
export function quote(text: string): string {
  return text && `“${text.trim().replaceAll(/[“”]/g, '"')}”`;
}

export function omitQuotations(text: string): string {
  return text.replaceAll(QUOTATION, '[omitted]');
}

export function hasQuotation(text: string): boolean {
  return text.search(QUOTATION) >= 0;
}

/** Omits the middle of a text, and opens a quotation again that started there. */
export function truncateQuoting(text: string, maxChars: number): string {
  if (text.length <= maxChars) return text;
  return truncateMiddle(text, maxChars - 1).replace(/((?:^|”)[^“”]*?…)(?=[^“”]*”)/, '$1“');
}
