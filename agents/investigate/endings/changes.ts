import type { MeshEvent } from '#protocols/events/event.ts';
import { HOUR_MS } from '#protocols/time.ts';
import type { Roster } from '#roles/ports/mesh/roster.ts';
import type { EventHistoryParts } from '#roles/replica/queries/event-histories.ts';
import { listRecentChanges } from '../../repository/recent-changes.ts';
import { servesRepository } from '../code/listed.ts';

export interface ChangeParts extends EventHistoryParts {
  readonly roster: Pick<Roster, 'members'>;
}

/** A merge or a deployment. */
export interface ChangeEvent {
  readonly event: MeshEvent;
  /** Whether its repository is in `alerts.repositories`, whose content the readers of diagnoses may see. */
  readonly isListed: boolean;
}

/** A change may arrive later than it has happened, as when it is found by polling. */
export const CHANGE_DELAY_MS = HOUR_MS;

/** Returns the merges and deployments of all repositories between two wall-clock times. */
export async function loadChangeEvents(since: number, until: number, parts: ChangeParts): Promise<ChangeEvent[]> {
  const query = { since, until, receivedBefore: until + CHANGE_DELAY_MS, omitsAlerts: true };
  const { changes } = await listRecentChanges(query, parts);
  const cards = parts.roster.members().map(({ presence }) => presence.card);
  return changes.map(({ event }) => ({
    event,
    isListed: cards.some((card) => card.org === event.org && servesRepository(card, event.repository)),
  }));
}
