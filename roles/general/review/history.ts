import type { EffectKey, EffectRef } from '../../../protocols/effects.ts';
import { type EventId, slotOf } from '../../../protocols/ids.ts';
import type { Incomplete } from '../../../protocols/result.ts';
import { retryIn } from '../../policy/review.ts';
import { type Tables, tableKey } from '../../ports/tables.ts';
import { loadStory, type StoryParts } from '../../replica/queries/event-histories.ts';
import { lineOf } from '../../replica/queries/subject-events.ts';
import { lastFailureOf, type Story, type Task } from '../../replica/tables/event-history.ts';
import { countPlaces, placesOf } from '../../replica/tables/places.ts';
import { getRow, rangeRows } from '../../replica/tables/rows.ts';
import { titleOf } from '../prompts/prompt.ts';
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
  if (isSettled && placesOf(eventId, parts.tables, { types: ['done', 'dead'] }).length === 0) return NOTHING;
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

export function reviewsIn(story: Story): Said[] {
  const { eventId, tasks } = story;
  const done = tasks.flatMap(({ slot, done }): Said[] => {
    if (done?.result.review === undefined) return [];
    const { general, engine, answer, review: note, degraded } = done.result;
    const incomplete = done.result.incomplete ?? (note.unread === undefined ? undefined : PARTLY_READ);
    return [{ at: done.at, review: { eventId, slot, general, engine, answer, note, incomplete, degraded } }];
  });
  return [...done, ...reviewTasksOf(story).flatMap((task) => deadReview(task, story))];
}

/** All that an older node says of a review that is not whole. */
const PARTLY_READ: Incomplete = { state: 'partial', cause: 'size' };

/** Returns the tasks of an event that owe a review of a pull request. */
export function reviewTasksOf({ event, distribution, tasks }: Story): readonly Task[] {
  const isRetry = event !== undefined && retryIn(event) !== undefined;
  return tasks.filter(({ general }) => isRetry || distribution?.review?.generals.includes(general));
}

/** A general that no node offers is not missed at a pull request: many meshes run only some reviewers. */
function deadReview(task: Task, { eventId, event, distribution }: Story): Said[] {
  const { slot, general, state, dead, effects, plan } = task;
  const head = (event && retryIn(event)?.head) ?? distribution?.review?.head;
  if (state !== 'dead' || dead === undefined || head === undefined || plan.candidates.length === 0) return [];
  const review: Review = {
    eventId,
    slot,
    general,
    engine: 'offline-rules',
    answer: { summary: dead.reason, findings: [], recommendations: [], confidence: 0 },
    note: { title: titleOf(general), head, least: 'low', onLines: false },
    incomplete: { state: 'not-done', cause: lastFailureOf(task)?.away === 'model' ? 'model' : 'failures' },
    isDead: true,
    hasCheck: effects.some(({ kind }) => kind === 'check-run'),
  };
  return [{ at: dead.at, review }];
}

export async function writtenFor(eventId: EventId, { tables }: StoryParts): Promise<Written[]> {
  const rows = await rangeRows(tables, 'effects', { prefix: tableKey(eventId, SUMMARY_SLOT, '') });
  return rows.flatMap(([, { kind, key, done }]) =>
    done === undefined ? [] : [{ kind, key, at: done.at, ref: done.ref, says: done.says ?? '' }],
  );
}
