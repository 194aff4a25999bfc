import assert from 'node:assert/strict';
import { chmod, mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { runCli } from '../../../../../../daemon/commands/cli/cli.ts';
import { SERVICE } from '../../../../../../daemon/commands/cli/terminal.ts';
import { giveToPowerless, tryPowerless } from '../../../../../support/powerless.ts';
import { errorPattern } from '../../../../error-pattern.ts';
import { fakeTerminal } from '../fake-terminal.ts';
import { temporaryFolder } from '../operator-server.ts';

/** A machine with a service, whose files are in a folder of the test. */
async function machineWith(t: TestContext, files: Readonly<Record<string, string>>) {
  const dir = await temporaryFolder(t);
  await chmod(dir, 0o755);
  for (const [name, text] of Object.entries(files)) await writeFile(join(dir, name), text, { mode: 0o644 });
  const config = join(dir, 'mindmesh.yaml');
  const service = { config, environment: join(dir, 'environment'), user: 'nobody', home: '/var/lib/service' };
  const cwd = join(dir, 'elsewhere');
  await mkdir(cwd);
  const run = async (...argv: string[]) => {
    const terminal = { ...fakeTerminal({ cwd }), service };
    return { code: await runCli(argv, terminal), out: terminal.out(), err: terminal.err() };
  };
  return { dir, cwd, config, run };
}

test('cli / service / its places are those of the systemd unit', async () => {
  const unit = await readFile(
    new URL('../../../../../../scripts/build/packages/mindmesh.service', import.meta.url),
    'utf8',
  );
  const { config, environment, user } = SERVICE;
  for (const line of [`--config ${config}`, `EnvironmentFile=-${environment}`, `User=${user}`]) {
    assert.ok(unit.includes(`${line}\n`), line);
  }
});

test('cli / service / config validate checks its file, unless this folder has one', async (t) => {
  const { cwd, config, run } = await machineWith(t, { 'mindmesh.yaml': 'node:\n\torg: acme\n' });
  const { code, err } = await run('config', 'validate');
  assert.equal(code, 2);
  assert.ok(err.includes(`${config}:2`), err);
  await writeFile(join(cwd, 'mindmesh.yaml'), 'node: { org: own }\n');
  assert.match((await run('config', 'validate')).out, /valid: .*\(org: own,/);
});

test('cli / service / the commands for the configuration read its file, its variables and its home', async (t) => {
  const { config, run } = await machineWith(t, {
    'mindmesh.yaml': 'node: { org: acme, dataDir: ~/data }\nmodel: { apiKey: { env: KEY } }\n',
    environment: '# The model\nKEY="not-a-real-key"\nAI_MODEL_NAME=little\n',
  });
  for (const named of [[], ['--config', config]]) {
    assert.match((await run('config', 'validate', ...named)).out, /mindmesh\.yaml is valid: .*\(org: acme,/);
  }
  assert.match((await run('config', 'explain', 'node.org')).out, /acme/);
  assert.match((await run('config', 'explain', 'model.name')).out, /little/);
  assert.match((await run('config', 'view', '--changed')).out, /\/var\/lib\/service\/data/);
});

test('cli / service / a secret that its user cannot read is invalid, also for root', async (t) => {
  const { dir, run } = await machineWith(t, { 'mindmesh.yaml': 'github: { token: { file: token } }\n' });
  const file = join(dir, 'token');
  // Somebody else than root can only close a file to themselves.
  await writeFile(file, 'not-a-real-token', { mode: process.geteuid?.() === 0 ? 0o600 : 0 });
  const before = [process.geteuid?.(), process.getegid?.()];
  const { code, err } = await run('config', 'validate');
  assert.notEqual(code, 0);
  assert.match(err, /permission denied\nfix: .*chown (?!root)\S+ \S+token\n/s);
  assert.deepEqual([process.geteuid?.(), process.getegid?.()], before);
  await giveToPowerless(file);
  await chmod(file, 0o600);
  assert.equal((await run('config', 'validate')).code, 0);
});

test('cli / service / a user to whom its folder is closed is told to use sudo', async (t) => {
  const { dir } = await machineWith(t, {});
  const closed = join(dir, 'closed');
  await mkdir(closed, { mode: 0 });
  const { code, message } = await tryPowerless('find-service', join(closed, 'mindmesh.yaml'));
  await chmod(closed, 0o700);
  assert.equal(code, 'not-allowed');
  assert.match(message ?? '', errorPattern('not-allowed', { action: /socket/ }));
});

test('cli / config validate / settings without effect are named, and the node may still start', async (t) => {
  const limit = { tokens: 100_000 };
  const budgets = { generals: { developper: limit, qa: limit }, repositories: { shop: limit } };
  const { run } = await machineWith(t, {
    'mindmesh.yaml': JSON.stringify({ node: { dataDir: '$STATE/x' }, model: { budgets } }),
    'orgs.yaml': `orgs:\n  globex:\n    keys: [${'A'.repeat(43)}]\n    share: { repositories: [acme/*, "!payroll"] }\n`,
  });
  const { code, out } = await run('config', 'validate', '-o', 'json');
  const problems: string[] = JSON.parse(out).concerns.map(({ problem }: { problem: string }) => problem);
  assert.deepEqual([code, problems.length], [0, 4]);
  assert.match(
    problems.join('\n'),
    /developper has no effect.*\n.*shop has no effect.*\nnode\.dataDir .*\$STATE was not expanded.*\norgs\.yaml:4: .*shares nothing$/,
  );
  assert.match((await run('policy', 'test')).out, /shares\s+nothing/);
});
