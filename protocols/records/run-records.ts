import * as z from 'zod';
import { BlobNameSchema } from '../blob.ts';
import { TrustSchema } from '../events/event.ts';
import { EventIdSchema, SlotIdSchema } from '../ids.ts';
import { LastPrSchema, RUN_KINDS, RUN_OUTCOMES, RunTaskSchema } from '../work/run.ts';
import { RecordVersionSchema } from './version-schema.ts';

/**
 * Fields of every record about a run. Event and slot identify the run (`deriveRunId`); `attempt` numbers its jobs, and
 * the highest wins (E1).
 */
const runFields = {
  v: RecordVersionSchema,
  at: z.int().nonnegative(),
  eventId: EventIdSchema,
  slot: SlotIdSchema,
  attempt: z.int().positive(),
};

/** A coding agent needs to write to a repository. The run waits until it is admitted (E3). */
export const RunRequestedRecordSchema = z.object({
  ...runFields,
  type: z.literal('run-requested'),
  kind: z.enum(RUN_KINDS),
  repository: z.string(),
  /** Every branch that the run will write to, without `refs/heads/`; empty if it only reads. */
  branches: z.array(z.string()),
  /** Home cluster of the repository: its controller decides. */
  cluster: z.string(),
  /**
   * Omitted if the requesting node does the work itself once admitted. For another org, the event describes the task.
   */
  task: RunTaskSchema.optional(),
  /** Trust level of the person behind the event (T6): the job gets the resources of that level. Absent: the lowest. */
  trust: TrustSchema.optional(),
  /** Jobs lost since a person last started the run. Absent: none. */
  lost: z.int().nonnegative().optional(),
});
export type RunRequestedRecord = z.infer<typeof RunRequestedRecordSchema>;

/** The controller of the home cluster gives the run all its branches at once. */
export const RunAdmittedRecordSchema = z.object({
  ...runFields,
  type: z.literal('run-admitted'),
  /**
   * Set when the admission is repeated because the attempt's job is gone. The run's general then requests the next
   * attempt with this `lost`, which an orchestrator's credential does not allow.
   */
  lost: z.int().nonnegative().optional(),
});

/**
 * Written before the job is created. Until the run ends, the model gateway serves the holder of the token with this
 * hash (T7).
 */
export const RunBegunRecordSchema = z.object({
  ...runFields,
  type: z.literal('run-begun'),
  job: z.string(),
  /** sha256 of the token, hex. */
  tokenHash: z.string().regex(/^[0-9a-f]{64}$/),
});

/** Releases the run's branches. The job's artifacts were saved before, as the job itself is soon removed. */
export const RunEndedRecordSchema = z.object({
  ...runFields,
  type: z.literal('run-ended'),
  outcome: z.enum(RUN_OUTCOMES),
  /** Human-readable reason, including the fix. */
  message: z.string().optional(),
  left: LastPrSchema.optional(),
  /** Output of the job without secrets; only the tail of a very long one. */
  output: BlobNameSchema.optional(),
  /** Diff of the branch against its base, for `git apply`. */
  patch: BlobNameSchema.optional(),
  /**
   * Result of a run for another org (`LentRunEndSchema`), encrypted with the key of its event. Nothing else is kept.
   */
  sealed: BlobNameSchema.optional(),
});
export type RunEndedRecord = z.infer<typeof RunEndedRecordSchema>;

export const LentRunEndSchema = z.object({ left: LastPrSchema.optional(), patch: z.string().optional() });
export type LentRunEnd = z.infer<typeof LentRunEndSchema>;
