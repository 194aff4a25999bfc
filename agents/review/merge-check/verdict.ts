import { plural } from '#lib/plural.ts';
import { formatSetStamp, type SetStamp } from '#protocols/definitions/set-stamp.ts';
import type { CheckBody } from '#protocols/effects/effect-bodies.ts';
import { REPOSITORY_SETTINGS_FILE } from '#protocols/repositories/repository-settings.ts';
import { REPOSITORY_PAUSED } from '#protocols/work/pause.ts';
import {
  awaitsInspection,
  formatReviewReason,
  PARTNER_CAUSES,
  REVIEW_CAUSES,
  REVIEW_CHECK,
  UNTRUSTED,
} from '#protocols/work/review-state.ts';
import { CONTINUE_HINT } from '../../context/markdown/incomplete.ts';
import { titleOf } from '../../context/prompts/prompt.ts';
import { isExcludingSetting } from '../../repository/diff/review-scope.ts';
import type { Override } from '../overrides/overrides.ts';
import type { ExclusionStatus } from '../queries/exclusions.ts';
import type { GeneralProgress } from '../queries/general-review.ts';
import type { MissedReviewers } from '../queries/missed-reviewers.ts';
import type { HeadReview } from '../queries/review-state.ts';
import { isSeriousRemark } from '../remarks/remarks.ts';
import { describeInfluence, describeParticipation, type InfluenceEvidence } from './applied-influence.ts';
import type { OpenFindings } from './open-findings.ts';
import {
  ADVICE,
  describeCoverage,
  describeDismissals,
  describeOverride,
  describeUnavailable,
  describeWaitingFiles,
  listReviewers,
  renderTitle,
} from './verdict-text.ts';

/** Everything that decides about one head of a pull request on its base. */
export interface ReviewEvidence extends Pick<HeadReview, 'state' | 'queued'>, InfluenceEvidence {
  readonly unavailable?: HeadReview['unavailable'];
  readonly override?: Pick<Override, 'by' | 'reason'>;
  /** Absent if they were not read, as during the review. */
  readonly findings?: OpenFindings;
  /** Absent if the state relies on no setting, label or route. */
  readonly exclusions?: ExclusionStatus;
  readonly missed?: MissedReviewers;
  /** The last review of another commit, if `reviews.once` has skipped this one. */
  readonly earlier?: HeadReview;
  /** The settings file, if the change adds a mistake to it. */
  readonly brokenSettings?: string;
}

/** Worst first. */
const VERDICTS = ['serious', 'provisional', 'given-up', 'pending', 'medium', 'passed'] as const;

export interface Verdict {
  readonly is: (typeof VERDICTS)[number];
  /** Why the check passes. Absent: it does not, or the pull request is merged. */
  readonly because?: 'read' | 'excluded' | 'overridden';
  /** Plain text. */
  readonly title: string;
  /** Markdown: why it passes, or how to continue. */
  readonly advice: string;
  /** Plain text: the next step, for a commit status. Default: an override. */
  readonly hint?: string;
  /** Markdown: the state of each reviewer. */
  readonly details: string;
}

type Ruling = Omit<Verdict, 'details'>;

const FIELDS: Readonly<Record<Verdict['is'], Pick<CheckBody, 'conclusion' | 'unfinished'>>> = {
  serious: { conclusion: 'failure' },
  provisional: { conclusion: 'neutral', unfinished: 'pending' },
  // GitHub lets a neutral check run satisfy a required check.
  'given-up': { conclusion: 'failure', unfinished: 'given-up' },
  pending: { conclusion: 'neutral', unfinished: 'pending' },
  medium: { conclusion: 'neutral' },
  passed: { conclusion: 'success' },
};

const IN_PROGRESS: Ruling = { is: 'pending', title: 'Review in progress', advice: '' };
/** The reviews have ended, but their result may change within minutes. */
const PROVISIONAL: Ruling = { ...IN_PROGRESS, is: 'provisional' };
/** A check in progress would suggest that waiting helps. */
const NEEDS_INSPECTION: Ruling = {
  is: 'given-up',
  title: 'Partly reviewed: a maintainer must check the named files, and then override this check',
  advice: ADVICE.inspect,
};
export const MERGED_EARLY: Verdict = {
  is: 'medium',
  title: 'Merged before the review was finished',
  advice: '',
  details: '',
};

/** A pause excludes every pull request of its repository, whatever its review has found. */
export function describePause(set: SetStamp): Verdict {
  const reason = formatReviewReason({ reason: 'excluded', cause: REPOSITORY_PAUSED });
  const advice =
    '`paused` in the applied `routes.yaml` lists this repository. Reviews continue when it is removed there.';
  return { ...exclude(`${reason} (definitions ${formatSetStamp(set)})`), advice, details: '' };
}

export function isInProgress({ state: { reason, by } }: Pick<HeadReview, 'state'>): boolean {
  return (reason === 'queued' || reason === 'running') && by === undefined;
}

export function isPassing({ is }: Pick<Verdict, 'is'>): boolean {
  return is === 'passed' || is === 'medium';
}

