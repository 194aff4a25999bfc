import * as z from 'zod';
import { MeshError } from '#protocols/errors.ts';
import type { CheckOutput, CheckRef } from '#roles/ports/forge/forge.ts';
import { IdSchema, splitRepository } from '../shared/rest.ts';
import type { GitHub, GitHubParameters } from './client.ts';
import { fetchOne } from './fetch-one.ts';

const RUNS = 'GET /repos/{owner}/{repo}/commits/{ref}/check-runs';
const ANNOTATIONS = 'GET /repos/{owner}/{repo}/check-runs/{check_run_id}/annotations';
const LOG = 'GET /repos/{owner}/{repo}/actions/jobs/{job_id}/logs';

const RunsSchema = z.object({
  check_runs: z.array(
    z.object({
      id: IdSchema,
      html_url: z.string().nullish(),
      conclusion: z.string().nullish(),
      app: z.object({ slug: z.string().optional() }).nullish(),
      output: z.object({ text: z.string().nullish() }).nullish(),
    }),
  ),
});
const AnnotationsSchema = z.array(
  z.object({
    path: z.string(),
    start_line: z.int(),
    annotation_level: z.string().nullish(),
    message: z.string().nullish(),
  }),
);

/**
 * Reads the text, annotations and log of a check run. A commit status has none of them.
 * https://docs.github.com/rest/checks/runs#list-check-run-annotations
 */
export async function readCheckOutput(
  github: GitHub,
  { repository, sha, name, url }: CheckRef,
  signal: AbortSignal,
): Promise<CheckOutput> {
  const place = splitRepository(repository);
  const listed = await fetchOne(github, RUNS, { ...place, ref: sha, check_name: name }, RunsSchema, signal);
  const failed = listed.check_runs.filter(({ conclusion }) => conclusion === 'failure' || conclusion === 'timed_out');
  const run = failed.find((each) => each.html_url === url) ?? failed[0];
  if (run === undefined) return { text: '', annotations: [] };
  const query = { ...place, check_run_id: run.id, per_page: 100 };
  const annotations = (await fetchOne(github, ANNOTATIONS, query, AnnotationsSchema, signal))
    .toSorted((a, b) => Number(b.annotation_level === 'failure') - Number(a.annotation_level === 'failure'))
    .map(({ path, start_line: line, message }) => ({ path, line, message: message ?? '' }));
  // An Actions job has the same id as its check run.
  const isJob = run.app?.slug === 'github-actions';
  const log = isJob ? await readJobLog(github, { ...place, job_id: run.id }, signal) : undefined;
  return { text: run.output?.text ?? '', annotations, log };
}

/**
 * Returns the log up to its last error, after which the runner only cleans up. Undefined if it cannot be read: that
 * needs its own permission, and network access to the storage that GitHub redirects to.
 * https://docs.github.com/rest/actions/workflow-jobs#download-job-logs-for-a-workflow-run
 */
async function readJobLog(github: GitHub, job: GitHubParameters, signal: AbortSignal): Promise<string | undefined> {
  try {
    const { data } = await github.request(LOG, job, signal);
    const lines = String(data ?? '').split('\n');
    const lastError = lines.findLastIndex((line) => line.startsWith('##[error]'));
    return (lastError < 0 ? lines : lines.slice(0, lastError + 1)).join('\n');
  } catch (error) {
    signal.throwIfAborted();
    if (error instanceof MeshError) return undefined;
    throw error;
  }
}
