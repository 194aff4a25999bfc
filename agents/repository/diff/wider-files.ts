import { rankFiles } from '#roles/text/diff/rank.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import { measureFile, type PagedFile } from './pages.ts';

/**
 * Replaces files with their wider versions, as far as they fit into `spareBytes`. Every file gets its first version
 * before any gets its second, the most relevant files first.
 * @param versions by path, the narrowest first
 */
export function fitWiderFiles(
  files: readonly PagedFile[],
  versions: ReadonlyMap<string, readonly PagedFile[]>,
  { spareBytes, redact }: { readonly spareBytes: number; readonly redact: Redact },
): readonly PagedFile[] {
  const chosen = new Map<PagedFile, PagedFile>();
  const steps = rankFiles(files).flatMap((file) =>
    (versions.get(file.path) ?? []).map((wider, level) => ({ file, wider, level })),
  );
  let remaining = spareBytes;
  for (const { file, wider } of steps.sort((a, b) => a.level - b.level)) {
    const growth = measureFile(wider, redact) - measureFile(chosen.get(file) ?? file, redact);
    if (growth > remaining) continue;
    remaining -= growth;
    chosen.set(file, wider);
  }
  return files.map((file) => chosen.get(file) ?? file);
}
