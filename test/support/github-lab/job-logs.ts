import { accountOf, LabProblem, type Routes } from './router.ts';

/**
 * Gap: `emulate` has no logs of jobs. GitHub redirects to a storage, whose text begins with a byte order mark and has
 * the time before each line. https://docs.github.com/rest/actions/workflow-jobs#download-job-logs-for-a-workflow-run
 */
export class JobLogs {
  /** The log of every job; undefined if the account lacks the permission for Actions. */
  text: string | undefined;

  routes(url: string): Routes {
    return {
      'GET /repos/{owner}/{repo}/actions/jobs/{job_id}/logs': (ask) => {
        accountOf(ask);
        if (this.text === undefined) throw new LabProblem(403, 'Resource not accessible by integration');
        return { status: 302, headers: { location: `${url}/_lab/job-log.txt` } };
      },
      'GET /_lab/job-log.txt': () => {
        const text = `\uFEFF${(this.text ?? '').replaceAll(/^/gm, '2026-01-02T03:04:05.1234567Z ')}`;
        return { status: 200, text, headers: { 'content-type': 'text/plain' } };
      },
    };
  }
}
