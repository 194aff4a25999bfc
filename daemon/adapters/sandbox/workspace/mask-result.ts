import { omitUndefined } from '#lib/omit-undefined.ts';
import { KEY_MASK } from '#protocols/secrets/replace-secrets.ts';
import type { CommandChanges, SandboxResult } from '#roles/ports/code/workspace.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import type { Snapshot } from '../../git/snapshots.ts';

/**
 * Keeps the values of key files out of everything that a command returns.
 * @param before the files that the command started with
 */
export async function maskResult(result: SandboxResult, mask: Redact, before: Snapshot): Promise<SandboxResult> {
  const { output, reports, installProblem, notes, changes } = result;
  const masked = {
    reports: reports && mask(reports),
    installProblem: installProblem && mask(installProblem),
    notes: notes?.map((note) => mask(note)),
    changes: changes && (await dropCopiedKeys(changes, mask, before)),
  };
  return { ...result, output: mask(output), ...omitUndefined(masked) };
}

/** A file that gained a key would show it to a model, and must not get a mask instead, so it is not returned. */
async function dropCopiedKeys({ files, unreadable }: CommandChanges, mask: Redact, before: Snapshot) {
  const countKeys = (text: string) => mask(text).split(KEY_MASK).length - text.split(KEY_MASK).length;
  const counts = new Map(files.map(({ path, text }) => [path, countKeys(text ?? '')]));
  const earlier = await before.read(before.files.filter(({ path }) => counts.get(path)));
  const copied = new Set(
    [...counts].flatMap(([path, count]) => (count > countKeys(earlier.get(path) ?? '') ? path : [])),
  );
  return { files: files.filter(({ path }) => !copied.has(path)), unreadable: [...unreadable, ...copied] };
}
