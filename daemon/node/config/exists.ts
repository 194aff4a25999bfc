import { stat } from 'node:fs/promises';

/** A path that cannot be examined counts as missing. */
export function exists(path: string): Promise<boolean> {
  return stat(path).then(
    () => true,
    () => false,
  );
}
