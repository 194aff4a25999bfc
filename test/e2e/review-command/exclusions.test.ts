import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ACCOUNTS } from '../../support/github-lab/accounts.ts';
import { startGitHubLab } from '../../support/github-lab/lab.ts';
import { finding, LOGIN, startRig } from './rig.ts';

const SETTINGS = { '.mindmesh.yaml': 'reviews: { paths: ["!dump/**"] }\n' };
const CHANGE = { 'src/login.ts': LOGIN, 'dump/users.csv': 'forNobody\n' };

test('e2e / review command / an exclusion applies before it is committed, and excuses no file of its own change (T17)', async (t) => {
  const rig = await startRig(t, finding());
  rig.commit({ 'README.md': '# App\n' });
  rig.write({ ...CHANGE, ...SETTINGS });
  const own = await rig.json([]);
  assert.equal(own.state, 'partial');
  assert.match(JSON.stringify(own), /dump\/users\.csv/);

  rig.git('add', 'src', 'dump');
  assert.equal((await rig.json(['--staged'])).state, 'complete');
  assert.match(rig.prompts(), /function login/);

  rig.write({ '.mindmesh.yaml': 'reviews:\n\tpaths: ["!dump/**"]\n' });
  assert.match((await rig.review(['--staged'])).err, /the working tree.*indented with a tab/s);
  assert.doesNotMatch(rig.prompts(), /forNobody/);
});

test('e2e / review command / a pull request into an older branch obeys the default branch (T17)', async (t) => {
  const lab = await startGitHubLab({ repositories: [{ name: 'acme/app', files: { 'README.md': '# App\n' } }] });
  t.after(() => lab.stop());
  const rig = await startRig(t, finding());
  rig.write({ 'mindmesh.yaml': `github: {baseUrl: "${lab.url}", throttle: false}\n` }, rig.home);
  const alice = lab.as('alice');
  await alice.push({ branch: 'release', files: { VERSION: '1\n' } });
  await alice.push({ branch: 'backport', from: 'release', files: CHANGE });
  await alice.push({ branch: 'main', files: SETTINGS });
  const number = await alice.openPull({ head: 'backport', base: 'release', title: 'Backport the login' });
  const env = { ...rig.env, MINDMESH_CONFIG: 'mindmesh.yaml', GITHUB_TOKEN: ACCOUNTS['mesh-bot'].token };
  const { state } = await rig.json([`${lab.url}/acme/app/pull/${number}`], { cwd: rig.home, env });
  assert.equal(state, 'complete');
  assert.match(rig.prompts(), /function login/);
  assert.doesNotMatch(rig.prompts(), /forNobody/);
});

test('e2e / review command / a change that excludes everything is not excused (T17)', async (t) => {
  const rig = await startRig(t, finding());
  rig.commit({ 'README.md': '# App\n' });
  rig.commit({ ...CHANGE, '.mindmesh.yaml': 'reviews: { paths: ["!**"] }\n' });
  const { code, out, err } = await rig.review(['--base', 'HEAD~1']);
  assert.equal(code, 6, out + err);
  assert.match(out + err, /changed files are excluded by a pattern/);
  assert.doesNotMatch(rig.prompts(), /forNobody|function login/);
});

test('e2e / review command / the fixed rules report a token that the model does not see (T17)', async (t) => {
  const token = `ghp_${'Zq8'.repeat(4)}kT4mVx92LbRw7NcYd5HsPg3J`;
  const fix = {
    severity: 'high',
    title: 'Weak key',
    detail: 'Short.',
    where: '.env',
    line: 1,
    endLine: 1,
    replacement: 'APP_KEY=',
  };
  const rig = await startRig(t, finding(fix));
  rig.commit({ 'README.md': '# App\n' });
  rig.commit({ '.env': `APP_KEY=forNobody\nDEPLOY=${token}\n` });
  const { findings } = await rig.json(['--base', 'HEAD~1']);
  assert.ok(findings.some(({ title, line }) => title.startsWith('Hardcoded secret') && line === 2));
  assert.deepEqual(
    findings.filter(({ title }) => title === fix.title).map(({ replacement }) => replacement),
    [undefined],
  );
  assert.match(rig.prompts(), /APP_KEY=\[a value of a key file\]/);
  assert.doesNotMatch(rig.prompts() + JSON.stringify(findings), /forNobody/);
});
