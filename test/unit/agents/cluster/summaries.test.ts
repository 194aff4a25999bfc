import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatSelector, selectObjects } from '../../../../agents/cluster/selectors.ts';
import type { JsonObject } from '../../../../lib/json.ts';
import { buildObject, createCluster } from '../../../support/node-tools/cluster.ts';

const CLUSTER_WIDE = { namespace: undefined };
const pods = [
  buildObject('web-1', { metadata: { labels: { app: 'web', tier: 'front' } } }),
  buildObject('db-1', { metadata: { labels: { app: 'db' } } }),
  buildObject('far-1', { metadata: { namespace: 'other', labels: { app: 'web', tier: 'edge' } } }),
];

/** Returns the lines of `kube_list` for the first kind, without namespace and time. */
async function list(objects: Record<string, JsonObject[]>): Promise<string[]> {
  const text = await createCluster({ ...objects, pods }).call('kube_list', { kind: Object.keys(objects)[0] });
  return [...text.matchAll(/^(?:shop\/)?(\S+) \(created \S+\) (.*)$/gm)].map(([, name, rest]) => `${name}: ${rest}`);
}

function buildService(name: string, selector: object, targetPort: string | number = 8080): JsonObject {
  return buildObject(name, { spec: { type: 'ClusterIP', selector, ports: [{ port: 80, targetPort }] } });
}

test('node tools / summaries / a selector has every operator', () => {
  const cases = [
    [{ key: 'app', operator: 'In', values: ['db', 'x'] }, 'app in (db,x)', 1],
    [{ key: 'tier', operator: 'NotIn', values: ['edge'] }, 'tier notin (edge)', 2],
    [{ key: 'tier', operator: 'Exists' }, 'tier', 2],
    [{ key: 'tier', operator: 'DoesNotExist' }, '!tier', 1],
  ] as const;
  for (const [expression, text, count] of cases) {
    const selector = { matchExpressions: [expression] };
    assert.deepEqual([formatSelector(selector), selectObjects(pods, selector).length], [text, count]);
  }
});

test('node tools / summaries / a Service names its ready endpoints, or why it has none', async () => {
  const endpoints = [true, false].map((ready, at) => ({ conditions: { ready }, targetRef: { name: `web-${at + 1}` } }));
  const slice = buildObject('s', { metadata: { labels: { 'kubernetes.io/service-name': 'web' } }, endpoints });
  const services = [
    buildService('web', { app: 'web' }),
    buildService('typo', { app: 'web', tier: 'edge' }),
    buildService('db', { app: 'db' }, 'sql'),
  ];
  assert.deepEqual(await list({ services, 'endpointslices.discovery.k8s.io': [slice, slice] }), [
    'typo: ClusterIP, ports 80→8080, selector app=web,tier=edge, no ready endpoints, selects no Pod (Pods have {app=web,tier=front}, {app=db})',
    'db: ClusterIP, ports 80→sql, selector app=db, no ready endpoints, no selected Pod has a port named sql',
    'web: ClusterIP, ports 80→8080, selector app=web, ready endpoints: 1 (web-1), not ready: 1 (web-2)',
  ]);
});

test('node tools / summaries / nothing is reported as absent that could not be read', async () => {
  const forbidden = ['pods', 'endpointslices.discovery.k8s.io'];
  const { call } = createCluster({ services: [buildService('web', { app: 'web' })] }, { forbidden });
  const text = await call('kube_describe', { kind: 'services', namespace: 'shop', name: 'web' });
  assert.match(text, /^Not checked against endpointslices and pods.*selector app=web\n/s);
});

test('node tools / summaries / a NetworkPolicy names its Pods, and peers that match none', async () => {
  const from = [
    { podSelector: { matchLabels: { app: 'old' } } },
    { namespaceSelector: { matchLabels: { team: 'ops' } } },
    { ipBlock: { cidr: '10.0.0.0/8', except: ['10.1.0.0/16'] } },
  ];
  const spec = {
    podSelector: { matchLabels: { app: 'web' } },
    policyTypes: ['Ingress', 'Egress'],
    ingress: [{ from, ports: [{ port: 80 }] }],
  };
  assert.deepEqual(await list({ 'networkpolicies.networking.k8s.io': [buildObject('a', { spec })] }), [
    'a: podSelector {app=web} selects 1 Pod (web-1); allows ingress from Pods {app=old} of this namespace (matches no Pod) or all Pods of namespaces {team=ops} or 10.0.0.0/8 except 10.1.0.0/16 on 80/TCP; allows no egress',
  ]);
});

