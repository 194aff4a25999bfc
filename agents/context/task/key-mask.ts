import type { Revision } from '#roles/ports/code/git-reader.ts';
import { isKeyFile } from '#roles/text/secrets/key-files.ts';
import { createKeyMask } from '#roles/text/secrets/known-keys.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import type { FileRules } from '../gate/file-rules.ts';
import type { SealedForge } from '../gate/forge-methods.ts';
import { bypassGate } from '../gate/gate-forge.ts';
import { unlessRefused } from './unless-refused.ts';

/** Each costs a request to the forge. Those nearest to the root are read. */
export const MAX_LOG_KEY_FILES = 30;

/** Returns a function that masks the values of a commit's key files in the log of a job, which may print them. */
export async function loadKeyMask(
  at: Revision,
  rules: FileRules,
  gated: SealedForge,
  signal: AbortSignal,
): Promise<Redact> {
  const forge = bypassGate(gated);
  const tree = await unlessRefused(forge.paths(at, signal), signal);
  const paths = (tree?.items ?? [])
    .filter((path) => isKeyFile(path) && rules.mayMask(path))
    .sort((a, b) => a.split('/').length - b.split('/').length);
  const files = new Map<string, string>();
  for (const path of paths.slice(0, MAX_LOG_KEY_FILES))
    files.set(path, (await unlessRefused(forge.file({ ...at, path }, signal), signal))?.text ?? '');
  return createKeyMask(files);
}
