import type { MeshEvent } from '../../../protocols/event.ts';
import type { NumberedThing } from '../../ports/forge.ts';
import type { ReviewThread, ReviewThreads } from '../../ports/review-threads.ts';
import { unlessRefused } from '../context/unless-refused.ts';
import { summaryKey } from './covered.ts';

/** What the mesh's own account has written at a pull request. It outlives the records. */
export interface Published {
  readonly threads: readonly ReviewThread[];
  readonly summary?: string | undefined;
}

/**
 * Returns nothing of what this node may not read, as the records say enough while they last.
 * @throws MeshError while the forge is unavailable
 */
export async function readPublished(
  at: NumberedThing,
  event: MeshEvent,
  source: ReviewThreads | undefined,
  signal: AbortSignal,
): Promise<Published> {
  const threads = (await unlessRefused(source?.ours(at, signal), signal)) ?? [];
  if (isOpening(event)) return { threads };
  return { threads, summary: await unlessRefused(source?.summary(at, summaryKey(event.subject), signal), signal) };
}

/** Nothing at a pull request is older than the event that opened it. */
export function isOpening({ kind, causationid }: MeshEvent): boolean {
  return kind === 'pr_created' && causationid === undefined;
}
