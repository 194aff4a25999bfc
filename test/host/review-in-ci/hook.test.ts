import assert from 'node:assert/strict';
import { join } from 'node:path';
import { after, before, type TestContext, test } from 'node:test';
import { installPreCommit } from '../../../scripts/rigs/pre-commit/install.ts';
import { DEFECT, finding, LOGIN, STRICT_LOGIN } from '../../e2e/review-command/rig.ts';
import { fillIn, readExamples, readPage } from '../../journeys/manual.ts';
import type { Mind } from '../../support/model-servers/model-server.ts';
import { startOfflineRig } from './offline.ts';
import { BUILD, createRelease, type Release, serveRelease, TAG } from './release-site.ts';

const PRE_COMMIT = 'python3 -m pre_commit';
const COMMIT = 'git -c user.name=Alice -c user.email=alice@example.com commit --message Change';

let release: Release;
before(async () => {
  release = await createRelease();
}, BUILD);
after(() => release.remove());

/** A repository with the manual's hook at the release's tag. */
async function startRepository(t: TestContext, mind: Mind, hookOptions = '') {
  const site = await serveRelease(t, release);
  const rig = await startOfflineRig(t, mind, [site.url]);
  const [example] = readExamples('docs/review-in-ci.md', '## Before a commit').yaml;
  const config = fillIn(example, { 'https://HOST/OWNER/mindmesh.git': site.gitUrl, COMMIT: TAG });
  rig.commit({
    '.pre-commit-config.yaml': `${config}        ${hookOptions}\n`,
    '.mindmesh.yaml': 'reviews: {paths: ["!private/**"]}\n',
    'mindmesh.yaml': 'model: {enabled: "off"}\n',
    'src/login.ts': STRICT_LOGIN,
  });
  const env = { ...rig.key, PYTHONPATH: await installPreCommit(), PRE_COMMIT_HOME: join(rig.home, 'pre-commit') };
  return { ...rig, site, type: (line: string) => rig.shell(line, env) };
}

test("host / reviews in CI / pre-commit runs the release's package, which stops a commit with a defect", async (t) => {
  let found: readonly object[] = [DEFECT];
  const rig = await startRepository(t, (asked) => finding(...found)(asked));
  const countCommits = () => Number(rig.git('rev-list', '--count', 'HEAD'));

  rig.write({ 'src/login.ts': LOGIN, 'private/plan.ts': 'export const excluded = 1;\n' });
  rig.git('add', '.');
  rig.write({ 'src/login.ts': STRICT_LOGIN, 'src/draft.ts': 'export const untracked = 1;\n' });
  const stopped = await rig.type(`${PRE_COMMIT} install && ${COMMIT}`);
  assert.match(stopped.err, /mindmesh review\.+Failed.*exit code: 1.*high {2}Loose comparison/s);
  assert.deepEqual([stopped.code, countCommits()], [1, 1]);
  assert.doesNotMatch(rig.prompts(), /untracked = 1|excluded = 1/);

  // With --all, git passes a temporary index to the hook.
  found = [{ ...DEFECT, severity: 'low', title: 'Unclear names' }];
  rig.write({ 'src/login.ts': STRICT_LOGIN.replace('b;', 'b.trim();') });
  const passed = await rig.type(`${COMMIT} --all`);
  assert.match(passed.err, /mindmesh review\.+Passed.*low {2}Unclear names.*b\.trim\(\)/s);
  assert.deepEqual([passed.code, countCommits()], [0, 2]);

  const amended = await rig.type(`${COMMIT} --amend`);
  assert.match(amended.err, /Passed.*No changes to review/s);
  assert.match((await rig.type(`${PRE_COMMIT} run --all-files`)).out, /Nothing was reviewed.*--from-ref/s);
  assert.equal(rig.site.downloads, 1);
});

test('host / reviews in CI / pre-commit reviews a range, and the commits of a push', async (t) => {
  const args = 'args: [--fail-on, high, --results-dir, .mindmesh-results]';
  assert.ok(readPage('docs/review-in-ci.md').includes(args));
  const rig = await startRepository(t, finding(DEFECT), `stages: [pre-commit, pre-push]\n        ${args}`);
  rig.git('init', '-q', '--bare', '../origin.git');
  rig.git('remote', 'add', 'origin', '../origin.git');
  rig.git('switch', '-qc', 'topic');
  rig.commit({ 'src/login.ts': LOGIN });
  rig.git('switch', '-q', 'main');
  rig.commit({ 'src/colleague.ts': 'colleagueLine();\n' });
  rig.git('push', '-q', 'origin', 'main');

  const range = `${PRE_COMMIT} run --from-ref origin/main --to-ref topic`;
  const calls: number[] = [];
  for (const line of [range, range, `${PRE_COMMIT} install -t pre-push && git push origin topic`]) {
    const { code, out, err } = await rig.type(line);
    assert.match(out + err, /mindmesh review\.+Failed.*high {2}Loose comparison/s);
    assert.doesNotMatch(out + err, /files were modified/);
    assert.equal(code, 1);
    calls.push(rig.asked.length);
  }
  assert.equal(calls[1], calls[0]);
  assert.doesNotMatch(rig.prompts(), /colleagueLine/);
  assert.equal(rig.git('ls-remote', 'origin', 'topic'), '');
});
