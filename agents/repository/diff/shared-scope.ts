import type { MeshEvent } from '#protocols/events/event.ts';
import type { ReviewScope } from './scope.ts';

/** Returns the change that another org sent with its event; undefined if it sent none. */
export function getSharedScope({ data: { diff, lentTo } }: MeshEvent): ReviewScope | undefined {
  return diff === undefined || lentTo === undefined
    ? undefined
    : { files: diff.files, change: diff.files, isCut: diff.isCut };
}
