import type { JsonObject } from '#lib/json.ts';
import { getObject, getObjects, getString } from '../json.ts';

/**
 * Refs are always written in full, so that a push to `main` and a check of `main` get the same subject. GitHub writes
 * them in full only in pushes.
 */

const SHA = /^[0-9a-f]{40,64}$/;

/**
 * Returns the branch of a check if it is in this repository; a fork may have its own `main`. GitHub names the fork of a
 * workflow run, or nothing once the fork is deleted. Suites and jobs name no repository, so the default branch, whose
 * failures concern everyone, requires evidence.
 * @param check a check suite, a workflow run, or anything else with a `head_branch`
 */
export function readOwnBranch(check: JsonObject, payload: JsonObject): string {
  return isOwnBranch(check, payload) ? getString(check, 'head_branch') : '';
}

function isOwnBranch(check: JsonObject, payload: JsonObject): boolean {
  const home = getObject(payload, 'repository');
  if (Object.hasOwn(check, 'head_repository')) return isSameRepository(getObject(check, 'head_repository'), home);
  const heads = getObjects(check, 'pull_requests').map((pull) => getObject(getObject(pull, 'head'), 'repo'));
  if (heads.length > 0 && heads.every((head) => head.id !== undefined && !isSameRepository(head, home))) return false;
  if (check === payload.workflow_run || getString(check, 'head_branch') !== getString(home, 'default_branch'))
    return true;
  // `after` is the commit of the push that caused a suite, and the Checks API does not see pushes to a fork.
  const pushed = getString(check, 'after');
  return pushed !== '' && pushed === getString(check, 'head_sha');
}

function isSameRepository(repository: JsonObject, home: JsonObject): boolean {
  return repository.id !== undefined && repository.id === home.id;
}

export function toBranchRef(branch: string): string {
  return branch === '' ? '' : `refs/heads/${branch}`;
}

/**
 * Returns the branch of a `status`, which lists up to ten branches that contain the commit. The default branch takes
 * precedence, because a check of it concerns everyone; otherwise the first one counts.
 */
export function readStatusBranch(payload: JsonObject): string {
  const names = getObjects(payload, 'branches').map((branch) => getString(branch, 'name'));
  const main = getString(getObject(payload, 'repository'), 'default_branch');
  return names.includes(main) ? main : (names[0] ?? '');
}

/** `deployment.ref` may be a branch, a tag or a sha. Only a sha can be recognised, by its form. */
export function toDeploymentRef(ref: string): string {
  return ref === '' || SHA.test(ref) || ref.startsWith('refs/') ? ref : toBranchRef(ref);
}

/** `create` and `delete` give the short name of a ref, and its type in another field. */
export function readCreatedRef(payload: JsonObject): string {
  const ref = getString(payload, 'ref');
  if (ref === '') return '';
  return getString(payload, 'ref_type') === 'tag' ? `refs/tags/${ref}` : toBranchRef(ref);
}
