import { ignoreError } from '#lib/ignore-error.ts';
import { sumBy } from '#lib/sum.ts';
import type { CheckBody, ReviewBody } from '#protocols/effects/effect-bodies.ts';
import { type EffectKey, sharedKey } from '#protocols/effects/effects.ts';
import { DISMISSED_WORD, RESOLVED_LINE } from '#protocols/effects/remark-note.ts';
import { hasCategory, hasCode } from '#protocols/errors.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import { GENERALS } from '#protocols/generals.ts';
import { computeDigest } from '#protocols/ids.ts';
import type { ReviewDefaults } from '#protocols/repositories/review-defaults.ts';
import { formatCause } from '#protocols/work/incomplete.ts';
import type { Syntax } from '#roles/ports/code/syntax.ts';
import type { Effect, EffectResult, EffectService } from '#roles/ports/effects.ts';
import type { ForgePullRequest } from '#roles/ports/forge/forge.ts';
import type { ReviewThread, ReviewThreads } from '#roles/ports/forge/review-threads.ts';
import { withCurrentName } from '#roles/replica/tables/connections.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import type { SealedForge } from '../../context/gate/forge-methods.ts';
import { formatIncompleteNotice, formatIncompleteTitle } from '../../context/markdown/incomplete.ts';
import { renderInline } from '../../context/markdown/outgoing.ts';
import { joinBlocks } from '../../context/markdown/result-comment.ts';
import { loadSettingsWithProblems } from '../../context/settings/repository-settings.ts';
import { findOutsider } from '../../context/task/outsider.ts';
import type { SharedReads } from '../../context/task/shared-reads.ts';
import { unlessRefused } from '../../context/task/unless-refused.ts';
import { checkNewFindings, type RecordedCheckParts } from '../check/recorded-check.ts';
import { attributeOwnResolutions } from '../dismissals/shared-account.ts';
import { formatLiftedRequest } from '../dismissals/summary-text.ts';
import { isLagging } from '../lag.ts';
import { countOutcomes, type OutcomeParts } from '../outcomes/count-outcomes.ts';
import { isReviewable } from '../overrides/merged.ts';
import { getHeadOverride } from '../overrides/overrides.ts';
import { isOpening, type PullRecords, reloadDecisions } from '../pull-records.ts';
import { SUMMARY_SLOT } from '../queries/history.ts';
import { selectAdvice } from '../remarks/advice.ts';
import { loadRemarks } from '../remarks/current-remarks.ts';
import { requestProofs } from '../remarks/proof-requests.ts';
import { collectRemarks, hasId, isOpenRemark, type Remark } from '../remarks/remarks.ts';
import { getSubjectNumber } from '../tables/pulls.ts';
import { correctChecks } from './corrected-checks.ts';
import { findReviewGaps, isFullyRead, selectReviewsForHead } from './gaps.ts';
import { planReview, type RemarkAtForge, type ReviewPlan } from './plan.ts';
import { deriveReviewKey, encodeRemarks, withForgeState } from './posted-comments.ts';
import { formatProofNote } from './proof-text.ts';
import { readPublished } from './published.ts';
import { formatLineComment, formatReviewSummary, formatReviewText, type SummaryFacts } from './summary.ts';
import { encodeCoverage, isUpToDate, summaryKey } from './summary-coverage.ts';

export interface PublishReviewOptions extends Pick<SummaryFacts, 'isStandalone'> {
  /** Reviews may request changes (`effects.reviews: verdicts`). */
  readonly verdicts: boolean;
  /** Whether to wait for a forge that seems to lag. */
  readonly waitsForLag?: boolean;
}

export interface PublishReviewParts extends OutcomeParts, Pick<RecordedCheckParts, 'model' | 'templates'> {
  readonly runtime: OutcomeParts['runtime'] & RecordedCheckParts['runtime'];
  /** Without it, code fixes are shown as plain code instead of suggested changes. */
  readonly syntax?: Syntax;
  readonly service: EffectService;
  readonly forge: SealedForge;
  readonly reviewDefaults: ReviewDefaults;
  readonly threads?: ReviewThreads;
  /** Only for the settings: the pull request and its threads guard the writes. */
  readonly reads?: SharedReads;
  readonly redact: Redact;
}

const SHIPPED_TITLES = GENERALS.map(({ name, title }) => [name, title] as const);

/**
 * Checks new findings, and updates a pull request from the records: one review of its newest commit with remarks on
 * lines, resolved threads for settled remarks, notes, and the summary last. Each is an effect, so a node that is
 * interrupted can start again without duplicates. A pull request that is locked, or closed without a merge, gets
 * nothing. One whose newest commit has no review yet gets only the decisions of people.
 * @returns `lagging` if the forge does not show the reviewed commit yet
 */
