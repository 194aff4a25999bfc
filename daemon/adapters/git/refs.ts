import { MeshError } from '#protocols/errors.ts';
import { withoutHost } from '#protocols/repositories/repository-name.ts';

/** `owner/name` as forges allow it: never an option or a path that leads elsewhere. */
const REPOSITORY = /^[A-Za-z0-9][\w.-]*\/[A-Za-z0-9._][A-Za-z0-9._-]*$/;
/** Stricter than `git check-ref-format`: nothing that has another meaning in a shell, a URL or an option. */
const BRANCH = /^[A-Za-z0-9_][A-Za-z0-9._+@-]*(\/[A-Za-z0-9_][A-Za-z0-9._+@-]*)*$/;
const SHA = /^[0-9a-f]{40}([0-9a-f]{24})?$/;

/** @throws MeshError `git-failed` */
export function validateRepository(name: string): string {
  if (REPOSITORY.test(withoutHost(name)) && !name.includes('..')) return name;
  throw new MeshError(
    'git-failed',
    {
      what: 'clone',
      problem: `${quote(name)} is not a valid repository name (expected OWNER/NAME)`,
    },
    { fix: 'Correct the name of the repository.' },
  );
}

/** @throws MeshError `git-failed` */
export function toCloneUrl(siteUrl: string, repository: string): string {
  return `${siteUrl.replace(/\/$/, '')}/${withoutHost(validateRepository(repository))}.git`;
}

/**
 * Returns the full ref name of a branch.
 * @throws MeshError `git-failed`
 */
export function toBranchRef(branch: string): string {
  const isUnsafe =
    branch.includes('..') || branch.includes('@{') || /\.(lock)?(\/|$)/.test(branch) || branch.length > 200;
  if (BRANCH.test(branch) && !isUnsafe) return `refs/heads/${branch}`;
  throw new MeshError(
    'git-failed',
    { what: 'branch', problem: `${quote(branch)} is not a valid branch name` },
    { fix: 'Use a branch name of at most 200 letters, digits and . _ + @ - /.' },
  );
}

export function isSha(ref: string): boolean {
  return SHA.test(ref);
}

/** @throws MeshError `git-failed` */
export function validateSha(sha: string, what = 'push'): string {
  if (isSha(sha)) return sha;
  throw new MeshError(
    'git-failed',
    { what, problem: `${quote(sha)} is not a valid commit SHA` },
    { fix: 'Use the full SHA of the commit, in lowercase.' },
  );
}

function quote(text: string): string {
  return JSON.stringify(text.slice(0, 80));
}