test('node tools / summaries / an Ingress names a missing class, Service and port', async () => {
  const paths = ['web', 'gone'].map((name) => ({
    path: `/${name}`,
    backend: { service: { name, port: { number: 81 } } },
  }));
  const spec = { ingressClassName: 'inner', rules: [{ host: 'a.test', http: { paths } }] };
  const lines = await list({
    'ingresses.networking.k8s.io': [buildObject('a', { spec })],
    'ingressclasses.networking.k8s.io': [buildObject('outer', { metadata: CLUSTER_WIDE })],
    services: [buildService('web', {})],
  });
  assert.deepEqual(lines, [
    'a: class inner, a.test/web→web:81, a.test/gone→gone:81, address none, the IngressClass inner does not exist (the cluster has outer), the Service web has no port 81, the Service gone does not exist',
  ]);
});

test('node tools / summaries / actions and resources of an Ingress are not missing Services', async () => {
  const paths = [
    ...['redirect', 'typo'].map((name) => ({
      path: `/${name}`,
      backend: { service: { name, port: { name: 'use-annotation' } } },
    })),
    { path: '/icons', backend: { resource: { kind: 'Bucket', name: 'icons' } } },
  ];
  const annotations = { 'kubernetes.io/ingress.class': 'alb', 'alb.ingress.kubernetes.io/actions.redirect': '{}' };
  const ingress = buildObject('a', { metadata: { annotations }, spec: { rules: [{ http: { paths } }] } });
  assert.deepEqual(await list({ 'ingresses.networking.k8s.io': [ingress] }), [
    'a: class alb, */redirect→action redirect, */typo→action typo, */icons→Bucket icons, address none, no annotation defines the action typo',
  ]);
});

test('node tools / summaries / bindings name subjects with their namespace, and accounts their roles', async () => {
  const bind = (name: string, namespace: string) =>
    buildObject(name, {
      roleRef: { kind: 'Role', name },
      subjects: [{ kind: 'ServiceAccount', name: 'bot', namespace }],
    });
  const rules = [{ verbs: ['get', 'list'], resources: ['pods'], apiGroups: [''], resourceNames: ['a'] }];
  const roles = { 'roles.rbac.authorization.k8s.io': [buildObject('read', { rules })] };
  const bindings = { 'rolebindings.rbac.authorization.k8s.io': [bind('read', 'shop'), bind('write', 'other')] };
  assert.deepEqual(await list(roles), ['read: allows get,list pods in core named a']);
  assert.deepEqual(await list({ ...bindings, ...roles }), [
    'write: grants Role write to ServiceAccount other/bot, the Role does not exist',
    'read: grants Role read to ServiceAccount shop/bot',
  ]);
  assert.deepEqual(await list({ serviceaccounts: [buildObject('bot')], ...bindings }), [
    'bot: roles in its namespace: Role read (by read), cluster-wide roles: none',
  ]);
});