export async function publishReview(
  subject: string,
  unchecked: PullRecords & { readonly event: MeshEvent },
  options: PublishReviewOptions,
  parts: PublishReviewParts,
  signal: AbortSignal,
): Promise<'lagging' | undefined> {
  const { forge, service, syntax, redact } = parts;
  const { event, reviews, written, decided } = unchecked;
  const allowed = {
    comment: service.serves('comment'),
    review: service.serves('review'),
    check: service.serves('check-run'),
  };
  const collected = collectRemarks(reviews);
  const hasFindings = collected.length > 0;
  const isClean = collected.length === 0 && reviews.every(({ incomplete }) => incomplete === undefined);
  const hasAdvice = selectAdvice(reviews, []).some(({ needsNotice }) => needsNotice);
  if (isClean && !hasAdvice && written.length === 0 && isOpening(event)) return undefined;
  const at = { repository: withCurrentName(event, parts.tables).repository, number: getSubjectNumber(subject) };
  const pull = await forge.pullRequest(at, signal);
  if (options.waitsForLag && isLagging(pull, event, parts.tables)) return 'lagging';
  const head = pull.head.sha;
  // Not every forge reports the current state; the event has the earlier one.
  const isLocked = pull.locked ?? event.data.readers === 'nobody';
  const isUnreviewed = !reviews.some(({ note }) => note.head === head);
  const writtenAt = Math.max(-1, ...written.flatMap(({ key, at }) => (key === summaryKey(subject) ? at : [])));
  const isClosed = !isReviewable(subject, pull, parts.tables);
  // No further review will come, so this is the last chance to show what was found in the merged code.
  const isLate = isClosed && pull.merged && (hasAdvice || hasFindings) && !isUpToDate(subject, unchecked);
  const awaitsReview = isUnreviewed && !isLate;
  if ((isClosed && !isLate) || isLocked || (awaitsReview && decided.every(({ at }) => at < writtenAt)))
    return undefined;
  const branch = event.data.defaultBranch;
  const settingsSource = { repository: at.repository, branch, forge, share: parts.reads?.forEvent(event), signal };
  const {
    settings: { reviews: settings },
    lacksExclusions,
  } = await loadSettingsWithProblems({ ...settingsSource, reviewDefaults: parts.reviewDefaults });
  const atForge = await readPublished(at, event, parts.threads, signal);
  // A command keeps no records between runs, so it cannot know what it resolved itself.
  const published = options.isStandalone
    ? atForge
    : await attributeOwnResolutions(atForge, { ...at, subject, recorded: unchecked }, parts);
  const { threads } = published;
  const locate = (found: readonly Remark[]) =>
    withForgeState(found, unchecked, { pull, threads, forge, syntax, redact, signal });
  const read = await loadRemarks({ subject, eventId: event.id, head, recorded: unchecked, published }, parts);
  const all = await locate(read.remarks);
  const scope = {
    ...at,
    subject,
    commits: { base: pull.base.sha, head },
    paths: lacksExclusions ? undefined : settings.paths,
    branch,
    share: settingsSource.share,
    outsider: options.isStandalone ? undefined : findOutsider(event, parts.tables),
  };
  const isChecked = !awaitsReview && (await checkNewFindings(scope, { ...unchecked, all }, parts, signal));
  const recorded = isChecked || read.hasRecorded ? await reloadDecisions(subject, unchecked, parts) : unchecked;
  // The pull request may have been closed or updated during the model call.
  if (isChecked && parts.model !== undefined && !(await isStillAt({ at, head }, parts, signal))) return undefined;
  const isSame = recorded.verdicts.length === unchecked.verdicts.length && !read.hasRecorded;
  const remarks = isSame ? all : await locate(read.collect(reviews, recorded.verdicts));
  const override = getHeadOverride(subject, { base: pull.base.ref, head }, parts.tables);
  const key = deriveReviewKey(subject, head, event);
  const gaps = findReviewGaps(head, recorded, redact, options.isStandalone);
  const hasSummary = published.summary !== undefined || written.some((each) => each.key === summaryKey(subject));
  const plan = planReview({
    remarks,
    settings,
    allowed: { ...allowed, verdicts: options.verdicts && override === undefined && !pull.merged },
    isReviewed: isUnreviewed || written.some((each) => each.key === key),
    hasPublished: written.length > 0 || hasSummary,
    hasNotice: gaps.some(({ needsNotice }) => needsNotice) || hasSummary,
    advice: selectAdvice(reviews, remarks.filter(isOpenRemark)),
  });
  const facts = {
    ...buildSummaryFacts(pull, plan, recorded, redact),
    gaps,
    isStandalone: options.isStandalone,
    override,
    isUnreviewed,
  };
  const perform = (effect: Pick<Effect, 'name' | 'kind' | 'target' | 'body' | 'key' | 'isStanding' | 'says'>) => {
    const work = { eventId: event.id, slot: SUMMARY_SLOT, hops: event.hops + 1, isRepeat: false };
    return service.perform({ ...work, ...effect }, signal);
  };
  const publication: Publication = { subject, at, head, key, facts, plan, recorded, perform };
  const isPosted = plan.summary === 'review' || (await writeReview(publication));
  const unresolvable = await resolveThreads(publication);
  const noted = await writeNotes(publication, { remarks, earlier: threads, unresolvable }, parts, signal);
  if (options.verdicts) await dismissReviews(publication, parts, signal);
  if (allowed.check) {
    await concludeAbandonedChecks(publication);
    await writeCorrectedChecks(publication, remarks, forge, signal);
  }
  // The summary only lists remarks that are on lines by now.
  const lines = new Set(isPosted ? plan.lines : []);
  const open = plan.open.map(
    (each): RemarkAtForge => ({
      ...each,
      ...(lines.has(each) && { posted: 'on its line' }),
      ...(noted.has(each) && each.proof && { isProofOnLine: true }),
    }),
  );
  // Counted and requested before the summary, because no node publishes again once the summary is written.
  const pullFacts = { subject, repository: at.repository, remarks, reviews, threads };
  await countOutcomes(pullFacts, plan.summary === 'review' ? [] : [...lines], parts);
  const shown = open.filter(({ posted }) => plan.summary !== undefined || posted !== undefined);
  if (!isUnreviewed && !pull.merged)
    await requestProofs({ event, subject, pull, least: settings.prove, remarks: shown }, parts);
  // The first summary, and a review of this commit, come with its result.
  if (awaitsReview && (!hasSummary || plan.summary !== 'comment')) return undefined;
  await writeSummary({ ...publication, facts: { ...facts, open } });
  if (plan.summary !== undefined) await countOutcomes(pullFacts, open, parts);
  return undefined;
}

