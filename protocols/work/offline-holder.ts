import * as z from 'zod';

/** The node that has accepted or runs a task is offline. */
export const OfflineHolderSchema = z.object({
  nodeName: z.string(),
  /** By this time the task is offered to other nodes, unless its orchestrator stops too. */
  leaseEndsAt: z.int(),
});
export type OfflineHolder = z.infer<typeof OfflineHolderSchema>;
