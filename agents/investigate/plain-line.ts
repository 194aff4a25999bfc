import { truncate } from '#lib/truncate.ts';
import { cleanPlain } from '#roles/text/markdown/untrusted.ts';
import { maskSecrets } from '#roles/text/secrets/redact.ts';

const MAX_NAME_CHARS = 80;

/** Fits an untrusted text into one line of a diagnosis, so that it cannot pose as a line of its own. */
export function toPlainLine(text: string, maxChars = MAX_NAME_CHARS): string {
  return truncate(maskSecrets(cleanPlain(text).value).replaceAll(/\s+/g, ' ').trim(), maxChars);
}
