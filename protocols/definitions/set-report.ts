import * as z from 'zod';
import { PeerIdSchema } from '../ids.ts';
import { SetStampSchema } from './set-stamp.ts';

/** The entry of `definitions.from` that stands for every node whose credential has the role orchestrator. */
export const ALL_ORCHESTRATORS = 'orchestrators';

/** Why a node does not run a set. */
export interface SetRefusal {
  readonly reason: 'not-opted-in' | 'untrusted-writer' | 'revoked-writer' | 'forged' | 'invalid';
  readonly problem: string;
  readonly fix: string;
}

const ReportedSetSchema = SetStampSchema.pick({ id: true, version: true }).extend({ writer: PeerIdSchema });

/** Which applied set a node runs. */
export const SetReportSchema = z.object({
  /** The node's `definitions.from`. Empty if it has not opted in. */
  from: z.array(z.string()),
  running: ReportedSetSchema.optional(),
  /**
   * Newer sets that the node has and does not run, at most one of each writer. `reason` is any string, so that a later
   * version may add one.
   */
  skipped: z.array(ReportedSetSchema.extend({ reason: z.string(), problem: z.string(), fix: z.string() })).optional(),
});
export type SetReport = z.infer<typeof SetReportSchema>;
