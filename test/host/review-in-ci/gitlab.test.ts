import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readdirSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { dirname, join } from 'node:path';
import { json } from 'node:stream/consumers';
import { after, before, type TestContext, test } from 'node:test';
import { parse } from 'yaml';
import { installGitLabCiLocal } from '../../../scripts/rigs/ci-runners/install.ts';
import { installReviewdog } from '../../../scripts/rigs/reviewdog/install.ts';
import { DEFECT, finding, LOGIN, STRICT_LOGIN } from '../../e2e/review-command/rig.ts';
import { fillIn, readExamples, readPage } from '../../journeys/manual.ts';
import { needTool } from '../need.ts';
import { startOfflineRig, toFlags, type Variables } from './offline.ts';
import { BUILD, createRelease, type Release, serveRelease, TAG } from './release-site.ts';

const PAGE = 'docs/review-in-ci.md';
const [CODE_QUALITY = ''] = readExamples(PAGE, '## GitLab Code Quality').yaml;
const FIXED = { ...DEFECT, detail: 'It converts types.\n/merge', endLine: 2, replacement: '  return a === b;' };
const VAGUE = { severity: 'low', title: 'Two changes in one', detail: 'Split them.' };
const REPORT = [
  ['critical', { path: 'src/login.ts', lines: { begin: 2, end: 2 } }],
  ['minor', { path: 'src/login.ts', lines: { begin: 1, end: 1 } }],
];

interface Discussion {
  readonly body: string;
  readonly position: { readonly new_path: string; readonly new_line: number; readonly head_sha: string };
}

interface Run {
  readonly jobs?: string;
  readonly ref?: string;
  readonly variables?: Variables;
  /** Runners' slots have their own checkouts, artifacts and copies of GitLab's cache, but one home directory. */
  readonly slot?: string;
}

let release: Release;
before(async () => {
  release = await createRelease();
}, BUILD);
after(() => release.remove());

