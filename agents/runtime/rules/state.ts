import { plural } from '#lib/plural.ts';
import type { Association, MeshEvent, Severity } from '#protocols/events/event.ts';
import { isMonitoringAlert } from '#protocols/node-tools.ts';
import { formatList, type Signal, signal } from './signal.ts';

const NEWCOMERS: ReadonlySet<Association> = new Set<Association>(['FIRST_TIMER', 'FIRST_TIME_CONTRIBUTOR', 'NONE']);

/** Severity of labels; the first match counts. Every project has its own labels, so only common ones are known. */
const LABEL_SEVERITIES: readonly (readonly [RegExp, Severity])[] = [
  [/\b(?:p0|sev-?0|blocker|outage|incident)\b/i, 'critical'],
  [/\b(?:p1|sev-?1|critical|urgent|security|vulnerability|data[ -]loss)\b/i, 'high'],
  [/\b(?:p2|sev-?2|bug|regression|breaking|high|hotfix|do[ -]not[ -]merge|needs-clarification)\b/i, 'medium'],
  [/\b(?:enhancement|feature|performance|ready-for-dev|dependencies|ci|infra\w*)\b/i, 'low'],
];

/** Reports who acts, and the state of the subject. */
export function detectStateSignals(event: MeshEvent): Signal[] {
  return [
    ...detectActorSignals(event),
    ...detectPullRequestSignals(event),
    ...detectLabelSignals(event),
    ...detectReviewSignals(event),
  ];
}

function detectActorSignals({
  type,
  actor,
  actortype,
  authorassociation,
  hops,
  data,
  repository,
}: MeshEvent): Signal[] {
  const signals: Signal[] = [];
  // An event from another org has no repository here, and says nothing about its author.
  const hasRepository = repository !== '';
  if (hasRepository && NEWCOMERS.has(authorassociation)) {
    const detail = `The author's association with ${repository} is ${authorassociation}.`;
    signals.push(signal('outsider', 'low', 'The author has not contributed before', detail, 'authorassociation'));
  }
  const from = data.pullRequest?.head.repository;
  if (hasRepository && from !== undefined && from !== repository) {
    signals.push(signal('fork', 'low', 'The change comes from a fork', `From ${from} to ${repository}.`, 'head'));
  }
  // Every alert comes from a program.
  if (actortype === 'bot' && !isMonitoringAlert({ type }))
    signals.push(signal('bot', 'info', 'Triggered by a bot', `The actor is ${actor}.`, 'actor'));
  if (hops > 0) {
    const detail = `${plural(hops, 'automated step')} after the last action of a person.`;
    signals.push(signal('automated', hops > 1 ? 'medium' : 'low', 'Triggered by automation', detail, 'hops'));
  }
  return signals;
}

function detectPullRequestSignals({ data, kind }: MeshEvent): Signal[] {
  const { pullRequest, defaultBranch } = data;
  if (pullRequest === undefined) return [];
  const { draft, merged, state, reviewers, base } = pullRequest;
  const signals: Signal[] = [];
  if (draft)
    signals.push(signal('draft', 'info', 'Draft pull request', 'Its author has not marked it as ready.', 'draft'));
  if (merged) signals.push(signal('merged', 'info', 'The pull request is merged', `Into ${base.ref}.`, 'base'));
  else if (state === 'closed' || kind === 'pr_closed') {
    signals.push(signal('closed-unmerged', 'info', 'Closed without merging', 'No part of it was merged.', 'state'));
  }
  if (!merged && state === 'open' && reviewers?.length === 0 && !draft) {
    signals.push(
      signal('no-reviewers', 'low', 'No reviewer was requested', 'The list of reviewers is empty.', 'reviewers'),
    );
  }
  if (base.ref !== '' && base.ref === defaultBranch) {
    signals.push(
      signal(
        'default-target',
        'info',
        'The pull request targets the main branch',
        `The target is ${base.ref}.`,
        'base',
      ),
    );
  }
  return signals;
}

function detectLabelSignals({ data }: MeshEvent): Signal[] {
  const subject = data.pullRequest ?? data.issue;
  if (subject === undefined) return [];
  const { labels } = subject;
  if (labels.length === 0) return [signal('no-labels', 'info', 'No labels', 'The list of labels is empty.', 'labels')];
  const severity = LABEL_SEVERITIES.find(([pattern]) => labels.some((label) => pattern.test(label)))?.[1] ?? 'info';
  return [
    signal('labels', severity, `Labelled ${formatList(labels, 3)}`, `Labels: ${formatList(labels, 10)}.`, 'labels'),
  ];
}

function detectReviewSignals({ data }: MeshEvent): Signal[] {
  const { review } = data;
  if (review?.state === 'changes_requested') {
    return [signal('changes-requested', 'medium', 'A review requests changes', `By ${review.author}.`, 'review')];
  }
  if (review?.state === 'approved') {
    return [signal('approved', 'info', 'A review approves the change', `By ${review.author}.`, 'review')];
  }
  return [];
}
