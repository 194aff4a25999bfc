import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join, resolve } from 'node:path';
import { json } from 'node:stream/consumers';
import { type TestContext, test } from 'node:test';
import { parse } from 'yaml';
import { installReviewdog } from '../../../scripts/reviewdog/install.ts';
import { DEFECT, finding, LOGIN, STRICT_LOGIN } from '../../e2e/review-command/rig.ts';
import { fillIn, readExamples } from '../../journeys/manual.ts';
import { startOfflineRig, type Variables } from './offline.ts';

const ROOT = resolve(import.meta.dirname, '../../..');
const FIXED = { ...DEFECT, detail: 'It converts types.\n/merge', endLine: 2, replacement: '  return a === b;' };
const VAGUE = { severity: 'low', title: 'Two changes in one', detail: 'Split them.' };

interface Job {
  readonly variables?: Variables;
  readonly script: readonly string[];
}

interface Discussion {
  readonly body: string;
  readonly position: { readonly new_path: string; readonly new_line: number };
}

function readJobs(heading: string) {
  return parse(readExamples('docs/review-in-ci.md', heading).yaml[0] ?? '');
}

/** Starts a pipeline of a merge request that introduces a defect. */
async function startPipeline(t: TestContext, urls: readonly string[] = []) {
  const rig = await startOfflineRig(t, finding(FIXED, VAGUE), urls);
  rig.commit({ 'src/login.ts': STRICT_LOGIN, 'mindmesh.yaml': 'model: {enabled: "off"}\n' });
  rig.commit({ 'src/login.ts': LOGIN });
  const [base = '', head = ''] = rig.git('rev-parse', 'HEAD~', 'HEAD').split('\n');
  const predefined = { CI_MERGE_REQUEST_IID: '7', CI_MERGE_REQUEST_DIFF_BASE_SHA: base, CI_COMMIT_SHA: head };
  const run = ({ script, variables }: Job, values: Variables, more: Variables) =>
    rig.shell(fillIn(script.join('\n'), values), { ...predefined, ...variables, ...more });
  const review = (job: Job, more: Variables = rig.key) => run(job, { '/tmp/mindmesh': ROOT }, more);
  return { ...rig, run, review };
}

/** Serves the routes that reviewdog calls. https://docs.gitlab.com/api/discussions/ */
async function startGitLab(t: TestContext) {
  const discussions: Discussion[] = [];
  const server = createServer(async (request, response) => {
    const path = request.url?.split('?')[0] ?? '';
    const send = (body: unknown) => response.end(JSON.stringify(body));
    if (path.endsWith('/merge_requests/7')) return send({ target_project_id: 1, target_branch: 'main' });
    if (path.endsWith('/branches/main')) return send({ commit: { id: '0'.repeat(40) } });
    if (!path.endsWith('/merge_requests/7/discussions')) return response.writeHead(404).end();
    if (request.method === 'GET') return send([]);
    discussions.push((await json(request)) as Discussion);
    return send({});
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => void server.close());
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, discussions };
}

test('host / reviews in CI / the Code Quality job writes its report, and fails on a defect or without a key', async (t) => {
  const { review } = readJobs('## GitLab Code Quality');
  const pipeline = await startPipeline(t);
  const { code, err } = await pipeline.review(review);
  assert.equal(code, 1, err);
  const report = readFileSync(join(pipeline.root, review.artifacts.reports.codequality), 'utf8');
  const issues: { severity: string; location: object }[] = JSON.parse(report);
  assert.deepEqual(
    issues.map(({ severity, location }) => [severity, location]),
    [
      ['critical', { path: 'src/login.ts', lines: { begin: 2, end: 2 } }],
      ['minor', { path: 'src/login.ts', lines: { begin: 1, end: 1 } }],
    ],
  );
  assert.equal((await pipeline.review(review, { OPENAI_API_KEY: '', OPENAI_BASE_URL: '' })).code, 2);
});

test('host / reviews in CI / reviewdog posts each finding on the merge request, with its suggestion', async (t) => {
  const jobs = readJobs('## reviewdog');
  const gitLab = await startGitLab(t);
  const pipeline = await startPipeline(t, [gitLab.url]);
  assert.equal((await pipeline.review(jobs.review)).code, 1);
  const project = { CI_API_V4_URL: `${gitLab.url}/api/v4`, CI_PROJECT_NAMESPACE: 'acme', CI_PROJECT_NAME: 'app' };
  const variables = { ...project, REVIEWDOG_GITLAB_API_TOKEN: 'token' };
  const { code, err } = await pipeline.run(jobs['review-comments'], { reviewdog: await installReviewdog() }, variables);
  assert.equal(code, 0, err);
  const posted = gitLab.discussions.toSorted((a, b) => a.position.new_line - b.position.new_line);
  assert.deepEqual(
    posted.map(({ position }) => `${position.new_path}:${position.new_line}`),
    ['src/login.ts:1', 'src/login.ts:2'],
  );
  const [vague = '', fixed = ''] = posted.map(({ body }) => body);
  assert.match(vague, /\[mindmesh\].*code-review-general.*Two changes in one/s);
  assert.match(fixed, /Loose comparison.*```suggestion:-0\+0\n {2}return a === b;\n```/s);
  assert.doesNotMatch(fixed, /^\/merge/m);
});
