import { combineTaskOutcomes, type EventHistory, type EventOutcome, isEnded } from '../replica/tables/event-history.ts';

/** Returns the outcome of an event whose slots have all ended; undefined while work is left. */
export function deriveOutcome({ distribution, tasks }: EventHistory): EventOutcome | undefined {
  if (distribution === undefined || distribution.waiting.length > 0 || !tasks.every(isEnded)) return undefined;
  return combineTaskOutcomes(tasks);
}
