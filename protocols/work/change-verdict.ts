import * as z from 'zod';
import { SEVERITIES } from '../events/event-constants.ts';
import { DismissalSchema } from './dismissal.ts';

/** What the mesh's reviews of a suspect pull request had found in the suspect file. */
const SuspectReviewSchema = z.object({
  /** found: see `findings` · clear: no open or dismissed finding · unknown: no review is stored, or not all of them */
  state: z.enum(['found', 'clear', 'unknown']),
  /** The open and dismissed findings that are nearest to the suspect lines. */
  findings: z.array(
    z.object({
      /** Such as `F-1a2b3c`. */
      id: z.string().optional(),
      severity: z.enum(SEVERITIES),
      title: z.string(),
      line: z.int().optional(),
      /** compat: 0.2.0 does not record who resolved a thread, so `dismissal` may be absent. */
      isDismissed: z.boolean(),
      dismissal: DismissalSchema.optional(),
    }),
  ),
  /** Number of further such findings. */
  omitted: z.int().positive().optional(),
  /** Login of the person who last overrode the check of the pull request. */
  overriddenBy: z.string().optional(),
});
export type SuspectReview = z.infer<typeof SuspectReviewSchema>;

/** A deployed change. Only the choice of the change, the file and the lines is the model's. */
const SuspectSchema = z.object({
  repository: z.string(),
  /** Number of the pull request. Absent for a commit without one. */
  number: z.int().positive().optional(),
  sha: z.string(),
  title: z.string(),
  author: z.string(),
  url: z.string().optional(),
  path: z.string(),
  /** In the file as the change left it, or as it was deployed. Absent unless the model was shown these lines. */
  line: z.int().positive().optional(),
  endLine: z.int().positive().optional(),
  /** A rollout removed the change after the alert began. */
  isRolledBack: z.literal(true).optional(),
  /** What the check could not establish, in a few words. Written by the node. */
  caveat: z.string().optional(),
  /** Absent for a commit without a pull request. */
  review: SuspectReviewSchema.optional(),
});
export type Suspect = z.infer<typeof SuspectSchema>;

/** Whether a change explains an alert. */
export const ChangeVerdictSchema = z.object({
  /**
   * - suspect: a pull request or commit, see `suspect`
   * - unconfirmed: the model named one that failed the check, see `problem`
   * - configuration: a change of configuration, without a confirmed pull request or commit
   * - rollout: a rollout, but no commit that it brought
   * - none: changes were examined, and none does
   * - unexamined: the model blames no change, but changes were not examined
   */
  verdict: z.enum(['suspect', 'unconfirmed', 'configuration', 'rollout', 'none', 'unexamined']),
  suspect: SuspectSchema.optional(),
  /** The model's evidence for the verdict. It may quote code. */
  evidence: z.string().optional(),
  /** Why the suspect failed the check, or what was not examined. Written by the node. */
  problem: z.string().optional(),
  /** The last ranges of commits whose changes the model listed, so that a follow-up can read the same. */
  compared: z.array(z.object({ repository: z.string(), from: z.string(), to: z.string() })).optional(),
  /** No node serves any repository to investigations, so nobody expects code to be read. */
  hasNoRepositories: z.literal(true).optional(),
});
export type ChangeVerdict = z.infer<typeof ChangeVerdictSchema>;
