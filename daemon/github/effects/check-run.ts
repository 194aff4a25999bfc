import * as z from 'zod';
import { CheckBodySchema, CommitTargetSchema } from '../../../protocols/effect-bodies.ts';
import type { EffectKey, EffectRef, EffectTarget } from '../../../protocols/effects.ts';
import { type Marker, withMarker } from '../../../protocols/marker.ts';
import type { ConvergingAdapter } from '../../../roles/ports/effects.ts';
import type { GitHub, GitHubParameters } from '../client.ts';
import { cutSummary } from '../cut-text.ts';
import { allPages } from '../pages.ts';
import { byId, decodeInput, decodeReply, IdSchema, ifFound, placeOf, refOf } from '../reply.ts';

const RunSchema = z.object({
  id: IdSchema,
  html_url: z.string().nullish(),
  external_id: z.string().nullish(),
  name: z.string(),
  app: z.object({ slug: z.string().optional() }).nullish(),
  status: z.string(),
  conclusion: z.string().nullish(),
  output: z.object({ title: z.string().nullish(), summary: z.string().nullish() }).nullish(),
});
type Run = z.infer<typeof RunSchema>;

/** Precedes the key of a run that has given it up. */
const RELEASED = 'again ';

const CREATE = 'POST /repos/{owner}/{repo}/check-runs';
const UPDATE = 'PATCH /repos/{owner}/{repo}/check-runs/{check_run_id}';
const LIST = 'GET /repos/{owner}/{repo}/commits/{ref}/check-runs';

/**
 * Creates check runs of a commit (E2) as an App. Their key is the `external_id`, which only Apps can set. A check run
 * cannot be deleted or, once completed, be in progress again, and of an App's runs with one name the newest is shown and
 * counts. So a write changes the newest run or adds a newer one, and a run that is no longer needed gives up its key.
 * https://docs.github.com/rest/checks/runs
 */
export class CheckRunEffect implements ConvergingAdapter {
  readonly class = 'converging';
  readonly #github: GitHub;

  constructor({ github }: { readonly github: GitHub }) {
    this.#github = github;
  }

  async list(target: EffectTarget, key: EffectKey, signal: AbortSignal): Promise<readonly EffectRef[]> {
    return (await this.#runs(target, signal)).filter((run) => run.external_id === key).map(refOf);
  }

  async write(target: EffectTarget, marker: Marker, body: unknown, signal: AbortSignal): Promise<EffectRef> {
    const { repository, sha } = commitOf(target);
    const run = { head_sha: sha, external_id: marker.key, ...fieldsOf(marker, body) };
    const reply = await this.#github.request(CREATE, { ...placeOf(repository), ...run }, signal);
    const made = decodeReply(RunSchema, reply, CREATE);
    if (isCompleted(made)) await this.#completeOlder(target, made, await this.#runs(target, signal), signal);
    return refOf(made);
  }

  async rewrite(target: EffectTarget, id: string, marker: Marker, body: unknown, signal: AbortSignal): Promise<void> {
    const wanted = fieldsOf(marker, body);
    const runs = await this.#runs(target, signal);
    const own = runs.find((run) => String(run.id) === id);
    if (own === undefined) return;
    const newest = runs.findLast((run) => isSameCheck(run, own)) ?? own;
    const isShown = isSameText(newest, wanted);
    if (!isShown && (newest !== own || (isCompleted(own) && !isCompleted(wanted)))) {
      await this.#release(target, own, signal);
      await this.write(target, marker, body, signal);
      return;
    }
    if (!isShown) await this.#update(target, own, wanted, signal);
    await this.#completeOlder(target, { ...newest, ...wanted }, runs, signal);
  }

  async remove(target: EffectTarget, id: string, signal: AbortSignal): Promise<void> {
    const runs = await this.#runs(target, signal);
    const duplicate = runs.find((run) => String(run.id) === id);
    if (duplicate === undefined) return;
    await this.#completeOlder(target, duplicate, runs, signal);
    await this.#release(target, duplicate, signal);
  }

  /** Gives a completed run's result to the older runs of its name that are still in progress, as nobody else will. */
  async #completeOlder(target: EffectTarget, run: Run, runs: readonly Run[], signal: AbortSignal): Promise<void> {
    if (!isCompleted(run)) return;
    const { status, conclusion, output } = run;
    const result = { status, conclusion, ...(output?.title && output.summary && { output }) };
    for (const other of runs) {
      const isLeft = !isCompleted(other) && isSameCheck(other, run) && other.id < run.id;
      if (isLeft) await this.#update(target, other, result, signal);
    }
  }

  async #release(target: EffectTarget, run: Run, signal: AbortSignal): Promise<void> {
    if (!run.external_id?.startsWith(RELEASED)) {
      await this.#update(target, run, { external_id: `${RELEASED}${run.external_id}` }, signal);
    }
  }

  async #update(target: EffectTarget, { id }: Run, fields: GitHubParameters, signal: AbortSignal): Promise<void> {
    const place = { ...placeOf(commitOf(target).repository), check_run_id: String(id) };
    await ifFound(this.#github.request(UPDATE, { ...place, ...fields }, signal));
  }

  /** Returns all runs of the commit, lowest id first. */
  async #runs(target: EffectTarget, signal: AbortSignal): Promise<readonly Run[]> {
    const { repository, sha } = commitOf(target);
    const parameters = { ...placeOf(repository), ref: sha, filter: 'all' };
    const pages = { route: LIST, parameters, schema: RunSchema, at: 'check_runs' };
    return (await allPages(this.#github, pages, signal)).items.toSorted(byId);
  }
}

function fieldsOf(marker: Marker, body: unknown) {
  const { name, conclusion, title, summary, url, unfinished } = decodeInput('check-run', CheckBodySchema, body);
  return {
    name,
    // Any conclusion would complete the run.
    ...(unfinished === 'pending' ? { status: 'in_progress' } : { status: 'completed', conclusion }),
    ...(url !== undefined && { details_url: url }),
    // GitHub sends an event for the check run. Its marker shows how many steps it is away from a person's action (T6).
    output: { title, summary: withMarker(cutSummary(summary), marker) },
  };
}

function isCompleted({ status }: Pick<Run, 'status'>): boolean {
  return status === 'completed';
}

function isSameCheck(a: Run, b: Run): boolean {
  return a.name === b.name && a.app?.slug === b.app?.slug;
}

function isSameText(run: Run, wanted: Omit<Run, 'id'>): boolean {
  const textOf = ({ name, status, conclusion, output }: Omit<Run, 'id'>) =>
    JSON.stringify([name, status, conclusion ?? null, output?.title, output?.summary]);
  return textOf(run) === textOf(wanted);
}

function commitOf(target: EffectTarget) {
  return decodeInput('check-run', CommitTargetSchema, target);
}
