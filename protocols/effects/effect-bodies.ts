import * as z from 'zod';

/**
 * Contents of effects, by kind: `target` says where the effect goes, `body` what is written. Roles build them, adapters
 * decode them. The body of a comment is its text.
 */
const RepositorySchema = z.string().regex(/^(?:[^/]+\/)?[^/]+\/[^/]+$/, 'must be OWNER/NAME');
const ShaSchema = z.string().regex(/^[0-9a-f]{40}$/, 'is not a full commit SHA');
/** Name of a branch, without `refs/heads/`. https://git-scm.com/docs/git-check-ref-format */
const BranchSchema = z
  .string()
  .min(1)
  .max(200)
  .regex(/^(?!\/|.*(?:\/\/|\/\.|\.\.|@\{|\/$|\.$|\.lock(?:\/|$)))(?!\.)[\x21-\x7e]+$/, 'is not a valid branch name')
  .refine((name) => !/[ ~^:?*[\\]/.test(name), 'is not a valid branch name');

/** An issue or a pull request. `since`: RFC 3339 time before which the effect cannot have happened. */
export const ThreadTargetSchema = z.object({
  repository: RepositorySchema,
  number: z.int().positive(),
  since: z.string().optional(),
});

/** `since`: RFC 3339 time before which the issue cannot have been created. With `number`, no issue is opened. */
export const IssueTargetSchema = z.object({
  repository: RepositorySchema,
  since: z.string().optional(),
  number: z.int().positive().optional(),
});
export const IssueBodySchema = z.object({
  title: z.string().min(1).max(256),
  text: z.string(),
  /** Further pairs of its marker. */
  stamp: z
    .string()
    .regex(/^[\w=, ]{1,480}$/)
    .optional(),
  /** Hash of the only text that a rewrite may replace. */
  expected: z.string().optional(),
});
/** The issue that becomes a sub-issue of the target. */
export const SubIssueBodySchema = z.object({ number: z.int().positive() });

/** A review thread on a pull request, by the id of its first comment. The body of a reply is its text. */
export const ReplyTargetSchema = ThreadTargetSchema.omit({ since: true }).extend({ comment: z.int().positive() });

/** A comment on an issue or pull request (`thread`), or on a line of a diff (`line`). */
export const ReactionTargetSchema = z.object({
  repository: RepositorySchema,
  comment: z.int().positive(),
  on: z.enum(['thread', 'line']),
});
export const ReactionBodySchema = z.object({ content: z.enum(['+1', 'eyes']) });

/** Labels to add and to remove. Labels already in the desired state are not touched. */
export const LabelBodySchema = z.object({
  add: z.array(z.string().min(1).max(50)).default([]),
  remove: z.array(z.string().min(1).max(50)).default([]),
});
export type LabelBody = z.input<typeof LabelBodySchema>;

/** Short id by which later texts refer to a remark. */
const RemarkIdSchema = z.string().regex(/^[0-9a-f]{6}$/, 'is not six hex digits');

/**
 * A comment on a line of the new file (`RIGHT`, the default) or of the old one. If the diff does not show the line, the
 * comment becomes part of the review's text.
 */
const LineCommentSchema = z.object({
  path: z.string(),
  line: z.int().positive(),
  /** First line of a range that ends at `line`, in the same hunk. */
  startLine: z.int().positive().optional(),
  side: z.enum(['LEFT', 'RIGHT']).default('RIGHT'),
  text: z.string(),
  remark: RemarkIdSchema.optional(),
});

/** A review of one commit of a pull request. `sha`: the reviewed head. */
export const ReviewBodySchema = z.object({
  sha: ShaSchema,
  verdict: z.enum(['comment', 'approve', 'request-changes']).default('comment'),
  text: z.string().min(1),
  comments: z.array(LineCommentSchema).default([]),
});
export type ReviewBody = z.input<typeof ReviewBodySchema>;

/** Markdown to add to the inline comment of a remark, in place of an earlier note. */
export const RemarkNoteBodySchema = z.object({ remark: RemarkIdSchema, text: z.string().min(1) });

/** A review thread on a pull request, by its node id. `isDismissed`: its finding was not fixed. */
export const ThreadBodySchema = z.object({ thread: z.string().min(1), isDismissed: z.boolean().optional() });

/** A submitted review that requested changes, by its id. `message`: why they are no longer needed. */
export const DismissalBodySchema = z.object({ review: z.string().min(1), message: z.string().min(1) });

export const CommitTargetSchema = z.object({ repository: RepositorySchema, sha: ShaSchema });

/**
 * A result about a commit. An App writes it as a check run; with a token it becomes a status, because GitHub allows
 * nothing else.
 */
export const CheckBodySchema = z.object({
  /** Shown in the list of checks, where people can make the check required. */
  name: z.string().min(1).max(100),
  conclusion: z.enum(['success', 'failure', 'neutral']),
  title: z.string().min(1),
  /** Plain text that a commit status, which has no summary, shows in full after the title. */
  hint: z.string().min(1).max(100).optional(),
  /** Markdown. */
  summary: z.string(),
  url: z.url().optional(),
  /** The pull request that "Details" opens if there is no `url`. */
  pull: z.int().positive().optional(),
  /** The URL fragment of a comment on that pull request, such as `issuecomment-12`. */
  anchor: z
    .string()
    .regex(/^[\w-]{1,100}$/, 'is not a URL fragment')
    .optional(),
  /**
   * The work behind the check is still pending (in progress; as a status `pending`) or was abandoned (as a status
   * `error`). `conclusion` is then `neutral`, or `failure` if that must block a merge.
   */
  unfinished: z.enum(['pending', 'given-up']).optional(),
});
export type CheckBody = z.input<typeof CheckBodySchema>;

export const StatusBodySchema = z.object({
  context: z.string().min(1).max(100),
  state: z.enum(['pending', 'success', 'failure', 'error']),
  description: z.string(),
  url: z.url().optional(),
});

export const BranchTargetSchema = z.object({ repository: RepositorySchema, branch: BranchSchema });

/** A file of a commit: its text, or null to delete it. */
const CommittedFileSchema = z.object({
  path: z.string().min(1),
  text: z.string().nullable(),
  executable: z.boolean().default(false),
});
export type CommittedFile = z.input<typeof CommittedFileSchema>;

/**
 * A commit on a parent. `author` and `at` (RFC 3339) are ignored if the forge signs commits: it then uses the mesh's
 * account and the current time.
 */
const CommitHeaderSchema = z.object({
  parent: ShaSchema,
  message: z.string().min(1),
  author: z.object({ name: z.string().min(1), email: z.string().min(1) }),
  at: z.iso.datetime({ offset: true }),
  /** Adds the trailer `Signed-off-by` with the author of the commit. */
  signOff: z.boolean().optional(),
});

const CommitBodySchema = CommitHeaderSchema.extend({
  /** The second parent of a merge commit. `files` then apply to its tree instead of that of `parent`. */
  merged: ShaSchema.optional(),
  files: z.array(CommittedFileSchema),
}).refine(({ merged, files }) => merged !== undefined || files.length > 0, { error: 'changes nothing' });
export type CommitBody = z.input<typeof CommitBodySchema>;

/**
 * A commit that reverts `before..commit`. Rejected if that conflicts with a later commit. `before` is by default the
 * first parent of `commit`.
 */
const RevertSchema = CommitHeaderSchema.extend({ commit: ShaSchema, before: ShaSchema.optional() });

/**
 * Sets a branch to an existing commit (`sha`), to a new one (`commit`), or to one that reverts another (`revert`).
 * `expected`: the branch's current tip; null if there is no such branch. The new tip must descend from it.
 */
export const BranchBodySchema = z.union([
  z.object({ expected: ShaSchema.nullable(), sha: ShaSchema }),
  z.object({ expected: ShaSchema.nullable(), commit: CommitBodySchema }),
  z.object({ expected: ShaSchema.nullable(), revert: RevertSchema }),
]);
export type BranchBody = z.input<typeof BranchBodySchema>;

/** Both branches belong to the repository itself. */
export const PullRequestTargetSchema = z.object({
  repository: RepositorySchema,
  head: BranchSchema,
  base: BranchSchema,
});
export const PullRequestBodySchema = z.object({
  /** Truncated to the forge's limit. */
  title: z.string().min(1),
  text: z.string(),
  /** The lines of `text` that a `description` effect may replace. */
  notes: z.string().optional(),
  draft: z.boolean().default(false),
  /** Logins to request a review from. A login that the forge rejects is skipped. */
  reviewers: z.array(z.string().min(1)).max(15).optional(),
});
export type PullRequestBody = z.input<typeof PullRequestBodySchema>;

/** A later commit of a pull request that the mesh opened, for its description. All texts are Markdown. */
export const DescriptionBodySchema = z.object({
  sha: ShaSchema,
  /** One line. */
  subject: z.string(),
  /** Replaces the mesh's notes, unless somebody has edited them. */
  notes: z.string().optional(),
  /** What the commit changes. Omitted if the notes are replaced. */
  details: z.string(),
  /** Such as test results. */
  evidence: z.string(),
});
export type DescriptionBody = z.input<typeof DescriptionBodySchema>;

export const MERGE_METHODS = ['merge', 'squash', 'rebase'] as const;
/** `sha`: the approved head; no other commit is merged. `method`: defaults to the first that the repository allows. */
export const MergeBodySchema = z.object({
  sha: ShaSchema,
  method: z.enum(MERGE_METHODS).optional(),
  title: z.string().optional(),
});
