import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ACCOUNTS } from '../../support/github-lab/accounts.ts';
import { startGitHubLab } from '../../support/github-lab/lab.ts';
import { LOGIN, STRICT_LOGIN, startRig } from './rig.ts';

test('e2e / review command / --prove fails before the review without a model or the sandbox', async (t) => {
  const rig = await startRig(t);
  rig.write({ 'src/login.ts': LOGIN });
  rig.write({ 'off.yaml': 'sandbox: {enabled: "off"}\n' }, rig.home);
  const keyless = await rig.review(['--prove'], { env: rig.bare });
  assert.deepEqual([keyless.code, keyless.out], [2, '']);
  assert.match(keyless.err, /--prove is set, but no model is configured\nfix: Set OPENAI_API_KEY/);
  const unconfined = await rig.review(['--prove', '--config', '../off.yaml']);
  assert.deepEqual([unconfined.code, unconfined.out], [1, '']);
  assert.match(unconfined.err, /no working sandbox.*\nfix: Set sandbox\.enabled/);
  assert.deepEqual([rig.asked, rig.leftovers()], [[], []]);
});

test('e2e / review command / --prove refuses the pull request of an untrusted author or a bot', async (t) => {
  const lab = await startGitHubLab({ repositories: [{ name: 'acme/app', files: { 'src/login.ts': STRICT_LOGIN } }] });
  t.after(() => lab.stop());
  const rig = await startRig(t);
  rig.write({ 'mindmesh.yaml': `github: {baseUrl: "${lab.url}", throttle: false}\n` }, rig.home);
  const env = { ...rig.env, MINDMESH_CONFIG: 'mindmesh.yaml', GITHUB_TOKEN: ACCOUNTS['mesh-bot'].token };
  for (const [author, reason] of [
    ['mallory', /because the author of the pull request has no write permission/],
    ['ci', /because a bot opened this pull request/],
  ] as const) {
    await lab.as('alice').push({ branch: author, files: { 'src/login.ts': LOGIN } });
    const url = `${lab.url}/acme/app/pull/${await lab.as(author).openPull({ head: author })}`;
    const { code, err } = await rig.review([url, '--prove'], { cwd: rig.home, env });
    assert.equal(code, 2, err);
    assert.match(err, reason);
  }
  assert.deepEqual(rig.asked, []);
});

test('e2e / review command / the settings of a checkout do not start a proof', async (t) => {
  const rig = await startRig(t);
  rig.commit({ '.mindmesh.yaml': 'reviews: {prove: low}\n', 'src/login.ts': STRICT_LOGIN });
  rig.write({ 'src/login.ts': LOGIN });
  const { findings, proofUsage, notes } = await rig.json([]);
  assert.deepEqual([findings.map(({ proof }) => proof), proofUsage], [[undefined], undefined]);
  assert.doesNotMatch(notes.join('\n'), /prove|proof/);
});
