import type { MeshEvent } from '../../../protocols/events/event.ts';
import { isMonitoringAlert } from '../../../protocols/node-tools.ts';
import type { AppliedSet } from '../../ports/applied-definitions.ts';
import { matchesRepository } from '../../text/patterns/glob.ts';
import { isFromOtherOrg } from '../orgs/questions.ts';

type PausingSet = Pick<AppliedSet, 'stamp' | 'definitions'>;

/** Returns the stamp of the set if it pauses a repository under one of these names. */
export function findRepositoryPause(
  set: PausingSet | undefined,
  names: readonly string[],
): AppliedSet['stamp'] | undefined {
  const { paused = [] } = set?.definitions ?? {};
  const isPaused = paused.some((pattern) => names.some((name) => name !== '' && matchesRepository(pattern, name)));
  return isPaused ? set?.stamp : undefined;
}

/** A pause stops the work on a repository. Alerts, schedules, questions and work for partners continue. */
export function isEventPaused(set: PausingSet | undefined, event: MeshEvent): boolean {
  if (findRepositoryPause(set, listRepositoryNames(event)) === undefined) return false;
  return !isMonitoringAlert(event) && event.data.question === undefined && !isFromOtherOrg(event);
}

/** A renamed repository matches by either name. */
export function listRepositoryNames({ repository, data }: MeshEvent): string[] {
  return [repository, ...(data.knownAs === undefined ? [] : [data.knownAs])];
}
