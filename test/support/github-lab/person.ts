import type { GitHub, GitHubParameters } from '../../../daemon/adapters/forges/github/client.ts';
import type { Account } from './accounts.ts';
import { type Files, NO_SHA } from './bare-repository.ts';
import { personOf } from './git-objects.ts';
import type { LabParts } from './proxy.ts';
import { isJson, type Json, textOf } from './router.ts';

/** Actions of a person in one repository, through GitHub's API. */
export class Person {
  readonly login: string;
  readonly #account: Account;
  readonly #repository: string;
  readonly #github: GitHub;
  readonly #lab: LabParts;

  constructor(
    options: { readonly account: Account; readonly repository: string },
    parts: { readonly github: GitHub; readonly lab: LabParts },
  ) {
    this.login = options.account.login;
    this.#account = options.account;
    this.#repository = options.repository;
    this.#github = parts.github;
    this.#lab = parts.lab;
  }

  /** @returns its number */
  async openIssue(issue: { title: string; body?: string; labels?: readonly string[] }): Promise<number> {
    return Number((await this.request('POST /repos/{owner}/{repo}/issues', issue)).number);
  }

  async editIssue(number: number, change: { title?: string; body?: string; state?: 'open' | 'closed' }): Promise<void> {
    await this.request('PATCH /repos/{owner}/{repo}/issues/{issue_number}', { issue_number: number, ...change });
  }

  /** Comments on an issue or a pull request. @returns the id of the comment */
  async comment(number: number, body: string): Promise<number> {
    const route = 'POST /repos/{owner}/{repo}/issues/{issue_number}/comments';
    return Number((await this.request(route, { issue_number: number, body })).id);
  }

  /** Replies in the thread that begins with a review comment. @returns the id of the reply */
  async reply(number: number, first: number, body: string): Promise<number> {
    const route = 'POST /repos/{owner}/{repo}/pulls/{pull_number}/comments/{comment_id}/replies';
    return Number((await this.request(route, { pull_number: number, comment_id: first, body })).id);
  }

  async label(number: number, ...labels: string[]): Promise<void> {
    await this.all('POST /repos/{owner}/{repo}/issues/{issue_number}/labels', { issue_number: number, labels });
  }

  async unlabel(number: number, name: string): Promise<void> {
    await this.all('DELETE /repos/{owner}/{repo}/issues/{issue_number}/labels/{name}', { issue_number: number, name });
  }

