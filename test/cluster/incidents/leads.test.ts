import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { after, before, describe, it } from 'node:test';
import type { DiagnosisView } from '../../../protocols/api/diagnosis.ts';
import { releasedDaemon } from '../../../scripts/build/released-daemon.ts';
import { blocksOf, missingLines } from '../../host/readme-text.ts';
import { readPage } from '../../journeys/manual.ts';
import { waitFor } from '../../support/wait-for.ts';
import { kubectl } from '../kubectl.ts';
import { type Namespace, openNamespace } from '../namespace.ts';
import { loadNodeImage } from '../own-images.ts';
import { PLANTED_FAULTS, plantNormalWork } from './planted-faults.ts';
import { writeReaderConfig } from './reader-access.ts';
import { openShop, SECRETS } from './shop.ts';

const INNOCENT = /\/(storefront|legacy-admin|label-policy)$/;

/** What GKE and AKS add to a healthy node is false, and what EKS and k3s add is true. */
const NODE_CONDITIONS = {
  False: ['SysctlChanged', 'CorruptDockerOverlay2', 'KernelDeadlock', 'VMEventScheduled', 'KubeletProblem'],
  True: ['KernelReady', 'NetworkingReady', 'StorageReady', 'ContainerRuntimeReady', 'EtcdIsVoter'],
};

function isWrong({ isStrong, object }: DiagnosisView['leads'][number]): boolean {
  return isStrong && INNOCENT.test(object);
}

