import type { Person } from '../../test/support/github-lab/person.ts';

/** What people see at a pull request. */
export interface PullPage {
  readonly checks: readonly { name: string; conclusion: string; title: string; summary: string }[];
  readonly comments: readonly string[];
  readonly remarks: readonly string[];
}

interface CheckRun {
  readonly name: string;
  readonly status: string;
  readonly conclusion: string | null;
  readonly output: { readonly title: string; readonly summary: string };
}

export async function readPullPage(person: Person, number: number, head: string): Promise<PullPage> {
  const { check_runs } = await person.request('GET /repos/{owner}/{repo}/commits/{ref}/check-runs', { ref: head });
  const comments = await person.all('GET /repos/{owner}/{repo}/issues/{issue_number}/comments', {
    issue_number: number,
  });
  const remarks = await person.all('GET /repos/{owner}/{repo}/pulls/{pull_number}/comments', { pull_number: number });
  return {
    checks: (check_runs as readonly CheckRun[]).map(({ name, status, conclusion, output: { title, summary } }) => ({
      name,
      conclusion: conclusion ?? status,
      title,
      summary,
    })),
    comments: comments.map(({ body }) => String(body)),
    remarks: remarks.map(({ path, line, body }) => `${path}:${line}\n${body}`),
  };
}
