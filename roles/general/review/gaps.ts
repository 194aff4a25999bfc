import { generalKind, isShippedReviewer } from '../../../protocols/generals.ts';
import { serviceName } from '../../policy/failure.ts';
import { isEnded, lastFailureOf } from '../../replica/tables/event-history.ts';
import type { Redact } from '../../text/secrets/redact.ts';
import { incompleteText } from '../markdown/incomplete.ts';
import { titleOf } from '../prompts/prompt.ts';
import { reviewTasksOf } from './history.ts';
import type { Recorded } from './recorded.ts';
import type { Review } from './remarks.ts';

/** A general that has not reviewed the newest commit whole. */
export interface Gap {
  readonly title: string;
  /** For the public, in Markdown. */
  readonly text: string;
  readonly isPartial: boolean;
  /** False once it is given up. */
  readonly isOwed: boolean;
  /** False if it is no reason for a comment: the review is under way, or nobody expects one. */
  readonly isNews: boolean;
}

/** Returns the review of each general that counts at a head: its newest. Of several clusters, one that is whole. */
export function reviewsAt(head: string, reviews: readonly Review[]): readonly Review[] {
  const there = reviews.filter(({ note }) => note.head === head && note.ofChecks !== true);
  return [...Map.groupBy(there, ({ general }) => general).values()].flatMap((own) => {
    const last = own.at(-1);
    return own.findLast(({ eventId, incomplete }) => eventId === last?.eventId && !incomplete) ?? last ?? [];
  });
}

export function gapsAt(head: string, { reviews, open }: Pick<Recorded, 'reviews' | 'open'>, redact: Redact): Gap[] {
  const counted = reviewsAt(head, reviews);
  const hasComplete = counted.some(({ incomplete }) => incomplete === undefined);
  const ended = counted.flatMap(({ general, note, incomplete }): Gap[] => {
    if (incomplete === undefined) return [];
    const { state, cause, retryAt } = incomplete;
    // `/mindmesh review` asks only reviewers, so nobody could close the gap of another general.
    const isBystander = generalKind(general) !== undefined && !isShippedReviewer(general);
    if (isBystander && retryAt === undefined && hasComplete) return [];
    const facts = { isPartial: state === 'partial', isOwed: retryAt !== undefined, isNews: cause !== 'no-model' };
    return [{ title: note.title, text: incompleteText(incomplete, redact), ...facts }];
  });
  const tasks = open.flatMap(reviewTasksOf).filter((task) => !isEnded(task));
  const awaited = [...Map.groupBy(tasks, ({ general }) => general)].flatMap(([general, [task]]): Gap[] => {
    if (task === undefined || counted.some((review) => review.general === general)) return [];
    const away = task.state === 'failed' ? lastFailureOf(task)?.away : undefined;
    const text = away === undefined ? 'Not reviewed yet.' : `Not reviewed yet: it waits for ${serviceName(away)}.`;
    return [{ title: titleOf(general), text, isPartial: false, isOwed: true, isNews: false }];
  });
  return [...ended, ...awaited];
}
