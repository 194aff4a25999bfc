import * as z from 'zod';
import { EventIdSchema, SlotIdSchema } from '../ids.ts';
import { RUN_KINDS, RUN_OUTCOMES } from '../work/run.ts';
import { at, positionFields } from './fields.ts';

export const RUNS_ROWS = {
  /**
   * (event id, slot) → its run: what was requested, when it was admitted and how it ended, for the highest attempt
   * (E3).
   */
  runs: z.object({
    eventId: EventIdSchema,
    slot: SlotIdSchema,
    attempt: z.int().positive(),
    requested: z
      .object({
        ...positionFields,
        at,
        kind: z.enum(RUN_KINDS),
        repository: z.string(),
        branches: z.array(z.string()),
        cluster: z.string(),
        /** True if the cluster runs a job for it; otherwise the requester does the work itself. */
        hasTask: z.boolean(),
        lost: z.int().nonnegative().optional(),
      })
      .optional(),
    admitted: z.object({ ...positionFields, at }).optional(),
    begun: z.object({ ...positionFields, at, job: z.string(), tokenHash: z.string() }).optional(),
    /** The job is gone, and the general has to request the next attempt. */
    interrupted: z.object({ ...positionFields, at, lost: z.int().nonnegative() }).optional(),
    ended: z.object({ ...positionFields, at, outcome: z.enum(RUN_OUTCOMES) }).optional(),
  }),
  /** (event id, slot) → nothing, while its run is requested and has not ended. */
  openRuns: z.literal(true),
} as const;
