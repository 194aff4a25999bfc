import { errorMessage } from '#protocols/errors.ts';
import type { ChangedFile } from '#roles/ports/forge/forge.ts';
import type { StepContext } from '../../context/task/step-context.ts';
import { unlessRefused } from '../../context/task/unless-refused.ts';
import { findCallees } from '../code/callees.ts';
import { findCallers, UNKNOWN_CALLERS } from '../code/callers.ts';
import { widenPatches } from '../code/widen.ts';

/**
 * Reads from the clone what surrounds a change. A part that cannot be read is omitted, and a caveat names it.
 * @throws MeshError while the git server is unavailable
 */
export async function loadRelatedCode(files: readonly ChangedFile[], { task, toolContext, parts }: StepContext) {
  const { repository, git, signal } = toolContext;
  let problem = '';
  const read = <T>(reading: Promise<T>) => {
    const noted = reading.catch((error: unknown) => {
      problem = errorMessage(error);
      throw error;
    });
    return unlessRefused(noted, signal);
  };
  const [widened, callers, callees] = await Promise.all([
    read(widenPatches(files, toolContext)),
    read(findCallers(files, toolContext, parts.syntax)),
    read(findCallees(files, toolContext)),
  ]);
  const named = { 'the code around the changes': widened, callers, 'called functions': callees };
  const omitted = Object.entries(named).flatMap(([name, part]) => (part === undefined ? name : []));
  if (omitted.length > 0)
    parts.runtime.log.warn({ eventId: task.event.id, repository, problem }, 'cannot read the code around a change');
  return {
    widened: widened ?? new Map(),
    callers: git && (callers ?? UNKNOWN_CALLERS),
    callees: callees ?? [],
    caveats: omitted.length === 0 ? [] : [`Omitted because git could not read the repository: ${omitted.join(', ')}.`],
  };
}
