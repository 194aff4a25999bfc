import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { V1RoleBinding } from '@kubernetes/client-node';
import { parse } from 'yaml';
import { containerOf, isWorkload, type Manifest, refOf } from '../../../scripts/bootstrap/manifest.ts';
import { HELM_3, HOME, INVITE, readWarnings, render, TAILNET } from './render.ts';

const NAMESPACE = 'agents-sandboxes';
const toValues = (values: object, jobs: object = {}, agents: object = {}) => ({
  ...values,
  settings: { agents: { sandbox: { jobs: { enabled: true, ...jobs } }, ...agents } },
});
const find = (objects: readonly Manifest[], kind: string, name: string) =>
  objects.find((each) => each.kind === kind && each.metadata.name === name) as Manifest & V1RoleBinding;
const listPods = (objects: readonly Manifest[]) =>
  objects.filter(isWorkload).map(({ metadata, spec }) => ({ name: metadata.name, ...spec.template.spec }));

for (const [name, values] of Object.entries({ home: HOME, joined: { org: { invite: INVITE }, tailnet: TAILNET } })) {
  test(`chart / sandboxes / ${name}: a restricted namespace has only their objects and the pull Secret`, () => {
    const given = {
      ...values,
      image: 'example.org/mindmesh:1',
      keys: { 'registry-auth': '{}', 'github-token': 'writes' },
    };
    const objects = render(toValues(given, { namespace: NAMESPACE }));
    assert.deepEqual(
      render(toValues(given, { namespace: NAMESPACE }), { helm: HELM_3 })
        .map(refOf)
        .sort(),
      objects.map(refOf).sort(),
    );
    assert.equal(
      find(objects, 'Namespace', NAMESPACE).metadata.labels?.['pod-security.kubernetes.io/enforce'],
      'restricted',
    );
    const own = objects.filter(({ metadata }) => metadata.namespace === NAMESPACE);
    assert.deepEqual(own.map(({ kind }) => kind).sort(), [
      'NetworkPolicy',
      'ResourceQuota',
      'Role',
      'RoleBinding',
      'Secret',
    ]);
    assert.equal(own.find(({ kind }) => kind === 'Secret')?.metadata.name, 'mindmesh-registry');
    const settings = objects.flatMap(({ data }) => parse(data?.['mindmesh.yaml'] ?? '')?.sandbox?.jobs ?? []);
    const expected = {
      enabled: true,
      namespace: NAMESPACE,
      helperImage: given.image,
      imagePullSecrets: ['mindmesh-registry'],
    };
    assert.deepEqual(settings, [expected]);
  });
}

test('chart / sandboxes / in the full profile only the developer gets the Role, and keeps its other rights', () => {
  const objects = render(toValues({ ...HOME, profile: 'full' }, {}, { tools: { kubernetes: { enabled: true } } }));
  const account = { kind: 'ServiceAccount', name: 'mindmesh-developer', namespace: 'agents' };
  const { subjects, metadata } = find(objects, 'RoleBinding', 'mindmesh-sandboxes');
  assert.deepEqual([subjects, metadata.namespace], [[account], NAMESPACE]);
  const holders = listPods(objects).filter(({ serviceAccountName }) => serviceAccountName === account.name);
  assert.deepEqual(
    holders.map(({ name, automountServiceAccountToken }) => [name, automountServiceAccountToken]),
    [['developer-general', true]],
  );
  assert.deepEqual(find(objects, 'ClusterRoleBinding', 'mindmesh-cluster-reader').subjects?.at(-1), account);
  const variables = objects.filter(isWorkload).flatMap((each) => containerOf(each).env ?? []);
  assert.match(
    variables.find(({ name }) => name === 'MINDMESH_ORG_PODS')?.value ?? '',
    /,agents\/mindmesh-developer=general$/,
  );
});

test('chart / sandboxes / a namespace with Secrets of mindmesh is rejected', () => {
  for (const namespace of ['ops', 'agents', 'claude-jobs', 'default'])
    assert.throws(() => render(toValues(HOME, { namespace })), /because generals can read the Secrets there/);
});

test('chart / Pods / every node gets the extra variables, the volumes and the user id', () => {
  const extraVolumes = [{ name: 'npm', secret: { secretName: 'npm' } }];
  const extraVolumeMounts = [{ name: 'npm', mountPath: '/home/agent/.npmrc', subPath: 'npmrc' }];
  const extraEnv = [{ name: 'RETRIES', value: 3 }];
  const pods = listPods(render({ ...HOME, extraEnv, extraVolumes, extraVolumeMounts, userId: 1_000_680_000 }));
  assert.equal(pods.length, 2);
  for (const { containers, volumes, securityContext } of pods) {
    const { runAsUser, runAsGroup, fsGroup } = securityContext ?? {};
    assert.deepEqual(new Set([runAsUser, runAsGroup, fsGroup]), new Set([1_000_680_000]));
    assert.deepEqual(containers[0]?.env?.at(-1), { name: 'RETRIES', value: '3' });
    const isOurs = ({ name }: { name: string }) => name === 'npm';
    assert.deepEqual(
      [volumes?.filter(isOurs), containers[0]?.volumeMounts?.filter(isOurs)],
      [extraVolumes, extraVolumeMounts],
    );
  }
  const root = render({ ...HOME, userId: 0 });
  assert.match(readWarnings(root) ?? '', /userId is ignored/);
  assert.equal(listPods(root)[0]?.securityContext?.runAsUser, 1000);
});

test('chart / Pods / OpenShift assigns the ids, unless the values set one', () => {
  const args = ['--api-versions', 'security.openshift.io/v1'];
  for (const values of [HOME, { ...HOME, userId: null }, { org: { invite: INVITE } }]) {
    const objects = render(values, { args });
    assert.equal(readWarnings(objects), undefined);
    assert.doesNotMatch(JSON.stringify(objects), /"(runAsUser|runAsGroup|fsGroup)":\d/);
    for (const { securityContext } of listPods(objects)) assert.equal(securityContext?.runAsNonRoot, true);
    assert.equal(listPods(render(values))[0]?.securityContext?.fsGroup, 1000);
  }
  assert.equal(listPods(render({ ...HOME, userId: 1000 }, { args }))[0]?.securityContext?.runAsUser, 1000);
});

test('chart / Pods / with tailnet.image, every image comes from a private registry', () => {
  const [image, tailscale] = ['registry.example.org/mindmesh:1', 'registry.example.org/tailscale:1'];
  for (const values of [HOME, { org: { invite: INVITE } }]) {
    const pods = listPods(render({ ...values, image, tailnet: { ...TAILNET, image: tailscale } }));
    const containers = pods.flatMap(({ containers, initContainers = [] }) => [...containers, ...initContainers]);
    assert.deepEqual(new Set(containers.map((each) => each.image)), new Set([image, tailscale]));
  }
});

test('chart / Pods / claim templates have the type that Kubernetes reports for them', () => {
  const claims = render(HOME)
    .filter(isWorkload)
    .flatMap(({ spec }) => spec.volumeClaimTemplates ?? []);
  assert.deepEqual(
    claims.map(({ apiVersion, kind }) => `${apiVersion} ${kind}`),
    Array(2).fill('v1 PersistentVolumeClaim'),
  );
});
