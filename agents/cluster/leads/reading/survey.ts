import type { ClusterReader } from '#roles/ports/node-tools.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import type { Inventory } from '../inventory.ts';
import type { Gaps } from './gaps.ts';

/** What one step of reading works with. */
export interface Survey {
  readonly cluster: ClusterReader;
  readonly redact: Redact;
  readonly inventory: Inventory;
  readonly gaps: Gaps;
  /** The end of the step. */
  readonly signal: AbortSignal;
}

/** Two such steps at once leave a few of the reader's requests for others. */
const WORKERS = 8;

/** Works on the items in their order, and returns those that were not begun when the time ended. */
export async function readEach<T>(
  items: readonly T[],
  signal: AbortSignal,
  read: (item: T) => Promise<unknown>,
): Promise<T[]> {
  const waiting = [...items];
  const work = async () => {
    while (waiting.length > 0 && !signal.aborted) await Promise.all(waiting.splice(0, 1).map(read));
  };
  await Promise.all(Array.from({ length: WORKERS }, work));
  return waiting;
}
