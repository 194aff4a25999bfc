import assert from 'node:assert/strict';
import { type SpawnSyncReturns, spawnSync } from 'node:child_process';
import { mkdtempDisposableSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { parse } from 'yaml';

const WORKFLOW = readFileSync(join(import.meta.dirname, '../../.github/workflows/deploy-to.yml'), 'utf8');
const SECRETS = { CONFIG: 'kind: Config\n', VALUES: `secret: '100%s "$HOME" \\n'\n` };

function writeSecrets(cwd: string, secrets: typeof SECRETS): SpawnSyncReturns<string> {
  const { run } = parse(WORKFLOW).jobs.deploy.steps.find(({ id }: { id?: string }) => id === 'secrets');
  const env = { PATH: process.env.PATH, ENVIRONMENT: 'staging', ...secrets };
  return spawnSync('bash', ['--norc', '-eo', 'pipefail', '-c', run], { cwd, env, encoding: 'utf8' });
}

test('host / deploy workflow / reads no variable, which the runner would print', () => {
  assert.doesNotMatch(WORKFLOW, /\bvars\b/);
});

test('host / deploy workflow / writes its secrets unchanged to private files, and prints nothing', () => {
  using dir = mkdtempDisposableSync(join(tmpdir(), 'mm-deploy-'));
  const { status, stdout, stderr } = writeSecrets(dir.path, SECRETS);
  assert.deepEqual([status, stdout, stderr], [0, '', '']);
  for (const [file, text] of Object.entries({ kubeconfig: SECRETS.CONFIG, 'values.yaml': SECRETS.VALUES })) {
    assert.equal(readFileSync(join(dir.path, file), 'utf8'), text);
    assert.equal(statSync(join(dir.path, file)).mode & 0o777, 0o600);
  }
});

for (const [variable, secret] of Object.entries({ CONFIG: 'KUBECONFIG', VALUES: 'HELM_VALUES' })) {
  test(`host / deploy workflow / stops without ${secret}, with the command that sets it`, () => {
    using dir = mkdtempDisposableSync(join(tmpdir(), 'mm-deploy-'));
    const { status, stdout } = writeSecrets(dir.path, { ...SECRETS, [variable]: '' });
    assert.equal(status, 1);
    assert.ok(stdout.includes(`gh secret set ${secret} --env staging`), stdout);
    assert.deepEqual(readdirSync(dir.path), []);
  });
}