  /**
   * Pushes one commit to a branch; a new branch starts from `from` (default: `main`). Null deletes a file. @returns the
   * sha
   */
  async push(commit: {
    branch: string;
    files: Files;
    message?: string;
    from?: string;
    at?: number;
    picks?: string;
  }): Promise<string> {
    const of = this.#lab.repository(this.#repository);
    const ref = `refs/heads/${commit.branch}`;
    return of.exclusively(async () => {
      const before = (await of.tip(commit.branch)) ?? NO_SHA;
      const after = await of.commit({ message: 'A change', ...commit, person: personOf(this.#account) });
      await this.#lab.moved(of, this.#account, [{ ref, before, after }]);
      return after;
    });
  }

  /** @returns the sha */
  emptyCommit(branch: string): Promise<string> {
    // Within one second, equal messages would give two branches the same sha, and so the same checks.
    return this.push({ branch, files: {}, message: `Run the checks of ${branch} again` });
  }

  /** Moves a file of a branch, with a new text if one is given. @returns the sha */
  async rename({ branch, from, to, text }: { branch: string; from: string; to: string; text?: string }) {
    const old = await this.#lab.repository(this.#repository).textOf(branch, from);
    if (old === undefined) throw new Error(`${branch} has no file ${from}`);
    return this.push({ branch, files: { [from]: null, [to]: text ?? old }, message: `Move ${from}` });
  }

  /**
   * Resets a branch to `to` (a sha, a branch, or `topic~1`), adds one commit if there are `files`, and pushes by force.
   * @returns the sha
   */
  forcePush({ branch, to, files }: { branch: string; to: string; files?: Files }): Promise<string> {
    const of = this.#lab.repository(this.#repository);
    const ref = `refs/heads/${branch}`;
    return of.exclusively(async () => {
      const [before, onto] = [await of.tip(branch), await of.commitOf(to)];
      if (before === undefined || onto === undefined) throw new Error(`there is no ${branch}, or no ${to}`);
      const person = personOf(this.#account);
      if (files === undefined) await of.moveRef(ref, onto, before);
      const after = files === undefined ? onto : await of.commit({ branch, files, onto, person, message: 'Anew' });
      await this.#lab.moved(of, this.#account, [{ ref, before, after }]);
      return after;
    });
  }

  /** @returns its number */
  async openPull(pull: {
    head: string;
    title?: string;
    body?: string;
    base?: string;
    draft?: boolean;
  }): Promise<number> {
    const made = await this.request('POST /repos/{owner}/{repo}/pulls', { base: 'main', title: 'A change', ...pull });
    return Number(made.number);
  }

  async editPull(number: number, change: { title?: string; body?: string; state?: 'open' | 'closed' }): Promise<void> {
    await this.request('PATCH /repos/{owner}/{repo}/pulls/{pull_number}', { pull_number: number, ...change });
  }

  async changeBase(number: number, base: string): Promise<void> {
    await this.request('PATCH /repos/{owner}/{repo}/pulls/{pull_number}', { pull_number: number, base });
  }

  /** Presses "Update branch", which merges the base into the head. */
  async updateBranch(number: number): Promise<void> {
    await this.request('PUT /repos/{owner}/{repo}/pulls/{pull_number}/update-branch', { pull_number: number });
  }

  /** @returns its id */
  async review(
    number: number,
    review: { event?: 'APPROVE' | 'REQUEST_CHANGES' | 'COMMENT'; body?: string; comments?: readonly Json[] },
  ): Promise<number> {
    const route = 'POST /repos/{owner}/{repo}/pulls/{pull_number}/reviews';
    return Number((await this.request(route, { pull_number: number, ...review })).id);
  }

  /** @returns the sha of the commit on the base branch */
  async merge(
    number: number,
    how: { merge_method?: 'merge' | 'squash' | 'rebase'; sha?: string } = {},
  ): Promise<string> {
    const route = 'PUT /repos/{owner}/{repo}/pulls/{pull_number}/merge';
    return textOf((await this.request(route, { pull_number: number, ...how })).sha);
  }

  async status(
    sha: string,
    status: { state: string; context?: string; description?: string; target_url?: string },
  ): Promise<void> {
    await this.request('POST /repos/{owner}/{repo}/statuses/{sha}', { sha, ...status });
  }

  /** Reports a check as an App: `lab.as('ci').check(…)`. @returns its id */
  async check(
    sha: string,
    check: { name: string; conclusion?: string; summary?: string; annotations?: readonly Json[] },
  ): Promise<number> {
    const { name, conclusion, summary = '', annotations } = check;
    const ended = conclusion === undefined ? { status: 'in_progress' } : { status: 'completed', conclusion };
    const run = { name, head_sha: sha, ...ended, output: { title: conclusion ?? 'running', summary, annotations } };
    return Number((await this.request('POST /repos/{owner}/{repo}/check-runs', run)).id);
  }

  /** Deploys a ref and reports the result. */
  async deploy(ref: string, environment: string, status: { state: string; environment_url?: string }): Promise<void> {
    const { id } = await this.request('POST /repos/{owner}/{repo}/deployments', { ref, environment });
    const route = 'POST /repos/{owner}/{repo}/deployments/{deployment_id}/statuses';
    await this.request(route, { deployment_id: id, ...status });
  }

  /** Sends a request about this repository that returns an object. */
  async request(route: string, parameters: GitHubParameters = {}): Promise<Json> {
    const data = await this.#ask(route, parameters);
    return isJson(data) ? data : {};
  }

  /** Sends a request about this repository that returns a list. */
  async all(route: string, parameters: GitHubParameters = {}): Promise<Json[]> {
    const data = await this.#ask(route, { per_page: 100, ...parameters });
    return Array.isArray(data) ? data.filter(isJson) : [];
  }

  async #ask(route: string, parameters: GitHubParameters): Promise<unknown> {
    const [owner, repo] = this.#repository.split('/');
    return (await this.#github.request(route, { owner, repo, ...parameters })).data;
  }
}
