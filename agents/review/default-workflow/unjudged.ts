import { truncate } from '#lib/truncate.ts';
import type { Analysis } from '#roles/general/workflow/analysis.ts';
import type { StepContext } from '../../context/task/step-context.ts';
import { unlessRefused } from '../../context/task/unless-refused.ts';
import { describeUnread, listSkippedFiles } from '../../repository/diff/changed-files.ts';
import { listUnjudgedFiles } from '../../repository/diff/unjudged-files.ts';
import { NO_DIFF } from './unread-diff.ts';

const MAX_ADDRESS_NOTES = 3;
const MAX_ADDRESS_CHARS = 200;

/**
 * Makes a review of a pull request partial if the change has files that only a person can judge. It looks at the whole
 * change, so that no later push clears them.
 */
export async function markUnjudgedFiles(analysis: Analysis, { toolContext }: StepContext): Promise<Analysis> {
  const { forge, signal, redact } = toolContext;
  const hasRead = analysis.read === 'model' || analysis.read === 'rules';
  if (!hasRead || analysis.incomplete !== undefined || forge === undefined) return analysis;
  const files = await unlessRefused(listUnjudgedFiles(toolContext, forge), signal);
  if (files === undefined) return { ...analysis, incomplete: NO_DIFF };
  const { unjudged, passed, of } = files;
  const named = passed.length + unjudged.length > 0 ? { ...analysis, skipped: listSkippedFiles(passed) } : analysis;
  const [first] = unjudged;
  if (first === undefined) return named;
  const notes = unjudged.flatMap(({ path, address }) =>
    address === undefined ? [] : `Unexpected address in ${path}: ${truncate(redact(address), MAX_ADDRESS_CHARS)}`,
  );
  return {
    ...named,
    incomplete: { state: 'partial', cause: first.cause, unread: describeUnread(unjudged, of) },
    ...(notes.length > 0 && { caveats: [...(analysis.caveats ?? []), ...notes.slice(0, MAX_ADDRESS_NOTES)] }),
  };
}
