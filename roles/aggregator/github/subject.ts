import { isObject, type JsonObject } from '#lib/json.ts';
import { getCount, getObject, getObjects, getString } from '../json.ts';
import { readFingerprint } from './alert.ts';
import { readCreatedRef, readOwnBranch, readStatusBranch, toBranchRef, toDeploymentRef } from './ref.ts';
import { readTag } from './release.ts';

/**
 * Returns what an event is about (W1): `owner/name#7`, else `owner/name@refs/heads/main` or `owner/name@<sha>`, else
 * `owner/name/dependabot/3`, else the source. All events about one thing need the same subject, or their order is lost.
 * @param repository `owner/name` as in the envelope, empty for events without repository
 */
export function deriveSubject(event: string, payload: JsonObject, repository: string, source: string): string {
  const number = findThread(event, payload)?.number ?? findCheckPullNumber(payload);
  if (repository !== '' && number !== undefined) return `${repository}#${number}`;
  const ref = readRef(event, payload);
  if (repository !== '' && ref !== '') return `${repository}@${ref}`;
  const fingerprint = readFingerprint(event, payload);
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

export function findThread(event: string, payload: JsonObject): Thread | undefined {
  const pull = payload.pull_request;
  if (isObject(pull)) return { part: pull, isPullRequest: true, number: getCount(pull, 'number') };
  const issue = payload.issue ?? payload.discussion ?? findRelatedIssue(event, payload);
  return isObject(issue) ? { part: issue, isPullRequest: false, number: getCount(issue, 'number') } : undefined;
}

/** A relation names both issues. The action shows which one belongs to the repository of the payload. */
function findRelatedIssue(event: string, payload: JsonObject): unknown {
  const action = getString(payload, 'action');
  if (event === 'sub_issues') return action.startsWith('sub_issue') ? payload.parent_issue : payload.sub_issue;
  if (event !== 'issue_dependencies') return undefined;
  return action.startsWith('blocked_by') ? payload.blocked_issue : payload.blocking_issue;
}

/**
 * Returns the first pull request of a check that belongs to this repository: checks also list pull requests of forks.
 */
function findCheckPullNumber(payload: JsonObject): number | undefined {
  const repositoryId = getObject(payload, 'repository').id;
  for (const part of listCheckParts(payload)) {
    for (const pull of getObjects(part, 'pull_requests')) {
      const base = getObject(getObject(pull, 'base'), 'repo').id;
      const number = getCount(pull, 'number');
      if (number !== undefined && (base === undefined || base === repositoryId)) return number;
    }
  }
  return undefined;
}

/** Returns the branch of an event, even if it is in a fork, to read hops from its name; empty if there is none. */
export function readBranch(event: string, payload: JsonObject): string {
  if (event === 'status') return readStatusBranch(payload);
  for (const part of listCheckParts(payload)) {
    const branch = getString(part, 'head_branch');
    if (branch !== '') return branch;
  }
  return getString(getObject(getObject(payload, 'pull_request'), 'head'), 'ref') || getString(payload, 'ref');
}

function readRef(event: string, payload: JsonObject): string {
  switch (event) {
    case 'push':
      return getString(payload, 'ref');
    case 'create':
    case 'delete':
      return readCreatedRef(payload);
    case 'workflow_dispatch':
      return toDeploymentRef(getString(payload, 'ref'));
    case 'repository_dispatch':
      return toBranchRef(getString(payload, 'branch'));
    case 'merge_group':
      return getString(getObject(payload, 'merge_group'), 'head_ref');
    case 'commit_comment':
      return getString(getObject(payload, 'comment'), 'commit_id');
    case 'deployment':
    case 'deployment_status':
    case 'deployment_protection_rule':
      return toDeploymentRef(getString(getObject(payload, 'deployment'), 'ref')) || readCheckRef(event, payload);
    case 'release':
    case 'package':
    case 'registry_package':
      return readTag(payload) === '' ? '' : `refs/tags/${readTag(payload)}`;
    default:
      return readCheckRef(event, payload);
  }
}

/** A commit that is on no branch, for instance of a fork or a deleted branch, is identified by its sha. */
function readCheckRef(event: string, payload: JsonObject): string {
  const parts = listCheckParts(payload);
  if (parts.length === 0 && event !== 'status') return '';
  const branches = parts.map((part) => readOwnBranch(part, payload));
  const branch = event === 'status' ? readStatusBranch(payload) : branches.find((each) => each !== '');
  if (branch) return toBranchRef(branch);
  return (
    getString(payload, 'sha') || (parts.map((part) => getString(part, 'head_sha')).find((sha) => sha !== '') ?? '')
  );
}

/** Returns the parts of a payload that name branches and pull requests of a check, the most informative first. */
function listCheckParts(payload: JsonObject): JsonObject[] {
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
