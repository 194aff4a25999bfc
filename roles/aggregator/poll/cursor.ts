import * as z from 'zod';
import { parseJson } from '#lib/json.ts';
import { EpochSchema } from '#protocols/ids.ts';

/** Id of a reported act → its time and its event. */
const ReportedSchema = z.record(z.string(), z.object({ at: z.number(), eventId: z.string() }));
export type ReportedActs = z.infer<typeof ReportedSchema>;

const ThreadCursorSchema = z.object({
  state: z.object({
    number: z.int(),
    updatedAt: z.number(),
    isOpen: z.boolean(),
    text: z.string(),
    pull: z
      .object({
        head: z.string(),
        branch: z.string().optional(),
        base: z.string(),
        isDraft: z.literal(true).optional(),
      })
      .optional(),
  }),
  /** 0 if its timeline was never read. */
  readAt: z.number(),
  acts: ReportedSchema,
  checks: ReportedSchema,
  /** When the thread or one of its checks was last seen to change. */
  activeAt: z.number(),
  /** When a new head was first seen whose pusher the forge does not report yet. */
  pushSeenAt: z.number().optional(),
});
export type ThreadCursor = z.infer<typeof ThreadCursorSchema>;

/** How far a repository was polled. Times are milliseconds by the forge's clock. */
const CursorSchema = z.object({
  startedAt: z.number(),
  /** Every update of a thread before this time has been reported. */
  since: z.number(),
  /** By number. */
  threads: z.record(z.string(), ThreadCursorSchema),
  /** Recent commits of merge queues. */
  queued: ReportedSchema.optional(),
  /** The boot that created the cursor at the present. Removed when the logs have shown an earlier place to resume. */
  createdIn: EpochSchema.optional(),
  /** When updates were last skipped. */
  skippedAt: z.number().optional(),
});
export type Cursor = z.infer<typeof CursorSchema>;

/** Returns undefined if the text is corrupt. */
export function parseCursor(text: string): Cursor | undefined {
  return CursorSchema.safeParse(parseJson(text)).data;
}
