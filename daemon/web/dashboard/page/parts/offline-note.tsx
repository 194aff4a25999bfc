import type { OfflineHolder } from '#protocols/api/offline-holder.ts';
import { describeOfflineHolder } from '#protocols/display/offline-text.ts';
import { Text } from './text.tsx';
import { now } from './time.tsx';

/** Says that the node of a task is offline, and counts down until the task moves. */
export function OfflineNote({ holder }: { readonly holder: OfflineHolder }) {
  return <Text>{describeOfflineHolder(holder, now.value)}</Text>;
}
