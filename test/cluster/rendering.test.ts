// What the script and the chart would install. It needs kubectl and Helm, but no Pod.
import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { after, test } from 'node:test';
import { parse, parseAllDocuments } from 'yaml';
import { openOrg } from '../../daemon/adapters/credentials/org-folder.ts';
import { scaffoldGeneral } from '../../daemon/commands/cli/commands/generals/scaffold.ts';
import { createFolder, readFolderInfo, upgradeFolder } from '../../daemon/commands/cli/commands/org/folder.ts';
import {
  DEFAULT_LAYOUT,
  deriveNamespaces,
  type Layout,
  SHIPPED_LAYOUT,
} from '../../daemon/commands/cli/commands/org/layout.ts';
import { createSelfSignedCertificate } from '../../daemon/web/http/self-signed.ts';
import { Keys } from '../../scripts/bootstrap/keys.ts';
import { kustomize } from '../../scripts/bootstrap/kubectl.ts';
import { isWorkload, listInputs, type Manifest, readField, refOf } from '../../scripts/bootstrap/manifest.ts';
import { render, withoutBorder } from '../../scripts/bootstrap/render.ts';
import { validateNode } from '../../scripts/bootstrap/validate.ts';
import { installManifest, writeChart } from '../../scripts/build/packages/kubernetes.ts';
import { installHelm, installHelm3 } from '../../scripts/build/packages/programs.ts';
import { runProgram } from '../../scripts/shared/run-program.ts';

const dir = mkdtempSync(join(tmpdir(), 'mindmesh-rendering-'));
after(() => rmSync(dir, { recursive: true }));
const [helm3, helm4] = [await installHelm3(), await installHelm()];
const chart = join(dir, 'chart.tgz');
writeChart(chart, '0.7.0', 'mindmesh:0.7.0');

const SECRET = 's'.repeat(32);
const tls = await createSelfSignedCertificate();
const KEYS = {
  anthropic: 'of-anthropic',
  'openai-api-key': 'of-openai',
  'github-token': 'token',
  'github-webhook-secret': 'signs',
  'https-proxy': 'http://proxy.example.org:3128',
  'ca-certificates': tls.cert,
  'registry-auth': '{"auths":{"registry.example.org":{"auth":"YTpi"}}}',
  'tls-cert': tls.cert,
  'tls-key': tls.key,
};
const MODEL = { provider: 'anthropic', apiKey: { file: 'keys/anthropic' } };
const GENERALS = { 'billing-general': scaffoldGeneral('billing-general') };

/** The values that `helm template` requires, with the layout of deploy/. */
const SHIPPED = { profile: 'full', volumes: { enabled: false }, namespaces: SHIPPED_LAYOUT.namespaces };

function template(values: object, helm = helm4): Manifest[] {
  return parseObjects(
    runProgram(helm, ['template', 'mindmesh', chart, '--values=-'], { input: JSON.stringify(values) }),
  );
}

function parseObjects(yaml: string): Manifest[] {
  return parseAllDocuments(yaml).flatMap((document) => document.toJS() ?? []);
}

/** Renders a folder that uses every setting. */
async function renderFolder(layout: Layout, changed: Record<string, string> = {}, agents = {}) {
  const path = mkdtempSync(join(dir, 'org-'));
  const { key } = await openOrg(join(path, 'keys'), { org: 'acme', network: 'mindmesh' }, Date.now() / 1_000);
  await createFolder(path, 'acme');
  await upgradeFolder(path, layout);
  rmSync(join(path, 'generals'), { recursive: true });
  const read = (file: string) => readFileSync(join(path, file), 'utf8');
  const keys = {
    ...KEYS,
    'mesh-secret': SECRET,
    'tailnet-key': 'joins',
    'tailnet-options': '--login-server=https://hs.example.org',
  };
  const files = {
    ...Object.fromEntries(Object.entries(keys).map(([name, text]) => [`keys/${name}`, text])),
    ...Object.fromEntries(
      Object.entries(GENERALS['billing-general']).map(([name, text]) => [`generals/billing-general/${name}`, text]),
    ),
    'kubernetes/base/settings.yaml': Object.entries({ model: MODEL, ...agents })
      .reduce(
        (text, [key, value]) => `${text}    ${key}: ${JSON.stringify(value)}\n`,
        read('kubernetes/base/settings.yaml'),
      )
      .replaceAll('cluster: acme', 'org: acme, cluster: local'),
    'kubernetes/base/kustomization.yaml': read('kubernetes/base/kustomization.yaml').replaceAll(
      /# (- target| {2}patch)/g,
      '$1',
    ),
    // The chart has no environments.
    'kubernetes/staging/kustomization.yaml': read('kubernetes/staging/kustomization.yaml').replace(', ./cluster', ''),
    ...changed,
  };
  for (const [file, text] of Object.entries(files)) {
    mkdirSync(dirname(join(path, file)), { recursive: true });
    writeFileSync(join(path, file), text);
  }
  const folder = { ...(await readFolderInfo(path)), path, key };
  const environment = join(path, 'kubernetes', layout.profile === 'small' ? 'production' : 'staging');
  return { read, objects: await render(kustomize(environment), folder, new Keys(join(path, 'keys'), true)) };
}

