import type { SetStamp } from '#protocols/definitions/set-stamp.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import type { EventId } from '#protocols/ids.ts';
import type { ParsedRepositorySettings } from '#protocols/repositories/read-repository-settings.ts';
import type { SetHistory } from '#roles/ports/applied-definitions.ts';
import { KEY_SEPARATOR, tableKey } from '#roles/ports/store/tables.ts';
import { loadDecidedEventIds } from '#roles/replica/queries/subject-events.ts';
import { getRow } from '#roles/replica/tables/rows.ts';
import { listChangedPaths } from '../../context/gate/list-paths.ts';
import { unlessRefused } from '../../context/task/unless-refused.ts';
import { loadPushers } from '../../repository/diff/pushers.ts';
import { getHeadOverride, type Override } from '../overrides/overrides.ts';
import type { PublishReviewParts } from '../publishing/publish-review.ts';
import { checkExclusions, reliesOnExclusions } from '../queries/exclusions.ts';
import type { CurrentPull } from '../queries/general-review.ts';
import { loadMissedReviewers, selectApplicable } from '../queries/missed-reviewers.ts';
import { type HeadReview, loadHeadReview, type ReviewStateParts } from '../queries/review-state.ts';
import { getSubjectNumber, getSubjectRepository, pullCommitKey } from '../tables/pulls.ts';
import { findBrokenSettings } from './broken-settings.ts';
import { loadLastReview } from './last-read.ts';
import { loadOpenFindings } from './open-findings.ts';
import { describePause, isInProgress, judgeReview, pickWorst, type ReviewEvidence, type Verdict } from './verdict.ts';

export interface PullReview extends HeadReview {
  readonly override?: Override;
}

/** The pull requests whose head is one commit. */
export interface CommitReviews {
  readonly open: readonly PullReview[];
  /** Closed ones whose reviews found serious defects, which no exclusion may clear. */
  readonly closed: readonly PullReview[];
  /** Their events: first those about this commit, the newest first, and then the others, which may expire later. */
  readonly eventIds: readonly EventId[];
}

export interface CommitVerdict {
  readonly verdict: Verdict;
  /** The pull request that decides. */
  readonly pull: number;
  /** Whether people can change it on the forge without an event, as by resolving a thread or removing a label. */
  readonly isVolatile: boolean;
}

export interface JudgeContext {
  /** Any recent event of the repository, under the repository's current name. */
  readonly event: MeshEvent;
  /** Digests of the routes of the live orchestrators. */
  readonly routes: readonly string[];
  readonly sets?: SetHistory;
  /** The applied set that pauses the repository. */
  readonly pause?: SetStamp;
  readonly signal: AbortSignal;
  loadSettings(): Promise<ParsedRepositorySettings>;
}

export async function loadCommitReviews(
  subject: string,
  pull: CurrentPull & { readonly isOpen: boolean },
  parts: ReviewStateParts,
): Promise<CommitReviews> {
  const { tables } = parts;
  const repository = getSubjectRepository(subject);
  const keys = await tables.range('pull_commits', { prefix: tableKey(repository, pull.head, '') });
  const subjects = new Set([subject, ...keys.map(([key]) => `${repository}#${key.split(KEY_SEPARATOR)[2]}`)]);
  const open: PullReview[] = [];
  const closed: PullReview[] = [];
  const others: EventId[] = [];
  const events = keys.flatMap(([key]) => Object.entries<number>(getRow(tables, 'pull_commits', key)?.requests ?? {}));
  for (const each of [...subjects].sort()) {
    const current = each === subject ? pull : getRow(tables, 'pulls', each);
    if (current?.head !== pull.head) continue;
    const review = await loadHeadReview(each, current, parts);
    const override = getHeadOverride(each, current, tables);
    events.push(
      ...[...review.events, ...(override ? [override] : [])].map(({ eventId, at }): [string, number] => [eventId, at]),
    );
    others.push(...(await loadDecidedEventIds(each, tables)));
    // The result for its former base must not stay on the commit.
    const hadOtherBase = keys.some(
      ([key]) => key.startsWith(pullCommitKey(each, { ...pull, base: '' })) && key !== pullCommitKey(each, current),
    );
    if (current.isOpen && (override || hadOtherBase || review.state.reason !== 'not-requested'))
      open.push({ ...review, override });
    if (!current.isOpen && review.generals.some(({ end }) => end?.isSerious)) closed.push(review);
  }
  const eventIds = new Set(events.sort((a, b) => b[1] - a[1]).map(([id]) => id as EventId));
  return { open, closed, eventIds: [...eventIds.union(new Set(others))] };
}

