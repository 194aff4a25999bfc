import type { EffectKey, EffectRef } from '../../../protocols/effects.ts';
import { type EventId, slotOf } from '../../../protocols/ids.ts';
import { type Tables, tableKey } from '../../ports/tables.ts';
import { countPlaces, placesOf } from '../../replica/places.ts';
import { getRow, rangeRows } from '../../replica/rows.ts';
import { loadStory, type StoryParts } from '../../replica/stories.ts';
import type { Story } from '../../replica/story.ts';
import { lineOf } from '../../replica/subject-events.ts';
import type { Review } from './remarks.ts';

/** Slot for what is written at a pull request for all generals, recorded with the event that was reviewed last. */
export const SUMMARY_SLOT = slotOf('pull-request-summary');

/** A recorded effect at the pull request. */
export interface Written {
  readonly kind: string;
  readonly key: EffectKey;
  /** Wall-clock milliseconds. */
  readonly at: number;
  readonly ref: EffectRef;
  readonly says: string;
}

export interface Said {
  readonly review: Review;
  /** Wall clock. */
  readonly at: number;
}

/** What one event adds to a pull request. */
export interface SaidAbout {
  readonly said: readonly Said[];
  readonly written: readonly Written[];
  /** Its story, while it is not settled. */
  readonly open?: Story;
}

const NOTHING: SaidAbout = { said: [], written: [] };
/** Limit for what is kept, in events without a review, of some 200 bytes each. */
const MOST_WEIGHT = 100_000;
const WEIGHTS = { review: 10, story: 50 } as const;

/** Events of one node, with the number of their records: another record makes an entry invalid. */
interface Kept {
  readonly events: Map<EventId, { readonly records: number; readonly about: SaidAbout }>;
  weight: number;
}

const KEPT = new WeakMap<Tables, Kept>();

/** Every review asks about all earlier events of its pull request, so each is read from the log only when it has changed. */
export async function saidAbout(eventId: EventId, parts: StoryParts): Promise<SaidAbout> {
  const { tables } = parts;
  const records = countPlaces(eventId, tables);
  const known = KEPT.get(tables)?.events.get(eventId);
  if (known?.records === records) return known.about;
  if (lineOf(eventId, tables) === undefined) return NOTHING;
  const about = await read(eventId, parts);
  keep(tables, eventId, records, about);
  return about;
}

async function read(eventId: EventId, parts: StoryParts): Promise<SaidAbout> {
  const isSettled = getRow(parts.tables, 'settled', eventId) !== undefined;
  // Most events of a pull request have no results, so their records need not be read.
  if (isSettled && placesOf(eventId, parts.tables, { types: ['done'] }).length === 0) return NOTHING;
  const story = await loadStory(eventId, parts);
  const said = reviewsIn(story);
  const written = said.length === 0 ? [] : await writtenFor(eventId, parts);
  return { said, written, ...(story.settled === undefined && { open: story }) };
}

function keep(tables: Tables, eventId: EventId, records: number, about: SaidAbout): void {
  const before = KEPT.get(tables);
  const kept: Kept = before !== undefined && before.weight < MOST_WEIGHT ? before : { events: new Map(), weight: 0 };
  kept.weight += weightOf(about) - weightOf(kept.events.get(eventId)?.about);
  kept.events.set(eventId, { records, about });
  KEPT.set(tables, kept);
}

function weightOf(about: SaidAbout | undefined): number {
  return about === undefined ? 0 : 1 + WEIGHTS.review * about.said.length + (about.open ? WEIGHTS.story : 0);
}

export function reviewsIn({ eventId, tasks }: Story): Said[] {
  return tasks.flatMap(({ slot, done }) => {
    if (done?.result.review === undefined) return [];
    const { general, engine, answer, review: note } = done.result;
    return [{ at: done.at, review: { eventId, slot, general, engine, answer, note } }];
  });
}

export async function writtenFor(eventId: EventId, { tables }: StoryParts): Promise<Written[]> {
  const rows = await rangeRows(tables, 'effects', { prefix: tableKey(eventId, SUMMARY_SLOT, '') });
  return rows.flatMap(([, { kind, key, done }]) =>
    done === undefined ? [] : [{ kind, key, at: done.at, ref: done.ref, says: done.says ?? '' }],
  );
}
