import type { EffectTarget } from '#protocols/effects/effects.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import type { ReviewDefaults } from '#protocols/repositories/review-defaults.ts';
import { DAY_MS } from '#protocols/time.ts';
import type { CodeAccess } from '#roles/general/workflow/workflow.ts';
import { shortTypeOf } from '#roles/policy/forges/forges.ts';
import type { CommitRange, IssueRef } from '#roles/ports/forge/forge.ts';
import type { ShareRead } from '#roles/ports/forge/share-read.ts';
import type { NodeTools } from '#roles/ports/node-tools.ts';
import type { EventHistoryParts } from '#roles/replica/queries/event-histories.ts';
import type { PatternLists } from '#roles/text/diff/naming.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import type { GatedForge } from '../gate/forge-methods.ts';
import type { GatedGit } from '../gate/gate-git.ts';
import type { ChangeAtHead } from '../settings/added-exclusions.ts';
import type { CodeSearch } from './code-search.ts';
import type { FileView } from './file-view.ts';
import type { ReadOutcome, ToolRefusal } from './tool-refusal.ts';

/** Result of one call of `ask_general`. */
export type AskOutcome = ({ readonly text: string } & ReadOutcome) | ToolRefusal;

/** What the node's tools can access. */
export interface NodeAccess extends NodeTools {
  readonly history: EventHistoryParts;
  /** Wall-clock milliseconds. */
  readonly now: () => number;
  /** Whether the general may use `kube_logs`, and so get log lines from other tools. Default: false. */
  readonly readsLogs?: boolean;
  /** Set while the leads of alerts are read: the namespaces that the alerts name. */
  readonly alertedNamespaces?: readonly string[];
}

/** What the tools of one task may read and write: the repository of the event, and only with `node` or `code` anything else. */
export interface ToolContext {
  readonly repository: string;
  /** Number of the issue or pull request; absent for a push, an alert and the like. */
  readonly number?: number;
  readonly isPullRequest: boolean;
  /** Commit or branch to read files at. */
  readonly ref: string;
  /** The tag of a published release, which the tools read in place of `ref`. */
  readonly tag?: string;
  /** Default branch of the repository, if the event names it. */
  readonly branch?: string;
  /** Commit for check runs; absent if the event names none. */
  readonly sha?: string;
  /** Commit or branch to compare `sha` with, if a push brought several commits. */
  readonly base?: string;
  /** The commits of a pull request that are reviewed. Absent: its diff is read as it is at the moment. */
  readonly commits?: CommitRange;
  /** The branch of `commits.base`. */
  readonly baseBranch?: string;
  /** RFC 3339. Nothing that this task writes is older. */
  readonly since: string;
  /** The only labels that may be set. */
  readonly labels: readonly string[];
  /** Signature of everything written. */
  readonly by: { readonly general: string; readonly cluster: string };
  readonly redact: Redact;
  /** Like `git`, it is behind the gate: excluded files do not exist, and keys are masked (T17). */
  readonly forge?: GatedForge;
  readonly reviewDefaults: ReviewDefaults;
  /** Shares reads with the other work on this event. */
  readonly share?: ShareRead;
  readonly search?: CodeSearch;
  readonly git?: GatedGit;
  /** The agent's own work, which the tools read in place of `ref`. */
  readonly workingFiles?: FileView;
  /** Patterns of files to review. Default: all files. @throws MeshError `exclusions-unknown` */
  readonly reviewedPaths?: () => Promise<readonly string[]>;
  /** Those of `reviewedPaths` that only the change or its base has. They withhold files, but excuse none from the check. */
  readonly addedExclusions?: () => Promise<readonly string[]>;
  /** Opens the gate for another head, which may add other exclusions. */
  readonly gateAt?: (change: ChangeAtHead) => Partial<ToolContext>;
  /** Absent: no lock, generated or vendored file is read. */
  readonly namingPatterns?: () => Promise<PatternLists>;
  /** Absent: files that the base marks as generated are read. */
  readonly markExemptions?: () => Promise<PatternLists>;
  /** Absent: the task may not use the tools of the node (T10). */
  readonly node?: NodeAccess;
  /** Absent: the task may not use the code tools (T11). */
  readonly code?: CodeAccess;
  /** Results of this turn's calls of `ask_general`, by their arguments. */
  readonly answers?: ReadonlyMap<string, AskOutcome> | undefined;
  readonly signal: AbortSignal;
}

