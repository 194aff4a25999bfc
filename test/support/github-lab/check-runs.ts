import { ACCOUNTS, type Account } from './accounts.ts';
import { appOf, withApp } from './apps.ts';
import { frameOf } from './events.ts';
import type { LabParts } from './proxy.ts';
import type { Pulls } from './pulls.ts';
import {
  type Answer,
  type Ask,
  accountOf,
  isJson,
  type Json,
  LabProblem,
  ok,
  paged,
  type Routes,
  textOf,
} from './router.ts';

/** The suite in which `emulate` stores all runs of a commit, whichever App they belong to. */
interface Kept {
  readonly suite: number;
  /** Id of a run → its owner. */
  readonly owners: Map<number, string>;
}

/** Best first. */
const CONCLUSIONS = ['success', 'skipped', 'neutral', 'cancelled', 'timed_out', 'action_required', 'failure'];

/**
 * Gaps: `emulate` does not list check runs of commits that it does not know, lets plain tokens write them, names no
 * App, reports a run created as completed only as created, and sends no events of suites.
 * https://docs.github.com/rest/checks/runs: only GitHub Apps write them.
 * https://docs.github.com/webhooks/webhook-events-and-payloads#check_run · #check_suite: completed when all runs of an
 * App are.
 */
export class CheckRuns {
  readonly #lab: LabParts;
  readonly #pulls: Pulls;
  /** `owner/name sha` → */
  readonly #kept = new Map<string, Kept>();

  constructor(lab: LabParts, pulls: Pulls) {
    this.#lab = lab;
    this.#pulls = pulls;
  }

