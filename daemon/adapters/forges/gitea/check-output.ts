import * as z from 'zod';
import { findActionsRun } from '#protocols/repositories/actions-run.ts';
import type { CheckOutput, CheckRef } from '#roles/ports/forge/forge.ts';
import { ifVisible, type RestApi, splitRepository } from '../shared/rest.ts';
import { REPOSITORY_PATH } from './pulls.ts';

const ACTIONS = `GET ${REPOSITORY_PATH}/actions`;
const RunSchema = z.object({ id: z.int(), html_url: z.string().optional() });
const JobSchema = z.object({ id: z.int(), name: z.string(), conclusion: z.string().optional() });
const MAX_RUNS = 50;
const MAX_JOBS = 256;

/** Reads the log of a failed Actions job. Other statuses have only a summary. */
export async function readCheckOutput(api: RestApi, check: CheckRef, signal: AbortSignal): Promise<CheckOutput> {
  const log = await ifVisible(readJobLog(api, check, signal));
  return { text: '', annotations: [], ...(log && { log }) };
}

async function readJobLog(
  api: RestApi,
  { repository, sha, name, url }: CheckRef,
  signal: AbortSignal,
): Promise<string | undefined> {
  const place = splitRepository(repository);
  const runs = { route: `${ACTIONS}/runs`, schema: RunSchema, listField: 'workflow_runs', limit: MAX_RUNS };
  const jobs = { route: `${ACTIONS}/runs/{id}/jobs`, schema: JobSchema, listField: 'jobs', limit: MAX_JOBS };
  const all = (await api.fetchAll({ ...runs, parameters: { ...place, head_sha: sha } }, signal)).items;
  const own = all.filter((run) => url !== undefined && findActionsRun(run.html_url) === findActionsRun(url));
  for (const { id } of own.length > 0 ? own : all) {
    const { items } = await api.fetchAll({ ...jobs, parameters: { ...place, id } }, signal);
    // The status of a job is named `WORKFLOW / JOB (EVENT)`.
    const job = items.find((each) => each.conclusion === 'failure' && name.includes(` / ${each.name} (`));
    if (job !== undefined)
      return api.fetchOne(`${ACTIONS}/jobs/{id}/logs`, { ...place, id: job.id }, z.string(), signal);
  }
  return undefined;
}
