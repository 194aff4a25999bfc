import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { installActionlint } from '../../../scripts/build/packages/programs.ts';
import { ACTION_TEXT, USES, WORKFLOWS } from '../../e2e/review-command/action-step.ts';
import { fillIn } from '../../journeys/manual.ts';
import { startAct } from './act.ts';
import { startOfflineRig } from './offline.ts';
import { BUILD, createRelease, type Release } from './release-site.ts';

const DEFECT_REPORT = /high {2}Loose comparison/;
const UPLOAD_SARIF = `inputs: { sarif_file: { required: true } }
runs: { using: composite, steps: [{ shell: bash, run: 'cp \${{ inputs.sarif_file }} "$UPLOADED"' }] }
`;
const WITH_CACHE = fillIn(WORKFLOWS.pullRequest, { 'post: true': 'post: true, cache: true' });

function addLastStep(workflow: string, step: string): string {
  return fillIn(workflow, { '  not-reviewed:': `      - ${step}\n  not-reviewed:` });
}

let release: Release;
before(async () => {
  release = await createRelease();
}, BUILD);
after(() => release.remove());

test('host / reviews in CI / GitHub / actionlint accepts the examples with the inputs of the action', async (t) => {
  const rig = await startOfflineRig(t);
  const lint = async (workflow: string) => {
    const local = fillIn(workflow, { [USES]: './' });
    rig.write({ 'action.yml': ACTION_TEXT, '.github/workflows/review.yml': local });
    return rig.shell(await installActionlint(), {});
  };
  for (const workflow of Object.values(WORKFLOWS))
    assert.deepEqual(await lint(workflow), { code: 0, out: '', err: '' });
  assert.match(
    (await lint(fillIn(WORKFLOWS.pullRequest, { 'fail-on': 'fails-on' }))).out,
    /input "fails-on" is not defined/,
  );
});

test("host / reviews in CI / GitHub / the release's package posts, and an empty commit fails without a model call", async (t) => {
  const runner = await startAct(t, release);
  const env = runner.withoutPackages;
  const first = await runner.run(WITH_CACHE, { env });
  assert.match(first.log, DEFECT_REPORT);
  assert.deepEqual([first.code, runner.site.downloads], [1, 1]);
  const [calls, remarks] = [runner.asked.length, await runner.listRemarks()];
  assert.match(remarks.join(), /Loose comparison/);

  runner.replaceMachine();
  await runner.pushEmptyCommit();
  const second = await runner.run(WITH_CACHE, { env });
  assert.match(second.log, DEFECT_REPORT);
  assert.deepEqual([second.code, runner.asked.length], [1, calls], second.log);
  assert.equal((await runner.listRemarks()).length, remarks.length);
});

test("host / reviews in CI / GitHub / by default, a release's tag restores no cache", async (t) => {
  const { log } = await (await startAct(t, release)).run(WORKFLOWS.pullRequest);
  assert.match(log, DEFECT_REPORT);
  assert.doesNotMatch(log, /Restore the program|Restore earlier results|Not reviewed/);
});

test('host / reviews in CI / GitHub / a fork and Dependabot are not reviewed, and the workflow says so', async (t) => {
  const runner = await startAct(t, release);
  for (const job of [{ isFork: true }, { actor: 'dependabot[bot]' }]) {
    const { code, log } = await runner.run(WORKFLOWS.pullRequest, { ...job, secrets: { OPENAI_API_KEY: '' } });
    assert.match(log, /::warning title=Not reviewed::/);
    assert.doesNotMatch(log, /\/review *\].*Job succeeded/);
    assert.equal(code, 0, log);
  }
});

test('host / reviews in CI / GitHub / a package with a wrong checksum is refused', async (t) => {
  const runner = await startAct(t, release);
  runner.site.checksum = '0'.repeat(64);
  const { code, log } = await runner.run(WORKFLOWS.pullRequest);
  assert.match(log, /mindmesh: .*checksum/);
  assert.deepEqual([code, runner.asked.length], [1, 0]);
});

