import type { MeshEvent } from '#protocols/events/event.ts';
import { ENDING_LIMITS } from '#protocols/records/alert-ending.ts';
import { HOUR_MS } from '#protocols/time.ts';
import type { Roster } from '#roles/ports/mesh/roster.ts';
import { type EventHistoryParts, loadFacts } from '#roles/replica/queries/event-histories.ts';
import { loadListedChanges } from '#roles/replica/queries/listed-events.ts';
import type { ListedChange } from '#roles/replica/tables/listed-change.ts';
import { servesRepository } from '../code/listed.ts';
import { IDLE_STATES } from '../last-deployment.ts';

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

export interface ChangeSelection {
  /** Wall-clock milliseconds. */
  readonly startedAt: number;
  readonly endedAt: number;
  /** The repositories of the alerts and of the suspect, in lower case. */
  readonly own: ReadonlySet<string | undefined>;
  readonly hidesListed?: boolean;
}

/** Returns the changes between two times. Of too many it keeps reverts, then those of `own`, then the latest. */
export async function loadChangeEvents(selection: ChangeSelection, parts: ChangeParts) {
  const { startedAt, endedAt, own, hidesListed } = selection;
  const cards = hidesListed ? [] : parts.roster.members().map(({ presence }) => presence.card);
  const listed = new Map<string, boolean>();
  const isListed = ({ org, repository }: ListedChange) =>
    listed.getOrInsertComputed(`${org} ${repository}`, () =>
      cards.some((card) => card.org === org && servesRepository(card, repository)),
    );
  const isOwn = ({ repository }: ListedChange) => own.has(repository.toLowerCase());
  const rank = (change: ListedChange) => (change.isRevert ? 2 : 0) + Number(isOwn(change));
  const meanwhile = (await loadListedChanges(startedAt, endedAt + CHANGE_DELAY_MS, parts.tables))
    .filter((each) => each.at >= startedAt && each.at <= endedAt && (isOwn(each) || isListed(each)))
    .sort((a, b) => b.at - a.at);
  // A deployment counts once, with its latest state.
  const seen = new Set<string>();
  const all = meanwhile
    .filter(({ identity, state = '' }) => !seen.has(identity) && seen.add(identity) && !IDLE_STATES.has(state))
    .sort((a, b) => rank(b) - rank(a));
  const events = await Array.fromAsync(all.slice(0, ENDING_LIMITS.changes), async (change): Promise<ChangeEvent[]> => {
    const [fact] = await loadFacts(change.eventId, parts, { types: ['event'] });
    return fact?.record.type === 'event' ? [{ event: fact.record.event, isListed: isListed(change) }] : [];
  });
  return { events: events.flat(), total: all.length };
}