/**
 * Gathers the evidence for each pull request of a commit, and returns the worst verdict; undefined if none is open.
 * @throws MeshError while the forge is unavailable
 */
export async function judgeCommit(
  { open, closed }: CommitReviews,
  context: JudgeContext,
  parts: PublishReviewParts,
): Promise<CommitVerdict | undefined> {
  const verdicts = new Map<number, Verdict>();
  let isVolatile = false;
  const judge = async (review: PullReview) => {
    if (context.pause !== undefined) return describePause(context.pause);
    const evidence = await gatherEvidence(review, context, parts);
    const verdict = judgeReview(evidence);
    const hasResolvedThread = evidence.findings?.dismissed?.some(({ how }) => how === 'resolved') === true;
    isVolatile ||= verdict.is === 'serious' || hasResolvedThread || evidence.exclusions !== undefined;
    return verdict;
  };
  for (const review of open) verdicts.set(getSubjectNumber(review.state.subject), await judge(review));
  const reasons = new Set(verdicts.values().map(({ because }) => because));
  for (const review of reasons.has('excluded') && !reasons.has('read') ? closed : []) {
    const verdict = await judge(review);
    if (verdict.is === 'serious') verdicts.set(getSubjectNumber(review.state.subject), verdict);
  }
  const [pull, verdict] = pickWorst(verdicts) ?? [];
  return pull === undefined || verdict === undefined ? undefined : { verdict, pull, isVolatile };
}

/** An override needs nothing of the forge or the reviewers. */
async function gatherEvidence(
  review: PullReview,
  context: JudgeContext,
  parts: PublishReviewParts,
): Promise<ReviewEvidence> {
  if (review.override !== undefined || isInProgress(review)) return review;
  const findings = await loadOpenFindings(review, context.event, parts, context.signal);
  const { forge } = parts;
  const { event, routes, signal, loadSettings } = context;
  const { subject, base, head } = review.state;
  const at = { repository: event.repository, number: getSubjectNumber(subject) };
  const loadFiles = async () => {
    const commits = { base: (await forge.pullRequest(at, signal)).base.sha, head };
    const files = await unlessRefused(listChangedPaths({ ...at, commits }, forge, signal), signal);
    return files?.cut === false ? files.items : undefined;
  };
  const loadExclusions = async () => {
    const [pull, settings] = [await forge.pullRequest(at, signal), await loadSettings()];
    const pushers = await loadPushers(settings.settings.reviews, pull, { forge, signal });
    return checkExclusions(review, { settings, pull: { ...pull, base, pushers }, routes });
  };
  const missed = await loadMissedReviewers(review, context.sets, parts);
  const share = parts.reads?.forEvent(event);
  const isOnce = review.generals.some(({ cause }) => cause === 'reviews.once');
  return {
    ...review,
    findings,
    earlier: isOnce ? await loadLastReview(subject, review.state, parts) : undefined,
    exclusions: reliesOnExclusions(review) ? await loadExclusions() : undefined,
    missed: missed && selectApplicable(missed, await loadFiles()),
    brokenSettings: await findBrokenSettings({ ...at, head, forge, share, signal, loadSettings, loadFiles }),
  };
}
