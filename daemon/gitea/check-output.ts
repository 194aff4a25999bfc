import * as z from 'zod';
import type { CheckOutput } from '../../roles/ports/forge/forge.ts';
import { type RestApi, splitRepository } from '../forge/rest.ts';
import { ifVisible } from './gitea-error.ts';
import { REPOSITORY_PATH } from './pulls.ts';

interface CheckName {
  readonly repository: string;
  readonly sha: string;
  readonly name: string;
}

const ACTIONS = `GET ${REPOSITORY_PATH}/actions`;
const RunSchema = z.object({ id: z.int() });
const JobSchema = z.object({ id: z.int(), name: z.string(), conclusion: z.string().optional() });
const MAX_RUNS = 50;
const MAX_JOBS = 256;

/** Reads the end of the log of a failed Actions job. Other statuses have only a summary. */
export async function readCheckOutput(api: RestApi, check: CheckName, signal: AbortSignal): Promise<CheckOutput> {
  const log = await ifVisible(readJobLog(api, check, signal));
  return { text: '', annotations: [], ...(log && { log: log.replaceAll(/^\d{4}-\d\d-\d\dT[\d:.]+Z /gm, '') }) };
}

async function readJobLog(
  api: RestApi,
  { repository, sha, name }: CheckName,
  signal: AbortSignal,
): Promise<string | undefined> {
  const place = splitRepository(repository);
  const runs = { route: `${ACTIONS}/runs`, schema: RunSchema, listField: 'workflow_runs', limit: MAX_RUNS };
  const jobs = { route: `${ACTIONS}/runs/{id}/jobs`, schema: JobSchema, listField: 'jobs', limit: MAX_JOBS };
  for (const { id } of (await api.fetchAll({ ...runs, parameters: { ...place, head_sha: sha } }, signal)).items) {
    const { items } = await api.fetchAll({ ...jobs, parameters: { ...place, id } }, signal);
    // The status of a job is named `WORKFLOW / JOB (EVENT)`.
    const job = items.find((each) => each.conclusion === 'failure' && name.includes(` / ${each.name} (`));
    if (job !== undefined)
      return api.fetchOne(`${ACTIONS}/jobs/{id}/logs`, { ...place, id: job.id }, z.string(), signal);
  }
  return undefined;
}