/**
 * Decides the check `mindmesh` and the answer to `/mindmesh why` for one pull request (W12). It passes only if the head
 * was overridden, read or excluded. Only `findings.summary` and `findings.caveats` may quote a model.
 */
export function judgeReview(evidence: ReviewEvidence): Verdict {
  const { state, generals, unavailable, queued, override, findings } = evidence;
  const details =
    findings?.summary ?? joinParagraphs([listReviewers(generals, unavailable, queued), ...(findings?.caveats ?? [])]);
  if (override !== undefined) return { is: 'passed', because: 'overridden', ...describeOverride(override), details };
  const ruling =
    findings === undefined
      ? describeProgress(state)
      : (findObstacle(evidence, findings) ?? findReason(evidence, findings));
  const dismissals = describeDismissals(findings?.dismissed?.filter(isSeriousRemark) ?? [], findings?.hiddenSerious);
  const influence = ruling.because === undefined ? { title: '', text: '' } : describeInfluence(evidence);
  const participation = findings === undefined ? undefined : describeParticipation(evidence);
  const advice = isPassing(ruling) ? influence.text : ADVICE.override(state.head);
  const setTitle = isPassing(ruling) && influence.title === '' ? participation?.title : '';
  return {
    ...ruling,
    title: [ruling.title, influence.title, describeUnavailable(unavailable), dismissals.title, setTitle]
      .filter(Boolean)
      .join('; '),
    advice: joinParagraphs([ruling.advice, advice, dismissals.text, participation?.text ?? '']),
    details,
  };
}

/** Returns what holds the check whatever was read or excluded. */
function findObstacle(evidence: ReviewEvidence, findings: OpenFindings): Ruling | undefined {
  const { state, exclusions, brokenSettings } = evidence;
  const serious = findings.remarks.filter(isSeriousRemark).length;
  const waiting = state.waiting && describeWaitingFiles(state.waiting);
  if (isInProgress(evidence)) return describeProgress(state);
  // Only the service can tell whether this commit fixes its earlier findings.
  if (state.service === 'endpoint' && state.state === 'pending') return pend(formatReviewReason(state));
  if (serious > 0 && findings.areUnchecked) return PROVISIONAL;
  if (serious > 0) {
    const advice = joinParagraphs([ADVICE.fix, waiting?.advice ?? '']);
    return { is: 'serious', title: `${plural(serious, 'serious finding')} open`, advice };
  }
  if (findings.hasUnlisted)
    return { is: 'serious', title: 'The review of this commit found a serious defect', advice: ADVICE.request };
  if (brokenSettings !== undefined)
    return { is: 'serious', title: `This change breaks ${brokenSettings}`, advice: ADVICE.brokenSettings };
  const unoffered = evidence.generals.flatMap(({ general, defined, isAbsent }) => (defined && isAbsent ? general : []));
  if (state.reason === 'no-node' && unoffered.length > 0)
    return pend(`the reviewer ${unoffered.join(', ')} is not available`, ADVICE.unoffered(unoffered));
  if (awaitsInspection(state)) return { ...NEEDS_INSPECTION, ...waiting };
  if (state.state === 'pending') return pend(formatReviewReason(state), advisePending(state));
  if (state.state === 'given-up' && state.cause === 'size') {
    const title = `Not fully reviewed: ${formatReviewReason(state)}`;
    return { is: 'given-up', title, advice: CONTINUE_HINT, hint: '/mindmesh review' };
  }
  if (state.state === 'given-up') return fail(formatReviewReason(state), adviseGivenUp(state));
  if (findings.isUnreadable) return fail('earlier findings could not be read', ADVICE.access);
  if (findings.mayGrow) return PROVISIONAL;
  if (exclusions?.is === 'unknown') return pend(`${REPOSITORY_SETTINGS_FILE} could not be read`, ADVICE.settings);
  return exclusions?.is === 'ended' ? pend('an exclusion no longer applies', ADVICE.starts) : undefined;
}

function describeProgress(state: ReviewEvidence['state']): Ruling {
  return state.cause === REVIEW_CAUSES.offline ? pend(formatReviewReason(state), ADVICE.offline) : IN_PROGRESS;
}

function advisePending({ by, cause, partner }: ReviewEvidence['state']): string {
  if (by !== undefined) return ADVICE.resume;
  if (partner !== undefined) return cause === PARTNER_CAUSES.approval ? ADVICE.partnerApproval : ADVICE.partnerAwaited;
  if (cause === 'settings') return ADVICE.settings;
  if (cause === 'allowance') return ADVICE.request;
  if (cause === REVIEW_CAUSES.unequipped) return ADVICE.equip;
  return cause === REVIEW_CAUSES.rules ? ADVICE.starts : '';
}

function adviseGivenUp({ cause, partner, by }: ReviewEvidence['state']): string {
  if (partner !== undefined) return by === undefined ? ADVICE.partnerFailed : ADVICE.partnerCancelled;
  return cause === REVIEW_CAUSES.rules ? ADVICE.model : ADVICE.request;
}

