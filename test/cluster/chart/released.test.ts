// Argo CD and Flux prune what a new chart no longer renders, and Kubernetes rejects a changed selector.
import assert from 'node:assert/strict';
import { mkdtempSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { parse } from 'yaml';
import { isWorkload, type Manifest, refOf } from '../../../scripts/bootstrap/manifest.ts';
import { releasedChart } from '../../../scripts/rigs/surface/released-install.ts';
import { NEWEST_RELEASE } from '../../../scripts/rigs/surface/releases.ts';
import { runProgram } from '../../../scripts/shared/run-program.ts';
import { blocksOf } from '../../journeys/manual.ts';
import { read } from '../../unit/docs/pages.ts';
import {
  CHART,
  dir,
  HELM_4,
  HOME,
  INVITE,
  ISSUER,
  PARTNERS,
  parseObjects,
  readAdvice,
  readWarnings,
  render,
  renderText,
  TAILNET,
} from './render.ts';

const RELEASED = await releasedChart(NEWEST_RELEASE);
const [home, eu] = blocksOf(read('docs/tutorials/two-clusters.md'), 'yaml').map((block) => parse(block));
const EXISTING = readAdvice().forExistingInstall;
const keys = { 'alert-secret': 'signs', 'model-key': 'pays' };

/** Returns the values with those that the chart asks for, as its message says for an existing install. */
function followAdvice(values: { profile?: string; volumes?: object; namespaces?: object; org?: object }) {
  if (values.org && 'invite' in values.org) return values;
  return {
    ...EXISTING,
    ...values,
    volumes: { ...EXISTING.volumes, ...values.volumes },
    namespaces: { ...EXISTING.namespaces, ...values.namespaces },
  };
}

const INSTALLS = {
  'no values': {},
  'the tutorial’s home': { ...home, keys, org: { issuer: ISSUER } },
  'the tutorial’s second cluster': { ...eu, keys, org: { invite: INVITE } },
  'a used invite on a tailnet': { org: { invite: 'used' }, tailnet: TAILNET },
  'a home on a tailnet': { ...HOME, tailnet: TAILNET, expose: { address: '100.64.0.1', type: 'Tailnet' } },
  'load balancers': { ...HOME, org: { issuer: ISSUER, partners: PARTNERS }, expose: { address: 'mesh.example.org' } },
  'the full profile with volumes': {
    profile: 'full',
    namespaces: { ops: 'mesh', agents: 'mesh-agents', jobs: 'mesh-jobs' },
    volumes: { enabled: true, size: '20Gi', storageClass: 'fast' },
    keys: { 'github-token': 'writes', 'registry-auth': '{"auths":{}}' },
  },
  'stray values': {
    profile: 'small',
    setings: {},
    nodeSelector: 'pool=agents',
    tolerations: null,
    commonLabels: { app: 'shop', team: 'platform' },
    serviceAccount: { create: true, annotations: 'none' },
  },
};

function listIdentities(objects: readonly (Manifest & { spec?: Record<string, unknown> })[]) {
  return Object.fromEntries(
    objects.map((object) => {
      const { selector, podSelector, serviceName, volumeClaimTemplates = [] } = object.spec ?? {};
      // The API server discards the apiVersion and kind of a claim template before it compares the old and the new one.
      const claims = (volumeClaimTemplates as Manifest[]).map(({ apiVersion: _, kind: __, ...claim }) => claim);
      return [refOf(object), { type: object.type, selector, podSelector, serviceName, claims }];
    }),
  );
}

for (const [name, given] of Object.entries(INSTALLS)) {
  test(`chart / released / ${name}: the objects of the release, and the same text every time`, () => {
    const values = followAdvice(given);
    const text = renderText(values);
    assert.deepEqual(listIdentities(parseObjects(text)), listIdentities(render(values, { chart: RELEASED })));
    assert.equal(renderText(values), text);
  });
}

test('chart / released / renders with the defaults of the release, which --reuse-values substitutes', () => {
  const unpacked = mkdtempSync(join(dir, 'reused-'));
  runProgram('tar', ['--extract', '--file', CHART, '--directory', unpacked]);
  const chart = join(unpacked, 'mindmesh');
  const values = { ...HOME, image: 'mindmesh:0.7.0' };
  writeFileSync(join(chart, 'values.yaml'), runProgram(HELM_4, ['show', 'values', RELEASED]));
  for (const added of [{}, { nodeSelector: { pool: 'agents' }, serviceAccount: {}, tolerations: null }])
    assert.deepEqual(render({ ...values, ...added }, { chart }), render({ ...values, ...added }));
});

test('chart / released / values that allow too much keep their meaning, with a warning', () => {
  const cases = [
    ['ingress.hosts.webhooks', { ingress: { hosts: { webhooks: '' } } }],
    ['expose.address', { expose: { address: 'on' } }],
    ...[null, [], [{ namespaceSelector: null }]].map(
      (to) => ['agentEgress', { agentEgress: [{ to, ports: [{ port: 3128 }] }] }] as const,
    ),
  ] as const;
  const listRules = (objects: readonly (Manifest & { spec?: unknown })[]) =>
    Object.fromEntries(
      objects
        .filter(({ kind }) => kind === 'Ingress' || kind === 'NetworkPolicy')
        .map((each) => [refOf(each), each.spec]),
    );
  for (const [key, added] of cases) {
    const values = { ...HOME, ...added };
    const objects = render(values);
    assert.ok(readWarnings(objects)?.includes(`${key} `), key);
    assert.deepEqual(listRules(objects), listRules(render(values, { chart: RELEASED })), key);
  }
});

test('chart / released / an upgrade grants no further right, also where a sandbox or pull requests were enabled', () => {
  const listRights = (objects: readonly Manifest[]) =>
    objects.flatMap((object): object[] => {
      if (/Role|ServiceAccount/.test(object.kind)) return [{ ...object, metadata: refOf(object) }];
      if (!isWorkload(object)) return [];
      const { serviceAccountName, automountServiceAccountToken } = object.spec.template.spec;
      return [{ metadata: refOf(object), serviceAccountName, automountServiceAccountToken }];
    });
  const agents = { sandbox: { enabled: 'always' }, effects: { pullRequests: 'on' } };
  for (const values of [...Object.values(INSTALLS), { ...HOME, settings: { agents } }].map(followAdvice)) {
    assert.deepEqual(listRights(render(values)), listRights(render(values, { chart: RELEASED })));
  }
});
