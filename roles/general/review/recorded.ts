import type { MeshEvent } from '../../../protocols/event.ts';
import type { EventId } from '../../../protocols/ids.ts';
import { loadStory, type StoryParts } from '../../replica/queries/event-histories.ts';
import { decidedIdsOf } from '../../replica/queries/subject-events.ts';
import type { Story } from '../../replica/tables/event-history.ts';
import { checksBeside } from './checks-beside.ts';
import { reviewsIn, type Said, saidAbout, type Written, writtenFor } from './history.ts';
import type { Review } from './remarks.ts';

/** What the records say about a pull request. */
export interface Recorded {
  /** Oldest first. */
  readonly reviews: readonly Review[];
  /** The newest event that a general has reviewed. */
  readonly event?: MeshEvent;
  /** Wall clock of the newest review. */
  readonly at: number;
  readonly open: readonly Story[];
  readonly written: readonly Written[];
}

/** @param except an event that is being processed: its own results are not earlier ones */
export async function recordedOf(subject: string, parts: StoryParts, except?: EventId): Promise<Recorded> {
  const said: Said[] = [];
  const open: Story[] = [];
  const written: Written[] = [];
  const reviewed: EventId[] = [];
  for (const eventId of (await decidedIdsOf(subject, parts.tables)).toReversed()) {
    if (eventId === except) continue;
    const about = await saidAbout(eventId, parts);
    if (about.open !== undefined) open.push(about.open);
    const found = about.said.filter(({ review }) => (review.note.subject ?? subject) === subject);
    if (found.length === 0) continue;
    said.push(...found);
    written.push(...about.written);
    reviewed.push(eventId);
  }
  let event: MeshEvent | undefined;
  for (const eventId of reviewed.toReversed()) event ??= (await loadStory(eventId, parts)).event;
  for (const story of await checksBeside(subject, parts)) {
    if (story.eventId === except) continue;
    said.push(...reviewsIn(story).filter(({ review }) => review.note.subject === subject));
    event ??= story.event;
    written.push(...(await writtenFor(story.eventId, parts)));
  }
  const news = withoutPassed(said);
  const at = Math.max(0, ...news.map((each) => each.at));
  return { reviews: news.map(({ review }) => review), ...(event && { event }), at, open, written };
}

/**
 * Keeps the reviews of checks that failed, and of those that passed after a failure. Sorted by time, because the last
 * result counts.
 */
function withoutPassed(said: readonly Said[]): readonly Said[] {
  const isOfChecks = ({ review }: Said) => review.note.ofChecks === true;
  const checks = said.filter(isOfChecks).toSorted((a, b) => a.at - b.at);
  const hasFailed = (each: Said | undefined) => each !== undefined && each.review.answer.findings.length > 0;
  const news = checks.filter((each, i) => hasFailed(each) || hasFailed(checks[i - 1]));
  return [...said.filter((each) => !isOfChecks(each)), ...news];
}