/** Returns the reason to pass, or what is missing for one. */
function findReason({ state, generals, exclusions, missed, earlier }: ReviewEvidence, findings: OpenFindings): Ruling {
  const setting = exclusions?.is === 'holds' ? exclusions.setting : undefined;
  if (isExcludingSetting(setting)) return exclude(formatReviewReason({ reason: 'excluded', cause: setting }));
  if (missed !== undefined)
    return pend(
      `not sent to ${missed.generals.map(({ name }) => titleOf(name)).join(', ')}`,
      ADVICE.missed(missed.stamp),
    );
  if (state.reason === 'no-route') return exclude(formatReviewReason(state));
  // A passed check would allow a merge before the mesh learns that the draft is ready.
  if (setting === 'reviews.drafts') return pend('starts when the draft is marked as ready');
  if (setting === 'reviews.pauseAfterCommits') return pend(`paused by ${setting}`, ADVICE.request);
  if (setting === 'reviews.once')
    return earlier !== undefined && judgeReview({ ...earlier, findings }).because === 'read'
      ? { ...exclude(`the last commit read is ${earlier.state.head.slice(0, 7)} (${setting})`), advice: ADVICE.request }
      : pend(formatReviewReason({ reason: 'lost' }), ADVICE.request);
  const unfinished = generals.find(({ state, cause }) => state !== 'reviewed' && cause !== UNTRUSTED);
  if (unfinished !== undefined || generals.length === 0)
    return pend(formatReviewReason(unfinished ?? state), ADVICE.request);
  const readers = generals.filter(({ read }) => read === 'model' || read === 'rules');
  const unscoped = readers.filter(({ defined, end }) => !defined?.hasPaths && !end?.narrowed?.toField);
  if (unscoped.length > 0) return passAsRead(unscoped, findings, readers);
  if (readers.some(({ end }) => end?.narrowed?.toField)) return fail('no reviewer read all files', ADVICE.request);
  // The operator's manifests exclude it, as routes do.
  if (generals.every(({ cause }) => cause === UNTRUSTED)) return exclude(formatReviewReason(state));
  if (generals.every((each) => each.cause === UNTRUSTED || each.passed !== undefined || readers.includes(each)))
    return readers.length === 0 ? exclude('no reviewer applies to the changed files') : passInPart(readers, findings);
  return fail('no reviewer was shown the diff', ADVICE.diff);
}

function passAsRead(readers: readonly GeneralProgress[], { remarks }: OpenFindings, all = readers): Ruling {
  const defects = remarks.filter(({ isWish }) => !isWish);
  const { label, text, unread, only, ofFork } = describeCoverage(readers, all);
  if (only !== undefined && defects.length === 0)
    return ofFork === undefined
      ? exclude(`nothing was read, because the change has only ${only}`)
      : { is: 'passed', because: 'excluded', ...ofFork };
  const count = defects.length === 0 ? 'no open findings' : `${plural(defects.length, 'finding')} open, none serious`;
  const is = defects.some(({ severity }) => severity === 'medium') ? 'medium' : 'passed';
  return { is, because: 'read', title: `${label}: ${count}${unread}`, advice: text };
}

/** A Markdown reviewer with `paths` is no evidence for other files. No reviewer applies to those, so they are excluded. */
function passInPart(readers: readonly GeneralProgress[], findings: OpenFindings): Ruling {
  const names = readers.map(({ general }) => general).join(', ');
  const { is } = passAsRead(readers, findings);
  const advice = 'No reviewer applies to files outside those paths.';
  return { is, because: 'excluded', title: `Reviewed only the paths of ${names}`, advice };
}

function exclude(reason: string): Ruling {
  return { is: 'passed', because: 'excluded', title: `Skipped: ${reason}`, advice: '' };
}

function pend(reason: string, advice = ''): Ruling {
  return { is: 'pending', title: `Review pending: ${reason}`, advice };
}

function fail(reason: string, advice: string): Ruling {
  return { is: 'given-up', title: `Review failed: ${reason}`, advice };
}

/** A check belongs to a commit, so pull requests that share one get the worst of their results. */
export function pickWorst(verdicts: ReadonlyMap<number, Verdict>): readonly [pull: number, Verdict] | undefined {
  const rank = ({ is }: Verdict) => VERDICTS.indexOf(is);
  const [first, ...others] = [...verdicts].sort((a, b) => rank(a[1]) - rank(b[1]) || a[0] - b[0]);
  if (first === undefined || others.length === 0) return first;
  const [number, worst] = first;
  const lines = others.map(([other, { title }]) => `- #${other}: ${renderTitle(title)}`);
  const details = joinParagraphs([worst.details, 'Other pull requests with this commit:', lines.join('\n')]);
  return [number, { ...worst, title: `#${number}: ${worst.title}`, details }];
}

export function toCheckBody({ is, title, advice, details }: Verdict): CheckBody {
  return { name: REVIEW_CHECK, title, summary: joinParagraphs([advice, details]), ...FIELDS[is] };
}

function joinParagraphs(paragraphs: readonly string[]): string {
  return paragraphs.filter(Boolean).join('\n\n');
}
