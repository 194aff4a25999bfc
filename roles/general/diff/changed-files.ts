import type { ChangedFile, Forge, Listed } from '../../ports/forge.ts';
import { madeBy } from '../../text/diff/rank.ts';
import { reviewedOf } from '../context/reviewed-paths.ts';
import { numberedThing, type Site } from '../context/tool-context.ts';

/** Returns the changed files without those that the repository's settings exclude from review. */
export async function changedFilesOf(site: Site, forge: Forge): Promise<Listed<ChangedFile>> {
  const { items, cut } = await listFiles(site, forge);
  return { items: await reviewedOf(items, site), cut };
}

async function listFiles(site: Site, forge: Forge): Promise<Listed<ChangedFile>> {
  const at = numberedThing(site);
  const { repository, sha, commits, signal } = site;
  if (at !== undefined && site.isPullRequest) return forge.changedFiles({ ...at, ...(commits && { commits }) }, signal);
  if (sha === undefined) return { items: [], cut: false };
  const { files } = await forge.compare({ repository, base: site.base ?? `${sha}~1`, head: sha }, signal);
  return files;
}

/** Returns why a file needs no reading; undefined if a complete review includes it. */
export function skipReasonOf({ path, isBinary }: ChangedFile): string | undefined {
  return madeBy(path) ?? (isBinary ? 'binary' : undefined);
}

/** Whether a file has changed lines that the forge could not give. */
export function lacksPatch({ patch, isOmitted, additions, deletions }: ChangedFile): boolean {
  return patch === undefined && (isOmitted === true || additions + deletions > 0);
}

/** A result names this many of the files that need no reading. */
const MAX_SKIPPED = 20;

/** Names generated, vendored and binary files, so that people can tell if source was taken for one. */
export function skippedFiles(files: readonly ChangedFile[]): string[] {
  const paths = files.filter((file) => skipReasonOf(file) !== undefined).map(({ path }) => path.slice(0, 300));
  const rest = paths.length - MAX_SKIPPED;
  return rest > 0 ? [...paths.slice(0, MAX_SKIPPED), `and ${rest} more`] : paths;
}
