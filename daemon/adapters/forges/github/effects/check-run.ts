import * as z from 'zod';
import { CheckBodySchema } from '#protocols/effects/effect-bodies.ts';
import type { EffectKey, EffectRef, EffectTarget } from '#protocols/effects/effects.ts';
import { type Marker, withMarker } from '#protocols/effects/marker.ts';
import type { ConvergingAdapter } from '#roles/ports/effects.ts';
import { buildCheckLink, type CheckAddresses } from '../../shared/effects/check-link.ts';
import { decodeCheckTarget } from '../../shared/effects/check-status.ts';
import { isSameLogin } from '../../shared/own-account.ts';
import { byId, decodeInput, IdSchema, ifFound, splitRepository, toEffectRef } from '../../shared/rest.ts';
import { truncateCheckSummary } from '../../shared/truncate.ts';
import type { GitHub, GitHubParameters } from '../client.ts';
import { fetchOne } from '../fetch-one.ts';
import type { OwnLogin, OwnParts } from '../own-login.ts';
import { fetchAllPages } from '../pages.ts';

const CheckRunSchema = z.object({
  id: IdSchema,
  html_url: z.string().nullish(),
  external_id: z.string().nullish(),
  details_url: z.string().nullish(),
  name: z.string(),
  app: z.object({ slug: z.string().optional() }).nullish(),
  status: z.string(),
  conclusion: z.string().nullish(),
  output: z.object({ title: z.string().nullish(), summary: z.string().nullish() }).nullish(),
});
type CheckRun = z.infer<typeof CheckRunSchema>;

/** Prefixed to the key of a run that is no longer used. */
const RELEASED_PREFIX = 'again ';

const CREATE = 'POST /repos/{owner}/{repo}/check-runs';
const UPDATE = 'PATCH /repos/{owner}/{repo}/check-runs/{check_run_id}';
const LIST = 'GET /repos/{owner}/{repo}/commits/{ref}/check-runs';

/**
 * Creates check runs of a commit (E2) as an App. Their key is the `external_id`, which only Apps can set. A check run
 * cannot be deleted or reopened, and of an App's runs with the same name only the newest counts. So a write updates
 * the newest run or adds a newer one, and a run that is no longer needed releases its key.
 * https://docs.github.com/rest/checks/runs
 */
export class CheckRunEffect implements ConvergingAdapter {
  readonly class = 'converging';
  readonly #addresses: CheckAddresses;
  readonly #github: GitHub;
  readonly #self: OwnLogin;

  constructor(addresses: CheckAddresses, { github, self }: OwnParts) {
    this.#addresses = addresses;
    this.#github = github;
    this.#self = self;
  }

