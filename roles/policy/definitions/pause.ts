import type { Definitions } from '#protocols/definitions/definitions.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import { isMonitoringAlert } from '#protocols/node-tools.ts';
import { matchesRepository } from '../../text/patterns/glob.ts';
import { isFromOtherOrg } from '../orgs/questions.ts';

type Pausing = Pick<Definitions, 'paused'> | undefined;

/** @param names those of one repository */
export function isRepositoryPaused(definitions: Pausing, names: readonly string[]): boolean {
  const { paused = [] } = definitions ?? {};
  return paused.some((pattern) => names.some((name) => name !== '' && matchesRepository(pattern, name)));
}

/** A pause stops the work on a repository. Alerts, schedules, questions and work for partners continue. */
export function isEventPaused(definitions: Pausing, event: MeshEvent): boolean {
  if (!isRepositoryPaused(definitions, listRepositoryNames(event))) return false;
  return !isMonitoringAlert(event) && event.data.question === undefined && !isFromOtherOrg(event);
}

/** A renamed repository matches by either name. */
export function listRepositoryNames({ repository, data }: MeshEvent): string[] {
  return [repository, ...(data.knownAs === undefined ? [] : [data.knownAs])];
}
