/**
 * A job reports its changes as a patch in one line of its output, which every host passes on. Base64 keeps each byte of
 * a file.
 */
const PATCH = /^run: patch ([A-Za-z0-9+/]*={0,2})$/;

export function isPatch(line: string): boolean {
  return PATCH.test(line);
}

const MASKED_NOTE =
  'Secrets were replaced by markers like [an API key]. Where an unchanged line has one, this patch does not apply.\n';

/** Adds a note to a patch that was masked. Git ignores text before the first file. */
export function annotateMaskedPatch(patch: string, masked: string): string {
  return masked === patch ? patch : `${MASKED_NOTE}${masked}`;
}

/** Separates a job's output from its newest patch, in which each character is one byte. */
export function splitOutput(output: string): { readonly printed: string; readonly patch?: string } {
  const lines = output.split('\n');
  const [, patch = ''] = PATCH.exec(lines.findLast(isPatch) ?? '') ?? [];
  const printed = lines.filter((line) => !isPatch(line)).join('\n');
  return { printed, ...(patch !== '' && { patch: Buffer.from(patch, 'base64').toString('latin1') }) };
}
