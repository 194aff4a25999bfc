import type { ReviewDesk } from './desk.ts';
import { type Facts, isGreen, mayApprove, type View } from './facts.ts';

/** What a run has done to the mesh that may keep a review from finishing, or have it repeated. */
export interface Hardship {
  /** No node has both a model and a credential. */
  readonly isSplit: boolean;
  readonly hasModelFailed: boolean;
  /** A specialist may skip a head, and then read it on request. */
  readonly hasSpecialists: boolean;
  /** The settings, a base or the history have changed, so that a head may need a second review. */
  readonly mayRepeat: boolean;
}

type Due = 'green' | 'red' | 'either';

/** Checks that a mesh at rest has done its work. Only the excuses and the count of reviews come from its records. */
export async function checkAtRest(desk: ReviewDesk, facts: Facts, hardship: Hardship): Promise<string[]> {
  const problems: string[] = [];
  // A review by fixed rules alone is retried.
  const mayRepeat = hardship.mayRepeat || hardship.isSplit;
  for (const [sha, views] of facts.listOpenCommits()) {
    const check = facts.checkAt(sha);
    const dues: Due[] = [];
    const describe = (number: number, what: string) => `#${number} ${what} at ${sha.slice(0, 7)} ("${check?.title}")`;
    for (const view of views) {
      const { number, isExcluded, isPostponed, isRequested } = view;
      const state = await desk.state(number);
      const reviewers = hardship.hasSpecialists ? desk.readers(number) : desk.reviewers(number);
      const isAsked = facts.commandsOn(number).some(({ text }) => text.startsWith('review'));
      const isExcused = hardship.isSplit || hasExcuse(view, state, facts, desk, hardship);
      const mustRead = isRequested || !(isExcluded || isPostponed);
      if (state?.head !== sha) problems.push(describe(number, 'has the state of another head'));
      if (check === undefined) problems.push(describe(number, 'has no check'));
      if (new Set(reviewers).size < reviewers.length && !isAsked && !mayRepeat)
        problems.push(describe(number, 'was reviewed twice'));
      if (mustRead && !isExcused && facts.listUnread(view).length > 0)
        problems.push(describe(number, isRequested ? 'lacks the review that was requested' : 'lacks a review'));
      const isOverridden = facts.listOverrides(view).some((each) => facts.isAccepted(each));
      dues.push(isOverridden ? 'green' : isExcused ? 'either' : findDue(view, mustRead, facts));
    }
    // A skip does not clear the findings of a closed pull request at the same commit.
    const hasClosed = facts.pulls.some((each) => !facts.view(each).isOpen && facts.view(each).head === sha);
    const number = views[0]?.number ?? 0;
    if (dues.includes('red') && check?.conclusion !== 'failure') problems.push(describe(number, 'has not failed'));
    if (dues.every((due) => due === 'green') && !hasClosed && !isGreen(check))
      problems.push(describe(number, 'has not passed'));
  }
  return problems;
}

/** Returns the pull requests that were merged by override, and whose review must have been posted by now. */
export async function listDueMerges(desk: ReviewDesk, facts: Facts, hardship: Hardship): Promise<View[]> {
  const due: View[] = [];
  for (const view of facts.pulls.map((number) => facts.view(number))) {
    const isOverridden = facts.listOverrides(view).some((each) => facts.isAccepted(each));
    if (!view.pull.isMerged || !isOverridden || view.isExcluded || view.isPostponed || hardship.isSplit) continue;
    if (!hasExcuse(view, await desk.state(view.number), facts, desk, hardship)) due.push(view);
  }
  return due;
}

function hasExcuse(
  { number }: View,
  state: Awaited<ReturnType<ReviewDesk['state']>>,
  facts: Facts,
  { habit }: ReviewDesk,
  { hasModelFailed }: Hardship,
): boolean {
  const isCancelled = facts.commandsOn(number).some(({ by, text }) => text === 'cancel' && mayApprove(by));
  const excuses = [
    ...(hasModelFailed ? ['retry', 'incomplete'] : []),
    ...(habit.failure === undefined ? [] : ['unavailable', 'queued']),
    ...(isCancelled ? ['dead', 'cancelled'] : []),
  ];
  return state?.generals.some(({ reason = '' }) => excuses.includes(reason)) === true;
}

function findDue(view: View, mustRead: boolean, facts: Facts): Due {
  if (facts.listOverrides(view).length > 0) return 'either';
  // Only a review closes a finding whose line is gone.
  if (!mustRead) return view.isPostponed || view.posted.length > 0 ? 'either' : 'green';
  const flaws = facts.listFlaws(view);
  const isOpen = (flaw: string) =>
    facts.listDismissals(view, flaw).length + facts.listDismissalsElsewhere(view, flaw).length === 0;
  if (flaws.some(isOpen)) return 'red';
  const dismissals = flaws.map((flaw) => facts.listDismissals(view, flaw));
  // The webhook of a comment may be lost.
  const isKnown = (each: (typeof dismissals)[0][0]) => !('comment' in each) || facts.isAccepted(each);
  return dismissals.every((some) => some.some(isKnown)) ? 'green' : 'either';
}
