import type { CheckBody, ReviewBody } from '../../../protocols/effect-bodies.ts';
import { type EffectKey, sharedKey } from '../../../protocols/effects.ts';
import { hasCategory, hasCode } from '../../../protocols/errors.ts';
import type { MeshEvent } from '../../../protocols/event.ts';
import { GENERALS } from '../../../protocols/generals.ts';
import { digestOf } from '../../../protocols/ids.ts';
import { causeText } from '../../../protocols/incomplete.ts';
import type { Effect, EffectService, Performed } from '../../ports/effects.ts';
import type { Forge } from '../../ports/forge.ts';
import type { ReviewThreads } from '../../ports/review-threads.ts';
import type { StoryParts } from '../../replica/queries/event-histories.ts';
import type { Redact } from '../../text/secrets/redact.ts';
import { unlessRefused } from '../context/unless-refused.ts';
import { incompleteText, incompleteTitle } from '../markdown/incomplete.ts';
import { repositorySettings } from '../settings/repository-settings.ts';
import { coveredBy, summaryKey } from './covered.ts';
import { gapsAt, reviewsAt } from './gaps.ts';
import { SUMMARY_SLOT } from './history.ts';
import { isLagging } from './lag.ts';
import { type Plan, planOf, type RemarkAtForge } from './plan.ts';
import { encodeRemarks, remarksAtForge, reviewKey } from './posted-comments.ts';
import { isOpening, readPublished } from './published.ts';
import type { Recorded } from './recorded.ts';
import { remarksOf } from './remarks.ts';
import { allRemarks } from './restored.ts';
import { headlineOf, lineText, reviewText, type SummaryFacts, summaryOf } from './summary.ts';

export interface WriteOptions {
  /** Reviews may ask for changes (`effects.reviews: verdicts`). */
  readonly verdicts: boolean;
  /** Whether to wait for a forge that seems to lag. */
  readonly isPatient?: boolean;
}

export interface WriteParts extends StoryParts {
  readonly service: EffectService;
  readonly forge: Forge;
  readonly threads?: ReviewThreads | undefined;
  readonly redact: Redact;
}

/** Name of the check that replaces comments and reviews if only checks may be written. */
const CHECK = 'mindmesh';

const SHIPPED_TITLES = GENERALS.map(({ name, title }) => [name, title] as const);

/**
 * Updates a pull request from the records: one review of its newest commit with remarks on lines, resolved threads for
 * settled remarks, and the summary last. Each is an effect, so a node that is interrupted can start again without
 * duplicates. A closed or locked pull request gets nothing, and neither does one whose newest commit has no review yet.
 * @returns `lagging` if the forge does not show the reviewed commit yet
 */
