import { MeshError } from '#protocols/errors.ts';
import type { RunTask } from '#protocols/work/run.ts';
import type { GitAccess } from '#roles/ports/forge/platform.ts';
import { parseRepositoryUrl } from '../run-branch.ts';

/** A repository that a run may access with its token. */
export interface RepositoryGrant {
  readonly url: string;
  readonly access: GitAccess;
}

/**
 * Returns every repository that a run's token grants access to: those that its task names, and no other (T7). The one
 * that the run writes to comes first, so its access wins where the same repository also describes the task. An issue
 * travels with its run and needs no second repository.
 */
export function listGrants({ kind, spec }: RunTask): readonly RepositoryGrant[] {
  const writeGrant = { url: spec.repositoryUrl, access: 'write' } as const;
  const needsDescription = kind === 'code' && spec.issue === undefined;
  return needsDescription ? [writeGrant, { url: spec.docsRepositoryUrl, access: 'read' }] : [writeGrant];
}

/**
 * Returns what a run may do with the repository that its git requests.
 * @param task absent for a run without one, which gets no access
 * @param url as git writes it: always HTTP, with or without `.git`
 * @param hasWorkflows the push touches `.github/workflows`; a run that may only read still gets no more than that
 * @throws MeshError `repository-refused`
 */
export function resolveGrant(task: RunTask | undefined, url: string, hasWorkflows = false): RepositoryGrant {
  const grants = task === undefined ? [] : listGrants(task);
  const grant = URL.canParse(url) ? grants.find((each) => isSameRepository(each.url, url)) : undefined;
  if (grant === undefined) {
    throw new MeshError('repository-refused', { url, named: grants.map((each) => each.url).join(' and ') });
  }
  return hasWorkflows && grant.access === 'write' ? { ...grant, access: 'workflows' } : grant;
}

/** Whether a repository is on the same host as a site. Ports do not count: SSH and HTTP have different ones. */
export function isHostedAt(url: string, siteUrl: string): boolean {
  return parseHost(url) === parseHost(siteUrl);
}

/** Compares any two forms of a repository URL. GitHub ignores case in names. */
export function isSameRepository(a: string, b: string): boolean {
  return isHostedAt(a, b) && parseRepositoryUrl(a).toLowerCase() === parseRepositoryUrl(b).toLowerCase();
}

/** Parses URLs as clients do, so that no text before the host can spoof it. `git@host:owner/name` is not a URL. */
function parseHost(url: string): string | undefined {
  const host = url.includes('://') ? URL.parse(url)?.hostname : /^(?:[^@/]+@)?([^@:/]+):/.exec(url)?.[1];
  return host?.toLowerCase();
}
