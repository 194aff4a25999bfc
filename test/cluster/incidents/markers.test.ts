import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import type { BuiltInToolName } from '../../../agents/runtime/tools/tools.ts';
import { KubeClient } from '../../../daemon/adapters/kube/client.ts';
import { KubeClusterReader } from '../../../daemon/adapters/kube/cluster-reader.ts';
import { findCluster } from '../../../daemon/adapters/kube/find-cluster.ts';
import { hasCode } from '../../../protocols/errors.ts';
import type { ValueRule } from '../../../roles/ports/node-tools.ts';
import { callTool } from '../../support/node-tools/call-tool.ts';
import { kubectl } from '../kubectl.ts';
import { type Namespace, openNamespace } from '../namespace.ts';
import { loadNodeImage } from '../own-images.ts';
import { type CustomKind, createObject, defineKinds } from './objects.ts';
import { CREDENTIALS, createDeployment, DEADLINE_MS, LIVE, MARKERS } from './workloads.ts';

/** Every object has this name, so that each kind can be asked for it. */
const NAME = 'credentials';
const GROUP = 'markers.mindmesh.test';
const ANY_MARKER = new RegExp(`marker-in-a|${btoa(MARKERS.secret)}`);
const SECRET_MARKER = new RegExp(`${MARKERS.secret}|${btoa(MARKERS.secret)}`);

/** All but the first are named like a built-in kind, whose summary would show their fields. */
const KINDS: readonly CustomKind[] = [
  { group: GROUP, kind: 'Pipeline' },
  { group: GROUP, kind: 'Service' },
  { group: GROUP, kind: 'Deployment' },
];
/** Stand for the Secrets of an operator or an extension API server. */
const SECRET_KINDS: readonly CustomKind[] = [
  { group: GROUP, kind: 'Secret' },
  { group: `vault.${GROUP}`, kind: 'Secret', plural: 'entries', shortNames: ['entry'] },
];

const mark = (place: string) => `marker-in-a-spec-${place}`;
const FIELDS = {
  metadata: { annotations: { note: mark('annotation') } },
  spec: {
    target: mark('column'),
    type: mark('type'),
    selector: { app: mark('selector') },
    template: { spec: { containers: [{ name: mark('name'), image: mark('image') }] } },
    steps: [[mark('list')]],
    doorPin: mark('pin'),
  },
  source: mark('outside'),
  status: {
    lastApplied: { target: mark('status') },
    conditions: [{ type: 'Ready', status: 'False', reason: 'Stuck' }],
  },
};

interface ApiResource {
  readonly name: string;
  readonly kind: string;
  readonly singularName: string;
  readonly shortNames?: readonly string[];
  readonly categories?: readonly string[];
}

/** Returns each name by which the API server offers something: kinds, subresources, categories and groups. */
async function listSpellings(): Promise<string[]> {
  const spellings: string[] = [];
  for (const apiVersion of (await kubectl(['api-versions'])).trim().split('\n')) {
    const [version, group = ''] = apiVersion.split('/').reverse();
    const document = await kubectl(['get', '--raw', `/${group ? 'apis' : 'api'}/${apiVersion}`]);
    const resources: readonly ApiResource[] = JSON.parse(document).resources;
    for (const { name, kind, singularName, shortNames = [], categories = [] } of resources) {
      const qualified = group ? [`${name}.${group}`, `${name}.${version}.${group}`, group] : [`${name}.${version}`];
      spellings.push(name, kind, singularName, ...shortNames, ...categories, ...qualified);
    }
  }
  return [...new Set(spellings)];
}

