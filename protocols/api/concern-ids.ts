import type { Concern } from './operator.ts';

/** Ids, or their first parts, that code outside `status` acts on. */
export const CONCERN_IDS = {
  /** Followed by a name, in `explains`: whatever that node would report. */
  unheardNode: 'unheard',
  refusedKey: 'refused-keys',
  failedModelCall: 'model/model/call',
} as const;

/** Whether an id is `start`, or continues it with further parts. */
export function isConcernOf(start: string, id: string | undefined): boolean {
  return `${id}/`.startsWith(`${start}/`);
}

/** Whether one of the concerns is the cause of the one with this id. */
export function isExplained(id: string | undefined, concerns: readonly Pick<Concern, 'explains'>[]): boolean {
  return concerns.some(({ explains }) => explains?.some((start) => isConcernOf(start, id)));
}

/** Only a task shows the first four, so a restart clears them. The others change their id, or expire. */
const UNPROBED = [
  ...[CONCERN_IDS.failedModelCall, 'unavailable-services', 'failing-generals', 'publishing'],
  ...['stalled-reviews', 'dead-letters', 'oldest-open-event', 'limited-alerts', 'refused-deliveries'],
];

/** Whether `status` may stop reporting a problem although nothing was repaired. */
export function mayEndUnrepaired(id: string): boolean {
  return UNPROBED.some((start) => isConcernOf(start, id));
}
