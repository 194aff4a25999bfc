import type { EventId, Position } from '../../../protocols/ids.ts';
import type { Journal } from '../../ports/journal.ts';
import type { Tables } from '../../ports/tables.ts';
import type { Fact, Story } from '../tables/event-history.ts';
import { placesOf, type Within } from '../tables/places.ts';
import { foldStory } from './fold-history.ts';

export interface StoryParts {
  readonly journal: Journal;
  readonly tables: Tables;
}

/** Returns everything this node's logs say about one event. The story of an unknown event has no `event`. */
export async function loadStory(eventId: EventId, parts: StoryParts): Promise<Story> {
  return foldStory(eventId, await loadFacts(eventId, parts));
}

/** Returns the records behind a story, for callers that keep adding to them. */
export async function loadFacts(
  eventId: EventId,
  { journal, tables }: StoryParts,
  within: Within = {},
): Promise<Fact[]> {
  const facts = await Promise.all(placesOf(eventId, tables, within).map((place) => loadFact(place, journal)));
  return facts.filter((fact) => fact !== undefined);
}

async function loadFact(position: Position, journal: Journal): Promise<Fact | undefined> {
  const decoded = await journal.read(position);
  return decoded?.ok ? { position, record: decoded.record } : undefined;
}
