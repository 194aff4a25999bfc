import * as z from 'zod';
import type { BaseLag, ChangedFile, IssueRef } from '#roles/ports/forge/forge.ts';
import { parseHunkHeader } from '#roles/text/diff/lines.ts';
import { ifVisible, type RestApi, splitRepository } from '../shared/rest.ts';
import type { GiteaDiffs } from './diffs.ts';
import { REPOSITORY_PATH, readPull } from './pulls.ts';

const BranchSchema = z.object({ effective_branch_protection_name: z.string() });
const ProtectionSchema = z.object({ block_on_outdated_branch: z.boolean() });

/**
 * Gitea also reports drafts and pull requests that it is still checking as unmergeable. So a conflict counts only if
 * both sides changed the same part of a file.
 */
export async function readBaseLag(
  { api, diffs }: { readonly api: RestApi; readonly diffs: GiteaDiffs },
  ref: IssueRef,
  signal: AbortSignal,
): Promise<BaseLag | undefined> {
  const { repository } = ref;
  const { state, base, head, mergeable, merge_base: knownBase } = await readPull(api, ref, signal);
  const tip = base.sha;
  if (state !== 'open' || knownBase === tip) return undefined;
  const isStrict = await requiresUpToDate(api, repository, base.ref, signal);
  if (mergeable && !isStrict) return undefined;
  const { mergeBase, files } = await diffs.compare({ repository, base: tip, head: head.sha }, signal);
  if (mergeBase === tip) return undefined;
  const theirs = mergeable ? [] : (await diffs.compare({ repository, base: mergeBase, head: tip }, signal)).files.items;
  const byPath = new Map(theirs.map((file) => [file.previousPath ?? file.path, file]));
  const isConflict = files.items.some((file) => overlaps(file, byPath.get(file.previousPath ?? file.path)));
  return isConflict || isStrict ? { isConflict, tip, mergeBase } : undefined;
}

/** Only administrators can read branch protection rules. */
async function requiresUpToDate(
  api: RestApi,
  repository: string,
  branch: string,
  signal: AbortSignal,
): Promise<boolean> {
  const read = <T>(list: string, name: string, schema: z.ZodType<T>) =>
    ifVisible(
      api.fetchOne(`GET ${REPOSITORY_PATH}/${list}/{name}`, { ...splitRepository(repository), name }, schema, signal),
    );
  const rule = (await read('branches', branch, BranchSchema))?.effective_branch_protection_name;
  if (!rule) return false;
  return (await read('branch_protections', rule, ProtectionSchema))?.block_on_outdated_branch === true;
}

function overlaps(ours: ChangedFile, theirs: ChangedFile | undefined): boolean {
  if (theirs === undefined) return false;
  if (ours.patch === undefined || theirs.patch === undefined) return true;
  const others = listOldRanges(theirs.patch);
  return listOldRanges(ours.patch).some(({ from, to }) => others.some((other) => from <= other.to && other.from <= to));
}

function listOldRanges(patch: string): readonly { readonly from: number; readonly to: number }[] {
  const headers = patch.split('\n').flatMap((text) => parseHunkHeader(text) ?? []);
  return headers.map(({ oldStart, oldCount }) => ({ from: oldStart, to: oldStart + oldCount }));
}
