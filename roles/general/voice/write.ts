import type { CheckBody, ReviewBody } from '../../../protocols/effect-bodies.ts';
import { sharedKey } from '../../../protocols/effects.ts';
import { hasCode } from '../../../protocols/errors.ts';
import type { MeshEvent } from '../../../protocols/event.ts';
import { digestOf } from '../../../protocols/ids.ts';
import type { Redact } from '../../policy/redact.ts';
import type { Effect, EffectService, Performed } from '../../ports/effects.ts';
import type { Forge } from '../../ports/forge.ts';
import type { ReviewThreads } from '../../ports/review-threads.ts';
import type { StoryParts } from '../../replica/stories.ts';
import { repositorySettings } from '../repository-settings.ts';
import { encodeRemarks, remarksAtForge, reviewKey } from './at-forge.ts';
import { coveredBy, summaryKey } from './covered.ts';
import { threadsOf } from './earlier.ts';
import { type Plan, planOf, type RemarkAtForge } from './plan.ts';
import type { Recorded } from './recorded.ts';
import { remarksOf } from './remarks.ts';
import { SUMMARY_SLOT } from './said-about.ts';
import { headlineOf, lineText, reviewText, type SummaryFacts, summaryOf } from './summary.ts';

export interface WriteOptions {
  /** Reviews may ask for changes (`effects.reviews: verdicts`). */
  readonly verdicts: boolean;
}

export interface WriteParts extends StoryParts {
  readonly service: EffectService;
  readonly forge: Forge;
  readonly threads?: ReviewThreads | undefined;
  readonly redact: Redact;
}

/** Name of the check that replaces comments and reviews if only checks may be written. */
const CHECK = 'mindmesh';

/**
 * Updates a pull request from the records: one review of its newest commit with remarks on lines, resolved threads for
 * settled remarks, and the summary last. Each is an effect, so a node that is interrupted can start again without
 * duplicates. A closed or locked pull request gets nothing, and neither does one whose newest commit has no review yet.
 */
export async function writeAt(
  subject: string,
  recorded: Recorded & { readonly event: MeshEvent },
  options: WriteOptions,
  parts: WriteParts,
  signal: AbortSignal,
): Promise<void> {
  const { forge, service, redact } = parts;
  const { event, reviews, written } = recorded;
  const found = remarksOf(reviews);
  const may = {
    comment: service.serves('comment'),
    review: service.serves('review'),
    check: service.serves('check-run'),
  };
  // Only a check says that nothing was found.
  if (found.length === 0 && written.length === 0 && (may.comment || may.review)) return;
  const at = { repository: event.repository, number: Number(subject.slice(subject.lastIndexOf('#') + 1)) };
  const pull = await forge.pullRequest(at, signal);
  const head = pull.head.sha;
  // Not every forge reports the current state; the event has the earlier one.
  const isLocked = pull.locked ?? event.data.readers === 'nobody';
  if (pull.state !== 'open' || isLocked || !reviews.some(({ note }) => note.head === head)) return;
  const branch = event.data.defaultBranch;
  const site = { repository: at.repository, ...(branch !== undefined && { branch }), forge, signal };
  const { reviews: wish } = await repositorySettings(site);
  const threads = await threadsOf(at, parts.threads, signal);
  const remarks = await remarksAtForge(found, recorded, { pull, threads, forge, signal });
  const key = reviewKey(subject, head);
  const plan = planOf({
    remarks,
    wish,
    may: { ...may, verdicts: options.verdicts },
    isReviewed: written.some((each) => each.key === key),
    isBegun: written.length > 0,
  });
  const newest = reviews.filter(({ note }) => note.head === head);
  const facts: SummaryFacts = {
    ...{ open: plan.open, settled: plan.settled, head, redact, site: pull.url.replace(/\/pull\/\d+$/, '') },
    titles: new Map(reviews.map(({ general, note }) => [general, note.title])),
    unread: new Map(newest.flatMap(({ note }) => (note.unread === undefined ? [] : [[note.title, note.unread]]))),
  };
  const perform = (effect: Pick<Effect, 'name' | 'kind' | 'target' | 'body' | 'key' | 'isStanding' | 'says'>) => {
    const work = { eventId: event.id, slot: SUMMARY_SLOT, hops: event.hops + 1, isRepeat: false };
    return service.perform({ ...work, ...effect }, signal);
  };
  const writing: Writing = { subject, at, head, facts, plan, recorded, perform };
  const isPosted = plan.summary === 'review' || (await writeReview(writing));
  await settle(writing, options);
  // The summary only lists remarks that are on lines by now.
  const lines = new Set(isPosted ? plan.lines : []);
  const open = plan.open.map((each): RemarkAtForge => (lines.has(each) ? { ...each, posted: 'on its line' } : each));
  await writeSummary({ ...writing, facts: { ...facts, open } });
}

