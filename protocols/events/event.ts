import * as z from 'zod';
import { BlobNameSchema } from '../blob.ts';
import { EventIdSchema } from '../ids.ts';
import { LentToSchema } from '../orgs/lent-work.ts';
import { SharedDiffSchema } from '../orgs/shared-diff.ts';
import { CampaignSchema } from '../work/campaign.ts';
import { QuestionSchema } from '../work/question.ts';
import { ReviewTeamSchema } from '../work/review-team.ts';
import { RunTaskSchema } from '../work/run.ts';
import { ASSOCIATIONS, KINDS, SEVERITIES, TRUST_LEVELS } from './event-constants.ts';

/**
 * A normalised event: a CloudEvents 1.0 envelope (structured JSON mode) with our extension attributes (lower-case
 * letters and digits only, CloudEvents 1.0 section 3.1) and the payload fields that generals use.
 */

export const KindSchema = z.enum(KINDS);
export type Kind = z.infer<typeof KindSchema>;

export const AssociationSchema = z.enum(ASSOCIATIONS);
export type Association = z.infer<typeof AssociationSchema>;

export const TrustSchema = z.enum(TRUST_LEVELS);
export type Trust = z.infer<typeof TrustSchema>;

export const SeveritySchema = z.enum(SEVERITIES);
export type Severity = z.infer<typeof SeveritySchema>;

const text = z.string();
const count = z.int().nonnegative();

const PullRequestSchema = z.object({
  number: count,
  title: text,
  body: text,
  url: text,
  state: text,
  draft: z.boolean(),
  merged: z.boolean(),
  author: text,
  base: z.object({ ref: text, sha: text }),
  head: z.object({ ref: text, sha: text, repository: text.optional() }),
  labels: z.array(text),
  /** This and the following fields are absent if the payload has only a short form of the pull request. */
  additions: count.optional(),
  deletions: count.optional(),
  changedFiles: count.optional(),
  commits: count.optional(),
  reviewers: z.array(text).optional(),
});
export type PullRequest = z.infer<typeof PullRequestSchema>;

const IssueSchema = z.object({
  number: count,
  title: text,
  body: text,
  url: text,
  state: text,
  author: text,
  labels: z.array(text),
  comments: count,
  isPullRequest: z.boolean(),
});
export type Issue = z.infer<typeof IssueSchema>;

const CommitSchema = z.object({
  id: text,
  message: text,
  author: text,
  added: z.array(text),
  removed: z.array(text),
  modified: z.array(text),
});
export type Commit = z.infer<typeof CommitSchema>;

/** One alert, which is its labels and its start. */
const AlertSchema = z.object({
  /** As in the state of its group. */
  id: text,
  /** Those that `alert.labels` of its event lacks. A resolved alert has all of its labels. */
  labels: z.record(text, text),
  /** The start of its annotations. */
  text: text.optional(),
  startsAt: text.optional(),
});
export type ListedAlert = z.infer<typeof AlertSchema>;