export async function writeAt(
  subject: string,
  recorded: Recorded & { readonly event: MeshEvent },
  options: WriteOptions,
  parts: WriteParts,
  signal: AbortSignal,
): Promise<'lagging' | undefined> {
  const { forge, service, redact } = parts;
  const { event, reviews, written } = recorded;
  const may = {
    comment: service.serves('comment'),
    review: service.serves('review'),
    check: service.serves('check-run'),
  };
  // Only a check says that nothing was found.
  const isClean = remarksOf(reviews).length === 0 && reviews.every(({ incomplete }) => incomplete === undefined);
  if (isClean && written.length === 0 && (may.comment || may.review) && isOpening(event)) return undefined;
  const at = { repository: event.repository, number: Number(subject.slice(subject.lastIndexOf('#') + 1)) };
  const pull = await forge.pullRequest(at, signal);
  if (options.isPatient && isLagging(pull, event, parts.tables)) return 'lagging';
  const head = pull.head.sha;
  // Not every forge reports the current state; the event has the earlier one.
  const isLocked = pull.locked ?? event.data.readers === 'nobody';
  if (pull.state !== 'open' || isLocked || !reviews.some(({ note }) => note.head === head)) return undefined;
  const branch = event.data.defaultBranch;
  const site = { repository: at.repository, ...(branch !== undefined && { branch }), forge, signal };
  const { reviews: wish } = await repositorySettings(site);
  const published = await readPublished(at, event, parts.threads, signal);
  const { threads } = published;
  const found = allRemarks(reviews, published, { head, redact });
  const remarks = await remarksAtForge(found, recorded, { pull, threads, forge, signal });
  const key = reviewKey(subject, head, event);
  const gaps = gapsAt(head, recorded, redact);
  const hasSummary = published.summary !== undefined || written.some((each) => each.key === summaryKey(subject));
  const plan = planOf({
    remarks,
    wish,
    may: { ...may, verdicts: options.verdicts },
    isReviewed: written.some((each) => each.key === key),
    isBegun: written.length > 0 || hasSummary,
    hasNotice: gaps.some(({ isNews }) => isNews) || hasSummary,
  });
  const newest = reviewsAt(head, reviews);
  const facts: SummaryFacts = {
    open: plan.open,
    settled: plan.settled,
    head,
    gaps,
    hasComplete: newest.some(({ incomplete }) => incomplete === undefined),
    omitted: newest.reduce((sum, { answer }) => sum + (answer.omitted ?? 0), 0),
    titles: new Map([...SHIPPED_TITLES, ...reviews.map(({ general, note }) => [general, note.title] as const)]),
    site: pull.url.replace(/\/pull\/\d+$/, ''),
    redact,
  };
  const perform = (effect: Pick<Effect, 'name' | 'kind' | 'target' | 'body' | 'key' | 'isStanding' | 'says'>) => {
    const work = { eventId: event.id, slot: SUMMARY_SLOT, hops: event.hops + 1, isRepeat: false };
    return service.perform({ ...work, ...effect }, signal);
  };
  const writing: Writing = { subject, at, head, key, facts, plan, recorded, perform };
  const isPosted = plan.summary === 'review' || (await writeReview(writing));
  await resolveThreads(writing);
  if (options.verdicts) await dismissReviews(writing, parts, signal);
  if (may.check) await endChecks(writing);
  // The summary only lists remarks that are on lines by now.
  const lines = new Set(isPosted ? plan.lines : []);
  const open = plan.open.map((each): RemarkAtForge => (lines.has(each) ? { ...each, posted: 'on its line' } : each));
  await writeSummary({ ...writing, facts: { ...facts, open } });
  return undefined;
}

interface Writing {
  readonly subject: string;
  readonly at: { readonly repository: string; readonly number: number };
  readonly head: string;
  /** Key of the review. */
  readonly key: EffectKey;
  readonly facts: SummaryFacts;
  readonly plan: Plan;
  readonly recorded: Recorded;
  readonly perform: (
    effect: Pick<Effect, 'name' | 'kind' | 'target' | 'body' | 'key' | 'isStanding' | 'says'>,
  ) => Promise<Performed>;
}

/** @returns whether the remarks on lines are written */
async function writeReview({ key, at, head, facts, plan, perform }: Writing): Promise<boolean> {
  if (plan.lines.length + plan.grave.length === 0) return false;
  const body = reviewBodyOf(reviewText(plan, facts.redact), head, plan, facts);
  return unlessReplaced(perform({ name: 'review', kind: 'review', target: at, body, key, says: encodeRemarks(plan) }));
}

function reviewBodyOf(text: string, sha: string, { lines, grave }: Plan, facts: SummaryFacts): ReviewBody {
  const isGrave = [...lines, ...grave].some((remark) => remark.isGrave);
  const comments = lines.flatMap((remark) => {
    const { id, path, lineNow } = remark;
    return path === undefined || lineNow === undefined
      ? []
      : [{ path, line: lineNow, text: lineText(remark, facts), remark: id }];
  });
  return { sha, verdict: isGrave ? 'request-changes' : 'comment', text, comments };
}

/** Resolves the threads of settled remarks. */
async function resolveThreads({ subject, at, plan, perform }: Writing): Promise<void> {
  for (const { id, thread = '' } of plan.resolved) {
    const key = sharedKey(subject, `resolved ${id}`);
    const resolving = perform({ name: `resolved-${id}`, kind: 'resolved-thread', target: at, body: { thread }, key });
    await unlessForbidden(resolving);
  }
}

/** Dismisses the reviews that requested changes, once those are made. */
async function dismissReviews(writing: Writing, { threads }: WriteParts, signal: AbortSignal): Promise<void> {
  const { subject, at, plan, recorded, perform } = writing;
  if (plan.open.some(({ isGrave }) => isGrave) || !plan.settled.some(({ isGrave }) => isGrave)) return;
  const ids = recorded.written.filter(({ kind }) => kind === 'review').map(({ ref }) => ref.id);
  // The records of the reviews with those remarks have expired.
  if (plan.settled.some(({ isRestored }) => isRestored)) {
    ids.push(...((await unlessRefused(threads?.requestsForChanges(at, signal), signal)) ?? []));
  }
  const message = 'The changes that this review requested are done.';
  for (const id of new Set(ids)) {
    const key = sharedKey(subject, `dismissed ${id}`);
    const body = { review: id, message };
    await unlessForbidden(perform({ name: `dismissed-${id}`, kind: 'dismissal', target: at, body, key }));
  }
}

