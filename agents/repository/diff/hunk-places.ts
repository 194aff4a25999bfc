import * as z from 'zod';
import { computeDigest } from '#protocols/ids.ts';
import type { ChangedFile } from '#roles/ports/forge/forge.ts';
import { revertPatch, splitLines } from '#roles/text/diff/hunks.ts';
import { parseHunkHeader, splitHunks } from '#roles/text/diff/lines.ts';
import type { ToolContext } from '../../context/task/tool-context.ts';
import { unlessRefused } from '../../context/task/unless-refused.ts';

// Equal hunks can be in different places that look alike, and the same place has other line numbers after a rebase.
// So places are compared in the two versions of the file that the patches start from.

/** Where the hunks of a file are. It contains no code, and is usable when its commit no longer exists. */
export const PlacementSchema = z.object({
  path: z.string(),
  blobId: z.string().optional(),
  /** `start` and `count` are lines of the base. */
  hunks: z.array(z.object({ digest: z.string(), start: z.int(), count: z.int() })),
  /** A digest of each line of the base, separated by spaces. Absent if the file was not read. */
  base: z.string().optional(),
});
export type Placement = z.infer<typeof PlacementSchema>;

export const PLACEMENT_LIMITS = { files: 100, lines: 80_000, landmarkLines: 500 } as const;
/** More files are read with git, in one batch. */
const FEW_FILES = 5;

export function listHunks(file: ChangedFile | undefined): readonly string[] {
  return file?.patch === undefined ? [] : splitHunks(file.patch);
}

/** Returns what the patch alone shows of the places. */
export function toPlacement(file: ChangedFile): Placement {
  const hunks = listHunks(file).map((hunk) => {
    const [header = ''] = hunk.split('\n', 1);
    const { oldStart = 0, oldCount = 0 } = parseHunkHeader(header) ?? {};
    return { digest: computeDigest([hunk.slice(header.length)], 32), start: oldStart, count: oldCount };
  });
  return { path: file.path, blobId: file.blobId, hunks };
}

/** Whether the same hunks at the same lines give the same content, which means that the base is the same too. */
export function isIdentical(old: Placement, now: Placement): boolean {
  const describe = ({ hunks }: Placement) => hunks.map(({ digest, start }) => `${digest} ${start}`).join();
  return old.blobId === now.blobId && describe(old) === describe(now);
}

/**
 * Returns a placement for each file, with its base as far as the limits allow.
 * @param ref the commit that the patches lead to
 * @throws MeshError while the forge is unavailable
 */
export async function loadPlacements(
  files: readonly ChangedFile[],
  ref: string,
  { repository, forge, git, signal }: ToolContext,
): Promise<Placement[]> {
  const paths = files.slice(0, PLACEMENT_LIMITS.files).map(({ path }) => path);
  const batch =
    paths.length > FEW_FILES
      ? await git?.readFiles({ repository, ref, paths }, signal).catch(() => void signal.throwIfAborted())
      : undefined;
  const read = async (path: string) => {
    const found = await unlessRefused(forge?.file({ repository, path, ref }, signal), signal);
    return found?.cut === false ? found.text : undefined;
  };
  const placements: Placement[] = [];
  let remaining: number = PLACEMENT_LIMITS.lines;
  for (const [i, file] of files.entries()) {
    const text = i < paths.length ? (batch?.get(file.path) ?? (await read(file.path))) : undefined;
    const lines = text === undefined ? undefined : revertPatch(file.patch ?? '', splitLines(text));
    const fitting = lines !== undefined && lines.length <= remaining ? lines : undefined;
    remaining -= fitting?.length ?? 0;
    placements.push({ ...toPlacement(file), base: fitting?.map((line) => computeDigest([line], 6)).join(' ') });
  }
  return placements;
}

/** Returns for each hunk of `now` whether `old` has it in the same place. False if that is unknown. */
export function matchHunks(old: Placement, now: Placement): boolean[] {
  if (isIdentical(old, now)) return now.hunks.map(() => true);
  if (old.base === undefined || now.base === undefined) return now.hunks.map(() => false);
  const [before, after] = [old.base.split(' '), now.base.split(' ')];
  const landmarks = findUniqueLines(before).intersection(findUniqueLines(after));
  const known = new Set(old.hunks.map((hunk) => describePlace(hunk, before, landmarks)));
  known.delete(undefined);
  return now.hunks.map((hunk) => known.has(describePlace(hunk, after, landmarks)));
}

function findUniqueLines(lines: readonly string[]): ReadonlySet<string> {
  const [seen, repeated] = [new Set<string>(), new Set<string>()];
  for (const line of lines) (seen.has(line) ? repeated : seen).add(line);
  return seen.difference(repeated);
}

/**
 * Identifies a place by the nearest landmark above it, and by the number of look-alike places in between.
 * @param landmarks the lines that each version of the base has exactly once
 */
function describePlace(
  { digest, start, count }: Placement['hunks'][number],
  lines: readonly string[],
  landmarks: ReadonlySet<string>,
): string | undefined {
  const own = lines.slice(start - 1, start - 1 + count);
  let lookAlikes = 0;
  for (let at = start - 2; at >= start - 1 - PLACEMENT_LIMITS.landmarkLines; at--) {
    const line = lines[at];
    if (line === undefined || landmarks.has(line)) return `${digest} ${line ?? 'top'} ${lookAlikes}`;
    if (own.every((each, i) => lines[at + i] === each)) lookAlikes += 1;
  }
  return undefined;
}
