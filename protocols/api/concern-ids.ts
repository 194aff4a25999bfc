import type { Concern } from './operator.ts';

/** Ids, or their first parts, that code outside `status` acts on. */
export const CONCERN_IDS = {
  /** Followed by a name, in `explains`: whatever that node would report. */
  unheardNode: 'unheard',
  refusedKey: 'refused-keys',
  failedModelCall: 'model/model/call',
  diskStall: 'disk-stall/disk',
} as const;

/** Whether an id is `start`, or continues it with further parts. */
export function isConcernOf(start: string, id: string | undefined): boolean {
  return `${id}/`.startsWith(`${start}/`);
}

/** Whether one of the concerns is the cause of the one with this id. */
export function isExplained(id: string | undefined, concerns: readonly Pick<Concern, 'explains'>[]): boolean {
  return concerns.some(({ explains }) => explains?.some((start) => isConcernOf(start, id)));
}

/** Nodes check these by themselves. Any other may need a task to show it, so that a restart clears it, or may expire. */
const PROBED = [
  // Not a model's key: many servers list their models for any key.
  ...['github', 'gitea'].map((forge) => `${CONCERN_IDS.refusedKey}/${forge}`),
  ...['expiring-keys', 'issuing-key', 'credential', 'unproven-nodes', 'settings', 'policy'],
  ...['absent-nodes', 'absent-partners', 'isolation', 'clock-drift', 'missing-orchestrator', 'unoffered-generals'],
  ...['disk-space', CONCERN_IDS.diskStall, 'polls', 'endpoints'],
];

/** Whether the end of a problem in `status` shows that it was repaired. */
export function isProbed(id: string): boolean {
  return PROBED.some((start) => isConcernOf(start, id));
}
