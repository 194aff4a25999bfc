import { cleanPlain } from '#roles/text/markdown/untrusted.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import { fenceUntrusted } from '../../../context/prompts/fence.ts';

/** Cleans, masks and fences text from a repository, a test run or the model. Empty text stays empty. */
export function fenceText(label: string, text: string, redact: Redact): string {
  return text === '' ? '' : fenceUntrusted(label, redact(cleanPlain(text).value));
}
