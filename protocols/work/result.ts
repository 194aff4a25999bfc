import * as z from 'zod';
import { BlobNameSchema } from '../blob.ts';
import { SetStampSchema } from '../definitions/set-stamp.ts';
import { SEVERITIES } from '../events/event-constants.ts';
import { PeerIdSchema } from '../ids.ts';
import { AttestationSchema } from '../orgs/proof.ts';
import { ChangeVerdictSchema } from './change-verdict.ts';
import { ShownCodeSchema } from './code-place.ts';
import { CarriedDismissalSchema } from './dismissal.ts';
import { ProposalNoteSchema } from './proposal.ts';
import { ReviewProgressSchema } from './review-progress.ts';
import { NarrowedSchema, OpenRequestSchema, SpecialistRequestSchema } from './review-team.ts';
import { RunIdSchema } from './run.ts';
import { WaitingFileSchema } from './waiting-files.ts';

/** One finding of a general. */
export const FindingSchema = z.object({
  severity: z.enum(['info', 'low', 'medium', 'high', 'critical']),
  title: z.string(),
  detail: z.string(),
  /** Path, label or field that the finding is about. */
  where: z.string().optional(),
  /** Line in the new version of the file that `where` names. Only lines that the diff shows. */
  line: z.int().positive().optional(),
  /** Last line of the range that begins at `line`. */
  endLine: z.int().positive().optional(),
  /** Code to put in place of the whole range. Empty: the range is deleted. */
  replacement: z.string().optional(),
  /** defect, the default: something is wrong · test: a suggested test. */
  kind: z.enum(['defect', 'test']).optional(),
  /** Fixed rules found it, although a model wrote the rest of the answer. Set by the node, never by a model. */
  isByRules: z.literal(true).optional(),
});
export type Finding = z.infer<typeof FindingSchema>;

/** A suggested test never blocks a merge, whatever its severity. */
export function isTestSuggestion({ kind }: Pick<Finding, 'kind'>): boolean {
  return kind === 'test';
}

/** How a change can go out, the most cautious last. */
export const ROLLOUTS = ['ship', 'ship-in-steps', 'hold'] as const;

/** The part of a result that the model writes. Its JSON schema is sent to the model. */
export const AnswerSchema = z.object({
  summary: z.string().min(1),
  findings: z.array(FindingSchema),
  recommendations: z.array(z.string()),
  /** Confidence in the summary, 0–1. */
  confidence: z.number().min(0).max(1),
  /** Labels that the general would set, from those in its manifest. */
  labels: z.array(z.string()).optional(),
  /** The decision of the deployment general about a pull request. */
  rollout: z.enum(ROLLOUTS).optional(),
  /** Data for programs, in the form that the manifest describes. */
  data: z.unknown().optional(),
  /** Ids of earlier remarks on a pull request that its new commits have resolved. */
  settled: z.array(z.string()).optional(),
  /** Number of findings that did not fit into the record, the least severe. Set by the node, never by a model. */
  omitted: z.int().positive().optional(),
});
export type Answer = z.infer<typeof AnswerSchema>;

export const UsageSchema = z.object({
  promptTokens: z.int().nonnegative(),
  completionTokens: z.int().nonnegative(),
  /** US dollars at the configured prices; 0 if none are configured. */
  costUsd: z.number().nonnegative(),
});
export type Usage = z.infer<typeof UsageSchema>;

/** What is missing from a result, and why. */
export const IncompleteSchema = z.object({
  /** partial: a model read part of the change · not-done: offline rules answered instead, or the model saw no line. */
  state: z.enum(['partial', 'not-done']),
  /** A key of the table in `incomplete.ts`. */
  cause: z.string(),
  /** The underlying error. For operators of the mesh, not for the public. */
  problem: z.string().optional(),
  /** Number of files that were not read in full, the total, and the most relevant of them. */
  unread: z.object({ files: z.int().nonnegative(), of: z.int().nonnegative(), paths: z.array(z.string()) }).optional(),
  /** Set if the review is complete as soon as a maintainer has accepted all of these files. */
  waiting: z.array(WaitingFileSchema).optional(),
  /** Wall-clock milliseconds by which the review is retried (W10). Absent: no further retry. */
  retryAt: z.int().nonnegative().optional(),
});
export type Incomplete = z.infer<typeof IncompleteSchema>;

