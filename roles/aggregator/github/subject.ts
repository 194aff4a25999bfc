import { countAt, isObject, type JsonObject, objectAt, objectsAt, textAt } from '../json.ts';
import { fingerprintOf } from './alert.ts';
import { branchOfStatus, branchRef, ownBranchOf, refOfCreation, refOfDeployment } from './ref.ts';
import { tagOf } from './release.ts';

/**
 * Returns what an event is about (W1): `owner/name#7`, else `owner/name@refs/heads/main` or `owner/name@<sha>`, else
 * `owner/name/dependabot/3`, else the source. All events about one thing need the same subject, or their order is lost.
 * @param repository `owner/name` as in the envelope, empty for events without repository
 */
export function subjectOf(event: string, payload: JsonObject, repository: string, source: string): string {
  const number = threadOf(event, payload)?.number ?? numberOfCheck(payload);
  if (repository !== '' && number !== undefined) return `${repository}#${number}`;
  const ref = refOf(event, payload);
  if (repository !== '' && ref !== '') return `${repository}@${ref}`;
  const fingerprint = fingerprintOf(event, payload);
  if (fingerprint === '') return source;
  return repository === '' ? fingerprint : `${repository}/${fingerprint}`;
}

/** The pull request, issue or discussion that an event is about. They share one sequence of numbers. */
export interface Thread {
  readonly part: JsonObject;
  readonly isPullRequest: boolean;
  /** Undefined if the payload has none: it is then not the event that it claims to be. */
  readonly number: number | undefined;
}

export function threadOf(event: string, payload: JsonObject): Thread | undefined {
  const pull = payload.pull_request;
  if (isObject(pull)) return { part: pull, isPullRequest: true, number: countAt(pull, 'number') };
  const issue = payload.issue ?? payload.discussion ?? relatedIssue(event, payload);
  return isObject(issue) ? { part: issue, isPullRequest: false, number: countAt(issue, 'number') } : undefined;
}

/** A relation names both issues. The action tells which one belongs to the repository of the payload. */
function relatedIssue(event: string, payload: JsonObject): unknown {
  const action = textAt(payload, 'action');
  if (event === 'sub_issues') return action.startsWith('sub_issue') ? payload.parent_issue : payload.sub_issue;
  if (event !== 'issue_dependencies') return undefined;
  return action.startsWith('blocked_by') ? payload.blocked_issue : payload.blocking_issue;
}

/**
 * Returns the first pull request of a check that belongs to this repository: checks also list pull requests of forks.
 */
function numberOfCheck(payload: JsonObject): number | undefined {
  const home = objectAt(payload, 'repository').id;
  for (const part of checkParts(payload)) {
    for (const pull of objectsAt(part, 'pull_requests')) {
      const base = objectAt(objectAt(pull, 'base'), 'repo').id;
      const number = countAt(pull, 'number');
      if (number !== undefined && (base === undefined || base === home)) return number;
    }
  }
  return undefined;
}

/** Returns the branch of an event, even if it is in a fork, to read hops from its name; empty if there is none. */
export function branchOf(event: string, payload: JsonObject): string {
  if (event === 'status') return branchOfStatus(payload);
  for (const part of checkParts(payload)) {
    const branch = textAt(part, 'head_branch');
    if (branch !== '') return branch;
  }
  return textAt(objectAt(objectAt(payload, 'pull_request'), 'head'), 'ref') || textAt(payload, 'ref');
}

function refOf(event: string, payload: JsonObject): string {
  switch (event) {
    case 'push':
      return textAt(payload, 'ref');
    case 'create':
    case 'delete':
      return refOfCreation(payload);
    case 'workflow_dispatch':
      return refOfDeployment(textAt(payload, 'ref'));
    case 'repository_dispatch':
      return branchRef(textAt(payload, 'branch'));
    case 'merge_group':
      return textAt(objectAt(payload, 'merge_group'), 'head_ref');
    case 'commit_comment':
      return textAt(objectAt(payload, 'comment'), 'commit_id');
    case 'deployment':
    case 'deployment_status':
    case 'deployment_protection_rule':
      return refOfDeployment(textAt(objectAt(payload, 'deployment'), 'ref')) || refOfCheck(event, payload);
    case 'release':
    case 'package':
    case 'registry_package':
      return tagOf(payload) === '' ? '' : `refs/tags/${tagOf(payload)}`;
    default:
      return refOfCheck(event, payload);
  }
}

/** A commit that is on no branch, for instance of a fork or a deleted branch, is identified by its sha. */
function refOfCheck(event: string, payload: JsonObject): string {
  const parts = checkParts(payload);
  if (parts.length === 0 && event !== 'status') return '';
  const branches = parts.map((part) => ownBranchOf(part, payload));
  const branch = event === 'status' ? branchOfStatus(payload) : branches.find((each) => each !== '');
  if (branch) return branchRef(branch);
  return textAt(payload, 'sha') || (parts.map((part) => textAt(part, 'head_sha')).find((sha) => sha !== '') ?? '');
}

/** Returns the parts of a payload that name branches and pull requests of a check, the most informative first. */
function checkParts(payload: JsonObject): JsonObject[] {
  const run = payload.check_run;
  const parts = [
    run,
    isObject(run) ? run.check_suite : undefined,
    payload.check_suite,
    payload.workflow_run,
    payload.workflow_job,
  ];
  return parts.filter(isObject);
}
