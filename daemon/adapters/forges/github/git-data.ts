import * as z from 'zod';
import { hasCode, MeshError } from '#protocols/errors.ts';
import type { Clone, Clones } from '#roles/ports/forge/clones.ts';
import type { GitObjects, ListedCommit, NewCommit, TreeEntry } from '../shared/branches/git-objects.ts';
import { ifFound } from '../shared/rest.ts';
import type { GitHub, GitHubParameters } from './client.ts';
import { fetchOne } from './fetch-one.ts';
import { fetchAllPages } from './pages.ts';
import { WORKFLOWS_DIR, workflowsPermissionError } from './workflows.ts';

interface RepoRef {
  readonly owner: string;
  readonly repo: string;
}

const ShaSchema = z.object({ sha: z.string() });
const CommitSchema = z.object({ tree: ShaSchema });
const CreatedCommitSchema = z.object({ sha: z.string(), author: z.object({ name: z.string(), email: z.string() }) });
const ListedCommitSchema = z.object({
  sha: z.string(),
  commit: z.object({ message: z.string(), tree: ShaSchema }),
  parents: z.array(ShaSchema),
});
const MAX_LISTED_COMMITS = 1_000;
const RefSchema = z.object({ object: ShaSchema });
const ComparisonSchema = z.object({ status: z.string() });

/**
 * Reads and writes git objects over REST.
 * https://docs.github.com/rest/git
 */
export class GitData implements GitObjects {
  readonly #github: GitHub;
  readonly #clones: Clones;
  readonly #repoRef: RepoRef;
  readonly #signal: AbortSignal;

  constructor(
    options: { readonly place: RepoRef; readonly signal: AbortSignal },
    parts: { readonly github: GitHub; readonly clones: Clones },
  ) {
    this.#clones = parts.clones;
    this.#github = parts.github;
    this.#repoRef = options.place;
    this.#signal = options.signal;
  }

  async writeTree(parent: string, entries: readonly TreeEntry[]): Promise<string> {
    const route = 'GET /repos/{owner}/{repo}/git/commits/{commit_sha}';
    const { tree: base } = await this.#request(route, { commit_sha: parent }, CommitSchema);
    // GitHub rejects an empty list of entries.
    return entries.length === 0 ? base.sha : (await this.#createTree(base.sha, entries)).sha;
  }

  /**
   * Creates a commit. Without an author, GitHub uses the caller, and signs the commit if the caller is an App.
   * https://docs.github.com/authentication/managing-commit-signature-verification/about-commit-signature-verification#signature-verification-for-bots
   */
  writeCommit({ author, ...commit }: NewCommit): Promise<z.infer<typeof CreatedCommitSchema>> {
    const parameters = { ...commit, ...(author && { author, committer: author }) };
    return this.#request('POST /repos/{owner}/{repo}/git/commits', parameters, CreatedCommitSchema);
  }

  /**
   * Lists the commits in `base..tip`, oldest first.
   * https://docs.github.com/rest/commits/commits#compare-two-commits
   */
  async listCommitsSince(base: string, tip: string): Promise<readonly ListedCommit[]> {
    const route = 'GET /repos/{owner}/{repo}/compare/{basehead}';
    const parameters = { ...this.#repoRef, basehead: `${base}...${tip}` };
    const query = { route, parameters, schema: ListedCommitSchema, listField: 'commits', limit: MAX_LISTED_COMMITS };
    // Branches without a common ancestor have no comparison.
    return (await ifFound(fetchAllPages(this.#github, query, this.#signal)))?.items ?? [];
  }

  async #createTree(base: string, entries: readonly TreeEntry[]): Promise<z.infer<typeof ShaSchema>> {
    try {
      return await this.#request('POST /repos/{owner}/{repo}/git/trees', { base_tree: base, tree: entries }, ShaSchema);
    } catch (error) {
      // GitHub returns 403 to an App and 404 to a token without the scope `workflow`.
      const isDenied = hasCode(error, 'github-forbidden') || hasCode(error, 'github-not-found');
      if (!isDenied || !entries.some(({ path }) => path.startsWith(WORKFLOWS_DIR))) throw error;
      throw workflowsPermissionError(`${this.#repoRef.owner}/${this.#repoRef.repo}`, error);
    }
  }

  async tip(branch: string): Promise<string | undefined> {
    const ref = { ref: `heads/${branch}` };
    return (await ifFound(this.#request('GET /repos/{owner}/{repo}/git/ref/{ref}', ref, RefSchema)))?.object.sha;
  }

  /**
   * Whether the commit is a proper ancestor of the tip.
   * https://docs.github.com/rest/commits/commits#compare-two-commits
   */
  async isAncestor(sha: string, tip: string): Promise<boolean> {
    const query = { basehead: `${sha}...${tip}`, per_page: 1 };
    return (
      (await this.#request('GET /repos/{owner}/{repo}/compare/{basehead}', query, ComparisonSchema)).status === 'ahead'
    );
  }

  async createBranch(branch: string, sha: string): Promise<void> {
    try {
      await this.#request('POST /repos/{owner}/{repo}/git/refs', { ref: `refs/heads/${branch}`, sha }, RefSchema);
    } catch (error) {
      if (!hasCode(error, 'github-refused')) throw error;
      // For a violated rule, GitHub may report only "Reference update failed".
      const fix = `If a ruleset covers the branch ${branch}, exclude such branches from it, or add the App or the token’s role to its bypass list.`;
      const { request = '', status = 0, problem = '' } = error.facts;
      throw new MeshError('github-refused', { request, status, problem }, { cause: error.cause, fix });
    }
  }

  /** Fast-forwards a branch: GitHub rejects a tip that is not a descendant of the current one. */
  async moveBranch(branch: string, sha: string): Promise<void> {
    const ref = { ref: `heads/${branch}`, sha, force: false };
    await this.#request('PATCH /repos/{owner}/{repo}/git/refs/{ref}', ref, RefSchema);
  }

  withClone<T>(work: (clone: Clone) => Promise<T>): Promise<T> {
    return this.#clones.withClone(`${this.#repoRef.owner}/${this.#repoRef.repo}`, this.#signal, work);
  }

  async #request<T>(route: string, parameters: GitHubParameters, schema: z.ZodType<T>): Promise<T> {
    return fetchOne(this.#github, route, { ...this.#repoRef, ...parameters }, schema, this.#signal);
  }
}
