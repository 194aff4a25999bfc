import { sumBy } from '#lib/sum.ts';
import { isPointer } from '#protocols/repositories/file-mode.ts';
import type { ChangedFile, Comparison } from '#roles/ports/forge/forge.ts';

const BINARY_NAME =
  /\.(a?png|jpe?g|gif|webp|avif|heic|bmp|tiff?|ico|icns|psd|pdf|docx?|xlsx?|pptx?|od[pst]|woff2?|[ot]tf|eot|mp[34]|m4[av]|wav|ogg|flac|mov|avi|webm|mkv|zip|t?gz|bz2|xz|zst|7z|rar|tar|[jw]ar|whl|apk|class|pyc|wasm|exe|dll|so|dylib|bin|lockb|sqlite3?|parquet|onnx|gguf|safetensors)$/i;

/** Added to the size of each cached comparison, so that the number of small ones is bounded too. */
const ENTRY_OVERHEAD_BYTES = 1_024;

export function hasBinaryName({ path, mode }: Pick<ChangedFile, 'path' | 'mode'>): boolean {
  return BINARY_NAME.test(path) && !isPointer(mode);
}

/** Estimates the size of a cached comparison in bytes. */
export function estimateSize({ files, commits }: Comparison): number {
  const texts = [...files.items.map(({ path, patch = '' }) => path + patch), ...commits.items.map((c) => c.message)];
  return ENTRY_OVERHEAD_BYTES + sumBy(texts, (text) => text.length + 200);
}

/** Holds the largest diff, but not two of them: a character may take two bytes, and a small Pod has no room for more. */
export const MAX_CACHED_DIFF_CHARS = 24 * 2 ** 20;
