import { plural } from '#lib/plural.ts';
import type { SetStamp } from '#protocols/definitions/set-stamp.ts';
import { formatSetStamp } from '#protocols/definitions/set-stamp.ts';
import { describeDismissal, formatDismissed } from '#protocols/display/dismissal-text.ts';
import { REPOSITORY_SETTINGS_FILE } from '#protocols/repositories/repository-settings.ts';
import { formatFindingId } from '#protocols/work/finding-id.ts';
import { awaitsInspection, formatReviewReason } from '#protocols/work/review-state.ts';
import { formatAcceptCommand, formatWaitingFiles, type WaitingFile } from '#protocols/work/waiting-files.ts';
import { maskSecrets } from '#roles/text/secrets/redact.ts';
import { renderCode, renderInline } from '../../context/markdown/outgoing.ts';
import { titleOf } from '../../context/prompts/prompt.ts';
import { SETTINGS_CHECK } from '../../context/settings/settings-check.ts';
import { formatOverrideCommand, type Override } from '../overrides/overrides.ts';
import type { GeneralProgress } from '../queries/general-review.ts';
import type { DismissedFinding } from './open-findings.ts';

/** A commit status shows only a short title. */
const MAX_TITLE_PATHS = 3;

/** Anybody can read a check, so it says who can use a command. */
export const ADVICE = {
  fix: 'Push a fix. If a finding is wrong, a maintainer can dismiss it with `/mindmesh override ID REASON`. The summary shows the ids.',
  request: 'A maintainer can comment `/mindmesh review` to request a review.',
  inspect: 'Only a person can judge the files that this review names, so another review would have the same result.',
  starts: 'The review starts within minutes. If it does not, a maintainer can comment `/mindmesh review`.',
  resume: 'A maintainer can comment `/mindmesh resume` to continue.',
  settings: `Fix \`${REPOSITORY_SETTINGS_FILE}\` on the default branch, or let mindmesh read it. A pull request that repairs it needs an override.`,
  brokenSettings: `Push a fix. The check \`${SETTINGS_CHECK}\` names the mistakes.`,
  missed: (stamp: SetStamp) =>
    `The reviewers of this commit were chosen without definitions ${renderTitle(formatSetStamp(stamp))}. Whoever runs mindmesh must upgrade or opt in the orchestrator that \`mindmesh routes\` names, if any. If the review does not start within minutes after that, a maintainer can comment \`/mindmesh review\`.`,
  access: 'Whoever runs mindmesh must allow it to read the comments and reviews of this pull request.',
  model:
    'Whoever runs mindmesh must run the reviewers on a node with a model, or run `mindmesh peers forget` for each node that had one. A maintainer can then comment `/mindmesh review`.',
  equip:
    'Whoever runs mindmesh must give one node that runs the reviewers both a model and a credential for this forge: see `mindmesh status`. The review then starts automatically.',
  offline:
    'The review continues when that reviewer returns, or another one can take over. Whoever runs mindmesh finds details with `mindmesh tasks`.',
  partnerApproval: 'The review starts when that person runs `mindmesh approvals approve`.',
  partnerAwaited:
    'The review continues when the partner is available, and fails at its deadline. Whoever runs mindmesh finds details with `mindmesh status`.',
  partnerFailed:
    'Whoever runs mindmesh finds the reason with `mindmesh explain`. When the partner is available and its policy accepts the task, `mindmesh dlq retry OWNER/NAME#NUMBER` sends it again. A denial by a person is final, but a maintainer can comment `/mindmesh review` to request a new review.',
  partnerCancelled:
    'A maintainer can comment `/mindmesh review` to request a review. If the partnership has ended, whoever runs mindmesh must first remove the partner from `orgs.yaml`.',
  unoffered: (generals: readonly string[]) =>
    `Whoever runs mindmesh must run ${renderTitle(generals.join(', '))} on a node, or remove its file: see \`mindmesh generals\`.`,
  diff: 'Whoever runs mindmesh must route this pull request to a reviewer that can read its diff.',
  override: (head: string) =>
    `To pass the check for this commit anyway, a maintainer can comment:\n\n\`\`\`\n${formatOverrideCommand(head)}\n\`\`\``,
} as const;

