import { error } from '#operator/health/concerns/concern.ts';
import type { Concern } from '#protocols/api/operator.ts';
import { digestFiles } from '#protocols/definitions/signed-set.ts';
import type { AppliedSets } from '#roles/replica/definitions/applied-sets.ts';
import type { Announcer } from '#roles/replica/queries/nodes/announcers.ts';
import { readDefinitions } from '../config/definition-files.ts';

/** Whether the directory has other files than the current set. One that cannot be read may have any. */
export function hasUnappliedFiles(dir: string | undefined, sets: Pick<AppliedSets, 'newest' | 'filesOf'>): boolean {
  if (dir === undefined) return false;
  try {
    const { files } = readDefinitions(dir);
    return files.length > 0 && digestFiles(files) !== digestFiles(sets.filesOf(sets.newest()?.id ?? '') ?? []);
  } catch {
    // The attempt to apply the directory reports the problem.
    return true;
  }
}

/** Says why work on repositories waits. A running node that has not tried its files yet is no concern. */
export function findUnappliedConcerns(unapplied: readonly Announcer[]): Concern[] {
  return unapplied.flatMap(({ card: { name, unapplied: { problem, fix = '' } = {} }, isLive }) => {
    if (isLive && problem === undefined) return [];
    const effect = `reviews and other work on repositories wait, because definitions.dir of ${name} has files that were never applied, and may exclude paths`;
    const next = isLive
      ? `${fix} The work then continues by itself.`
      : `Start ${name} with correct files. If it will not return, run \`mindmesh peers forget ${name}\`.`;
    return error('definitions', problem === undefined ? effect : `${effect}: ${problem}`, next);
  });
}
