import assert from 'node:assert/strict';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { before, type TestContext, test } from 'node:test';
import { parseAllDocuments } from 'yaml';
import { type GoModule, goPrograms } from '../../scripts/rigs/go-programs.ts';
import { runProgram } from '../../scripts/shared/run-program.ts';

const PATCHES = join(import.meta.dirname, '../../deploy/talos/machine');
const VALIDATOR: GoModule = {
  folder: join(import.meta.dirname, '../../scripts/rigs/talos/programs'),
  about: 'the validator of Talos from its Go module: about 2 minutes on two processors',
};

let validate = '';
before(
  async () => {
    const programs = await goPrograms('talos-programs', VALIDATOR);
    validate = join(programs, 'validate');
  },
  { timeout: 600_000 },
);

/** The validator is that of Talos 1.13, which has no KubeNodeConfig. */
const NEWER_PATCH = 'tailscale-1.14.yaml';

for (const file of readdirSync(PATCHES).filter((name) => name !== NEWER_PATCH)) {
  test(`tailnet / machine configs / ${file} makes a valid configuration of Talos`, () => {
    assert.match(runProgram(validate, [join(PATCHES, file)]), /is valid/);
  });
}

/** Applies the patches in turn. */
function applyPatches(t: TestContext, patches: readonly string[], flags: readonly string[] = []): string {
  const dir = mkdtempSync(join(tmpdir(), 'mindmesh-talos-'));
  t.after(() => rmSync(dir, { recursive: true }));
  const files = patches.map((patch, i) => {
    const file = join(dir, `${i}.yaml`);
    writeFileSync(file, patch);
    return file;
  });
  return runProgram(validate, [...flags, ...files]);
}

test('tailnet / machine configs / a key that Talos does not know is refused', (t) => {
  const patch = 'machine: { kubelet: { extraConfigs: { containerLogMaxSize: 1Mi } } }\n';
  assert.throws(() => applyPatches(t, [patch]), /extraConfigs/);
});

const EVERY_MACHINE = readFileSync(join(PATCHES, 'tailscale.yaml'), 'utf8');
const CONTROL_PLANE = readFileSync(join(PATCHES, 'tailscale-controlplane.yaml'), 'utf8');
const SHIPPED = [CONTROL_PLANE, EVERY_MACHINE];

test('tailnet / machine configs / a worker takes tailscale.yaml and refuses the settings of etcd', (t) => {
  assert.match(applyPatches(t, [EVERY_MACHINE], ['-type=worker']), /is valid/);
  assert.throws(() => applyPatches(t, [CONTROL_PLANE], ['-type=worker']), /only allowed on control plane/);
});

test('tailnet / machine configs / the patch for Talos 1.14 has the values of tailscale.yaml', () => {
  const parse = (text: string) => parseAllDocuments(text).map((document) => document.toJS());
  const [{ machine }, ...others] = parse(EVERY_MACHINE);
  const node = { apiVersion: 'v1alpha1', kind: 'KubeNodeConfig', ...machine.kubelet };
  assert.deepEqual(parse(readFileSync(join(PATCHES, NEWER_PATCH), 'utf8')), [node, ...others]);
});

/** Lowest first, as Talos sorts them. */
const ADDRESSES = ['100.64.0.7', '172.16.0.7', '192.168.1.7', 'fd7a:115c:a1e0::7', 'fdaa::7'];
const OWN_SUBNETS = `
machine: { kubelet: { nodeIP: { validSubnets: [192.168.1.0/24] } } }
cluster: { etcd: { advertisedSubnets: [192.168.1.0/24] } }`;
const replaceWildcard = (entry: string): string[] => SHIPPED.map((patch) => patch.replace('- 0.0.0.0/0', entry));

const SUBNETS: Readonly<Record<string, readonly [patches: readonly string[], matches: string]>> = {
  'kubelet and etcd stay off the tailnet': [SHIPPED, '172.16.0.7 192.168.1.7'],
  'applying the patches twice changes no address': [[...SHIPPED, ...SHIPPED], '172.16.0.7 192.168.1.7'],
  'an IPv6 cluster stays off the tailnet': [replaceWildcard("- '::/0'"), 'fdaa::7'],
  'exclusions alone leave no address': [replaceWildcard(''), ''],
  'existing subnets stay first, and the wildcard widens them': [[OWN_SUBNETS, ...SHIPPED], '192.168.1.7 172.16.0.7'],
  'without the wildcard, existing subnets stay as they are': [[OWN_SUBNETS, ...replaceWildcard('')], '192.168.1.7'],
};

for (const [name, [patches, matches]] of Object.entries(SUBNETS)) {
  test(`tailnet / machine configs / ${name}`, (t) => {
    const flags = ADDRESSES.map((address) => `-address=${address}`);
    const lines = applyPatches(t, patches, flags).trim().split('\n');
    assert.deepEqual(lines.slice(-2), [`kubelet [${matches}]`, `etcd [${matches}]`]);
  });
}