/** A title may have the reason of an override, which a person wrote. */
export function renderTitle(title: string): string {
  return renderInline(title, maskSecrets);
}

export function describeOverride({ by, reason }: Pick<Override, 'by' | 'reason'>) {
  const title = `Overridden by ${by}: ${reason}`;
  const advice = `${renderTitle(title)}\n\nThis covers only this commit on its present base. Findings are still posted.`;
  return { title, advice };
}

/**
 * Names the serious findings that do not count.
 * @param hidden number of those below `reviews.severity`
 */
export function describeDismissals(serious: readonly DismissedFinding[], hidden = 0) {
  const titles = [
    ...(serious.length > 0 ? [formatDismissed(serious)] : []),
    ...(hidden > 0 ? [`${plural(hidden, 'high finding')} hidden by reviews.severity`] : []),
  ];
  const lines = serious.map((each) => `- ${formatFindingId(each.id)}: ${renderTitle(describeDismissal(each))}`);
  return { title: titles.join('; '), text: lines.join('\n') };
}

/**
 * @param readers the generals that read the change
 * @param all includes those with `paths`, which may name a file that the others skip
 */
export function describeCoverage(readers: readonly GeneralProgress[], all: readonly GeneralProgress[]) {
  const counts = all.flatMap(({ end }) => end?.otherFiles ?? []).sort((a, b) => a.skipped - b.skipped);
  const { excluded = 0, skipped = 0, of = 0, ofFork, held } = counts[0] ?? {};
  const others = [
    ...(excluded > 0 ? [`${plural(excluded, 'file')} excluded by reviews.paths`] : []),
    ...(skipped > 0 ? [plural(skipped, 'generated, vendored or binary file')] : []),
  ].join(' and ');
  const isByModel = readers.some(({ read }) => read === 'model');
  // compat: 0.3.0 skips repeated translations.
  const isOneLocale = isByModel && readers.every(({ read, end }) => read !== 'model' || end?.narrowed?.toLocale);
  const who = isOneLocale
    ? 'A model read every line to review, except translations of the same keys into other locales.'
    : describeReaders(readers);
  const count = excluded + skipped;
  const passed = held?.passed ?? count;
  const masked = isByModel ? counts.find((each) => each.masked)?.masked : undefined;
  const toShare = (files: number) => `${files} of ${plural(of, 'file')}`;
  const unread = [
    ...(passed > 0 ? [`${toShare(passed)} ${ofFork ? 'passed by fixed rules' : 'not read'}`] : []),
    ...(held ? [`${toShare(held.files)} accepted by a maintainer`] : []),
    ...(masked
      ? [`masked values not read in ${formatPaths(masked.paths.slice(0, MAX_TITLE_PATHS), masked.files)}`]
      : []),
    ...(isOneLocale ? ['some translations not read'] : []),
  ];
  const forkText = [
    ...(ofFork && passed > 0 ? [describePassedFiles(ofFork, passed)] : []),
    ...(held ? [`A maintainer accepted ${plural(held.files, 'file')} that no model or rule could judge.`] : []),
  ].join(' ');
  const forkTitle = held
    ? `Passed without a model: ${unread.join('; ')}`
    : 'Passed by fixed rules: no file needs a model';
  return {
    label: isByModel
      ? 'Reviewed'
      : `Checked by fixed rules ${all.some(({ end }) => end?.isByService) ? 'and a service' : 'only'}`,
    text: [who, masked && 'It did not read masked values.', forkText || (others && `Not read: ${others}.`)]
      .filter(Boolean)
      .join(' '),
    /** For the title, which is all that a commit status shows. */
    unread: unread.map((each) => `; ${each}`).join(''),
    /** Set if the change has no other files. */
    only: of > 0 && count === of ? others : undefined,
    /** For a change from a fork that has no other files. */
    ofFork: ofFork && { title: forkTitle, advice: forkText },
  };
}

