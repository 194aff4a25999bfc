import { mayFinishChecks } from '../../policy/forges/forges.ts';
import { loadStory, type StoryParts } from '../../replica/queries/event-histories.ts';
import { decidedEventsOf } from '../../replica/queries/subject-events.ts';
import type { Story } from '../../replica/tables/event-history.ts';
import { placesOf } from '../../replica/tables/places.ts';
import { newestHead } from '../../replica/tables/reviews.ts';
import { getRow, type Row } from '../../replica/tables/rows.ts';

/** Each event has the state of all checks, so the last few are enough. */
const MOST = 10;

/**
 * Returns results of a pull request's checks, oldest first, whose events name only its branch or its commit. GitHub
 * sends such events for statuses, and for check suites of forks.
 */
export async function checksBeside(subject: string, parts: StoryParts): Promise<readonly Story[]> {
  const newest = newestHead(getRow(parts.tables, 'pull_heads', subject));
  const head = newest && (await loadStory(newest.eventId, parts)).event?.data.pullRequest?.head;
  if (head === undefined) return [];
  const repository = subject.slice(0, subject.lastIndexOf('#'));
  const lines: Row<'events'>[] = [];
  for (const place of [`refs/heads/${head.ref}`, head.sha]) {
    lines.push(
      ...(await decidedEventsOf(`${repository}@${place}`, parts.tables)).filter((line) => isWorked(line, parts)),
    );
  }
  const last = lines.toSorted((a, b) => b.at - a.at).slice(0, MOST);
  return Promise.all(last.toReversed().map(({ eventId }) => loadStory(eventId, parts)));
}

/** Returns the pull request that such an event turned out to be about. */
export async function pullOfChecks(line: Row<'events'>, parts: StoryParts): Promise<string | undefined> {
  if (!isWorked(line, parts)) return undefined;
  const { tasks } = await loadStory(line.eventId, parts);
  return tasks.flatMap(({ done }) => done?.result.review?.subject ?? [])[0];
}

function isWorked(line: Row<'events'>, { tables }: StoryParts): boolean {
  return mayFinishChecks(line) && placesOf(line.eventId, tables, { types: ['done'] }).length > 0;
}
