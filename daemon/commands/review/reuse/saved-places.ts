import { filterReviewedFiles } from '#agents/context/task/reviewed-paths.ts';
import type { ToolContext } from '#agents/context/task/tool-context.ts';
import {
  isIdentical,
  loadPlacements,
  matchHunks,
  type Placement,
  toPlacement,
} from '#agents/repository/diff/hunk-places.ts';
import { hasPlaces } from '#agents/repository/diff/interdiff.ts';
import type { ChangedFile } from '#roles/ports/forge/forge.ts';

/** Returns where the reviewed hunks are, to be saved with their review. */
export async function capturePlaces(files: readonly ChangedFile[], toolContext: ToolContext): Promise<Placement[]> {
  return loadPlacements(
    (await filterReviewedFiles(files, toolContext)).filter(hasPlaces),
    toolContext.ref,
    toolContext,
  );
}

/**
 * Whether each hunk is known to be where it was reviewed.
 * @param files have the fingerprint of the saved review
 */
export async function hasSamePlaces(
  saved: readonly Placement[],
  files: readonly ChangedFile[],
  toolContext: ToolContext,
): Promise<boolean> {
  const byPath = new Map(saved.map((each) => [each.path, each]));
  const differing = (await filterReviewedFiles(files, toolContext)).filter(hasPlaces).filter((file) => {
    const old = byPath.get(file.path);
    return old === undefined || !isIdentical(old, toPlacement(file));
  });
  return (await loadPlacements(differing, toolContext.ref, toolContext)).every((now) => {
    const old = byPath.get(now.path);
    return old !== undefined && matchHunks(old, now).every(Boolean);
  });
}