function describePassedFiles(paths: readonly string[], count: number): string {
  const names = formatPaths(paths.map(quote), count);
  return `Fixed rules passed these files as images, fonts, deleted binary files, or lock files with the usual package sources: ${names}.`;
}

export function describeWaitingFiles(files: readonly WaitingFile[]) {
  const paths = files.slice(0, MAX_TITLE_PATHS).map(({ path }) => path);
  return {
    title: `Partly reviewed: a maintainer must accept ${formatPaths(paths, files.length)}`,
    advice: formatWaitingFiles(files, quote),
    // A commit status is too short for more codes.
    hint: files.length === 1 ? formatAcceptCommand(files) : 'see the summary',
  };
}

/** @param count of all files, including those in `paths` */
function formatPaths(paths: readonly string[], count: number): string {
  return [...paths, ...(count > paths.length ? [`and ${count - paths.length} more`] : [])].join(', ');
}

function quote(text: string): string {
  return renderCode(text, maskSecrets);
}

function describeReaders(readers: readonly GeneralProgress[]): string {
  const models = readers.filter(({ read }) => read === 'model');
  if (models.length === 0) return 'No model is configured, so fixed rules checked the change.';
  if (models.every(({ end }) => end?.isByService)) return 'A service got every line to review.';
  return models.every(({ isAssumed }) => isAssumed)
    ? 'An older version completed this review, and did not record whether a model read the change.'
    : 'A model read every line to review.';
}

/** For the title, which is all that a commit status shows. */
export function describeUnavailable(unavailable: readonly string[] = []): string {
  return unavailable.length === 0 ? '' : `requested, but not available: ${unavailable.map(titleOf).join(', ')}`;
}

/**
 * @param unavailable specialists that the code reviewer requested, and that no node offers
 * @param queued reviewers that a person requested, and that wait for a node
 */
export function listReviewers(
  generals: readonly GeneralProgress[],
  unavailable: readonly string[] = [],
  queued: readonly string[] = [],
): string {
  const toLine = (general: string, text: string) => `- ${titleOf(general)}: ${renderTitle(text)}`;
  const isOutdatedSkip = ({ general, passed }: GeneralProgress) => passed !== undefined && queued.includes(general);
  const shown = generals.filter((each) => !isOutdatedSkip(each));
  // A setting skips the pull request for all reviewers at once.
  const isOneSkip =
    shown.length > 1 && shown.every(({ state, cause }) => state === 'skipped' && cause === shown[0]?.cause);
  return [
    ...new Set(shown.map((each) => toLine(isOneSkip ? 'All reviewers' : each.general, describeProgress(each)))),
    ...queued.map((general) => toLine(general, 'requested by a person, and queued until this reviewer is available')),
    ...unavailable.map((general) => toLine(general, 'requested by the code reviewer, but not available')),
  ].join('\n');
}

function describeProgress(progress: GeneralProgress): string {
  const { state, reason, read, passed } = progress;
  if (reason === 'retry') return `${formatReviewReason(progress)}; the review will be retried`;
  if (awaitsInspection(progress)) return `partly reviewed, because ${formatReviewReason(progress)}`;
  if (state !== 'reviewed') return formatReviewReason(progress);
  if (passed !== undefined) return `skipped: ${passed}`;
  const { excluded = 0, skipped = 0, of = 0 } = progress.end?.otherFiles ?? {};
  if (of > 0 && excluded + skipped === of) return 'had no file to read';
  if (progress.end?.narrowed?.toField) return 'reviewed the files of its field';
  if (read === 'nothing') return 'answered without the diff';
  return read === 'rules' ? 'checked this commit with fixed rules, without a model' : 'reviewed this commit';
}