interface Writing {
  readonly subject: string;
  readonly at: { readonly repository: string; readonly number: number };
  readonly head: string;
  readonly facts: SummaryFacts;
  readonly plan: Plan;
  readonly recorded: Recorded;
  readonly perform: (
    effect: Pick<Effect, 'name' | 'kind' | 'target' | 'body' | 'key' | 'isStanding' | 'says'>,
  ) => Promise<Performed>;
}

/** @returns whether the remarks on lines are written */
async function writeReview({ subject, at, head, facts, plan, perform }: Writing): Promise<boolean> {
  if (plan.lines.length + plan.grave.length === 0) return false;
  const key = reviewKey(subject, head);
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

/** Resolves the threads of settled remarks, and dismisses a review that requested changes once they are made. */
async function settle({ subject, at, plan, recorded, perform }: Writing, { verdicts }: WriteOptions): Promise<void> {
  for (const { id, thread = '' } of plan.resolved) {
    const key = sharedKey(subject, `resolved ${id}`);
    const resolving = perform({ name: `resolved-${id}`, kind: 'resolved-thread', target: at, body: { thread }, key });
    await unlessForbidden(resolving);
  }
  if (!verdicts || plan.open.some(({ isGrave }) => isGrave) || !plan.settled.some(({ isGrave }) => isGrave)) return;
  const message = 'The changes that this review requested are done.';
  for (const { ref } of recorded.written.filter(({ kind }) => kind === 'review')) {
    const key = sharedKey(subject, `dismissed ${ref.id}`);
    const body = { review: ref.id, message };
    await unlessForbidden(perform({ name: `dismissed-${ref.id}`, kind: 'dismissal', target: at, body, key }));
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
    const key = isNews || last === undefined ? reviewKey(subject, head) : last.key;
    const body = reviewBodyOf(text, head, plan, facts);
    const all = [...facts.open, ...facts.settled];
    const isOnLine = ({ posted }: RemarkAtForge) => posted === 'on its line';
    const ids = encodeRemarks({ lines: all.filter(isOnLine), grave: all.filter((each) => !isOnLine(each)) });
    await unlessReplaced(perform({ ...standing, kind: 'review', target: at, body, key, says: `${ids} =${says}` }));
  }
  if (plan.summary === 'check') {
    const target = { repository: at.repository, sha: head };
    const key = sharedKey(subject, `check ${head}`);
    await perform({ ...standing, kind: 'check-run', target, body: checkOf(facts, text), key });
  }
}

function checkOf(facts: SummaryFacts, text: string): CheckBody {
  const { open } = facts;
  const isSilent = open.length === 0;
  const conclusion = open.some(({ isGrave }) => isGrave) ? 'failure' : isSilent ? 'success' : 'neutral';
  return {
    name: CHECK,
    conclusion,
    title: isSilent ? 'Nothing found' : headlineOf(facts),
    summary: isSilent ? '' : text,
  };
}

/** Ignores a replaced head: the new one has its own event and its own review. */
async function unlessReplaced(effect: Promise<Performed>): Promise<boolean> {
  try {
    await effect;
    return true;
  } catch (error) {
    if (hasCode(error, 'github-head-gone')) return false;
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
    if (!hasCode(error, 'github-forbidden') && !hasCode(error, 'effect-unserved')) throw error;
  }
}
