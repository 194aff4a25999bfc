import * as z from 'zod';
import { splitManualWork } from '#protocols/work/proposal.ts';
import { UsageSchema } from '#protocols/work/result.ts';
import { NO_USAGE } from '#roles/general/workflow/analysis.ts';
import { TestReportSchema } from '../../repository/testing/report.ts';
import { DeclineSchema, PlanSchema, StoredChangeSchema } from './form.ts';
import { type ReviewFeedback, ReviewSchema } from './pull/feedback.ts';
import { ConversationSchema } from './tools/conversation.ts';

export type { ReviewFeedback };

export function isIssueRevision({ remarks }: ReviewFeedback): boolean {
  return remarks.length === 0;
}

/** Returns the changes without those that the model starts from: a merge, or the tests of proofs. */
export function listOwnChanges({ changes, review }: DeveloperState): DeveloperState['changes'] {
  return changes.slice(review?.merge?.seeds ?? review?.proofSeeds);
}

/** Result of a test suite without the changes. */
const BaselineSchema = z.object({
  folder: z.string(),
  command: z.string(),
  report: TestReportSchema,
  /** Lines that name the failures. */
  failures: z.array(z.string()),
});
export type Baseline = z.infer<typeof BaselineSchema>;

const UnconfirmedLinesSchema = z.object({ path: z.string(), line: z.int(), endLine: z.int() });
export type UnconfirmedLines = z.infer<typeof UnconfirmedLinesSchema>;

/**
 * State of the development of one issue: everything that a later step needs, so that another process or node can
 * continue.
 */
export const StateSchema = z.object({
  issue: z.object({
    number: z.int(),
    title: z.string(),
    body: z.string(),
    textHash: z.string(),
    /** Comments on the issue up to the approval of this text (agents/develop/developer/issue-comments.ts). */
    said: z.array(z.object({ by: z.string(), text: z.string() })).optional(),
  }),
  /** Branch to start from: the base of drafts, or that of the reviewed pull request. */
  base: z.string(),
  /** The setting at the start of the work, so that a repeated step cannot create a second branch. */
  branchPrefix: z.string().optional(),
  /** Commit to start from, once known; every node that continues uses the same one. */
  baseSha: z.string().optional(),
  /** What is being answered; absent while there is no pull request yet. */
  review: ReviewSchema.optional(),
  /** Number of earlier developments of the issue that may have used its branch name. Default: 0. */
  earlier: z.int().optional(),
  /** Set if a general proposed the issue: the files that are protected because rule files import them. */
  ruleFiles: z.array(z.string()).optional(),
  /** Files that the model planned or tried to change, and that only a person may. */
  refused: z.array(z.string()).optional(),
  /** Why writing would damage some of these files, in words that follow the path. */
  writeObstacles: z.array(z.object({ path: z.string(), obstacle: z.string() })).optional(),
  /** Name of the node whose waiver covers the work, while no person has approved it. */
  waivedBy: z.string().optional(),
  plan: PlanSchema.optional(),
  /** Each applies on top of the previous ones. */
  changes: z.array(StoredChangeSchema),
  /** Absent until the model has been asked. */
  dialogue: ConversationSchema.optional(),
  /** Files to show in full, besides those of the plan. */
  wanted: z.array(z.string()).optional(),
  /** Existing files that the last answer replaces although the model has not seen them. */
  unseen: z.array(z.string()).optional(),
  decline: DeclineSchema.optional(),
  /** Result of the last test run, for the model. */
  feedback: z.string(),
  /** Why a review led to no change, for operators; `feedback` tells people what they can do. */
  gaveUp: z.string().optional(),
  /** The reason as a key of the table in protocols/work/incomplete.ts. */
  gaveUpCause: z.string().optional(),
  /** Test attempts so far. */
  trials: z.int().nonnegative(),
  /** Results of the suites that have run so far. */
  baseline: z.array(BaselineSchema).optional(),
  /** Results of its suites, without the changes and with them. */
  tests: z
    .array(z.object({ folder: z.string(), command: z.string(), before: TestReportSchema, after: TestReportSchema }))
    .optional(),
  /** Number of changes that passed with newly skipped tests. Set when the model gets them back, once. */
  passedChanges: z.int().optional(),
  /** Ids of the doubts about syntax that the model has heard of. */
  heardDoubts: z.array(z.string()).optional(),
  /** Lines that a grammar doubts, and that the tests did not confirm. */
  unconfirmed: z.array(UnconfirmedLinesSchema).optional(),
  /** Packages that could not be installed for the tests. */
  lacking: z.array(z.string()).optional(),
  /** Packages that the change adds to manifests. */
  added: z.array(z.string()).optional(),
  model: z.string(),
  usage: UsageSchema,
  /** Milliseconds spent in steps. Absent until the first step has ended. */
  workedMs: z.number().nonnegative().optional(),
});
export type DeveloperState = z.infer<typeof StateSchema>;

/** Stops a model that never finishes. */
const MAX_CHANGES = 30;

/** Files that did not fit into the last answer; the next one must include them. */
export function remainingPaths({ changes }: Pick<DeveloperState, 'changes'>): readonly string[] {
  return changes.length < MAX_CHANGES ? (changes.at(-1)?.rest ?? []) : [];
}

/** Initial state, before the first model call. */
export function createDeveloperState(issue: DeveloperState['issue'], base: string): DeveloperState {
  return { issue, base, changes: [], feedback: '', trials: 0, model: '', usage: NO_USAGE };
}

/** Returns the text that the developer gets, and the part of a proposal that is left to a person. */
export function splitIssue({ issue: { body }, ruleFiles }: DeveloperState): ReturnType<typeof splitManualWork> {
  return ruleFiles === undefined ? { text: body } : splitManualWork(body);
}
