import type { MeshEvent } from '#protocols/events/event.ts';
import { isDeploymentStatus } from '#roles/policy/forges/forges.ts';
import type { Journal } from '#roles/ports/store/journal.ts';
import type { Tables } from '#roles/ports/store/tables.ts';
import { loadStoredEvent } from '#roles/replica/queries/stored-records.ts';
import { isInRepository } from '#roles/replica/tables/repository-names.ts';
import { eachRow } from '#roles/replica/tables/rows.ts';
import { classifyDeployment, type Deployment } from './deployment-notice.ts';

export interface PreviousDeploymentParts {
  readonly journal: Journal;
  readonly tables: Tables;
}

/** Returns the last finished deployment of another commit to the same environment; undefined if none is known. */
export async function findPreviousDeployment(
  event: MeshEvent,
  parts: PreviousDeploymentParts,
): Promise<Deployment | undefined> {
  const { deployment } = event.data;
  if (deployment === undefined) return undefined;
  for await (const [, line] of eachRow(parts.tables, 'events')) {
    if (!isInRepository(line, event.repository, parts.tables) || !isDeploymentStatus(line)) continue;
    const other = line.eventId === event.id ? undefined : await loadStoredEvent(line.eventId, parts);
    const ended = other?.data.deployment;
    if (ended === undefined || ended.environment !== deployment.environment || ended.sha === deployment.sha) continue;
    // Events arrive in any order.
    if (other !== undefined && other.time > event.time) continue;
    if (ended.sha !== '' && classifyDeployment(ended) !== 'none') return ended;
  }
  return undefined;
}
