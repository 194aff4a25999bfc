import { LRUCache } from 'lru-cache';
import { computeDigest } from '#protocols/ids.ts';
import type { ChangedFile } from '#roles/ports/forge/forge.ts';
import { parseDiffLines } from '#roles/text/diff/lines.ts';
import { formatRemovals } from '#roles/text/markdown/removals.ts';
import { cleanPlain } from '#roles/text/markdown/untrusted.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';

export interface PreparedPatch {
  /** With line numbers, sanitized and masked. */
  readonly text: string;
  /** Describes the hidden content that was removed; empty if there was none. */
  readonly hidden: string;
}

const MAX_CHARS = 12 * 2 ** 20;
/** Stands for the key and the objects of an entry. */
const ENTRY_CHARS = 200;

const DIGESTS = new WeakMap<ChangedFile, string>();
/** By digest, because every page, turn and general loads the same patches again. */
const PREPARED = new LRUCache<string, PreparedPatch & { readonly redact: Redact }>({
  maxSize: MAX_CHARS,
  sizeCalculation: ({ text }) => ENTRY_CHARS + text.length,
});

/** Returns the digest of a file's path and patch. */
export function digestPatch(file: ChangedFile): string {
  return DIGESTS.getOrInsertComputed(file, ({ path, patch = '' }) => computeDigest([path, patch]));
}

/** Prepares a whole patch for the model. Pages are taken from the result: a partial secret is not recognised. */
export function preparePatch(file: ChangedFile, redact: Redact): PreparedPatch {
  const known = PREPARED.get(digestPatch(file));
  if (known?.redact === redact) return known;
  const lines = file.patch ? parseDiffLines(file.patch) : [];
  const numbered = lines.map(({ text, line }) => `${String(line ?? '').padStart(6)} ${text}`).join('\n');
  const { value, removed } = cleanPlain(numbered);
  const prepared = { text: redact(value), hidden: formatRemovals(removed), redact };
  PREPARED.set(digestPatch(file), prepared);
  return prepared;
}
