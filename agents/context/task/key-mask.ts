import { ignoreError } from '#lib/ignore-error.ts';
import type { Revision } from '#roles/ports/code/git-reader.ts';
import { isKeyFile } from '#roles/text/secrets/key-files.ts';
import { createKeyMask, type KeyFile } from '#roles/text/secrets/known-keys.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import { toFileRules } from '../gate/file-rules.ts';
import type { SealedForge } from '../gate/forge-methods.ts';
import { bypassGate } from '../gate/gate-forge.ts';
import { gateGit, type SealedGit } from '../gate/gate-git.ts';
import { unlessRefused } from './unless-refused.ts';

/** Each costs a request to the forge. Those nearest to the root are read. */
export const MAX_LOG_KEY_FILES = 30;

/**
 * Returns a function that masks the values of a commit's key files in the log of a job, which may print them. If git
 * cannot read the source, every value counts as a key.
 * @param patterns `reviews.paths`
 */
export async function loadKeyMask(
  at: Revision,
  patterns: readonly string[],
  parts: { readonly forge: SealedForge; readonly git?: SealedGit },
  signal: AbortSignal,
): Promise<Redact> {
  const forge = bypassGate(parts.forge);
  const all = (await unlessRefused(forge.paths(at, signal), signal))?.items ?? [];
  const { mayMask } = toFileRules(patterns);
  const keyPaths = all
    .filter((path) => isKeyFile(path) && mayMask(path))
    .sort((a, b) => a.split('/').length - b.split('/').length);
  const files: KeyFile[] = [];
  for (const path of keyPaths.slice(0, MAX_LOG_KEY_FILES))
    files.push([path, (await unlessRefused(forge.file({ ...at, path }, signal), signal))?.text ?? '']);
  const git = parts.git && gateGit(parts.git, async () => patterns);
  const source = git && { paths: all, read: (paths: readonly string[]) => git.readFiles({ ...at, paths }, signal) };
  return (await ignoreError(createKeyMask(files, source), () => !signal.aborted)) ?? createKeyMask(files);
}