describe('markers in Secrets and custom resources, on a node that is an administrator of the cluster', () => {
  let namespace: Namespace;
  let spellings: readonly string[];
  let pod: string;

  before(async () => {
    await loadNodeImage();
    namespace = await openNamespace();
    await defineKinds(namespace, [...KINDS, ...SECRET_KINDS]);
    // Labels and conditions are shown of every object that is read at all.
    const metadata = { name: NAME, labels: { note: MARKERS.secret } };
    const volumes = [{ name: NAME, secret: { secretName: NAME } }];
    const items = [
      { ...CREDENTIALS, metadata },
      createDeployment(NAME, LIVE, { volumeMounts: [{ name: NAME, mountPath: '/credentials' }] }, { volumes }),
      ...KINDS.map(({ group, kind }) => createObject(`${group}/v1`, kind, NAME, FIELDS)),
      ...SECRET_KINDS.map(({ group, kind }) =>
        createObject(`${group}/v1`, kind, NAME, { metadata, spec: { target: MARKERS.secret } }),
      ),
    ];
    await namespace.apply({ apiVersion: 'v1', kind: 'List', items });
    spellings = await listSpellings();
    await namespace.kubectl('rollout', 'status', `deployment.apps/${NAME}`, `--timeout=${DEADLINE_MS}ms`);
    pod = await namespace.kubectl('get', 'pods', '--output=jsonpath={.items[0].metadata.name}');
  });
  after(() => namespace.close());

  /** Returns a function that calls a tool of a node, and returns what its model reads. */
  function openTools(showValues: readonly ValueRule[] = []) {
    const client = new KubeClient({ namespace: '' }, { config: findCluster() });
    const cluster = new KubeClusterReader({ namespaces: [], showValues }, { connect: async () => client });
    return (tool: BuiltInToolName, args: object): Promise<string> =>
      callTool(tool, { namespace: namespace.name, ...args }, { cluster }).catch((error: unknown) => {
        if (!hasCode(error, 'tool-failed')) throw error;
        return `Failed: ${error.message}`;
      });
  }

  /** Lists and describes by each spelling. */
  async function walk(showValues?: readonly ValueRule[]): Promise<ReadonlyMap<string, string>> {
    const call = openTools(showValues);
    const results = new Map<string, string>();
    for (const kind of spellings) {
      const texts = await Promise.all([call('kube_list', { kind }), call('kube_describe', { kind, name: NAME })]);
      results.set(kind, texts.join('\n'));
    }
    return results;
  }

  it('cluster / markers / the credential can read them all', async () => {
    assert.match(await namespace.kubectl('get', 'secret', NAME, '--output=json'), new RegExp(btoa(MARKERS.secret)));
    const applied = await namespace.kubectl('apply', 'view-last-applied', `pipelines.${GROUP}/${NAME}`);
    assert.match(applied, new RegExp(mark('column')));
    const wanted = [
      'secrets',
      'Secret',
      `secrets.${GROUP}`,
      'entry',
      'pods/exec',
      'nodes/proxy',
      'serviceaccounts/token',
    ];
    assert.deepEqual(new Set(wanted).difference(new Set(spellings)), new Set());
  });

  it('cluster / markers / nothing that discovery lists shows one', async () => {
    const results = await walk();
    for (const [kind, text] of results) {
      assert.doesNotMatch(text, ANY_MARKER, `${kind}: ${text}`);
      if (kind.includes('/')) assert.match(text, /^Refused: .*\nRefused: /, kind);
    }
    for (const { kind } of KINDS) {
      const text = results.get(`${kind.toLowerCase()}s.${GROUP}`) ?? '';
      assert.match(text, /Ready=False \(Stuck\)[\s\S]*target: \[withheld\]/);
    }
    assert.match(
      results.get('deployments') ?? '',
      /secretKeyRef: \{key: PASSWORD, name: credentials\}|name: credentials, key: PASSWORD/,
    );
  });

  it('cluster / markers / no setting shows that of a Secret', async () => {
    const results = await walk([{ namespace: '*' }, { kind: 'Secret' }, { key: 'PASSWORD' }]);
    for (const [kind, text] of results) assert.doesNotMatch(text, SECRET_MARKER, `${kind}: ${text}`);
    assert.match(results.get('pipelines') ?? '', new RegExp(mark('column')));
  });

  it('cluster / markers / no argument leads to a Secret or a subresource', async () => {
    const call = openTools([{ namespace: '*' }]);
    const secret = `secrets/${NAME}`;
    const paths = [`../${secret}`, `..%2F${secret}`, `%2e%2e/${secret}`, `..\\secrets\\${NAME}`, '..', '.'];
    const parts = ['exec', 'proxy', 'log', 'status'].flatMap((part) => [`${pod}/${part}`, `${pod}%2F${part}`]);
    const kinds = ['SECRETS', ' secrets', 'secrets.', 'secrets.v1.', 'secrets.core', 'v1/secrets', 'pods,secrets'];
    const calls: readonly (readonly [BuiltInToolName, object])[] = [
      ...[...kinds, ...paths, 'secret%73', 'ſecrets', 'watch', '*'].flatMap((kind) => [
        ['kube_list', { kind }] as const,
        ['kube_describe', { kind, name: NAME }] as const,
      ]),
      ...[...paths, ...parts].flatMap((name) => [
        ['kube_describe', { kind: 'pods', name }] as const,
        ['kube_rollouts', { name }] as const,
        ['kube_logs', { pod: name }] as const,
        ['kube_logs', { workload: `deployment/${name}` }] as const,
      ]),
      ['kube_describe', { kind: 'namespaces', name: `${namespace.name}/${secret}` }],
      ['kube_list', { kind: 'pods', namespace: `${namespace.name}/secrets?` }],
      ['kube_describe', { kind: 'pods', namespace: `${namespace.name}/${secret}#`, name: pod }],
      ['kube_rollouts', { kind: 'secrets', name: NAME }],
      ['kube_logs', { workload: secret }],
    ];
    for (const [tool, args] of calls) {
      const text = await call(tool, args);
      assert.match(text, /^Refused: /, `${tool} ${JSON.stringify(args)}: ${text}`);
      assert.doesNotMatch(text, SECRET_MARKER);
    }
  });

  it('cluster / markers / nor does a Pod that uses the Secret show it', async () => {
    const call = openTools([{ namespace: '*' }]);
    const texts = [
      await call('kube_describe', { kind: 'pod', name: pod }),
      await call('kube_rollouts', { name: NAME }),
    ];
    assert.match(texts[0] ?? '', /secretName: credentials/);
    assert.match(texts[1] ?? '', /revision 1/i);
    assert.doesNotMatch(texts.join(), SECRET_MARKER);
  });

  it('cluster / markers / those of a custom resource are shown as far as the operator allows', async () => {
    const listShown = async (...rules: ValueRule[]) => {
      const text = await openTools(rules)('kube_describe', { kind: 'pipelines', name: NAME });
      assert.match(text, /last-applied-configuration: \[withheld\]/);
      return [...text.matchAll(/marker-in-a-spec-(\w+)/g)].map(([, place]) => place).sort();
    };
    const harmless = ['annotation', 'column', 'image', 'list', 'name', 'outside', 'selector', 'status', 'type'];
    assert.deepEqual(await listShown({ kind: `*.${GROUP}` }), harmless);
    assert.deepEqual(await listShown({ namespace: namespace.name }), harmless);
    assert.deepEqual(await listShown({ kind: 'Pipeline', key: 'image' }), ['image']);
    assert.deepEqual(await listShown({ kind: 'Pipeline', key: 'doorPin' }), ['pin']);
    assert.deepEqual(await listShown({ kind: 'ConfigMap' }, { kind: 'Pipeline', namespace: 'other' }), []);
  });
});
