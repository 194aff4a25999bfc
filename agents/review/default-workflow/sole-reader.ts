import { sumBy } from '#lib/sum.ts';
import { hasTrait } from '#protocols/generals.ts';
import type { Manifest } from '#protocols/manifest.ts';
import type { StepContext } from '../../context/task/step-context.ts';
import type { ReviewScope } from '../../repository/diff/scope.ts';
import { selectModelClass } from '../../runtime/loop/model-class.ts';
import { EMPTY_TRANSCRIPT } from '../../runtime/loop/transcript.ts';
import { judgeRelevance } from './relevance.ts';

/** About twenty times a role. For a larger change, one unexpected specialist costs more than many cached roles save. */
const MAX_CHANGE_CHARS = 60_000;

/**
 * Whether no other reviewer is expected to read this diff from the provider's cache, so that the code reviewer's role
 * can precede it. A wrong guess, as when the code reviewer requests a specialist, changes only the cost.
 */
export async function isSoleReader(scope: ReviewScope, step: StepContext): Promise<boolean> {
  const { task, manifest, parts } = step;
  if (task.team === undefined || !hasTrait(manifest.name, 'reads-first')) return false;
  if (sumBy(scope.change, ({ patch = '' }) => patch.length) > MAX_CHANGE_CHARS) return false;
  const describePrefix = (each: Manifest) => [selectModelClass(each, task.event), ...each.tools.toSorted()].join();
  for (const other of parts.manifests.values()) {
    if (other.name === manifest.name || describePrefix(other) !== describePrefix(manifest)) continue;
    const theirs = { ...step, manifest: other, task: { ...task, general: { ...task.general, name: other.name } } };
    if ((await judgeRelevance(scope, EMPTY_TRANSCRIPT, theirs)).skipped === undefined) return false;
  }
  return true;
}