test(
  'host / reviews in CI / GitHub / a pinned commit is built once, leaves the job its Node, and then comes from the cache',
  BUILD,
  async (t) => {
    const runner = await startAct(t, release);
    const ref = release.commit;
    const later = addLastStep(WORKFLOWS.pullRequest, '{ if: always(), run: echo "later steps have $(node -v)" }');
    const { log } = await runner.run(later, { ref });
    assert.match(log, DEFECT_REPORT);
    assert.match(log, /later steps have v20\./);
    runner.replaceMachine();
    assert.match((await runner.run(WORKFLOWS.pullRequest, { ref, env: runner.withoutPackages })).log, DEFECT_REPORT);
    assert.equal(runner.site.downloads, 0);
  },
);

test('host / reviews in CI / GitHub / the action writes SARIF, fails without a key, and runs no input', async (t) => {
  const runner = await startAct(t, release);
  const [uploaded, ran] = [join(runner.home, 'uploaded.sarif'), join(runner.home, 'ran')];
  const baseBranch = '$(>$RAN)`>$RAN`";>$RAN;"';
  runner.git('update-ref', `refs/remotes/origin/${baseBranch}`, 'origin/main');
  runner.write({ 'mindmesh.yaml': 'model: {enabled: "off"}\n', '../codeql/upload-sarif/action.yml': UPLOAD_SARIF });
  const actions = { 'github/codeql-action@v4': join(runner.home, 'codeql') };
  const job = { baseBranch, actions, env: { UPLOADED: uploaded, RAN: ran } };
  const { code, log } = await runner.run(WORKFLOWS.codeScanning, job);
  assert.equal(code, 0, log);
  const { runs } = JSON.parse(readFileSync(uploaded, 'utf8'));
  assert.match(runs[0].results[0].message.text, /^Loose comparison/);
  assert.equal(existsSync(ran), false);

  const withoutModel = (workflow: string) =>
    runner.run(workflow, { ...job, secrets: { OPENAI_API_KEY: '' }, env: { ...job.env, OPENAI_BASE_URL: '' } });
  const required = await withoutModel(WORKFLOWS.codeScanning);
  assert.match(required.log, /no model is configured/);
  assert.equal(required.code, 1);
  const optional = await withoutModel(
    fillIn(WORKFLOWS.codeScanning, { 'format: sarif': 'format: sarif\n          require-model: false' }),
  );
  assert.equal(optional.code, 0, optional.log);
});

test('host / reviews in CI / GitHub / a server without actions/cache runs the review', async (t) => {
  // A runner downloads every remote action of this file when the job starts.
  assert.doesNotMatch(ACTION_TEXT, /^[ -]*uses: (?!\.\/)/m);
  const runner = await startAct(t, release);
  for (const cache of [false, true]) {
    const workflow = fillIn(WORKFLOWS.pullRequest, { 'fail-on: high': `cache: ${cache}` });
    const { code, log } = await runner.run(workflow, { hasCacheAction: false });
    assert.match(log, DEFECT_REPORT);
    assert.deepEqual([code, log.includes('Restore earlier results')], [0, cache], log);
  }
});

test('host / reviews in CI / GitHub / a read-only cache is not written, and the workspace is left empty', async (t) => {
  const runner = await startAct(t, release);
  const workflow = addLastStep(fillIn(WITH_CACHE, { ', fail-on: high': '' }), 'run: test -z "$(ls -A)"');
  const { code, log } = await runner.run(workflow, { env: { ACTIONS_CACHE_MODE: 'read' } });
  assert.equal(code, 0, log);
  assert.match(log, /Not caching the results: this job's cache mode is read/);
  assert.doesNotMatch(log, /Save the results/);
});

test('host / reviews in CI / GitHub / a cache action that is already in the workspace is not run', async (t) => {
  const runner = await startAct(t, release);
  const workflow = fillIn(WITH_CACHE, { 'steps:': 'steps:\n      - run: mkdir .mindmesh-cache-action' });
  const { log } = await runner.run(workflow);
  assert.match(log, DEFECT_REPORT);
  assert.match(log, /Not using the cache: cannot create /);
  assert.doesNotMatch(log, /Restore earlier results|Find files to cache|Remove the cache action/);
});