export function buildSummaryFacts(
  { head: { sha: head }, url, merged }: ForgePullRequest,
  plan: ReviewPlan,
  recorded: PullRecords,
  redact: Redact,
): SummaryFacts {
  const { reviews } = recorded;
  const newest = selectReviewsForHead(head, reviews);
  return {
    open: plan.open,
    settled: plan.settled,
    dismissed: plan.dismissed,
    advice: plan.advice,
    reviews: newest,
    isMerged: merged,
    head,
    gaps: findReviewGaps(head, recorded, redact),
    hasComplete: newest.some(isFullyRead),
    omitted: sumBy(newest, ({ answer }) => answer.omitted ?? 0),
    titles: new Map([...SHIPPED_TITLES, ...reviews.map(({ general, note }) => [general, note.title] as const)]),
    repositoryUrl: url.replace(/\/pulls?\/\d+$/, ''),
    redact,
  };
}

async function isStillAt(
  { at, head }: Pick<Publication, 'at' | 'head'>,
  { forge }: PublishReviewParts,
  signal: AbortSignal,
): Promise<boolean> {
  const pull = await forge.pullRequest(at, signal);
  return (pull.merged || pull.state !== 'closed') && pull.head.sha === head;
}

interface Publication {
  readonly subject: string;
  readonly at: { readonly repository: string; readonly number: number };
  readonly head: string;
  /** Key of the review. */
  readonly key: EffectKey;
  readonly facts: SummaryFacts;
  readonly plan: ReviewPlan;
  readonly recorded: PullRecords;
  readonly perform: (
    effect: Pick<Effect, 'name' | 'kind' | 'target' | 'body' | 'key' | 'isStanding' | 'says'>,
  ) => Promise<EffectResult>;
}

/** @returns whether the remarks on lines are written */
async function writeReview({ key, at, head, facts, plan, perform }: Publication): Promise<boolean> {
  if (plan.lines.length + plan.blocking.length === 0) return false;
  const body = buildReviewBody(formatReviewText(plan, facts.redact), head, plan, facts);
  return ignoreStaleHead(perform({ name: 'review', kind: 'review', target: at, body, key, says: encodeRemarks(plan) }));
}