describe('mindmesh diagnose without a model, in a cluster with thirteen faults at once', () => {
  const namespaces = new Map<string, Namespace>();
  let home: string;
  let daemon: Awaited<ReturnType<typeof releasedDaemon>>;
  let kubeconfigs: Record<'cluster' | 'namespace', string>;

  const getNamespace = (name: string) => namespaces.get(name) ?? assert.fail(name);

  before(async () => {
    home = await mkdtemp(join(tmpdir(), 'mindmesh-leads-'));
    daemon = await releasedDaemon();
    await loadNodeImage();
    const shops = Object.entries({ ...PLANTED_FAULTS, healthy: { plant: plantNormalWork } });
    await Promise.all(
      shops.map(async ([name, { plant }]) => {
        const namespace = await openNamespace();
        namespaces.set(name, namespace);
        await openShop(namespace);
        await plant(namespace);
      }),
    );
    kubeconfigs = {
      cluster: await writeReaderConfig(getNamespace('healthy'), join(home, 'cluster.json'), {
        kind: 'ClusterRole',
        apiGroups: ['vault.leads.test'],
      }),
      namespace: await writeReaderConfig(getNamespace('init'), join(home, 'namespace.json')),
    };
  });
  after(async () => {
    await Promise.all([...namespaces.values()].map((each) => each.close()));
    await rm(home, { recursive: true, force: true });
  });

  /** Runs the command with nothing but a kubeconfig, and checks that it prints no secret. */
  async function diagnose(KUBECONFIG: string, ...args: string[]) {
    const env = { HOME: home, KUBECONFIG };
    const child = spawn(daemon.command, [...daemon.args, 'diagnose', ...args], { cwd: home, env });
    const [out, err, [code]] = await Promise.all([text(child.stdout), text(child.stderr), once(child, 'exit')]);
    assert.doesNotMatch(out + err, SECRETS);
    return { code, out, err };
  }

  async function readLeads(kubeconfig: string, ...args: string[]): Promise<DiagnosisView & { code: number }> {
    const { code, out, err } = await diagnose(kubeconfig, ...args, '-o', 'json');
    assert.notEqual(out, '', err);
    return { code, ...JSON.parse(out) };
  }

  for (const [name, { fault, object, evidence, mayBeWeak }] of Object.entries(PLANTED_FAULTS)) {
    it(`cluster / leads / ${fault}`, async () => {
      const { leads, unread } = await readLeads(kubeconfigs.cluster, '-n', getNamespace(name).name);
      const first = leads[0] ?? assert.fail('there is no lead');
      assert.match(first.object, object);
      assert.ok(first.isStrong || mayBeWeak, first.title);
      for (const fact of evidence) assert.match([first.title, ...first.evidence].join('\n'), fact);
      assert.deepEqual([leads.filter(isWrong), unread], [[], []]);
    });
  }

  it('cluster / leads / it prints what the README shows', async () => {
    const { name } = getNamespace('port');
    const { out } = await diagnose(process.env.KUBECONFIG ?? '', '-n', name);
    const transcript = blocksOf(readPage('README.md')).transcripts.find((each) => each.includes('mindmesh diagnose'));
    assert.deepEqual(
      missingLines(transcript?.replace(/^\$ .*/, '') ?? 'no transcript', out.replaceAll(name, 'shop')),
      [],
    );
  });

  it('cluster / leads / a healthy namespace has no strong lead', async () => {
    const { code, state, leads } = await readLeads(kubeconfigs.cluster, '-n', getNamespace('healthy').name);
    assert.deepEqual([code, state, leads.filter(({ isStrong }) => isStrong)], [0, 'complete', []]);
  });

  it('cluster / leads / with the role view, a healthy namespace exits with 0', async () => {
    const namespace = getNamespace('healthy');
    await namespace.kubectl('create', 'rolebinding', 'viewer', '--clusterrole=view', '--user=viewer');
    await waitFor('the role to count', () => namespace.kubectl('auth', 'can-i', 'list', 'pods', '--as=viewer'), 60_000);
    const { code, out } = await diagnose(process.env.KUBECONFIG ?? '', '-n', namespace.name, '--as', 'viewer');
    assert.equal(code, 0, out);
    assert.match(out, /Not examined: .*nodes/s);
  });

  it('cluster / leads / the conditions of healthy nodes of managed clusters are no lead', async (t) => {
    const node = (await kubectl(['get', 'nodes', '--output=name'])).split('\n')[0] ?? '';
    const patch = (conditions: object[]) =>
      kubectl(['patch', node, '--subresource=status', `--patch=${JSON.stringify({ status: { conditions } })}`]);
    const conditions = Object.entries(NODE_CONDITIONS).flatMap(([status, types]) =>
      types.map((type) => ({ type, status })),
    );
    await patch(conditions);
    t.after(() => patch(conditions.map(({ type }) => ({ type, $patch: 'delete' }))));
    const { leads } = await readLeads(kubeconfigs.cluster, node);
    assert.match(leads[0]?.title ?? '', /^Node \S+ is ready\.$/);
    assert.deepEqual(
      leads.filter(({ isStrong }) => isStrong),
      [],
    );
  });

  it('cluster / leads / among the faults of all namespaces, no healthy workload is blamed', async () => {
    const { code, leads } = await readLeads(kubeconfigs.cluster, '-A');
    assert.deepEqual([code, leads.filter(isWrong)], [1, []]);
  });

  it('cluster / leads / an administrator’s kubeconfig shows what a rollout changed, but no secret', async () => {
    const { out } = await diagnose(process.env.KUBECONFIG ?? '', '-n', getNamespace('rollout').name);
    assert.match(out, /PORT.*8080.*9090/);
    assert.match(out, /DATABASE_URL.*withheld/);
  });

  it('cluster / leads / a role for one namespace gives leads for it, and names what it could not read', async () => {
    const { name } = getNamespace('init');
    const { code, state, leads, skipped } = await readLeads(kubeconfigs.namespace, '-n', name);
    assert.deepEqual([code, state, leads[0]?.object], [1, 'complete', `Deployment ${name}/orders`]);
    assert.match(leads[0]?.title ?? '', /already exists/);
    assert.match(skipped.join('\n'), /nodes/i);
  });

  it('cluster / leads / that role calls no other namespace healthy', async () => {
    const { code, out, err } = await diagnose(kubeconfigs.namespace, '-n', getNamespace('configmap').name);
    assert.equal(code, 4, out + err);
    assert.match(err, /pods/i);
    assert.doesNotMatch(out + err, /mailer/);
  });
});
