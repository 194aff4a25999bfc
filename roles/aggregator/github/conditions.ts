import { isObject, type JsonObject } from '#lib/json.ts';
import type { Kind } from '#protocols/events/event.ts';
import { getFlag, getObject, getObjects, getString } from '../json.ts';
import { isPreview, isProduction } from './deployment.ts';
import { readOwnBranch } from './ref.ts';
import { readGithubSeverity } from './severity.ts';

/** A condition of the event table: a test of the payload that decides the kind, besides event and action. */
export type Condition = (payload: JsonObject) => boolean;

export function when(
  condition: Condition,
  then: Kind,
  otherwise: Kind | ((payload: JsonObject) => Kind),
): (payload: JsonObject) => Kind {
  return (payload) => {
    if (condition(payload)) return then;
    return typeof otherwise === 'function' ? otherwise(payload) : otherwise;
  };
}

export function isMerged(payload: JsonObject): boolean {
  return getFlag(getObject(payload, 'pull_request'), 'merged');
}

/** For `issue_comment`, which GitHub also sends for pull requests. */
export function isOnPullRequest(payload: JsonObject): boolean {
  return isObject(getObject(payload, 'issue').pull_request);
}

/** `cancelled`, `skipped`, `neutral` and `stale` are not failures. `action_required` needs someone to act. */
const FAILED_CONCLUSIONS = new Set(['failure', 'timed_out', 'startup_failure', 'action_required', 'error']);

export function hasFailed(conclusion: string): boolean {
  return FAILED_CONCLUSIONS.has(conclusion);
}

/**
 * For `check_suite` and `workflow_run`. A failing pull request concerns its author, even if it goes from the default
 * branch to another; a failing default branch concerns everyone.
 */
export function isDefaultBranchBroken(part: string): Condition {
  return (payload) => {
    const check = getObject(payload, part);
    if (!hasFailed(getString(check, 'conclusion')) || getString(check, 'event').startsWith('pull_request'))
      return false;
    return readOwnBranch(check, payload) === readDefaultBranch(payload);
  };
}

/**
 * For `status`, which names every branch that contains the commit. Only the commit at its tip reflects a branch's
 * current state.
 */
export function isDefaultBranchStatusFailed(payload: JsonObject): boolean {
  if (!hasFailed(getString(payload, 'state'))) return false;
  return getObjects(payload, 'branches').some(
    (branch) =>
      getString(branch, 'name') === readDefaultBranch(payload) &&
      getString(getObject(branch, 'commit'), 'sha') === getString(payload, 'sha'),
  );
}

/** For `status`: the check has not ended. */
export function isPending(payload: JsonObject): boolean {
  return getString(payload, 'state') === 'pending';
}

/** A failed preview concerns only its pull request. Some tools mark every environment as transient, even production. */
export function isDeploymentBroken(payload: JsonObject): boolean {
  const failed = hasFailed(getString(getObject(payload, 'deployment_status'), 'state'));
  return failed && (isProduction(payload) || !isPreview(payload));
}

export function isSevere(payload: JsonObject): boolean {
  const severity = readGithubSeverity(payload);
  return severity === 'high' || severity === 'critical';
}

function readDefaultBranch(payload: JsonObject): string {
  // A payload without a default branch must not match a check without a branch.
  return getString(getObject(payload, 'repository'), 'default_branch') || ' ';
}
