import type { MeshEvent } from '#protocols/events/event.ts';
import { parseIssueSubject } from '#protocols/repositories/subject-name.ts';
import { type Tables, tableKey } from '#roles/ports/store/tables.ts';
import { resolveSubjectName } from '#roles/replica/tables/repository-names.ts';
import { listOpenPullsAt } from '../../review/queries/commit-pulls.ts';

export interface FailedCommit {
  readonly sha: string;
  /** Number of the open pull request whose head it is. */
  readonly pull?: number;
  /** It was the head of a pull request that has moved on. */
  readonly isOutdated: boolean;
  /** The subjects that other CI events about it may have. */
  readonly subjects: readonly string[];
}

/** Finds the pull request of a CI event. Commit statuses never name it, and neither do the check suites of forks. */
export async function locateFailure(event: MeshEvent, tables: Tables): Promise<FailedCommit> {
  const { check, defaultBranch } = event.data;
  const { headSha: sha = '', branch } = check ?? {};
  const repository = resolveSubjectName(event, tables);
  const open = await listOpenPullsAt(event, sha, tables);
  const known = await tables.range('pull_commits', { prefix: tableKey(repository, sha, ''), limit: 1 });
  // A fast-forward merge puts the head of a closed pull request on the default branch.
  const isOutdated = open.length === 0 && known.length > 0 && (branch === undefined || branch !== defaultBranch);
  const subject = open.length === 0 || open.includes(event.subject) ? event.subject : open[0];
  const refs = [sha, ...(branch === undefined ? [] : [`refs/heads/${branch}`])].map((ref) => `${repository}@${ref}`);
  return {
    sha,
    pull: parseIssueSubject(subject ?? '')?.number,
    isOutdated,
    subjects: [...new Set([event.subject, ...open, ...refs])],
  };
}