const CPU = { type: 'Resource', resource: { name: 'cpu', target: { averageUtilization: 70 } } };
const OTHERS: Readonly<Record<string, readonly [JsonObject, string]>> = {
  resourcequotas: [
    { spec: { hard: { cpu: '2', memory: '1Gi', services: '0' } }, status: { used: { cpu: '900m', memory: '1024Mi' } } },
    'cpu 900m of 2, services 0 of 0, memory 1024Mi of 1Gi (exhausted)',
  ],
  limitranges: [
    { spec: { limits: [{ type: 'Container', max: { cpu: '1' }, default: { memory: '32Mi' } }] } },
    'Container: max {cpu=1}, default {memory=32Mi}',
  ],
  'priorityclasses.scheduling.k8s.io': [{ value: -5, preemptionPolicy: 'Never' }, 'value -5, preemptionPolicy Never'],
  'horizontalpodautoscalers.autoscaling': [
    {
      spec: { scaleTargetRef: { kind: 'Deployment', name: 'web' }, maxReplicas: 4, metrics: [CPU] },
      status: { conditions: [{ type: 'ScalingActive', status: 'False', reason: 'NoRequest' }] },
    },
    'scales Deployment web, maxReplicas 4, cpu unknown (target 70%), ScalingActive=False (NoRequest)',
  ],
  'poddisruptionbudgets.policy': [
    {
      spec: { minAvailable: 1, selector: { matchLabels: { app: 'db' } } },
      status: { expectedPods: 1, disruptionsAllowed: 0 },
    },
    'minAvailable 1, disruptionsAllowed 0, selector {app=db} selects 1 Pod (db-1), blocks evictions',
  ],
  'validatingwebhookconfigurations.admissionregistration.k8s.io': [
    {
      webhooks: [
        {
          name: 'check',
          clientConfig: { service: { namespace: 'ops', name: 'guard' } },
          failurePolicy: 'Fail',
          rules: [{ operations: ['CREATE'], resources: ['pods'], apiGroups: [''] }],
        },
      ],
    },
    'check calls Service ops/guard, failurePolicy Fail, on CREATE pods in core',
  ],
  'gateways.gateway.networking.k8s.io': [
    {
      spec: { gatewayClassName: 'envoy', listeners: [{ name: 'tls', protocol: 'HTTPS', port: 443 }] },
      status: {
        listeners: [
          {
            name: 'tls',
            conditions: [
              { type: 'Conflicted', status: 'False' },
              { type: 'Programmed', status: 'False' },
            ],
          },
        ],
      },
    },
    'gatewayClassName envoy, listeners tls HTTPS *:443, listener tls Programmed=False',
  ],
  'httproutes.gateway.networking.k8s.io': [
    {
      spec: { parentRefs: [{ namespace: 'ops', name: 'edge' }], rules: [{ backendRefs: [{ name: 'web', port: 80 }] }] },
    },
    'hosts *, parents ops/edge, backends web:80, no controller has accepted it',
  ],
};

for (const [kind, [fields, expected]] of Object.entries(OTHERS)) {
  test(`node tools / summaries / ${kind}`, async () => {
    assert.deepEqual(await list({ [kind]: [buildObject('a', fields)] }), [`a: ${expected}`]);
  });
}

/** Builds an object from conditions like `Ready=False Expired`. Later ones changed more recently. */
function buildWithConditions(name: string, ...texts: string[]): JsonObject {
  const conditions = texts
    .map((text) => text.split(/[= ]/))
    .map(([type, status, reason], at) => ({
      type,
      status,
      reason,
      lastTransitionTime: `2026-01-0${at + 1}T00:00:00Z`,
    }));
  return buildObject(name, { spec: { scaleTargetRef: { kind: 'Deployment', name } }, status: { conditions } });
}

test('node tools / summaries / unknown conditions of a node are shown, but are no problem', async () => {
  const nodes = [
    buildWithConditions('a', 'Ready=True', 'EtcdIsVoter=True Voter', 'SysctlChanged=False No', 'Swap=False No'),
    buildWithConditions('b', 'Ready=True', 'KernelReady=True', 'KernelDeadlock=False', 'KubeletProblem=False'),
    buildWithConditions('c', 'Ready=True', 'KernelDeadlock=True DockerHung', 'StorageReady=False'),
  ];
  assert.deepEqual(await list({ nodes }), [
    'c: KernelDeadlock=True (DockerHung), StorageReady=False',
    'a: other conditions {EtcdIsVoter=True (Voter), Swap=False, SysctlChanged=False}',
    'b: ',
  ]);
});

test('node tools / summaries / an autoscaler has a problem at its maximum, but not at its minimum or zero', async () => {
  const scalers = [
    buildWithConditions('idle', 'ScalingLimited=True TooFewReplicas'),
    buildWithConditions('off', 'ScalingActive=False ScalingDisabled', 'ScalingLimited=True TooManyReplicas'),
    buildWithConditions('peak', 'ScalingLimited=True TooManyReplicas'),
  ];
  assert.deepEqual(await list({ 'horizontalpodautoscalers.autoscaling': scalers }), [
    'peak: scales Deployment peak, ScalingLimited=True (TooManyReplicas)',
    'idle: scales Deployment idle',
    'off: scales Deployment off, ScalingActive=False (ScalingDisabled)',
  ]);
});

test('node tools / summaries / the selector of an ExternalName Service is ignored', async () => {
  const labels = { app: 'old' };
  const services = [buildObject('old', { spec: { type: 'ExternalName', externalName: 'a.test', selector: labels } })];
  const spec = { replicas: 0, selector: { matchLabels: labels }, template: { metadata: { labels } } };
  assert.deepEqual(await list({ services }), ['old: ExternalName a.test']);
  assert.deepEqual(await list({ 'deployments.apps': [buildObject('old', { spec })], services }), ['old: 0/0 ready']);
});
