import type { ReviewNote } from '#protocols/work/result.ts';
import type { ChangedFile, CommitRange } from '#roles/ports/forge/forge.ts';
import type { ToolContext } from '../../context/task/tool-context.ts';
import { unlessRefused } from '../../context/task/unless-refused.ts';
import { fetchChange, findSkipReason, listFirstPaths } from './changed-files.ts';
import { digestPaths } from './review-scope.ts';
import { listUnjudgedFiles } from './unjudged-files.ts';

/** Whether a review skipped files that have been named since, so that it is no baseline for the next one. */
export async function hasNewlyNamedFiles(
  note: ReviewNote,
  commits: CommitRange,
  toolContext: ToolContext,
): Promise<boolean> {
  const { forge, signal } = toolContext;
  if (note.otherFiles?.skipped === 0 || forge === undefined) return false;
  const change = await unlessRefused(fetchChange({ ...toolContext, commits }, forge), signal);
  const named = change?.cut === false ? digestNamed(change.reviewed) : undefined;
  return named !== undefined && named !== note.named;
}

/** Counts the files that a review does not read, and identifies the named ones; empty if the list is incomplete. */
export async function describeOtherFiles(toolContext: ToolContext): Promise<Pick<ReviewNote, 'otherFiles' | 'named'>> {
  const { forge, signal } = toolContext;
  const files = forge && (await unlessRefused(listUnjudgedFiles(toolContext, forge), signal));
  if (files?.cut !== false) return {};
  const { all, reviewed, unjudged, passed, masked } = files;
  const held = unjudged.filter(({ code }) => code !== undefined).length;
  const otherFiles = {
    ...countOtherFiles(all, reviewed, masked),
    ...(passed.length + held > 0 && { ofFork: listFirstPaths(passed) }),
    ...(held > 0 && { held: { files: held, passed: passed.length } }),
  };
  return { otherFiles, named: digestNamed(reviewed) };
}

export function countOtherFiles(
  all: readonly ChangedFile[],
  reviewed: readonly ChangedFile[],
  masked: readonly ChangedFile[],
): NonNullable<ReviewNote['otherFiles']> {
  return {
    excluded: all.length - reviewed.length,
    skipped: reviewed.filter((file) => findSkipReason(file) !== undefined).length,
    of: all.length,
    ...(masked.length > 0 && { masked: { files: masked.length, paths: listFirstPaths(masked) } }),
  };
}

function digestNamed(files: readonly ChangedFile[]): string | undefined {
  return digestPaths(files.flatMap(({ path, isNamed }) => (isNamed ? path : [])).sort());
}
