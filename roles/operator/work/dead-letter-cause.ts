import { computeDigest } from '../../../protocols/ids.ts';

/** A request to GitHub, e.g. `GET /repos/acme/app/issues/7`. */
const GITHUB_REQUEST = /\b[A-Z]{3,6} \/repos\/[^\s,:)]+/g;
/** Commits, ids and amounts. An HTTP status stays, because it distinguishes causes. */
const VARIABLE_PARTS =
  /#\d+|\b(?=[a-f]*\d)[\da-f]{7,}\b|(?<![\w-])(?![45]\d\d\b(?! tokens| s\b))\d+(?:\.\d+)?(?![\w-])/g;
/** How the task ended, which the orchestrator writes before the last failure. */
const ENDING_PREFIX = /^.*?(?=\b[a-z]+(?:-[a-z]+)+: )/;

/**
 * Returns the id of a dead letter's cause: the same for reasons that differ only in the issue, commit or amount that they
 * name. What GitHub or git refuses is a cause for each repository, because each needs its own remedy.
 */
export function computeCauseId(reason: string, repository: string): string {
  const failure = reason.replace(ENDING_PREFIX, '');
  const scope = /^git(?:hub)?-/.test(failure) ? repository.toLowerCase() : '';
  return computeDigest([scope, failure.replace(GITHUB_REQUEST, '').replace(VARIABLE_PARTS, '')], 8);
}
