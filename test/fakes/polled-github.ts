import type { GitHub, GitHubParameters, GitHubResponse } from '../../daemon/adapters/forges/github/client.ts';
import { READ_LIMITS } from '../../daemon/adapters/forges/github/octokit.ts';
import { Throttle } from '../../daemon/adapters/forges/github/throttle.ts';
import { MeshError } from '../../protocols/errors.ts';
import type { Runtime } from '../../roles/ports/runtime.ts';

export interface PolledRequest {
  /** In monotonic milliseconds. */
  readonly at: number;
  readonly repository: string;
  readonly path: string;
  /** False if the response is the same as the last one, which makes it a 304. */
  readonly isCounted: boolean;
}

const SHA = 'a'.repeat(40);
const USER = { login: 'alice', type: 'User' };
const NEVER = new AbortController().signal;

/** What polls read of GitHub, on a manual clock and behind the client's throttle. A repository has at most one pull request. */
export class PolledGitHub implements GitHub {
  readonly requests: PolledRequest[] = [];
  /** The duration of a request. At 0, requests are not throttled either. */
  latencyMs = 0;
  /** How long the list of updates omits a new pull request. */
  lagMs = 0;
  headers: Readonly<Record<string, string>> = {};
  /** Until this wall-clock time, every request is rejected. */
  limitedUntil = 0;
  readonly #runtime: Runtime;
  readonly #throttle: Throttle;
  readonly #pulls = new Map<
    string,
    { readonly at: number; readonly comments: number[]; readonly statuses: number[] }
  >();
  readonly #responses = new Map<string, string>();

  constructor(runtime: Runtime) {
    this.#runtime = runtime;
    this.#throttle = new Throttle(READ_LIMITS, runtime);
  }

  openPull(repository: string): void {
    this.#pulls.set(repository, { at: this.#runtime.wall(), comments: [], statuses: [] });
  }

  add(repository: string, list: 'comments' | 'statuses'): void {
    this.#pulls.get(repository)?.[list].push(this.#runtime.wall());
  }

  async request(route: string, parameters: GitHubParameters = {}): Promise<GitHubResponse> {
    const runtime = this.#runtime;
    const travel = () => new Promise<void>((resolve) => runtime.after(this.latencyMs, resolve));
    if (this.latencyMs > 0) await this.#throttle.run(travel, NEVER);
    const [repository, path] = [`${parameters.owner}/${parameters.repo}`, route.replace(/^.*\{repo\}/, '')];
    const data = this.#read(repository, path);
    const [url, body] = [`${repository}${path} ${parameters.since}`, JSON.stringify(data)];
    this.requests.push({ at: runtime.monotonic(), repository, path, isCounted: this.#responses.get(url) !== body });
    if (runtime.wall() < this.limitedUntil)
      throw new MeshError('github-rate-limited', { request: route, seconds: 1 }, { retryAt: this.limitedUntil });
    this.#responses.set(url, body);
    return { status: 200, headers: { date: new Date(runtime.wall()).toUTCString(), ...this.headers }, data };
  }

  #read(name: string, path: string): unknown {
    const pull = this.#pulls.get(name);
    const repo = { id: Number(/\d*$/.exec(name)?.[0]) + 1, full_name: name, html_url: `https://github.com/${name}` };
    if (path === '') return repo;
    if (path.endsWith('/check-suites')) return { check_suites: [] };
    if (pull === undefined) return [];
    const times = { ...toTimes(pull.comments.at(-1) ?? pull.at), created_at: toTimes(pull.at).created_at };
    const thread = { number: 1, state: 'open', title: 'A change', user: USER, html_url: repo.html_url, ...times };
    if (path === '/issues') return this.#runtime.wall() < pull.at + this.lagMs ? [] : [{ ...thread, pull_request: {} }];
    if (path === '/pulls/1')
      return { ...thread, head: { ref: 'topic', sha: SHA, repo }, base: { ref: 'main', sha: SHA, repo } };
    if (path === '/issues/1/comments')
      return pull.comments.map((at) => ({ id: at, user: USER, body: 'Yes.', ...toTimes(at) }));
    if (path.endsWith('/statuses'))
      return pull.statuses.map((at) => ({ id: at, creator: USER, context: 'ci', state: 'success', ...toTimes(at) }));
    return [];
  }
}

/** GitHub's times are whole seconds. */
function toTimes(at: number): { readonly created_at: string; readonly updated_at: string } {
  const time = `${new Date(at).toISOString().slice(0, 19)}Z`;
  return { created_at: time, updated_at: time };
}