const TOOL_ANNOTATIONS = ['mindmesh.dev/checksum', 'argocd.argoproj.io/sync-options'];

/** Drops what has no meaning here: the order of named items, the layout of settings, and annotations for tools. */
function normalize(objects: readonly Manifest[]) {
  const text = JSON.stringify(Object.fromEntries(objects.map((object) => [refOf(object), object])));
  return JSON.parse(text, (key, value) => {
    if (key === 'mindmesh.yaml') return parse(value);
    if (key === 'annotations' && TOOL_ANNOTATIONS.some((name) => value[name])) return undefined;
    // Only the script has the environment production.
    if (key === 'topologySpreadConstraints') return value.slice(0, 1);
    return Array.isArray(value) && value[0]?.name ? value.toSorted((a, b) => a.name.localeCompare(b.name)) : value;
  });
}

function assertSame(actual: Record<string, unknown>, expected: Record<string, unknown>) {
  assert.deepEqual(Object.keys(actual).sort(), Object.keys(expected).sort());
  for (const ref of Object.keys(expected)) assert.deepEqual({ [ref]: actual[ref] }, { [ref]: expected[ref] });
}

test('cluster / rendering / the chart can render the objects of install.yaml', () => {
  const expected = normalize(parseObjects(installManifest('mindmesh:0.7.0')));
  const images = { image: 'mindmesh-agent:0.7.0', editor: { image: 'mindmesh-editor:0.7.0' } };
  Object.assign(expected['configmap/mindmesh -n ops'].data['mindmesh.yaml'].jobs, images);
  assertSame(normalize(template(SHIPPED)), expected);
});

test('cluster / rendering / the groups of custom resources extend the role that reads, the core group never', async () => {
  const configure = (apiGroups: unknown) => ({ tools: { kubernetes: { enabled: true, apiGroups } } });
  const settings = configure(['argoproj.io']);
  const { objects } = await renderFolder(DEFAULT_LAYOUT, {
    'kubernetes/production/kustomization.yaml': JSON.stringify({
      resources: ['../base'],
      components: ['../shipped/production', '../shipped/cluster-tools'],
      patches: [
        {
          target: { kind: 'ConfigMap', name: 'mindmesh', namespace: DEFAULT_LAYOUT.namespaces.agents },
          patch: JSON.stringify([{ op: 'add', path: '/data/mindmesh.yaml', value: JSON.stringify(settings) }]),
        },
      ],
    }),
  });
  const charts = [settings, configure('argoproj.io')].map((agents) => template({ ...SHIPPED, settings: { agents } }));
  for (const installed of [objects, ...charts]) {
    const { rules } = normalize(installed)['clusterrole.rbac.authorization.k8s.io/mindmesh-cluster-reader'];
    assert.deepEqual(rules.at(-1), { apiGroups: ['argoproj.io'], resources: ['*'], verbs: ['get', 'list'] });
  }
  assert.throws(() => template({ ...SHIPPED, settings: { agents: configure(['']) } }), /must be an API group/);
});

