import type { Kind } from '../../../protocols/event.ts';
import { flagAt, isObject, type JsonObject, objectAt, objectsAt, textAt } from '../json.ts';
import { isPreview, isProduction } from './deployment.ts';
import { ownBranchOf } from './ref.ts';
import { githubSeverity } from './severity.ts';

/** A condition of the event table: what the payload must say, besides event and action, to decide the kind. */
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
  return flagAt(objectAt(payload, 'pull_request'), 'merged');
}

/** For `issue_comment`, which GitHub also sends for pull requests. */
export function isOnPullRequest(payload: JsonObject): boolean {
  return isObject(objectAt(payload, 'issue').pull_request);
}

/** `cancelled`, `skipped`, `neutral` and `stale` are nobody's fault. `action_required` waits for a certain person. */
const FAILED = new Set(['failure', 'timed_out', 'startup_failure', 'action_required', 'error']);

export function hasFailed(conclusion: string): boolean {
  return FAILED.has(conclusion);
}

/**
 * For `check_suite` and `workflow_run`. A failing pull request concerns its author, even if it goes from the default
 * branch to another; a failing default branch concerns everyone.
 */
export function isDefaultBranchBroken(part: string): Condition {
  return (payload) => {
    const check = objectAt(payload, part);
    if (!hasFailed(textAt(check, 'conclusion')) || textAt(check, 'event').startsWith('pull_request')) return false;
    return ownBranchOf(check, payload) === defaultBranch(payload);
  };
}

/**
 * For `status`, which names every branch that contains the commit. Only the commit at its tip says how a branch is now.
 */
export function isDefaultBranchRefused(payload: JsonObject): boolean {
  if (!hasFailed(textAt(payload, 'state'))) return false;
  return objectsAt(payload, 'branches').some(
    (branch) =>
      textAt(branch, 'name') === defaultBranch(payload) &&
      textAt(objectAt(branch, 'commit'), 'sha') === textAt(payload, 'sha'),
  );
}

/** For `status`: the check has not ended. */
export function isPending(payload: JsonObject): boolean {
  return textAt(payload, 'state') === 'pending';
}

/** A failed preview concerns only its pull request. Some tools mark every environment as transient, even production. */
export function isDeploymentBroken(payload: JsonObject): boolean {
  const failed = hasFailed(textAt(objectAt(payload, 'deployment_status'), 'state'));
  return failed && (isProduction(payload) || !isPreview(payload));
}

export function isSevere(payload: JsonObject): boolean {
  const severity = githubSeverity(payload);
  return severity === 'high' || severity === 'critical';
}

function defaultBranch(payload: JsonObject): string {
  // A payload without a default branch must not match a check without a branch.
  return textAt(objectAt(payload, 'repository'), 'default_branch') || ' ';
}
