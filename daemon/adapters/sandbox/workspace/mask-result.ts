import { omitUndefined } from '#lib/omit-undefined.ts';
import { KEY_MASK } from '#protocols/secrets/replace-secrets.ts';
import type { CommandChanges, SandboxResult } from '#roles/ports/code/workspace.ts';
import { listEncodings } from '#roles/text/secrets/own-secrets.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import type { Snapshot } from '../../git/snapshots.ts';

/** What a command started with. */
interface CommandStart {
  readonly files: Snapshot;
  /** The texts that it got in place of files with keys, by path. */
  readonly masked: ReadonlyMap<string, string>;
  readonly mask: Redact;
}

/** A formatter may wrap a mask or take its brackets for a list, and a generator may encode it. */
const MASK_TRACE = new RegExp(
  listEncodings(KEY_MASK.slice(1, -1))
    .map((text) => text.split(' ').map(RegExp.escape).join('\\s+'))
    .join('|'),
);

/** Keeps keys out of everything that a command returns, and masks out of its files. */
export async function maskResult(result: SandboxResult, start: CommandStart): Promise<SandboxResult> {
  const { output, reports, installProblem, notes, changes } = result;
  const { mask } = start;
  const masked = {
    hasMaskedFiles: start.masked.size > 0 || undefined,
    reports: reports && mask(reports),
    installProblem: installProblem && mask(installProblem),
    notes: notes?.map((note) => mask(note)),
    changes: changes && (await dropKeysAndMasks(changes, start)),
  };
  return { ...result, output: mask(output), ...omitUndefined(masked) };
}

async function dropKeysAndMasks(changes: CommandChanges, start: CommandStart): Promise<CommandChanges> {
  const { files: before, masked, mask } = start;
  const countKeys = (text: string) => mask(text).split(KEY_MASK).length - text.split(KEY_MASK).length;
  const countMasks = (text: string) => (masked.size === 0 ? 0 : text.split(MASK_TRACE).length - 1);
  const hasGained = async (count: (text: string) => number, path: string, text: string) => {
    const now = count(text);
    if (now === 0) return false;
    const earlier = await before.read(before.files.filter((file) => file.path === path));
    return now > count(earlier.get(path) ?? '');
  };
  const findReason = async (path: string, text: string) => {
    if (masked.has(path)) return 'it holds keys, and the command saw only a masked copy';
    if (await hasGained(countKeys, path, text)) return 'it has gained a value from a key file';
    return (await hasGained(countMasks, path, text)) ? 'it has gained a mask in place of a key' : undefined;
  };
  const [files, dropped] = [[] as CommandChanges['files'][number][], [...changes.dropped]];
  for (const { path, text } of changes.files) {
    if (text === masked.get(path)) continue;
    const reason = await findReason(path, text ?? '');
    if (reason === undefined) files.push({ path, text });
    else dropped.push({ path, reason });
  }
  return { files, dropped };
}