test('cluster / rendering / only once it is switched on, generals get a token and a role that reads', async () => {
  const { objects } = await renderFolder(DEFAULT_LAYOUT, {
    'kubernetes/production/kustomization.yaml': JSON.stringify({
      resources: ['../base'],
      components: ['../shipped/production', '../shipped/cluster-tools', '../shipped/small', '../volumes'],
    }),
  });
  const tools = { kubernetes: { enabled: true } };
  const values = {
    ...SHIPPED,
    profile: 'small',
    namespaces: DEFAULT_LAYOUT.namespaces,
    settings: { agents: { tools } },
  };
  for (const installed of [objects, template(values)]) {
    const withToken = installed
      .filter(isWorkload)
      .filter((each) => JSON.stringify(each).includes('"automountServiceAccountToken":true'));
    assert.deepEqual(
      withToken.map(({ metadata }) => metadata.name),
      ['generals'],
    );
    const { subjects } = normalize(installed.filter(({ kind }) => kind === 'ClusterRoleBinding'))[
      'clusterrolebinding.rbac.authorization.k8s.io/mindmesh-cluster-reader'
    ];
    assert.deepEqual(subjects, [{ kind: 'ServiceAccount', name: 'mindmesh', namespace: 'mindmesh-agents' }]);
  }
  const nodes = await Promise.all(objects.filter(isWorkload).map((workload) => validateNode(workload, objects)));
  const readers = nodes.filter(({ settings }) => settings.tools.kubernetes.enabled);
  assert.deepEqual(
    readers.map(({ settings }) => settings.node.roles),
    [['general']],
  );
  assert.doesNotMatch(JSON.stringify(template(SHIPPED)), /cluster-reader|"automountServiceAccountToken":true/);
});

const LAYOUTS: readonly Layout[] = [
  DEFAULT_LAYOUT,
  SHIPPED_LAYOUT,
  { profile: 'full', namespaces: deriveNamespaces('agents'), volumes: true, storageClass: 'fast' },
];

for (const layout of LAYOUTS) {
  test(`cluster / rendering / chart and script agree on ${layout.profile} in ${layout.namespaces.ops}`, async () => {
    const agents = layout.volumes ? { sandbox: { jobs: { enabled: true } } } : {};
    const { read, objects } = await renderFolder(layout, {}, agents);
    const values = {
      profile: layout.profile,
      namespaces: layout.namespaces,
      volumes: { enabled: layout.volumes, storageClass: layout.storageClass },
      secret: SECRET,
      keys: KEYS,
      org: { issuer: read('keys/issuer.json'), partners: read('orgs.yaml') },
      tailnet: { authKey: 'joins', loginServer: 'https://hs.example.org' },
      generals: GENERALS,
      ingress: {
        className: 'nginx',
        hosts: { webhooks: 'webhooks.example.org', orchestrator: 'mindmesh.example.org' },
      },
      settings: { agents: { model: MODEL, ...agents } },
      replicas:
        layout.profile === 'full'
          ? { 'gitlens-aggregator': 1, 'mindos-orchestrator': 1, 'code-review-general': 1 }
          : {},
    };
    for (const helm of [helm3, helm4]) assertSame(normalize(template(values, helm)), normalize(objects));
    const nodes = await Promise.all(objects.filter(isWorkload).map((workload) => validateNode(workload, objects)));
    const generals = nodes.flatMap(({ settings }) =>
      settings.node.roles.includes('general') ? settings.generals : [],
    );
    assert.equal(new Set(generals.map(({ name }) => name)).size, 14);
  });
}

const INVITE = `http://mesh.example.org:30947/enrol#${'t'.repeat(43)}.${'r'.repeat(43)}`;
const REQUIRED = { org: { requireCredentials: true } };

/** Renders a new folder of the default layout. */
async function renderPlain(
  layout: Partial<Layout>,
  keys: Record<string, string>,
  edit = (settings: string) => settings,
) {
  const path = mkdtempSync(join(dir, 'org-'));
  const { key } = await openOrg(join(path, 'root'), { org: 'acme', network: 'mindmesh' }, Date.now() / 1_000);
  await createFolder(path, 'acme');
  await upgradeFolder(path, { ...DEFAULT_LAYOUT, ...layout });
  rmSync(join(path, 'generals'), { recursive: true });
  mkdirSync(join(path, 'keys'));
  for (const [name, text] of Object.entries(keys)) writeFileSync(join(path, 'keys', name), text);
  const settings = join(path, 'kubernetes/base/settings.yaml');
  writeFileSync(settings, edit(readFileSync(settings, 'utf8')));
  const folder = { ...(await readFolderInfo(path)), path, key };
  const renderEnvironment = (name: string) => {
    const all = kustomize(join(path, 'kubernetes', name));
    const manifests = 'tailnet-key' in keys ? all : withoutBorder(all, folder.layout.namespaces.border);
    return render(manifests, folder, new Keys(join(path, 'keys'), true));
  };
  return { renderEnvironment, issuer: readFileSync(join(path, 'root/issuer.json'), 'utf8') };
}