/** Changed files that reviews do not read: outside `reviews.paths`, and generated, vendored or binary; `of` all. */
export const OtherFilesSchema = z.object({
  excluded: z.int().nonnegative(),
  skipped: z.int().nonnegative(),
  of: z.int().nonnegative(),
  /** In a change from a fork: the first of the files that fixed rules passed. */
  ofFork: z.array(z.string()).optional(),
  /** Set if a fork's review is complete only with files that a maintainer accepts: their number, and that of `ofFork`. */
  held: z.object({ files: z.int().positive(), passed: z.int().nonnegative() }).optional(),
  /** In any other change: the number of files that add masked values, and the first of them. */
  masked: z.object({ files: z.int().positive(), paths: z.array(z.string()) }).optional(),
});

/** Metadata of a review, for the node that publishes the results of all generals on the pull request. */
const ReviewNoteSchema = z.object({
  /** Display name of the general. */
  title: z.string(),
  /** Sha of the reviewed commit. */
  head: z.string(),
  /** The branch that it was compared with, and the commit of that branch. */
  base: z.object({ ref: z.string(), sha: z.string() }).optional(),
  /** Digest of `reviews.paths`, if the repository sets it. */
  paths: z.string().optional(),
  otherFiles: OtherFilesSchema.optional(),
  /** Digest of the generated and vendored paths that counted as source, because they are named. */
  named: z.string().optional(),
  narrowed: NarrowedSchema.optional(),
  /** Set if the review is partial, and the next one can build on it. */
  progress: ReviewProgressSchema.optional(),
  /** Ids of the general's serious remarks from earlier commits that are still open. They outlive those reviews. */
  carried: z.array(z.string()).optional(),
  /** Of a partner's review: the ids of its earlier remarks that are fixed. The answer stays as the partner signed it. */
  settled: z.array(z.string()).optional(),
  dismissals: z.array(CarriedDismissalSchema).optional(),
  /** The specialists that must read the change: those in `requested`, and those still missing from earlier commits. */
  awaits: z.array(OpenRequestSchema).optional(),
  /** Minimum severity of the findings that are published. */
  least: z.enum(SEVERITIES),
  /** Whether findings may be posted as inline comments. False if an untrusted author wrote the input. */
  onLines: z.boolean(),
  /**
   * Index in the answer → id of the finding's remark, earlier or new. Without an entry, the id is derived from the
   * finding's location.
   */
  repeats: z.record(z.string(), z.string()).optional(),
  /** Set if there are findings, for their check. */
  shown: ShownCodeSchema.optional(),
  /** The code reviewer read first, so minor findings may be published without a check. */
  oneReviewer: z.literal(true).optional(),
  /** The summary and the recommendations of the answer appear under the verdict. */
  advises: z.literal(true).optional(),
  /** compat: 0.1.0 recorded this sentence on what was not read, instead of `incomplete`. */
  unread: z.string().optional(),
  /** compat: 0.4.0 records the results of other checks as a review. It counts for nothing. */
  ofChecks: z.literal(true).optional(),
  /** The pull request of such a result, as `owner/name#7`, if the event is about its branch or commit. */
  subject: z.string().optional(),
});
export type ReviewNote = z.infer<typeof ReviewNoteSchema>;

/** Another org's general that answered (W7). Its signature and credential were checked when the answer arrived. */
const LentBySchema = z.object({
  org: z.string(),
  cluster: z.string(),
  /** Node that signed the answer. */
  peer: PeerIdSchema,
  /** Id of the task between the two orgs. */
  task: z.string(),
  /** Rule of the policy that shared the event. */
  rule: z.string(),
  /** What the answer cost the other org. */
  usage: UsageSchema,
  /** Id under which the patch of its coding agent is stored here, like that of a run. */
  run: RunIdSchema.optional(),
  /** The signed answer and the credential of its signer. Absent if they do not fit into the record. */
  proof: AttestationSchema.optional(),
});
export type LentBy = z.infer<typeof LentBySchema>;

