import { clipMarkdown } from '#roles/text/markdown/clip-markdown.ts';
import { closeBlocks } from '#roles/text/markdown/passages.ts';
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

export const MAX_PREVIEW_CHARACTERS = 300;

/** Masks before truncating, because half of a secret would not be recognised. Half of a command is never shown as code. */
export function shorten(text: string, limit: number): string {
  const masked = closeBlocks(maskSecrets(text)).trim();
  if (masked.length <= limit) return masked;
  return masked.includes('`') ? clipMarkdown(masked, limit) : truncateText(masked, limit);
}