function buildReviewBody(text: string, sha: string, { lines, blocking }: ReviewPlan, facts: SummaryFacts): ReviewBody {
  const canBlock = facts.override === undefined && !facts.isMerged;
  const isBlocking = canBlock && [...lines, ...blocking].some((remark) => remark.isBlocking);
  const comments = lines.flatMap((remark) => {
    const { id, path, lineNow, suggestion } = remark;
    if (path === undefined || lineNow === undefined) return [];
    const { from = lineNow, to = lineNow } = suggestion ?? {};
    return [
      { path, line: to, ...(from < to && { startLine: from }), text: formatLineComment(remark, facts), remark: id },
    ];
  });
  return { sha, verdict: isBlocking ? 'request-changes' : 'comment', text, comments };
}

interface NoteSources {
  readonly remarks: readonly RemarkAtForge[];
  /** The threads before the review was written. */
  readonly earlier: readonly ReviewThread[];
  /** Remarks that are no longer open, but whose threads this account may not resolve. */
  readonly unresolvable: ReadonlySet<RemarkAtForge>;
}

/**
 * Adds to the inline comment of each remark its proof, and how it was closed if its thread cannot show that.
 * @returns the remarks whose comments have their notes. The summary shows the proofs of the others.
 */
async function writeNotes(
  { subject, at, facts, plan, recorded, perform }: Publication,
  { remarks, earlier, unresolvable }: NoteSources,
  parts: PublishReviewParts,
  signal: AbortSignal,
): Promise<ReadonlySet<RemarkAtForge>> {
  const noted = new Set<RemarkAtForge>();
  const hasNewThread = plan.lines.some(({ proof }) => proof !== undefined);
  const threads = hasNewThread ? await unlessRefused(parts.threads?.ours(at, signal), signal) : earlier;
  for (const remark of remarks) {
    const thread = threads?.find((each) => hasId(remark, each.remark));
    if (thread === undefined || !parts.service.serves('remark-note')) continue;
    const proof = remark.proof === undefined ? '' : formatProofNote(remark, remark.proof, thread, facts);
    // A thread that a person resolved already shows who dismissed the finding.
    const isUnexplained = unresolvable.has(remark) || (remark.dismissal && thread.resolvedBy === undefined);
    const isResolved = isUnexplained || (thread.hasResolvedNote && !isOpenRemark(remark));
    const by = remark.dismissal?.by;
    const end = by === undefined ? RESOLVED_LINE : `${DISMISSED_WORD} by ${renderInline(by, facts.redact)}.`;
    const reopened = thread.hasResolvedNote ? 'This finding is open again.' : '';
    const body = { remark: thread.remark, text: isResolved ? joinBlocks([end, proof]) : proof || reopened };
    if (body.text === '') continue;
    const name = `proof-${thread.remark}`;
    const key = sharedKey(subject, name);
    const says = computeDigest([body.text], 12);
    const write = () => perform({ name, kind: 'remark-note', target: at, body, key, isStanding: true, says });
    // The effect itself knows only what was written for the same event.
    const isWritten = recorded.written.findLast((each) => each.key === key)?.says === says;
    if (isWritten || (await unlessRefused(write(), signal)) !== undefined) noted.add(remark);
  }
  return noted;
}

/** Resolves the threads of remarks that are no longer open, and returns those for which that is forbidden. */
async function resolveThreads({ subject, at, plan, perform }: Publication): Promise<ReadonlySet<RemarkAtForge>> {
  const unresolvable = new Set<RemarkAtForge>();
  for (const remark of plan.resolved) {
    const { id, thread = '' } = remark;
    const key = sharedKey(subject, `resolved ${id}`);
    const body = { thread, ...(remark.dismissal && { isDismissed: true }) };
    const resolving = perform({ name: `resolved-${id}`, kind: 'resolved-thread', target: at, body, key });
    if (!(await ignoreForbidden(resolving))) unresolvable.add(remark);
  }
  return unresolvable;
}

