import type { OfflineHolder } from '../work/offline-holder.ts';

export function formatOfflineNote({ nodeName }: Pick<OfflineHolder, 'nodeName'>): string {
  return `${nodeName} is offline`;
}

/** Says that the node of a task is offline, and when the task moves. */
export function describeOfflineHolder(
  { nodeName, leaseEndsAt }: OfflineHolder,
  now: number,
  what = 'the task',
): string {
  const seconds = Math.ceil((leaseEndsAt - now) / 1_000);
  const when = seconds > 0 ? `within ${seconds} s, if one can take it` : 'as soon as one can take it';
  return `${formatOfflineNote({ nodeName })}: ${what} moves to another node ${when}`;
}
