import type { ChangedFile, CommitRange, Forge } from '../../ports/forge.ts';
import { reviewedOf } from '../context/reviewed-paths.ts';
import type { Site } from '../context/tool-context.ts';
import { unlessRefused } from '../context/unless-refused.ts';
import { changedFilesOf } from './changed-files.ts';
import { interdiff } from './interdiff.ts';
import type { PagedFile } from './pages.ts';

/** What a review has to read. */
export interface Scope {
  readonly files: readonly PagedFile[];
  /** The whole change, of which `files` may be the new part. */
  readonly change: readonly ChangedFile[];
  /** The forge did not list all files. */
  readonly isCut: boolean;
  /** Head of the earlier review, if `files` has only what differs from it. */
  readonly since?: string;
}

/**
 * Returns undefined if the forge refuses the diff.
 * @param since commits of the last complete review
 * @throws MeshError while the forge is unavailable
 */
export async function scopeOf(site: Site, since?: CommitRange): Promise<Scope | undefined> {
  const { forge, signal } = site;
  const now = forge && (await unlessRefused(changedFilesOf(site, forge), signal));
  if (forge === undefined || now === undefined) return undefined;
  const whole = { files: now.items, change: now.items, isCut: now.cut };
  if (since === undefined || now.cut) return whole;
  // A commit that a forced push replaced may no longer exist.
  const before = await unlessRefused(changedFilesOf({ ...site, commits: since }, forge), signal);
  if (before === undefined || before.cut) return whole;
  const pushed = await pushedSince(since.head, site, forge);
  return { ...whole, files: interdiff({ before: before.items, now: now.items, pushed }), since: since.head };
}

/** Returns the files that new commits changed; none if the history was rewritten. */
export async function pushedSince(base: string, site: Site, forge: Forge): Promise<readonly ChangedFile[]> {
  const { repository, sha: head, signal } = site;
  if (head === undefined || head === base) return [];
  const compared = await unlessRefused(forge.compare({ repository, base, head }, signal), signal);
  return compared === undefined || compared.isParted === true ? [] : reviewedOf(compared.files.items, site);
}