/** Dismisses reviews that requested changes, when no blocking remark is open any more, or the head is overridden. */
async function dismissReviews(
  publication: Publication,
  { threads }: PublishReviewParts,
  signal: AbortSignal,
): Promise<void> {
  const { subject, at, facts, plan, recorded, perform } = publication;
  const lifted = [...plan.settled, ...plan.dismissed, ...(facts.override ? plan.open : [])];
  const blocking = lifted.filter(({ isBlocking }) => isBlocking);
  if (blocking.length === 0 || (!facts.override && plan.open.some(({ isBlocking }) => isBlocking))) return;
  const ids = recorded.written.filter(({ kind }) => kind === 'review').map(({ ref }) => ref.id);
  // The records of the reviews with those remarks have expired.
  if (lifted.some(({ isRestored }) => isRestored)) {
    ids.push(...((await unlessRefused(threads?.requestsForChanges(at, signal), signal)) ?? []));
  }
  const message = formatLiftedRequest(blocking, facts.override, facts.redact);
  for (const id of new Set(ids)) {
    const key = sharedKey(subject, `dismissed ${id}`);
    const body = { review: id, message };
    await ignoreForbidden(perform({ name: `dismissed-${id}`, kind: 'dismissal', target: at, body, key }));
  }
}

/** Concludes the checks that dead-lettered tasks left in progress. A failed check stays failed. */
async function concludeAbandonedChecks({ subject, at, head, facts, recorded, perform }: Publication): Promise<void> {
  for (const { eventId, general, hasCheck, isDead, incomplete } of selectReviewsForHead(head, recorded.reviews)) {
    const isBlocked = facts.open.some(({ by, isBlocking }) => isBlocking && by.includes(general));
    if (hasCheck !== true || !isDead || incomplete === undefined || isBlocked) continue;
    const body: CheckBody = {
      name: general,
      conclusion: 'neutral',
      unfinished: 'given-up',
      title: `${formatIncompleteTitle(incomplete)}: ${formatCause(incomplete)}`,
      summary: formatIncompleteNotice(incomplete, facts.redact),
    };
    const key = sharedKey(subject, `given up ${general} ${eventId}`);
    const target = { repository: at.repository, sha: head };
    await perform({ name: `given-up-${general}`, kind: 'check-run', target, body, key });
  }
}

async function writeCorrectedChecks(
  { subject, at, head, facts, recorded, perform }: Publication,
  remarks: readonly RemarkAtForge[],
  forge: SealedForge,
  signal: AbortSignal,
): Promise<void> {
  const target = { repository: at.repository, sha: head };
  const loadChecks = async () => (await unlessRefused(forge.checks(target, signal), signal))?.items ?? [];
  const reviews = selectReviewsForHead(head, recorded.reviews);
  for (const { review, body } of await correctChecks({ reviews, remarks, loadChecks, redact: facts.redact })) {
    const key = sharedKey(subject, `corrected ${review.general} ${review.eventId}`);
    const says = computeDigest([JSON.stringify(body)], 12);
    await perform({
      name: `corrected-${review.general}`,
      kind: 'check-run',
      target,
      body,
      key,
      isStanding: true,
      says,
    });
  }
}

async function writeSummary(publication: Publication): Promise<void> {
  const { subject, at, head, facts, plan, recorded, perform } = publication;
  const text = formatReviewSummary(facts);
  const says = computeDigest([text], 12);
  const standing = { name: 'summary', isStanding: true, says };
  if (plan.summary === 'comment') {
    const covering = { key: summaryKey(subject), says: `${says} ${encodeCoverage(recorded)}` };
    await perform({ ...standing, ...covering, kind: 'comment', target: at, body: text });
  }
  if (plan.summary === 'review') {
    const hasNewRemarks =
      plan.lines.length + plan.blocking.length > 0 || plan.open.some(({ posted }) => posted === undefined);
    // Without new remarks, updates the last review.
    const last = recorded.written.findLast(({ kind }) => kind === 'review');
    const key = hasNewRemarks || last === undefined ? publication.key : last.key;
    const body = buildReviewBody(text, head, plan, facts);
    const all = [...facts.open, ...facts.settled, ...plan.dismissed];
    const isOnLine = ({ posted }: RemarkAtForge) => posted === 'on its line';
    const ids = encodeRemarks({ lines: all.filter(isOnLine), blocking: all.filter((each) => !isOnLine(each)) });
    await ignoreStaleHead(perform({ ...standing, kind: 'review', target: at, body, key, says: `${ids} =${says}` }));
  }
}

/** Ignores a replaced head: the new one has its own event and its own review. */
async function ignoreStaleHead(effect: Promise<EffectResult>): Promise<boolean> {
  return (await ignoreError(effect, (error) => hasCategory(error, 'head-gone'))) !== undefined;
}

/** Returns false if a permission is missing: GitHub requires write access to the code to resolve threads. */
async function ignoreForbidden(effect: Promise<EffectResult>): Promise<boolean> {
  const isForbidden = (error: unknown) => hasCategory(error, 'forbidden') || hasCode(error, 'effect-unserved');
  return (await ignoreError(effect, isForbidden)) !== undefined;
}
