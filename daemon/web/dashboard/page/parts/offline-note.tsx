import { describeOfflineHolder } from '#protocols/display/offline-text.ts';
import type { OfflineHolder } from '#protocols/work/offline-holder.ts';
import { Text } from './text.tsx';
import { now } from './time.tsx';

/** Says that the node of a task is offline, and counts down until the task moves. */
export function OfflineNote({ holder }: { readonly holder: OfflineHolder }) {
  return <Text>{describeOfflineHolder(holder, now.value)}</Text>;
}
