import { hasTrait } from '#protocols/generals.ts';
import type { EventId } from '#protocols/ids.ts';
import { isBorrowedName } from '#protocols/orgs/lent-work.ts';
import { type EventHistoryParts, loadEventHistory } from '#roles/replica/queries/event-histories.ts';
import { isTaskOf } from '../queries/review-tasks.ts';
import { isOpenRemark, type Remark } from './remarks.ts';

/**
 * Returns the generals of partners whose open remarks a general of this org judges, because a partner may not get the
 * push that fixes them. That is up to the general of the same name, or to the code reviewer if neither has a task.
 */
export async function listAdoptedGenerals(
  general: string,
  remarks: readonly Remark[],
  eventId: EventId,
  parts: EventHistoryParts,
): Promise<string[]> {
  const borrowed = [...new Set(remarks.filter(isOpenRemark).flatMap(({ by }) => by))].filter(isBorrowedName);
  const mayStandIn = borrowed.length > 0 && hasTrait(general, 'reads-first');
  const decision = mayStandIn ? (await loadEventHistory(eventId, parts)).distribution : undefined;
  const asked = decision && [
    ...decision.slots.filter(({ isSecondOpinion }) => !isSecondOpinion),
    ...(decision.reviewedFor ?? []),
  ];
  return borrowed.filter(
    (name) => isTaskOf(name, general) || asked?.every((each) => !isTaskOf(name, each.general)) === true,
  );
}