function validateAll(objects: readonly Manifest[]) {
  return Promise.all(objects.filter(isWorkload).map((workload) => validateNode(workload, objects)));
}

for (const [expose, port] of [
  [{ address: 'mesh.example.org', type: 'LoadBalancer' }, 30946],
  [{ address: '192.0.2.7:31000', type: 'NodePort' }, 31000],
] as const) {
  test(`cluster / rendering / a ${expose.type} exposes the mesh port and /enrol of the orchestrators`, async () => {
    const edit = (text: string) => text.replace('    ingest:', `    org: ${JSON.stringify(REQUIRED.org)}\n$&`);
    const { renderEnvironment, issuer } = await renderPlain({ expose }, { 'mesh-secret': SECRET }, edit);
    const objects = await renderEnvironment('production');
    const values = {
      ...SHIPPED,
      profile: 'small',
      namespaces: DEFAULT_LAYOUT.namespaces,
      secret: SECRET,
      org: { issuer },
      expose,
      settings: { ops: REQUIRED },
    };
    const pickExposed = (all: Manifest[]) =>
      normalize(all.filter(({ metadata }) => metadata.name === 'mindmesh-exposed'));
    for (const installed of [objects, template(values, helm3), template(values, helm4)]) {
      assertSame(pickExposed(installed), pickExposed(objects));
      const exposed = (await validateAll(installed)).filter(({ settings }) => settings.mesh.expose);
      assert.deepEqual(
        exposed.map(({ workload, settings }) => [workload.metadata.name, settings.mesh.expose?.port]),
        [['mindos-orchestrator', port]],
      );
    }
    const { ports } = pickExposed(objects)['service/mindmesh-exposed -n mindmesh'].spec;
    assert.deepEqual(
      ports.map(({ targetPort }: { targetPort: unknown }) => targetPort),
      [port + 1, 'peers'],
    );
    assert.throws(
      () => template({ ...values, settings: { ops: { org: { requireCredentials: false } } } }),
      /requireCredentials: false/,
    );
  });
}

test('cluster / rendering / a cluster that joins gets only generals, and no secret of the home cluster', async () => {
  const keys = { 'openai-api-key': 'of-openai', 'https-proxy': KEYS['https-proxy'] };
  const { renderEnvironment } = await renderPlain({ joined: true }, { ...keys, invite: INVITE });
  const objects = await renderEnvironment('production');
  const values = { keys, org: { invite: INVITE } };
  for (const helm of [helm3, helm4]) assertSame(normalize(template(values, helm)), normalize(objects));
  assert.deepEqual(objects.map((object) => refOf(object).replace(' -n mindmesh-agents', '')).sort(), [
    'configmap/mindmesh',
    'namespace/mindmesh-agents',
    'networkpolicy.networking.k8s.io/llm-generals',
    'secret/llm-secrets',
    'secret/mindmesh-invite',
    'secret/mindmesh-proxy',
    'service/generals',
    'service/mindmesh-peers',
    'serviceaccount/mindmesh',
    'statefulset.apps/generals',
  ]);
  const [node] = await validateAll(objects);
  assert.deepEqual([node?.settings.node.roles, node?.settings.mesh.join], [['general'], []]);
  const withTools = template({ ...values, settings: { agents: { tools: { kubernetes: { enabled: true } } } } });
  assert.deepEqual(
    withTools.filter(({ kind }) => kind === 'ClusterRole').map(({ metadata }) => metadata.name),
    ['mindmesh-cluster-reader'],
  );
  for (const wrong of [{ volumes: { enabled: false } }, { replicas: { generals: 2 } }, { profile: 'full' }])
    assert.throws(() => template({ ...values, ...wrong }), /an invite admits one node/);
  assert.throws(() => template({ ...values, expose: { address: 'mesh.example.org' } }), /is for the home cluster/);
});