type Push = NonNullable<MeshEvent['data']['push']>;

/** An answer is always newer than its event. One day covers any clock skew between GitHub and this node. */
const CLOCK_SKEW_MS = DAY_MS;

/** Derives the repository, issue and commits that an event refers to. */
export function locateEvent(
  event: MeshEvent,
  baseBranch?: string,
): Pick<ToolContext, 'repository' | 'number' | 'isPullRequest' | 'ref' | 'tag' | 'branch' | 'sha' | 'base' | 'since'> {
  const { pullRequest, issue, push, check, deployment, defaultBranch } = event.data;
  const number = isCommentable(event) ? (pullRequest?.number ?? issue?.number) : undefined;
  const commit = pullRequest?.head.sha ?? (push && nonZeroSha(push.after)) ?? check?.headSha ?? deployment?.sha;
  // compat: 0.1.0 reports an annotated tag as the commit. The commit itself was checked when its branch was
  // pushed.
  const sha = push?.ref.startsWith('refs/tags/') ? undefined : commit;
  const base = push && findPushBase(push, defaultBranch);
  // The tag of a draft, a deleted release or a package need not exist in git.
  const tag = shortTypeOf(event) === 'release.published' && event.data.release?.tag;
  return {
    repository: event.repository,
    number,
    isPullRequest: pullRequest !== undefined || issue?.isPullRequest === true,
    ref: commit || baseBranch || defaultBranch || 'HEAD',
    ...(tag && { tag }),
    ...(defaultBranch && { branch: defaultBranch }),
    ...(sha && { sha }),
    ...(base && { base }),
    since: new Date(Date.parse(event.time) - CLOCK_SKEW_MS).toISOString(),
  };
}

/**
 * Whether comments are possible. Discussions have no issue number and a different API; GitHub accepts no comments on
 * locked or deleted subjects.
 */
function isCommentable({ kind, data }: MeshEvent): boolean {
  return kind !== 'discussion' && data.readers !== 'nobody';
}

/** Returns what to compare a push with: its previous commit, or the default branch for a new branch. */
function findPushBase({ ref, before }: Push, defaultBranch: string | undefined): string | undefined {
  return nonZeroSha(before) ?? (ref === `refs/heads/${defaultBranch}` ? undefined : defaultBranch);
}

/** Git writes all zeros for "no commit": before a branch was created and after it was deleted. */
function nonZeroSha(sha: string): string | undefined {
  return /^0*$/.test(sha) ? undefined : sha;
}

export function getEventTime({ since }: ToolContext): number {
  return Date.parse(since) + CLOCK_SKEW_MS;
}

export function toIssueRef({ repository, number }: ToolContext): IssueRef | undefined {
  return number === undefined ? undefined : { repository, number };
}

/** Returns the target of a reply to a new comment in a review thread; undefined for other events. */
export function findThreadTarget({ kind, repository, data: { comment, pullRequest } }: MeshEvent) {
  if (kind !== 'review_commented' || comment === undefined || pullRequest === undefined) return undefined;
  return { repository, number: pullRequest.number, comment: comment.inReplyTo ?? comment.id };
}

/** Returns the issue or pull request that effects are written to; undefined if the event has none. */
export function toEffectTarget({ repository, number, since }: ToolContext): EffectTarget | undefined {
  return number === undefined || repository === '' ? undefined : { repository, number, since };
}
