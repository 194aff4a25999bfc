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

interface Entry {
  readonly patch: string;
  readonly digest: string;
  readonly prepared?: PreparedPatch & { readonly redact: Redact };
}

const MAX_FILES = 1_000;
const MAX_CHARS = 32 * 2 ** 20;

/** Every page, turn and general loads the same patches again, so they are recognised by their content. */
const ENTRIES = new LRUCache<string, Entry>({
  max: MAX_FILES,
  maxSize: MAX_CHARS,
  sizeCalculation: ({ patch, prepared }, key) => key.length + patch.length + (prepared?.text.length ?? 0),
});

/** Returns the digest of a file's path and patch. */
export function digestPatch(file: ChangedFile): string {
  return loadEntry(file).digest;
}

/** Prepares a whole patch for the model. Pages are taken from the result: a partial secret is not recognised. */
export function preparePatch(file: ChangedFile, redact: Redact): PreparedPatch {
  const entry = loadEntry(file);
  if (entry.prepared?.redact === redact) return entry.prepared;
  const lines = entry.patch === '' ? [] : parseDiffLines(entry.patch);
  const numbered = lines.map(({ text, line }) => `${String(line ?? '').padStart(6)} ${text}`).join('\n');
  const { value, removed } = cleanPlain(numbered);
  const prepared = { text: redact(value), hidden: formatRemovals(removed), redact };
  ENTRIES.set(toKey(file), { ...entry, prepared });
  return prepared;
}

function loadEntry(file: ChangedFile): Entry {
  const { path, patch = '' } = file;
  const known = ENTRIES.get(toKey(file));
  if (known?.patch === patch) return known;
  // Copied, because a substring keeps the whole diff that it came from in memory.
  const entry = { patch: structuredClone(patch), digest: computeDigest([path, patch]) };
  ENTRIES.set(toKey(file), entry);
  return entry;
}

/** The length separates most versions of a file without reading them. */
function toKey({ path, patch = '' }: ChangedFile): string {
  return `${patch.length} ${path}`;
}