test('cluster / rendering / chart and script agree on both ends of a tailnet', async () => {
  const tailnet = { authKey: 'joins', loginServer: 'https://hs.example.org' };
  const keys = { 'tailnet-key': tailnet.authKey, 'tailnet-options': `--login-server=${tailnet.loginServer}` };
  const joined = await renderPlain({ joined: true }, { ...keys, invite: INVITE });
  const expose = { address: '100.64.0.1', type: 'Tailnet' } as const;
  const home = await renderPlain({ expose }, { ...keys, 'mesh-secret': SECRET });
  const [generals, orchestrators] = await Promise.all(
    [joined, home].map((each) => each.renderEnvironment('production')),
  );
  const values = { ...DEFAULT_LAYOUT, volumes: { enabled: true }, secret: SECRET, tailnet, expose };
  const pick = (all: Manifest[] = []) =>
    normalize(all.filter(({ metadata }) => /-(exposed|border)$/.test(metadata.name)));
  for (const helm of [helm3, helm4]) {
    const ofChart = template({ tailnet, org: { invite: INVITE } }, helm);
    assertSame(normalize(ofChart), normalize(generals ?? []));
    for (const objects of [ofChart, generals]) {
      const names = objects?.find(isWorkload)?.spec.template.spec.initContainers?.map(({ name }) => name);
      assert.deepEqual(names, ['tailscale', 'join']);
    }
    const exposed = { ...values, org: { issuer: home.issuer }, settings: { ops: REQUIRED } };
    assertSame(pick(template(exposed, helm)), pick(orchestrators));
    assert.throws(() => template({ ...exposed, expose: { ...expose, type: 'NodePort' } }), /must be Tailnet/);
  }
});

test('cluster / rendering / the Pods run applied sets only if the values opt in', async () => {
  const listWriters = async (values: object) =>
    new Set((await validateAll(template(values))).map(({ settings }) => settings.definitions.from.join()));
  const definitions = { from: ['orchestrators'] };
  const joined = { org: { invite: INVITE } };
  assert.deepEqual(await listWriters(joined), new Set(['']));
  assert.deepEqual(await listWriters({ ...joined, settings: { agents: { definitions } } }), new Set(['orchestrators']));
  const settings = { ops: { definitions }, agents: { definitions } };
  assert.deepEqual(await listWriters({ ...SHIPPED, secret: SECRET, settings }), new Set(['orchestrators']));
});

test('cluster / rendering / staging of a new folder has its own cluster name', async () => {
  const { renderEnvironment } = await renderPlain({}, { 'mesh-secret': SECRET });
  const listClusters = async (environment: string) =>
    (await validateAll(await renderEnvironment(environment))).map(({ settings }) => settings.node.cluster);
  assert.deepEqual(await listClusters('production'), ['acme', 'acme']);
  assert.deepEqual(await listClusters('staging'), ['acme-staging', 'acme-staging']);
});

