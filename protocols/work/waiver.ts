import * as z from 'zod';

/** An entry of `approvals.waive`, as a node announces it. */
export const WaiverSchema = z.object({ digest: z.string(), repositories: z.array(z.string()) });

/** Of entries, and of the patterns of each, because every presence carries them. */
export const MAX_WAIVERS = 20;

/** Source of the events that start a brief without an approval. Such an event authorises nothing. */
export const WAIVER_SOURCE = 'waiver';

export function isWaiverEvent(id: string | undefined): boolean {
  return id?.startsWith(`${WAIVER_SOURCE}:`) === true;
}