/** Ends the checks that tasks left in progress before they were given up. A failed check stays failed. */
async function endChecks({ subject, at, head, facts, recorded, perform }: Writing): Promise<void> {
  for (const { eventId, general, hasCheck, incomplete } of reviewsAt(head, recorded.reviews)) {
    const isBlocked = facts.open.some(({ by, isGrave }) => isGrave && by.includes(general));
    if (hasCheck !== true || incomplete === undefined || isBlocked) continue;
    const body: CheckBody = {
      name: general,
      conclusion: 'neutral',
      unfinished: 'given-up',
      title: `${incompleteTitle(incomplete)}: ${causeText(incomplete)}`,
      summary: incompleteText(incomplete, facts.redact),
    };
    const key = sharedKey(subject, `given up ${general} ${eventId}`);
    const target = { repository: at.repository, sha: head };
    await perform({ name: `given-up-${general}`, kind: 'check-run', target, body, key });
  }
}

async function writeSummary(writing: Writing): Promise<void> {
  const { subject, at, head, facts, plan, recorded, perform } = writing;
  const text = summaryOf(facts);
  const says = digestOf([text], 12);
  const standing = { name: 'summary', isStanding: true, says };
  if (plan.summary === 'comment') {
    const covering = { key: summaryKey(subject), says: `${says} ${coveredBy(recorded)}` };
    await perform({ ...standing, ...covering, kind: 'comment', target: at, body: text });
  }
  if (plan.summary === 'review') {
    const isNews = plan.lines.length + plan.grave.length > 0 || plan.open.some(({ posted }) => posted === undefined);
    // Without new remarks, updates the last review.
    const last = recorded.written.findLast(({ kind }) => kind === 'review');
    const key = isNews || last === undefined ? writing.key : last.key;
    const body = reviewBodyOf(text, head, plan, facts);
    const all = [...facts.open, ...facts.settled];
    const isOnLine = ({ posted }: RemarkAtForge) => posted === 'on its line';
    const ids = encodeRemarks({ lines: all.filter(isOnLine), grave: all.filter((each) => !isOnLine(each)) });
    await unlessReplaced(perform({ ...standing, kind: 'review', target: at, body, key, says: `${ids} =${says}` }));
  }
  // Results of other checks alone are no review.
  if (plan.summary === 'check' && (facts.hasComplete || facts.gaps.length + facts.open.length > 0)) {
    const target = { repository: at.repository, sha: head };
    const key = sharedKey(subject, `check ${head}`);
    await perform({ ...standing, kind: 'check-run', target, body: checkOf(facts, text), key });
  }
}

function checkOf(facts: SummaryFacts, text: string): CheckBody {
  const { open, gaps } = facts;
  if (open.length + gaps.length === 0)
    return { name: CHECK, conclusion: 'success', title: 'Nothing found', summary: '' };
  const check = { name: CHECK, title: headlineOf(facts), summary: text };
  if (open.some(({ isGrave }) => isGrave)) return { ...check, conclusion: 'failure' };
  const unfinished = gaps.some(({ isOwed }) => isOwed) ? 'pending' : 'given-up';
  return { ...check, conclusion: 'neutral', ...(gaps.length > 0 && { unfinished }) };
}

/** Ignores a replaced head: the new one has its own event and its own review. */
async function unlessReplaced(effect: Promise<Performed>): Promise<boolean> {
  try {
    await effect;
    return true;
  } catch (error) {
    if (hasCategory(error, 'head-gone')) return false;
    throw error;
  }
}

/**
 * Ignores missing permission: GitHub requires write access to resolve threads. The summary still says that they are
 * settled.
 */
async function unlessForbidden(effect: Promise<Performed>): Promise<void> {
  try {
    await effect;
  } catch (error) {
    if (!hasCategory(error, 'forbidden') && !hasCode(error, 'effect-unserved')) throw error;
  }
}
