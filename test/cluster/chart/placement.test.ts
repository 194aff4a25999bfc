import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parse } from 'yaml';
import { isWorkload, type Manifest, refOf } from '../../../scripts/bootstrap/manifest.ts';
import { validateNode } from '../../../scripts/bootstrap/validate.ts';
import { blocksOf } from '../../journeys/manual.ts';
import { read } from '../../unit/docs/pages.ts';
import { HELM_3, HOME, INVITE, ISSUER, PARTNERS, readWarnings, render, TAILNET } from './render.ts';

const PLACEMENT = {
  nodeSelector: { 'example.org/pool': 'agents' },
  tolerations: [{ key: 'dedicated', operator: 'Exists', effect: 'NoExecute', tolerationSeconds: 8_640_000 }],
  affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [{ topologyKey: 'rack' }] } },
  priorityClassName: 'platform',
};
const SPREAD = { maxSkew: 2, topologyKey: 'topology.kubernetes.io/zone', whenUnsatisfiable: 'DoNotSchedule' };
const VALUES = {
  ...PLACEMENT,
  topologySpreadConstraints: [SPREAD, { ...SPREAD, topologyKey: 'rack', labelSelector: {} }],
  imagePullSecrets: [{ name: 'company' }, 'mirror'],
  commonLabels: { team: 'platform' },
  commonAnnotations: { 'example.org/owner': 'ada' },
  podLabels: { tier: 'backend' },
  podAnnotations: { 'example.org/scrape': 'yes' },
  serviceAccount: { annotations: { 'example.org/role': 'reader' } },
};

/** Together they render every template that needs no cluster. */
const INSTALLS = {
  'the full profile with partners': {
    ...HOME,
    profile: 'full',
    org: { issuer: ISSUER, partners: PARTNERS },
    expose: { address: 'mesh.example.org' },
    generals: { _shared: { 'context.hbs': 'text' } },
    agentEgress: [{ ports: [{ port: 3128 }] }],
  },
  'a home on a tailnet': { ...HOME, tailnet: TAILNET, expose: { address: '100.64.0.1', type: 'Tailnet' } },
  'a cluster that joins': {
    org: { invite: INVITE },
    tailnet: TAILNET,
    settings: { agents: { tools: { kubernetes: { enabled: true } } } },
  },
};

function listImmutable(objects: readonly Manifest[]) {
  return objects.filter(isWorkload).map(({ spec }) => [spec.selector, spec.volumeClaimTemplates]);
}

for (const [name, install] of Object.entries(INSTALLS)) {
  test(`chart / placement / reaches every Pod and object of ${name}`, () => {
    const objects = render({ ...install, ...VALUES });
    assert.equal(readWarnings(objects), undefined);
    for (const object of objects) {
      const { labels, annotations } = object.metadata;
      assert.deepEqual(
        [
          refOf(object),
          labels?.team,
          labels?.tier,
          annotations?.['example.org/owner'],
          annotations?.['example.org/role'],
        ],
        [refOf(object), 'platform', undefined, 'ada', object.kind === 'ServiceAccount' ? 'reader' : undefined],
      );
    }
    const workloads = objects.filter(isWorkload);
    assert.notEqual(workloads.length, 0);
    for (const { spec } of workloads) {
      assert.partialDeepStrictEqual(spec.template, {
        metadata: {
          labels: { team: 'platform', tier: 'backend', ...spec.selector.matchLabels },
          annotations: VALUES.podAnnotations,
        },
        spec: { ...PLACEMENT, imagePullSecrets: [{ name: 'company' }, { name: 'mirror' }] },
      });
      assert.deepEqual(spec.template.spec.topologySpreadConstraints, [
        { ...SPREAD, labelSelector: spec.selector },
        VALUES.topologySpreadConstraints[1],
      ]);
    }
    assert.deepEqual(listImmutable(objects), listImmutable(render(install)));
    assert.deepEqual(render({ ...install, ...VALUES }, { helm: HELM_3 }), objects);
  });
}

test('chart / placement / the example of the manual takes effect', () => {
  const example = blocksOf(read('docs/kubernetes.md'), 'yaml').find((block) => block.includes('tolerations'));
  const values = parse(example ?? '');
  const objects = render({ ...HOME, ...values });
  assert.equal(readWarnings(objects), undefined);
  assert.deepEqual(objects.find(isWorkload)?.spec.template.spec.tolerations, values.tolerations);
});

test('chart / placement / no quota of the chart applies to its Pods, whatever their priority class', () => {
  const objects = render({ ...HOME, tailnet: TAILNET, priorityClassName: 'mindmesh-run-stranger' });
  const listNamespaces = (some: Manifest[]) => [...new Set(some.map(({ metadata }) => metadata.namespace))].sort();
  assert.deepEqual(listNamespaces(objects.filter(({ kind }) => kind === 'ResourceQuota')), ['claude-jobs']);
  assert.deepEqual(listNamespaces(objects.filter(isWorkload)), ['agents', 'border', 'ops']);
});

test('chart / placement / coding agents get the pull Secrets, unless their settings name others', async () => {
  const readPullSecrets = async (jobs: object) => {
    const keys = { 'registry-auth': '{"auths":{}}' };
    const objects = render({ ...HOME, keys, imagePullSecrets: ['company'], settings: { ops: { jobs } } });
    const orchestrator = objects.filter(isWorkload).find(({ metadata }) => metadata.name === 'mindos-orchestrator');
    assert.ok(orchestrator);
    assert.deepEqual(orchestrator.spec.template.spec.imagePullSecrets, [
      { name: 'mindmesh-registry' },
      { name: 'company' },
    ]);
    return (await validateNode(orchestrator, objects)).settings.jobs.imagePullSecrets;
  };
  assert.deepEqual(await readPullSecrets({}), ['mindmesh-registry', 'company']);
  assert.deepEqual(await readPullSecrets({ imagePullSecrets: ['of-agents'] }), ['of-agents']);
});

test('chart / labels / never replace those of the chart', () => {
  const labels = { app: 'mindos-orchestrator', type: 'x', 'app.kubernetes.io/part-of': 'shop' };
  const objects = render({
    ...HOME,
    commonLabels: { ...labels, 'pod-security.kubernetes.io/enforce': 'privileged' },
    commonAnnotations: { 'helm.sh/resource-policy': 'delete' },
    podLabels: labels,
    podAnnotations: { 'mindmesh.dev/checksum': 'fixed' },
  });
  const usual = render(HOME);
  for (const [index, object] of objects.entries()) assert.partialDeepStrictEqual(object, usual[index]);
  assert.doesNotMatch(JSON.stringify(objects), /"shop"|"type":"x"/);
  assert.match(readWarnings(objects) ?? '', /commonLabels\.app is ignored.*podLabels\.type is ignored/);
});

test('chart / labels / numbers and booleans become strings, and null removes an entry', () => {
  const given = { cost: 12_345_678, spot: true, flag: '', unset: null };
  const objects = render({ ...HOME, nodeSelector: given, commonLabels: given, podAnnotations: given });
  const expected = { cost: '12345678', spot: 'true', flag: '' };
  const { metadata, spec } = objects.find(isWorkload) ?? assert.fail('no workload');
  assert.deepEqual(spec.template.spec.nodeSelector, expected);
  for (const each of [metadata.labels, spec.template.metadata.labels, spec.template.metadata.annotations])
    assert.partialDeepStrictEqual(each, expected);
  assert.doesNotMatch(JSON.stringify(objects), /"unset"/);
});
