import { plural } from '#lib/plural.ts';
import type { ChangeVerdict, Suspect, SuspectReview } from '../work/change-verdict.ts';
import { describeDismissal } from './dismissal-text.ts';

/** Shared by diagnoses, notices and issues. Loads no schema, and escapes nothing. */

const listHeadlines = (subject: string): Readonly<Record<ChangeVerdict['verdict'], string>> => ({
  suspect: 'Suspect',
  unconfirmed: 'No confirmed suspect',
  configuration: `A change of configuration explains ${subject}`,
  rollout: `A rollout explains ${subject}`,
  none: `No change explains ${subject}`,
  unexamined: 'Changes were not examined',
});

/** One short line without any text of a model: `Suspect: pull request acme/shop#1 “Cache prices” by alice`. */
export function formatChangeHeadline({ verdict, suspect }: ChangeVerdict, subject = 'the alert'): string {
  const remarks = [suspect?.isRolledBack && 'rolled back after the alert began', suspect?.caveat].filter(Boolean);
  const headline = `${listHeadlines(subject)[verdict]}${remarks.length > 0 ? ` (${remarks.join('; ')})` : ''}`;
  return suspect ? `${headline}: ${nameChange(suspect)} “${suspect.title}” by ${suspect.author}` : headline;
}

/** Returns the whole verdict, one statement to a line. Empty if it would say only that no code is set up. */
export function formatChangeVerdict(change: ChangeVerdict): string {
  const { verdict, suspect, evidence, hasNoRepositories } = change;
  if (hasNoRepositories && verdict === 'unexamined') return '';
  const problem = hasNoRepositories && verdict === 'rollout' ? undefined : change.problem;
  const headline = formatChangeHeadline(change);
  if (suspect === undefined) return [`${headline}.`, evidence, problem].filter(Boolean).join(' ');
  const { url = '' } = suspect;
  const review = suspect.review && formatReview(suspect.review);
  return [
    `${headline}, in \`${formatLines(suspect)}\` ${url}`.trimEnd(),
    evidence && `Evidence: ${evidence}`,
    review && `Review: ${review}`,
  ]
    .filter(Boolean)
    .join('\n');
}

/** `pull request acme/shop#1`, or `commit acme/shop@1a2b3c4`. */
export function nameChange({ repository, number, sha }: Suspect): string {
  return number === undefined ? `commit ${repository}@${sha.slice(0, 7)}` : `pull request ${repository}#${number}`;
}

function formatLines({ path, line, endLine }: Suspect): string {
  return line === undefined ? path : `${path}:${line}${endLine === undefined ? '' : `-${endLine}`}`;
}

function formatReview({ state, findings, omitted, overriddenBy }: SuspectReview): string {
  const sentences = {
    unknown: [],
    clear: ['mindmesh had no open or dismissed finding in this file.'],
    found: findings.map(formatFinding),
  }[state];
  return [
    ...sentences,
    ...(omitted === undefined ? [] : [`This file has ${plural(omitted, 'more finding')}.`]),
    ...(overriddenBy === undefined ? [] : [`The check was overridden by ${overriddenBy}.`]),
  ].join(' ');
}

function formatFinding({ severity, title, line, isDismissed, dismissal }: SuspectReview['findings'][number]): string {
  const state = dismissal ? describeDismissal(dismissal) : isDismissed ? 'dismissed by an unknown user' : 'still open';
  return `“${title}” (${severity}${line === undefined ? '' : `, line ${line}`}) was ${state}.`;
}
