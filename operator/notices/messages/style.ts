import { maskSecrets } from '#roles/text/secrets/redact.ts';
import { truncateText } from '#roles/text/truncate.ts';

export const COLOURS = {
  blue: 0x2f81f7,
  green: 0x28a745,
  red: 0xdc3545,
  purple: 0x6f42c1,
  yellow: 0xffc107,
  teal: 0x20c997,
  grey: 0x6e7681,
} as const;

/** Masks before truncating, because half of a secret would not be recognised. */
export function shorten(text: string, limit: number): string {
  const masked = maskSecrets(text).trim();
  return masked.length <= limit ? masked : truncateText(masked, limit);
}