  routes(): Routes {
    const one = '/repos/{owner}/{repo}/check-runs/{check_run_id}';
    return {
      'POST /repos/{owner}/{repo}/check-runs': (ask) => this.#create(ask),
      [`PATCH ${one}`]: async (ask) => {
        const by = appAccountOf(ask);
        // GitHub accepts the request, but a completed run stays completed.
        const { json: old } = await this.#lab.emulate(by, 'GET', ask.url.pathname);
        const isCompleted = isJson(old) && old.status === 'completed';
        const answer = this.#shown(await ask.pass(isCompleted ? { ...ask.body, status: 'completed' } : ask.body));
        if (isJson(answer.json) && answer.json.status === 'completed')
          this.#tellSuite(ask.repository, textOf(answer.json.head_sha), by);
        return answer;
      },
      [`GET ${one}`]: async (ask) => this.#shown(await ask.pass()),
      'GET /repos/{owner}/{repo}/commits/{ref}/check-runs': async (ask) => {
        const of = this.#lab.repository(ask.repository);
        const sha = await of.commitOf(ask.params.ref ?? '');
        if (sha === undefined) throw new LabProblem(404, 'Not Found');
        const found = await this.#runs(of.name, sha, accountOf(ask));
        return paged(ask, chosen(found, ask.url.searchParams), (items) => ({
          total_count: found.length,
          check_runs: items,
        }));
      },
      'GET /repos/{owner}/{repo}/commits/{sha}/check-suites': async (ask) => {
        const { sha = '' } = ask.params;
        const owners = new Set(this.#kept.get(`${ask.repository} ${sha}`)?.owners.values());
        const suites = await Promise.all([...owners].map((owner) => this.#suite(ask.repository, sha, owner)));
        return paged(ask, suites, (items) => ({ total_count: suites.length, check_suites: items }));
      },
      // `emulate` wraps the list in an object.
      [`GET ${one}/annotations`]: async (ask) => {
        const answer = await ask.pass();
        return answer.status === 200 && isJson(answer.json) ? ok(answer.json.check_annotations) : answer;
      },
      [`POST ${one}/rerequest`]: (ask) => ask.pass().then(({ status }) => ok({}, status)),
    };
  }

  async #create(ask: Ask): Promise<Answer> {
    const by = appAccountOf(ask);
    const sha = textOf(ask.body.head_sha);
    if ((await this.#lab.repository(ask.repository).type(sha)) !== 'commit') {
      throw new LabProblem(422, `No commit found for SHA: ${sha}`);
    }
    const asking = ask.pass();
    const known = asking.then(({ json }) => {
      if (!isJson(json) || !isJson(json.check_suite)) return;
      const kept = this.#kept.get(`${ask.repository} ${sha}`) ?? {
        suite: Number(json.check_suite.id),
        owners: new Map(),
      };
      kept.owners.set(Number(json.id), by.login);
      this.#kept.set(`${ask.repository} ${sha}`, kept);
    });
    this.#lab.deliveries.hold(known);
    const answer = this.#shown(await asking);
    await known;
    const made = answer.json;
    if (isJson(made) && made.status === 'completed') {
      this.#lab.deliveries.send('check_run', async () => ({
        action: 'completed',
        check_run: await this.#pulls.asCheckRun(ask.repository, made),
        ...(await frameOf(this.#lab, ask.repository, by)),
      }));
      this.#tellSuite(ask.repository, sha, by);
    }
    return answer;
  }

  /** Sends the event of a suite once all checks of an App on a commit have ended. */
  #tellSuite(repository: string, sha: string, by: Account): void {
    this.#lab.deliveries.sendIf('check_suite', async () => {
      const check_suite = await this.#suite(repository, sha, by.login);
      if (check_suite.status !== 'completed') return undefined;
      return { action: 'completed', check_suite, ...(await frameOf(this.#lab, repository, by)) };
    });
  }

  async #suite(repository: string, sha: string, owner: string): Promise<Json> {
    const app = appOf(owner);
    const all = chosen(await this.#runs(repository, sha, ACCOUNTS.alice), new URLSearchParams());
    const runs = all.filter((run) => isJson(run.app) && run.app.slug === app.slug);
    const isCompleted = runs.every(({ status }) => status === 'completed');
    const worst = Math.max(...runs.map(({ conclusion }) => CONCLUSIONS.indexOf(textOf(conclusion))));
    const times = runs.flatMap((run) => textOf(run.completed_at ?? run.started_at) || []);
    const { check_suite: suite, pull_requests } = await this.#pulls.asCheckRun(repository, { head_sha: sha });
    return {
      ...(isJson(suite) && suite),
      id: this.#kept.get(`${repository} ${sha}`)?.suite,
      head_sha: sha,
      status: isCompleted ? 'completed' : 'in_progress',
      app,
      pull_requests,
      conclusion: isCompleted ? (CONCLUSIONS[worst] ?? 'failure') : null,
      updated_at: times.sort().at(-1) ?? null,
      url: `${this.#lab.url}/repos/${repository}/check-suites`,
    };
  }

  async #runs(repository: string, sha: string, as: Account): Promise<Json[]> {
    const kept = this.#kept.get(`${repository} ${sha}`);
    const all: Json[] = [];
    for (let page = 1; kept !== undefined; page++) {
      const path = `/repos/${repository}/check-suites/${kept.suite}/check-runs?per_page=100&page=${page}`;
      const { json } = await this.#lab.emulate(as, 'GET', path);
      const runs = isJson(json) && Array.isArray(json.check_runs) ? json.check_runs.filter(isJson) : [];
      all.push(...runs.map((run) => withApp(run, kept.owners.get(Number(run.id)))));
      if (runs.length < 100) break;
    }
    return all;
  }

  #shown(answer: Answer): Answer {
    const { json } = answer;
    if (!isJson(json) || answer.status >= 300) return answer;
    const owners = [...this.#kept.values()].find(({ owners }) => owners.has(Number(json.id)))?.owners;
    return { ...answer, json: withApp(json, owners?.get(Number(json.id))) };
  }
}

function appAccountOf(ask: Ask): Account {
  const account = accountOf(ask);
  if (!account.isApp) throw new LabProblem(403, 'You must authenticate via a GitHub App.');
  return account;
}

/** Returns the matching runs, newest first; `latest`, the default, keeps one per name. */
function chosen(runs: readonly Json[], query: URLSearchParams): Json[] {
  const name = query.get('check_name');
  const sorted = runs.toSorted((a, b) => Number(b.id) - Number(a.id));
  const named = name === null ? sorted : sorted.filter((run) => run.name === name);
  if (query.get('filter') === 'all') return named;
  return named.filter((run, i) => named.findIndex((each) => each.name === run.name) === i);
}
