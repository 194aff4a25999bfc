import { LRUCache } from 'lru-cache';
import { flatMapInTurns } from '#lib/turns.ts';
import { computeDigest } from '#protocols/ids.ts';
import type { ChangedFile, Listing } from '#roles/ports/forge/forge.ts';
import { listSide, parseHunks, revertPatch, splitLines } from '#roles/text/diff/hunks.ts';
import { isKeyFile } from '#roles/text/secrets/key-files.ts';
import { maskKeysInPatch } from '#roles/text/secrets/mask-keys.ts';
import { needsWholeManifest } from '#roles/text/secrets/secret-manifests.ts';
import type { FileRules } from './file-rules.ts';

export interface GatedFile extends ChangedFile {
  /** Set if values are masked in the patch. It changes with them, and must not leave the node. */
  readonly keysDigest?: string;
  /** Set if an added line has a masked value, which no model has read. */
  readonly hasMaskedAddition?: true;
}

/** Returns the unmasked text of a file after the change; undefined if it cannot be read. */
type ReadNewText = (path: string) => Promise<string | undefined>;

/** Each costs a request to the forge. In further files, all that may belong to a Secret or a secret name is masked. */
export const MAX_MANIFEST_READS = 100;

/** Every step lists the change again. The key is a digest of the file's content and its patch. */
const MASKED_PATCHES = new LRUCache<string, string>({
  maxSize: 8 * 2 ** 20,
  sizeCalculation: (patch) => patch.length + 1,
});

/** Masks the keys in patches. An excluded file loses its patch, but stays in the list, so that reviews can count it. */
export async function gateChanges(
  { items, cut }: Listing<ChangedFile>,
  rules: FileRules,
  read: ReadNewText,
): Promise<Listing<GatedFile>> {
  let reads = 0;
  const readSome: ReadNewText = async (path) => (reads++ < MAX_MANIFEST_READS ? read(path) : undefined);
  return { items: await flatMapInTurns(items, async (file) => [await gateFile(file, rules, readSome)]), cut };
}

async function gateFile(file: ChangedFile, rules: FileRules, read: ReadNewText): Promise<GatedFile> {
  const { patch, ...rest } = file;
  // The patch of a moved file has lines of its old version.
  const paths = [...new Set([file.path, file.previousPath ?? file.path])];
  if (patch === undefined) return file;
  if (!paths.every(rules.isReadable)) return { ...rest, isOmitted: true };
  const masking = paths.filter(rules.mayMask);
  if (masking.length === 0) return file;
  const key = file.blobId && computeDigest([file.blobId, patch, ...masking]);
  let masked = key && MASKED_PATCHES.get(key);
  if (!masked) {
    const versions = await loadVersions(file, patch, read);
    masked = masking.reduce((each, path) => maskKeysInPatch(path, each, versions), patch);
    if (key && versions) MASKED_PATCHES.set(key, masked);
  }
  if (masked === patch) return file;
  const [rows, shown] = [patch.split('\n'), masked.split('\n')];
  const keysDigest = computeDigest(rows.filter((row) => /^[+-]/.test(row)));
  const hasMaskedAddition = rows.some((row, at) => row.startsWith('+') && row !== shown[at]);
  return { ...rest, patch: masked, keysDigest, ...(hasMaskedAddition && { hasMaskedAddition }) };
}

/** Returns the whole file before and after the change, if the patch alone does not show which values are secret. */
async function loadVersions({ path, status }: ChangedFile, patch: string, read: ReadNewText) {
  if (status === 'added' || status === 'removed') {
    const [hunk] = parseHunks(patch) ?? [];
    return hunk && { before: listSide(hunk, '-').join('\n'), after: listSide(hunk, '+').join('\n') };
  }
  const after = isKeyFile(path) || needsWholeManifest(path, patch) ? await read(path) : undefined;
  const before = after === undefined ? undefined : revertPatch(patch, splitLines(after))?.join('\n');
  return after === undefined || before === undefined ? undefined : { before, after };
}