export const ResultSchema = z.object({
  general: z.string(),
  cluster: z.string(),
  specialisations: z.array(z.string()),
  answer: AnswerSchema,
  /** `offline-rules` if no model was used. An answer by rules is never passed off as one of a model (W9). */
  engine: z.enum(['model', 'offline-rules']),
  /** Name of the model, if one was used. */
  model: z.string().optional(),
  /** Name of the coding agent that did the work in a run. */
  agent: z.string().optional(),
  /** Name of the service that answered. Callers ask `getAnswerer` who answered, instead of reading these fields. */
  endpoint: z.string().optional(),
  /** Why the rules answered instead of a model. */
  degraded: z.string().optional(),
  /** Absent: the result is complete. */
  incomplete: IncompleteSchema.optional(),
  /**
   * Set for a review of a pull request: who was shown its changed lines. `incomplete` says whether all of them.
   * - model: a model
   * - rules: fixed rules
   * - nothing: nobody, for example because the node has no access to the forge
   *
   * compat: 0.2.0 omits this.
   */
  read: z.enum(['model', 'rules', 'nothing']).optional(),
  /** Changed files that a review skipped as generated, vendored or binary. */
  skipped: z.array(z.string()).optional(),
  /** The files that cost most: the largest diffs that a model read, the largest first. */
  largest: z.array(z.object({ path: z.string(), bytes: z.int().nonnegative() })).optional(),
  /**
   * Setting of the repository that excludes the change, such as `reviews.drafts`, or `closed` if the pull request was
   * closed. Nothing was reviewed, so a new request is processed again.
   */
  leftOut: z.string().optional(),
  /** Digest of `reviews.paths`, if that setting is `leftOut`. */
  leftOutPaths: z.string().optional(),
  /** Why this complete result has nothing to show: the change needed no model call, or the model chose silence. */
  passed: z.string().optional(),
  /** Why a specialist read the change. It may quote a path or a model. */
  joined: z.string().optional(),
  /** The specialists that the code reviewer requested. The review is complete only when they have read the change. */
  requested: z.array(SpecialistRequestSchema).optional(),
  /** Problems in the repository's settings. For operators of the mesh, not for the public. */
  notes: z.array(z.string()).optional(),
  /** For the author: whose requests the model got, and which parts of the task's context it did not get. */
  caveats: z.array(z.string()).optional(),
  /** Of an investigation: whether a change explains the alert. The summary ends with the same in words. */
  change: ChangeVerdictSchema.optional(),
  /** Of an investigation: the repositories whose code the model read, and so may quote. */
  codeFrom: z.array(z.string()).optional(),
  /** Of an investigation: the notifications of its incident that the model was to explain. compat: 0.2.0 omits this. */
  examined: z.array(z.string()).optional(),
  /** Of an investigation: no model answered, so the answer is the leads that the node found in the cluster. */
  isFromLeads: z.literal(true).optional(),
  /** Set if the general's output is `chat`, with its display name. */
  chat: z.object({ title: z.string() }).optional(),
  /** Of the explanation of a CI failure: the commit, digests of its runs that had failed, and its pull request. */
  explained: z.object({ commit: z.string(), runs: z.array(z.string()), subject: z.string().optional() }).optional(),
  /** Set if the general's output is `issue` or `pull-request`. */
  proposal: ProposalNoteSchema.optional(),
  /** The applied set that defined or extended the general. */
  definitions: SetStampSchema.optional(),
  usage: UsageSchema,
  /** Tokens of its budget that were used by the generals that it asked. They are not part of `usage`. */
  childTokens: z.int().nonnegative().optional(),
  /** Duration of the execution in milliseconds. */
  durationMs: z.number().nonnegative(),
  /**
   * Set for a review that is not yet published on its pull request.
   * compat: 0.1.0 posts its own comments, and omits it.
   */
  review: ReviewNoteSchema.optional(),
  /** The answer to another org, encrypted with the key of its event. `answer` is then a placeholder. */
  sealed: z.string().optional(),
  /** Name of the key for `sealed`. Two nodes may have accepted the task at once, each with a key of its own. */
  sealedWith: BlobNameSchema.optional(),
  /** Set if another org answered. `usage` is then zero, because this org paid nothing. */
  lentBy: LentBySchema.optional(),
});
export type Result = z.infer<typeof ResultSchema>;