test('cluster / rendering / a new org with a tailnet has three Pods, within 1 GiB and half a processor', async () => {
  const { objects } = await renderFolder(DEFAULT_LAYOUT);
  const workloads = objects.filter(isWorkload);
  assert.deepEqual(
    workloads.map(({ spec }) => spec.replicas),
    [1, 1, 1],
  );
  const requests = workloads.flatMap(({ spec }) =>
    spec.template.spec.containers.map(({ resources }) => resources?.requests),
  );
  const sum = (name: string, unit: string) =>
    requests.reduce((total, each) => total + Number(new RegExp(`^(\\d+)${unit}$`).exec(each?.[name] ?? '')?.[1]), 0);
  assert.deepEqual([sum('cpu', 'm'), sum('memory', 'Mi')], [420, 960]);
  const issuers = workloads.filter((each) =>
    listInputs(each).some(({ source }) => source.metadata.name === 'mindmesh-issuer'),
  );
  assert.deepEqual(issuers.map(refOf), ['statefulset.apps/mindos-orchestrator -n mindmesh']);
  assert.doesNotMatch(JSON.stringify(objects), /[".,](ops|agents|claude-jobs)\b|[,[]"?border["/]/);
});

test('cluster / rendering / a key reaches only those that read it, and never another provider', async () => {
  const { objects } = await renderFolder(DEFAULT_LAYOUT);
  const holders = (text: string) =>
    objects.filter((each) => Object.keys(each.data ?? {}).some((field) => readField(each, field) === text)).map(refOf);
  assert.deepEqual(holders('of-anthropic'), ['secret/mindmesh-keys -n mindmesh-agents']);
  assert.deepEqual(holders('of-openai'), ['secret/llm-secrets -n mindmesh']);
  assert.deepEqual(holders('signs'), ['secret/github -n mindmesh']);
});

test('cluster / rendering / mistakes in a folder are named', async () => {
  const check = async (files: Record<string, string>) => {
    const { objects } = await renderFolder(DEFAULT_LAYOUT, files);
    for (const workload of objects.filter(isWorkload)) await validateNode(workload, objects);
  };
  await assert.rejects(check({ 'keys/anthropic': '\n' }), /keys\/anthropic, which is missing or empty/);
  await assert.rejects(check({ 'keys/anthropic': 'ANTHROPIC_API_KEY=x' }), /generals .*would not start/);
  await assert.rejects(
    check({ 'keys/tls-key': (await createSelfSignedCertificate()).key }),
    /a certificate and its key/,
  );
  await assert.rejects(
    check({ 'keys/registry-auth': '{"auths":{"ghcr.io":{}},"credsStore":"desktop"}' }),
    /contains no registry credentials/,
  );
  await assert.rejects(check({ 'generals/billing-general/manifest.json': '{' }), /manifest\.json/);
});

test('cluster / rendering / off and empty values expose and install nothing', async () => {
  const { issuer } = await renderPlain({}, {});
  const file = join(dir, 'home.json');
  writeFileSync(
    file,
    JSON.stringify({ ...SHIPPED, profile: 'small', secret: SECRET, org: { issuer }, settings: { ops: REQUIRED } }),
  );
  for (const helm of [helm3, helm4]) {
    const run = (args: string[], input = '') =>
      runProgram(helm, ['template', 'mindmesh', chart, `--values=${file}`, ...args], { input });
    const listRefs = (yaml: string) => parseObjects(yaml).map(refOf);
    const usual = listRefs(run([]));
    /** Returns the objects for each spelling that the chart accepts. */
    const renderOff = (key: string) => {
      const asFile = (word: string) => key.split('.').reduceRight((value, name) => `{ ${name}: ${value} }`, word);
      return [
        ...['None', 'null', ''].map((word) => () => run([`--set=${key}=${word}`])),
        ...['off', ''].map((word) => () => run(['--values=-'], asFile(word))),
      ].flatMap((render) => {
        try {
          return [listRefs(render())];
        } catch (error) {
          assert.match(String(error), new RegExp(key.split('.').at(-1) ?? ''));
          return [];
        }
      });
    };
    assert.deepEqual(renderOff('expose.address'), Array(5).fill(usual));
    for (const key of ['tailnet.authKey', 'org.invite', 'org.partners', 'settings.agents.tools.kubernetes.enabled'])
      for (const refs of renderOff(key)) assert.deepEqual(refs, usual, key);
    const listIngresses = (refs: string[]) => refs.filter((ref) => ref.startsWith('ingress'));
    assert.equal(listIngresses(usual).length, 2);
    for (const [key, count] of [
      ['ingress', 0],
      ['ingress.enabled', 0],
    ] as const)
      for (const refs of renderOff(key)) assert.equal(listIngresses(refs).length, count, key);
    // The third spelling is an empty host, which matches every name. chart/released.test.ts tests its warning.
    assert.deepEqual(
      renderOff('ingress.hosts.orchestrator').map((refs) => listIngresses(refs).length),
      [1, 1, 2, 1, 1],
    );
    const blank = { settings: { agents: { tools: { kubernetes: { enabled: true, namespaces: null } } } } };
    await validateAll(template({ ...SHIPPED, ...blank, profile: 'small', secret: SECRET }, helm));
  }
});

test('cluster / rendering / mistakes in values are named', () => {
  assert.throws(() => template({ profile: 'tiny' }), /profile/);
  assert.throws(() => template({ volumes: { class: 'fast' } }), /class/);
  assert.throws(() => template({ ...SHIPPED, replicas: { generals: 2 } }), /profile full has no workload generals/);
  assert.throws(() => template({ ...SHIPPED, tailnet: { authKey: 'joins' } }), /require org\.issuer/);
  assert.throws(
    () => template({ ...SHIPPED, settings: { agents: { model: MODEL } } }),
    /--set-file keys\.anthropic=FILE/,
  );
  assert.throws(() => template({ ...SHIPPED, namespaces: { ...SHIPPED.namespaces, jobs: 'ops' } }), /must all differ/);
});
