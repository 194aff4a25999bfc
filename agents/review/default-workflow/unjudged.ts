import { truncate } from '#lib/truncate.ts';
import type { Incomplete } from '#protocols/work/result.ts';
import { MAX_WAITING_FILES } from '#protocols/work/waiting-files.ts';
import type { Analysis } from '#roles/general/workflow/analysis.ts';
import type { StepContext } from '../../context/task/step-context.ts';
import { unlessRefused } from '../../context/task/unless-refused.ts';
import { describeUnread, listSkippedFiles, MAX_PATH_CHARS } from '../../repository/diff/changed-files.ts';
import { listMaskedNotes, listUnjudgedFiles, type UnjudgedFile } from '../../repository/diff/unjudged-files.ts';
import { applyAcceptances, getAcceptances } from '../overrides/acceptances.ts';
import { NO_DIFF } from './unread-diff.ts';

const MAX_ADDRESS_NOTES = 3;
const MAX_ADDRESS_CHARS = 200;

/**
 * Names the files whose values stayed masked, and makes a review of a pull request partial if the change has files that
 * only a person can judge. It looks at the whole change, so that no later push clears them.
 */
export async function markUnjudgedFiles(analysis: Analysis, step: StepContext): Promise<Analysis> {
  const { toolContext, task, parts } = step;
  const { forge, signal, redact } = toolContext;
  const patchless = countPatchless(analysis.incomplete);
  // A model that got no line has read all that it can if no file has a patch.
  const read = analysis.read ?? (patchless > 0 && toolContext.isPullRequest ? 'model' : 'nothing');
  if (read === 'nothing' || forge === undefined) return analysis;
  const files = await unlessRefused(listUnjudgedFiles(toolContext, forge), signal);
  if (files === undefined) return { ...analysis, incomplete: analysis.incomplete ?? NO_DIFF };
  const { all, cut, unjudged, passed, masked } = files;
  const noted = withCaveats(analysis, read === 'model' ? listMaskedNotes(masked) : []);
  const large = unjudged.filter(({ cause }) => cause === 'fork-large').length;
  const hasOtherGap = analysis.incomplete !== undefined && (cut || patchless === 0 || patchless > large);
  if (hasOtherGap || passed.length + unjudged.length === 0) return noted;
  const addresses = unjudged.flatMap(({ path, address }) =>
    address === undefined ? [] : `Unexpected address in ${path}: ${truncate(redact(address), MAX_ADDRESS_CHARS)}`,
  );
  const held = { ...noted, read, skipped: listSkippedFiles(passed), incomplete: describeHold(unjudged, all.length) };
  const acceptances = getAcceptances(task.event.subject, parts.tables);
  return applyAcceptances(withCaveats(held, addresses.slice(0, MAX_ADDRESS_NOTES)), acceptances);
}

/** Returns the number of files without a patch, if a review has read everything else. */
function countPatchless(incomplete: Incomplete | undefined): number {
  return incomplete?.cause === 'diff' && incomplete.problem === undefined ? (incomplete.unread?.files ?? 0) : 0;
}

function describeHold(files: readonly UnjudgedFile[], of: number): Incomplete | undefined {
  const waiting = files.flatMap(({ path, cause, code }) =>
    code === undefined ? [] : { path: path.slice(0, MAX_PATH_CHARS), cause, code },
  );
  const canBeAccepted = waiting.length === files.length && waiting.length <= MAX_WAITING_FILES;
  const unread = describeUnread(files, of);
  return files[0] && { state: 'partial', cause: files[0].cause, unread, ...(canBeAccepted && { waiting }) };
}

function withCaveats(analysis: Analysis, notes: readonly string[]): Analysis {
  return notes.length === 0 ? analysis : { ...analysis, caveats: [...(analysis.caveats ?? []), ...notes] };
}