/** Facts of all kinds of events. Each event has those that its payload contains. */
export const EventDataSchema = z.object({
  action: text.optional(),
  pullRequest: PullRequestSchema.optional(),
  issue: IssueSchema.optional(),
  comment: z
    .object({
      id: count,
      body: text,
      author: text,
      url: text,
      path: text.optional(),
      line: count.optional(),
      /** Id of the first comment of its review thread, if it is a reply. */
      inReplyTo: count.optional(),
    })
    .optional(),
  review: z.object({ id: count, state: text, body: text, author: text, url: text }).optional(),
  push: z
    .object({
      ref: text,
      before: text,
      after: text,
      forced: z.boolean(),
      created: z.boolean(),
      deleted: z.boolean(),
      commitCount: count,
      commits: z.array(CommitSchema),
      url: text,
    })
    .optional(),
  check: z
    .object({
      name: text,
      status: text,
      conclusion: text.optional(),
      headSha: text,
      branch: text.optional(),
      url: text,
      summary: text.optional(),
    })
    .optional(),
  deployment: z
    .object({
      environment: text,
      /** Serves real users, according to the deployment tool. */
      production: z.boolean().optional(),
      state: text.optional(),
      description: text.optional(),
      ref: text,
      sha: text,
      url: text.optional(),
    })
    .optional(),
  release: z
    .object({ tag: text, name: text, body: text, draft: z.boolean(), prerelease: z.boolean(), url: text })
    .optional(),
  alert: z
    .object({ name: text, status: text, summary: text, fingerprint: text.optional(), labels: z.record(text, text) })
    .optional(),
  /** What has changed since the previous notification of the group. compat: 0.2.0 omits this. */
  alertChanges: z
    .object({
      started: z.array(AlertSchema),
      resolved: z.array(AlertSchema),
      /** Number of further alerts that have started. */
      unlisted: count.optional(),
    })
    .optional(),
  label: text.optional(),
  /**
   * Who reads replies to the subject. `bot`: a program opened it and never replies · `nobody`: it was deleted,
   * transferred, locked or archived, so nothing can be written · absent: people. Newer versions may add values.
   */
  readers: text.optional(),
  /** GitHub's id of the repository, which survives renames and transfers. */
  repositoryId: count.optional(),
  /** Name of the repository in its subjects (W1), if it differs from `repository`. */
  knownAs: text.optional(),
  defaultBranch: text.optional(),
  private: z.boolean().optional(),
  /** Facts of events that have no field above: short values by name. */
  facts: z.record(text, z.union([text, z.number(), z.boolean()])).optional(),
  /**
   * Task for a coding agent (docs/runs.md). Set only by people with access to a node or its cluster, never by a
   * webhook.
   */
  run: RunTaskSchema.optional(),
  /**
   * Choices of the caller of `POST /distribute`, which replace the routes. Set only by that route and by a replay,
   * never by a webhook.
   */
  asked: z
    .object({
      generals: z.array(text).optional(),
      clusters: z.array(text).optional(),
      strategy: text.optional(),
      priority: text.optional(),
      /** Set by the retry of a review, which keeps the team of its task. */
      team: ReviewTeamSchema.optional(),
    })
    .optional(),
  /** The question of an operator or another general. Never set by a webhook. */
  question: QuestionSchema.optional(),
  /** Set by a schedule with repositories and by `mindmesh generals run`, never by a webhook. */
  campaign: CampaignSchema.optional(),
  /** Set for events of another org, on which a general of this one works. Never set by a webhook. */
  lentTo: LentToSchema.optional(),
  /** The change of a pull request that another org sent. Ignored without `lentTo`. */
  diff: SharedDiffSchema.optional(),
  /** Names of the fields that were truncated. */
  truncated: z.array(text).optional(),
});
export type EventData = z.infer<typeof EventDataSchema>;

export const MeshEventSchema = z.object({
  specversion: z.literal('1.0'),
  id: EventIdSchema,
  /** URI of where the event happened, e.g. `https://github.com/owner/name`. */
  source: text,
  /** `com.github.<event>` or `com.github.<event>.<action>`. */
  type: text,
  /**
   * What the event is about: `owner/name#7`, else ref, else alert fingerprint, else source. The unit of order and
   * ownership (W1).
   */
  subject: text,
  /** RFC 3339 time of the event according to its payload, else of its arrival. */
  time: z.iso.datetime({ offset: true }),
  datacontenttype: z.literal('application/json'),
  kind: KindSchema,
  /** The mesh org that received the event. */
  org: text,
  /** `owner/name`; empty for events that belong to no repository. */
  repository: text,
  /** Login of the account that caused the event. */
  actor: text,
  actortype: z.enum(['user', 'bot', 'organization', 'unknown']),
  authorassociation: AssociationSchema,
  /** Number of agent effects between a person's action and this event (T6): at most 3. */
  hops: count,
  /**
   * The event's own id; an approval on the command line has that of the event before it. An event caused by one of our
   * own effects starts with its own id again.
   */
  correlationid: text,
  /** Id of the event this one replays or follows from. */
  causationid: text.optional(),
  severity: SeveritySchema.optional(),
  /**
   * Blob with the full body as its sender signed it, if fields of `data` were truncated (CloudEvents extension
   * `dataref`).
   */
  dataref: BlobNameSchema.optional(),
  data: EventDataSchema,
});
export type MeshEvent = z.infer<typeof MeshEventSchema>;