  async list(target: EffectTarget, key: EffectKey, signal: AbortSignal): Promise<readonly EffectRef[]> {
    return (await this.#listRuns(target, signal)).filter((run) => run.external_id === key).map(toEffectRef);
  }

  async write(target: EffectTarget, marker: Marker, body: unknown, signal: AbortSignal): Promise<EffectRef> {
    const { repository, sha } = decodeCheckTarget(target);
    const run = { head_sha: sha, external_id: marker.key, ...buildFields(target, marker, body, this.#addresses) };
    const parameters = { ...splitRepository(repository), ...run };
    const created = await fetchOne(this.#github, CREATE, parameters, CheckRunSchema, signal);
    if (isCompleted(created)) await this.#completeOlder(target, created, await this.#listRuns(target, signal), signal);
    return toEffectRef(created);
  }

  async rewrite(target: EffectTarget, id: string, marker: Marker, body: unknown, signal: AbortSignal): Promise<void> {
    const wanted = buildFields(target, marker, body, this.#addresses);
    const runs = await this.#listRuns(target, signal);
    const own = runs.find((run) => String(run.id) === id);
    if (own === undefined) return;
    const newest = runs.findLast((run) => run.name === own.name) ?? own;
    const isUpToDate = isSameText(newest, wanted);
    if (!isUpToDate && (newest !== own || (isCompleted(own) && !isCompleted(wanted)))) {
      await this.#release(target, own, signal);
      await this.write(target, marker, body, signal);
      return;
    }
    if (!isUpToDate) await this.#update(target, own, wanted, signal);
    await this.#completeOlder(target, { ...newest, ...wanted }, runs, signal);
  }

  async remove(target: EffectTarget, id: string, signal: AbortSignal): Promise<void> {
    const runs = await this.#listRuns(target, signal);
    const duplicate = runs.find((run) => String(run.id) === id);
    if (duplicate === undefined) return;
    await this.#completeOlder(target, duplicate, runs, signal);
    await this.#release(target, duplicate, signal);
  }

  /**
   * Copies a completed run's result to older runs of the same name that are still in progress; nothing else would
   * complete them.
   */
  async #completeOlder(
    target: EffectTarget,
    run: CheckRun,
    runs: readonly CheckRun[],
    signal: AbortSignal,
  ): Promise<void> {
    if (!isCompleted(run)) return;
    const { status, conclusion, output } = run;
    const result = { status, conclusion, ...(output?.title && output.summary && { output }) };
    for (const other of runs) {
      const isAbandoned = !isCompleted(other) && other.name === run.name && other.id < run.id;
      if (isAbandoned) await this.#update(target, other, result, signal);
    }
  }

  async #release(target: EffectTarget, run: CheckRun, signal: AbortSignal): Promise<void> {
    if (!run.external_id?.startsWith(RELEASED_PREFIX)) {
      await this.#update(target, run, { external_id: `${RELEASED_PREFIX}${run.external_id}` }, signal);
    }
  }

  async #update(target: EffectTarget, { id }: CheckRun, fields: GitHubParameters, signal: AbortSignal): Promise<void> {
    const parameters = { ...splitRepository(decodeCheckTarget(target).repository), check_run_id: String(id) };
    await ifFound(this.#github.request(UPDATE, { ...parameters, ...fields }, signal));
  }

  /** Returns our own runs of the commit, lowest id first. Any other App can copy an `external_id`. */
  async #listRuns(target: EffectTarget, signal: AbortSignal): Promise<readonly CheckRun[]> {
    const { repository, sha } = decodeCheckTarget(target);
    const parameters = { ...splitRepository(repository), ref: sha, filter: 'all' };
    const pages = { route: LIST, parameters, schema: CheckRunSchema, listField: 'check_runs' };
    const login = await this.#self();
    const { items } = await fetchAllPages(this.#github, pages, signal);
    return items.filter(({ app }) => isSameLogin(`${app?.slug}[bot]`, login)).sort(byId);
  }
}

function buildFields(target: EffectTarget, marker: Marker, body: unknown, addresses: CheckAddresses) {
  const { name, conclusion, title, summary, unfinished, ...link } = decodeInput('check-run', CheckBodySchema, body);
  return {
    name,
    // Any conclusion would complete the run.
    ...(unfinished === 'pending' ? { status: 'in_progress' } : { status: 'completed', conclusion }),
    details_url: buildCheckLink(decodeCheckTarget(target).repository, link, addresses),
    // GitHub sends an event for the check run. Its marker carries the number of hops since a person's action (T6).
    output: { title, summary: withMarker(truncateCheckSummary(summary), marker) },
  };
}

function isCompleted({ status }: Pick<CheckRun, 'status'>): boolean {
  return status === 'completed';
}

function isSameText(run: CheckRun, wanted: Omit<CheckRun, 'id'>): boolean {
  const serialize = ({ name, status, conclusion, output }: Omit<CheckRun, 'id'>) =>
    JSON.stringify([name, status, conclusion ?? null, output?.title, output?.summary]);
  // Without a link, GitHub reports the App's home page.
  const isSameLink = wanted.details_url === undefined || run.details_url === wanted.details_url;
  return serialize(run) === serialize(wanted) && isSameLink;
}
