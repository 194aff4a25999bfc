import { toForgeHost } from '#protocols/repositories/repository-name.ts';
import type { CodeRunSpec, RunTask } from '#protocols/work/run.ts';

/**
 * Returns the branch that a run writes to. It depends only on what is in the log, so every attempt on any node finds
 * what the previous one left.
 * @param at when the run was requested: the event's time, RFC 3339
 */
export function deriveRunBranch({ kind, spec }: RunTask, at: string): string {
  if (kind === 'code')
    return `feature/${spec.issue === undefined ? 'task' : 'issue'}-${formatTaskName(spec)}-implementation`;
  const [day = '', time = ''] = new Date(at).toISOString().split(/[T.]/);
  return `${DOCS_BRANCH_PREFIX}${day.replaceAll('-', '')}-${time.replaceAll(':', '')}`;
}

/** Returns `3`, `3.2` for a subtask, and `mobile-3` in the tag `mobile`: each tag numbers its tasks from 1. */
export function formatTaskName({ taskId, subtaskId, tag, issue }: CodeRunSpec): string {
  if (issue !== undefined) return String(taskId);
  return `${formatTagPrefix(tag)}${taskId}${subtaskId === undefined ? '' : `.${subtaskId}`}`;
}

export function formatTagPrefix(tag = 'master'): string {
  return tag === 'master' ? '' : `${tag}-`;
}

const DOCS_BRANCH_PREFIX = 'docs-generation-';

/** Whether a run uses a branch of this name: for an issue, or for documentation. */
export function isRunBranchName(kind: 'issue' | 'docs', branch: string): boolean {
  return kind === 'docs' ? branch.startsWith(DOCS_BRANCH_PREFIX) : /^feature\/issue-\d+-implementation$/.test(branch);
}

/**
 * Returns `owner/name` from any form of a repository URL; longer paths are kept in full.
 * @param forges hosts that prefix the names of their repositories
 */
export function parseRepositoryUrl(url: string, forges: Iterable<string> = []): string {
  const path = parsePath(url);
  const address = url.includes('://') ? url : `ssh://${url.replace(':', '/')}`;
  const host = [...forges].find((each) => URL.canParse(address) && toForgeHost(address) === each);
  // The forge may be served below a path.
  return host === undefined ? path : [host, ...path.split('/').slice(-2)].join('/');
}

/** Turns the name of a repository into a valid service name. */
export function toServiceName(repository: string): string {
  const name = repository.split('/').at(-1)?.toLowerCase() ?? '';
  return (
    name
      .replaceAll(/[^a-z0-9]+/g, '-')
      .replaceAll(/^-+|-+$/g, '')
      .slice(0, 40)
      .replace(/-+$/, '') || 'repository'
  );
}

function parsePath(url: string): string {
  const path = /^[a-z]+:\/\//.test(url) ? new URL(url).pathname : url.slice(url.indexOf(':') + 1);
  return path
    .replace(/^\/+/, '')
    .replace(/\/+$/, '')
    .replace(/\.git$/, '');
}
