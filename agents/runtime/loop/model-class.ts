import type { MeshEvent } from '#protocols/events/event.ts';
import type { Manifest } from '#protocols/manifest.ts';
import type { TurnRequest } from '#roles/ports/models/model.ts';
import { countChangedLines, measureChange } from '../rules/size.ts';

/** A small model sees only parts of changes this large, not how they fit together. */
export const LARGE_CHANGE = { lines: 1_000, files: 30 };

/** Returns the model class of the manifest, or `large` for a large change. */
export function selectModelClass({ modelClass }: Manifest, event: MeshEvent): TurnRequest<unknown>['modelClass'] {
  const size = measureChange(event, []);
  const isLarge = (countChangedLines(size) ?? 0) >= LARGE_CHANGE.lines || (size.files ?? 0) >= LARGE_CHANGE.files;
  return isLarge ? 'large' : modelClass;
}