/** A shell runner, and a merge request that introduces a defect. */
async function startRunner(t: TestContext, urls: readonly string[] = []) {
  needTool('rsync');
  const site = await serveRelease(t, release);
  const rig = await startOfflineRig(t, finding(FIXED, VAGUE), [site.url, ...urls]);
  const revParse = (name: string) => rig.git('rev-parse', name).trim();
  rig.git('remote', 'add', 'origin', `${site.url}/acme/app.git`);
  rig.commit({ 'src/login.ts': STRICT_LOGIN, 'mindmesh.yaml': 'model: {enabled: "off"}\n' });
  rig.write({ '.git/info/exclude': '/.slot-*\n' });
  const predefined = { CI_MERGE_REQUEST_IID: '7', CI_MERGE_REQUEST_DIFF_BASE_SHA: revParse('main') };
  rig.git('switch', '-qc', 'topic');
  rig.commit({ 'src/login.ts': LOGIN });
  const program = `${process.execPath} ${await installGitLabCiLocal()}`;

  async function run({ jobs = CODE_QUALITY, ref = TAG, variables, slot = 'a' }: Run = {}) {
    const state = `.slot-${slot}`;
    const pinned = fillIn(jobs, { 'https://HOST/OWNER/mindmesh.git': site.gitUrl }).replaceAll(/\bCOMMIT\b/g, ref);
    rig.write({ [`${state}/pipeline.yml`]: pinned });
    const { code, out, err } = await rig.shell(
      `${program} --force-shell-executor --shell-isolation --no-artifacts-to-source --no-color \\
        --state-dir ${state} --file ${state}/pipeline.yml \\
        ${toFlags('--variable', { ...predefined, ...rig.key, ...variables })}`,
      {},
    );
    const readReport = () => {
      // gitlab-ci-local does not collect this kind of report.
      const file = join(rig.root, state, 'builds/review', parse(jobs).review.artifacts.reports.codequality);
      const issues: { severity: string; location: object }[] = JSON.parse(readFileSync(file, 'utf8'));
      return issues.map(({ severity, location }) => [severity, location]);
    };
    return { code, log: out + err, readReport };
  }

  /** Checks out what GitLab tests in a merge train: the target branch, an earlier merge request, and this one. */
  function mergeIntoTrain(): Variables {
    rig.git('switch', '-q', 'main');
    rig.commit({ 'src/colleague.ts': 'colleagueLine();\n' });
    rig.git('switch', '-q', '--detach');
    rig.commit({ 'src/earlier.ts': 'earlierLine();\n' });
    rig.git('merge', '-q', '--no-ff', '--no-edit', 'topic');
    return {
      CI_MERGE_REQUEST_TARGET_BRANCH_SHA: revParse('main'),
      CI_MERGE_REQUEST_SOURCE_BRANCH_SHA: revParse('topic'),
    };
  }
  return { ...rig, site, run, mergeIntoTrain };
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

test("host / reviews in CI / GitLab / jobs share a shell runner and the release's package, and reuse results", async (t) => {
  const runner = await startRunner(t);
  for (const { code, log, readReport } of await Promise.all([runner.run(), runner.run({ slot: 'b' })])) {
    assert.equal(code, 1, log);
    assert.deepEqual(readReport(), REPORT, log);
  }
  const [calls, { downloads }] = [runner.asked.length, runner.site];
  assert.notEqual(downloads, 0);

  runner.git('commit', '-q', '--allow-empty', '-m', 'Run the pipeline again');
  const { code, log, readReport } = await runner.run();
  assert.deepEqual([code, readReport()], [1, REPORT], log);
  assert.deepEqual([runner.asked.length, runner.site.downloads], [calls, downloads], log);

  const withoutKey = await runner.run({ variables: { OPENAI_API_KEY: '', OPENAI_BASE_URL: '' } });
  assert.match(withoutKey.log, /no model is configured.*FAIL 2/s);
  assert.deepEqual(
    readdirSync(join(runner.home, 'tmp')).filter((name) => name.startsWith('tmp.')),
    [],
  );
});

test('host / reviews in CI / GitLab / a package with a wrong checksum is refused', async (t) => {
  const runner = await startRunner(t);
  runner.site.checksum = '0'.repeat(64);
  const { code, log } = await runner.run();
  assert.match(log, /checksum/);
  assert.deepEqual([code, runner.asked.length], [1, 0]);
});

test(
  "host / reviews in CI / GitLab / a pinned commit is built once, and then comes from GitLab's cache",
  BUILD,
  async (t) => {
    const runner = await startRunner(t);
    const ref = release.commit;
    const first = await runner.run({ ref });
    assert.deepEqual(first.readReport(), REPORT, first.log);

    runner.replaceMachine();
    const second = await runner.run({ ref, variables: runner.withoutPackages });
    assert.deepEqual(second.readReport(), REPORT, second.log);
    assert.equal(runner.site.downloads, 0);
  },
);

test("host / reviews in CI / GitLab / in a merge train, reviewdog posts the findings of the merge request's own change", async (t) => {
  const gitLab = await startGitLab(t);
  const runner = await startRunner(t, [gitLab.url]);
  const edits = { '-o codequality': '-o rdjson', 'reports: { codequality: review.json }': 'paths: [review.json]' };
  for (const text of Object.entries(edits).flat()) assert.ok(readPage(PAGE).includes(`\`${text}\``), text);
  const comments = fillIn(readExamples(PAGE, '## reviewdog').yaml[0], {
    'go install github.com/reviewdog/reviewdog/cmd/reviewdog@v0.20.3': `PATH=${dirname(await installReviewdog())}:$PATH`,
  });
  const train = runner.mergeIntoTrain();
  const { code, log } = await runner.run({
    jobs: fillIn(CODE_QUALITY, edits) + comments,
    variables: { ...train, CI_API_V4_URL: `${gitLab.url}/api/v4`, REVIEWDOG_GITLAB_API_TOKEN: 'token' },
  });
  assert.equal(code, 1, log);
  assert.match(log, /PASS +review-comments/);
  assert.doesNotMatch(runner.prompts(), /colleague|earlierLine/);
  for (const { position } of gitLab.discussions)
    assert.equal(position.head_sha, train.CI_MERGE_REQUEST_SOURCE_BRANCH_SHA);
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
