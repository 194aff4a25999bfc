import { plural } from '#lib/plural.ts';
import type { IncidentView } from '#protocols/api/incidents.ts';
import type { ReviewLine, SubjectFinding, SubjectView } from '#protocols/api/results.ts';
import {
  describeDismissal,
  describeFindingOverride,
  describeHeadOverride,
  formatDismissed,
} from '#protocols/display/dismissal-text.ts';
import {
  countBySeverity,
  describeProof,
  formatSeverityCounts,
  isUnfixed,
  REVIEW_STATE_LABELS,
  UNKNOWN_FINDINGS,
} from '#protocols/display/results-text.ts';
import { formatPeriod } from '#protocols/work/period.ts';
import { REVIEW_CAUSES } from '#protocols/work/review-state.ts';
import { renderFacts } from '../../../output/facts.ts';
import type { Display, Rendering } from '../../../output/rendering.ts';
import { sanitize } from '../../../output/sanitize.ts';
import { textWidth, wrap } from '../../../output/wrap.ts';
import { formatCode, formatDetail, formatLocation } from '../../../views/review.ts';
import { listReviewFacts } from '../../../views/review-state.ts';
import { renderNotes } from '../../../views/status.ts';
import { explainRendering } from './event-view.ts';
import type { ExplainViewWithText } from './explain-text.ts';
import { renderIncident, renderIncidentHistory } from './incident-view.ts';
import { formatCost, formatEntry, indentLines } from './timeline-view.ts';

const PAUSED = 'the applied routes.yaml pauses this repository, so its events go to no general';

/** Renders what `explain` has found: an event, or a subject. */
export const eventOrSubjectRendering: Rendering<ExplainViewWithText | SubjectView> = {
  names: (view) => ('timeline' in view ? view.timeline.map(({ eventId }) => eventId) : explainRendering.names(view)),
  table: (view, display) => {
    if (view.incident) return renderWithIncident(view, view.incident, display);
    return 'timeline' in view ? renderSubject(view, display) : explainRendering.table(view, display);
  },
};

const OWN_PART = 'The rest is about this event alone. A later investigation may have replaced its diagnosis.';

/** The incident comes first, because the event's own investigation may have been replaced. */
function renderWithIncident(view: ExplainViewWithText | SubjectView, incident: IncidentView, display: Display): string {
  const details =
    'timeline' in view
      ? renderIncidentHistory(incident, display) + renderNotes('effects', view.unposted, display)
      : `${OWN_PART}\n\n${explainRendering.table({ ...view, ending: undefined }, display)}`;
  return `${renderIncident(incident, display)}\n${details}`;
}

function renderSubject(view: SubjectView, display: Display): string {
  const {
    subject,
    title,
    type,
    status,
    author,
    state = 'none',
    findings,
    links,
    tokens,
    costUsd,
    isUnpriced = false,
  } = view;
  const period = view.costSince === undefined ? '' : ` ${formatPeriod(view.costSince)}`;
  const facts: [string, string][] = [
    ['what', [type.replace('-', ' '), view.severity, status, author && `by ${author}`].filter(Boolean).join(', ')],
    ['work', state],
    ...(view.isPaused ? [['paused', PAUSED] satisfies [string, string]] : []),
    ...listReviewFacts(view.review, display),
    ['findings', summarizeFindings(view)],
    ...(view.dismissed ? [['dismissed', formatDismissed(view.dismissed)] satisfies [string, string]] : []),
    ...(view.overrides ?? []).map((each): [string, string] => ['override', describeHeadOverride(each)]),
    ...(view.expiredOverrides ?? []).map((each): [string, string] => ['override', describeFindingOverride(each)]),
    ['cost', formatCost({ tokens, nanoUsd: costUsd * 1e9, isUnpriced }) + period],
    ...(view.reviews ?? []).map((line): [string, string] => [
      'review of',
      `${line.head.slice(0, 7)}: ${formatReviewState(line, view.review)}, ${formatCost(line.cost)}`,
    ]),
    ...links.map(({ name, url }): [string, string] => [name, url]),
  ];
  const blocks = [
    ...findings.map((finding) => formatFinding(finding, display)),
    ...view.timeline.map((entry) => formatEntry(entry, display)),
    formatOmissions(view),
  ];
  const head = `${display.paint.bold(sanitize(subject))}${title && `: ${sanitize(title)}`}\n${renderFacts(facts, display)}${renderNotes('effects', view.unposted, display)}`;
  return [head, ...blocks.filter((lines) => lines.length > 0).map((lines) => `${lines.join('\n')}\n`)].join('\n');
}

/** An overridden finding is not fixed, and the findings of an expired review are unknown: neither is "none open". */
function summarizeFindings({
  findings,
  expiredOverrides = [],
  status,
  review,
  reviews = [],
  timeline,
  hidden,
  unknownUpTo,
}: SubjectView): string {
  const open = formatSeverityCounts(countBySeverity(findings.filter(isUnfixed)));
  const overridden =
    findings.filter(({ dismissal }) => dismissal?.how === 'override').length +
    new Set(expiredOverrides.map(({ remark }) => remark)).size;
  const hasExpired = timeline.length + hidden === 0 || (review?.state === 'reviewed' && reviews.length === 0);
  const parts = [
    open !== '' && (status === 'merged' ? `${open}, merged unfixed` : open),
    overridden > 0 && `${overridden} overridden`,
    (unknownUpTo !== undefined || (hasExpired && findings.length === 0)) &&
      `${findings.length > 0 ? 'others are ' : ''}${UNKNOWN_FINDINGS}`,
  ];
  return parts.filter(Boolean).join('; ') || 'none open';
}

/** The tasks of a head may be done while its review still waits for a model. */
function formatReviewState({ head, state }: ReviewLine, review: SubjectView['review']): string {
  const cause = review?.head === head ? review.cause : undefined;
  const isByRules = cause === REVIEW_CAUSES.rules || cause === REVIEW_CAUSES.unequipped;
  return state === 'done' && isByRules ? 'only fixed rules checked it' : REVIEW_STATE_LABELS[state ?? 'none'];
}

function formatFinding(finding: SubjectFinding, display: Display): string[] {
  const { paint } = display;
  const { id, severity, state, title, detail, generals, codeProblem, proof, dismissal } = finding;
  const head = `${severity}  ${sanitize(title)} (${dismissal ? sanitize(describeDismissal(dismissal)) : state})`;
  if (!isUnfixed(finding)) return [paint.dim(head)];
  const origin = sanitize([formatLocation(finding), generals.join(', '), id].filter(Boolean).join(' · '));
  const code = codeProblem ? [paint.dim(`code unavailable: ${sanitize(codeProblem)}`)] : formatCode(finding, paint);
  const width = textWidth(display);
  const proved = proof === undefined ? [] : wrap(sanitize(describeProof(proof)), width);
  return [paint.bold(head), ...indentLines([origin, ...code, ...formatDetail(detail, width), ...proved])];
}

function formatOmissions({ subject, hidden, omitted }: SubjectView): string[] {
  const parts = [
    ...(hidden > 0 ? [`${plural(hidden, 'event')} from housekeeping or caused by the mesh itself`] : []),
    ...(omitted > 0 ? [plural(omitted, 'older event')] : []),
  ];
  if (parts.length === 0) return [];
  return [`Not shown: ${parts.join(', and ')}. List all: mindmesh events --subject ${sanitize(subject)}`];
}
