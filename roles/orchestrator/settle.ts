import { isEnded, type Outcome, outcomeOfTasks, type Story } from '../replica/tables/event-history.ts';

/** Returns the outcome of an event whose slots have all ended; undefined while work is left. */
export function outcomeOf({ distribution, tasks }: Story): Outcome | undefined {
  if (distribution === undefined || distribution.waiting.length > 0 || !tasks.every(isEnded)) return undefined;
  return outcomeOfTasks(tasks);
}
