// The chart with Secrets that its user creates, as `helm template` renders it.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { parse } from 'yaml';
import { createOrg } from '../../../daemon/adapters/credentials/org-folder.ts';
import { KNOWN_KEYS, SECRET_TYPES } from '../../../daemon/commands/cli/commands/org/known-keys.ts';
import {
  containerOf,
  coreObject,
  findSame,
  isWorkload,
  listInputs,
  type Manifest,
  refOf,
} from '../../../scripts/bootstrap/manifest.ts';
import { validateNode } from '../../../scripts/bootstrap/validate.ts';
import { runProgram } from '../../../scripts/shared/run-program.ts';
import { fillIn, readExamples, readSection } from '../../journeys/manual.ts';
import { RELEASED_GITOPS } from '../installs/released-guide.ts';
import { CHART, dir, HELM_3, HELM_4, parseObjects, render, renderText, SHIPPED } from './render.ts';

const acme = await createOrg(join(dir, 'acme'), { org: 'acme', network: 'mindmesh' }, Date.now() / 1_000);
const [homeYaml] = readExamples('docs/kubernetes.md', '## Existing Secrets').yaml;
const HOME = parse(fillIn(RELEASED_GITOPS + homeYaml, { PUBLIC_KEY: acme.key }));
const EU = parse(readExamples('docs/clusters.md', '## Join with Argo CD or Flux').yaml[0] ?? '');
const AUTH_KEY = { name: 'own-tailnet', key: 'auth' };

/** Every predefined key in a Secret of the user. */
const PREDEFINED = Object.fromEntries(
  Object.entries(KNOWN_KEYS).map(([name, { secret, field }]) => [
    name,
    { name: `own-${secret}`, key: secret in SECRET_TYPES ? field : name },
  ]),
);

function withSecrets(values: typeof HOME, existingSecrets: object) {
  return { ...values, existingSecrets: { ...values.existingSecrets, ...existingSecrets } };
}

function findWorkload(objects: readonly Manifest[], name: string) {
  return objects.filter(isWorkload).find(({ metadata }) => metadata.name === name) ?? assert.fail(`no ${name}`);
}

/** Returns what the notes, or the comments of the output, ask for, as `NAMESPACE/NAME KEY`. */
function listRequired(yaml: string): string[] {
  return [...yaml.matchAll(/^[# ]+Secret (\S+), key (\S+):/gm)].map(([, secret, key]) => `${secret} ${key}`);
}

test('cluster / existing secrets / the values of the guide render no Secret, and the same bytes each time', () => {
  for (const [values, required] of [
    [
      HOME,
      [
        'mindmesh-agents/acme-nodes anthropic',
        'mindmesh-agents/acme-nodes mesh-secret',
        'mindmesh/acme-issuer issuer.json',
        'mindmesh/acme-nodes anthropic',
        'mindmesh/acme-nodes mesh-secret',
        'mindmesh/acme-webhooks webhook-secret',
      ],
    ],
    [EU, ['mindmesh-agents/acme-invite invite', 'mindmesh-agents/acme-model anthropic']],
  ]) {
    const yaml = renderText(values);
    assert.equal(renderText(values), yaml);
    assert.deepEqual(render(values, { helm: HELM_3 }), parseObjects(yaml));
    assert.deepEqual(listRequired(yaml), required);
    const notes = runProgram(HELM_4, ['install', 'mindmesh', CHART, '--dry-run=client', '--values=-'], {
      input: JSON.stringify(values),
    }).split('\nNOTES:')[1];
    assert.deepEqual(listRequired(notes ?? ''), required);
    assert.doesNotMatch(yaml, /^kind: Secret$|mindmesh\.dev\/(requires|warnings)/m);
    const namespaces = new Set<string | undefined>([undefined]);
    for (const object of parseObjects(yaml)) {
      if (object.kind === 'Namespace') namespaces.add(object.metadata.name);
      assert.ok(namespaces.has(object.metadata.namespace), `${refOf(object)} precedes its namespace`);
    }
  }
});

test('cluster / existing secrets / nodes start with Secrets that end with a newline', async () => {
  const keys = { ...HOME.existingSecrets.keys, 'github-token': { name: 'acme-nodes', key: 'github' } };
  const yaml = renderText(withSecrets(HOME, { keys }));
  const objects = parseObjects(yaml);
  for (const line of listRequired(yaml)) {
    const [namespace, name = '', key = ''] = line.split(/[/ ]/);
    const empty = coreObject('Secret', namespace, name);
    const secret = findSame(objects, empty) ?? empty;
    if (secret === empty) objects.push(secret);
    secret.data = { ...secret.data, [key]: btoa(`${'s'.repeat(32)}\n`) };
  }
  const nodes = await Promise.all(objects.filter(isWorkload).map((workload) => validateNode(workload, objects)));
  assert.deepEqual(
    nodes.map(({ settings }) => [settings.node.org, settings.mesh.secret, settings.github.token]),
    Array(2).fill(['acme', { env: 'MINDMESH_SECRET' }, { env: 'GITHUB_TOKEN' }]),
  );
});

test('cluster / existing secrets / every key is required where its value would be stored, and nowhere else', () => {
  const tailnet = { loginServer: 'https://hs.example.org' };
  const values = withSecrets({ ...HOME, tailnet }, { keys: PREDEFINED, tailnet: { authKey: AUTH_KEY } });
  const yaml = renderText({ ...values, settings: {} });
  const objects = parseObjects(yaml);
  assert.deepEqual(objects.filter(({ kind }) => kind === 'Secret').map(refOf), [
    'secret/tailnet-state -n mindmesh-border',
  ]);
  const required = listRequired(yaml);
  for (const [name, { namespaces }] of Object.entries(KNOWN_KEYS)) {
    const suffix = `/${PREDEFINED[name]?.name} ${PREDEFINED[name]?.key}`;
    // This install has no sandboxes.
    const expected = namespaces.flatMap((part) => (part === 'sandboxes' ? [] : HOME.namespaces[part] + suffix));
    assert.deepEqual(required.filter((line) => line.endsWith(suffix)).sort(), expected.sort());
  }

  const workloads = objects.filter(isWorkload);
  const read = workloads.flatMap(listInputs).filter(({ source }) => /^(own|acme)-/.test(source.metadata.name));
  const isRead = (line: string) =>
    read.some(({ source: { metadata }, field }) =>
      `${line}$`.startsWith(`${metadata.namespace}/${metadata.name} ${field ? `${field}$` : ''}`),
    );
  assert.deepEqual(
    required.filter((line) => !isRead(line) && !/registry|tls/.test(line)),
    [],
  );
  assert.doesNotMatch(JSON.stringify(workloads), /"(own|acme)-[^{}]*"optional":true/);
  for (const workload of workloads) {
    assert.deepEqual(workload.spec.template.spec.imagePullSecrets, [{ name: 'own-mindmesh-registry' }]);
    assert.ok(containerOf(workload).env?.some(({ name }) => name === 'NODE_EXTRA_CA_CERTS'));
  }
  const settings = findSame(objects, coreObject('ConfigMap', 'mindmesh', 'mindmesh'))?.data?.['mindmesh.yaml'];
  assert.deepEqual(parse(settings ?? '').jobs.imagePullSecrets, ['own-mindmesh-registry']);
  assert.equal(yaml.match(/secretName: own-mindmesh-tls/g)?.length, 2);
});

test('cluster / existing secrets / an invite in a Secret installs what its value would', () => {
  const tailnet = { loginServer: 'https://hs.example.org' };
  const values = withSecrets({ ...EU, tailnet }, { tailnet: { authKey: AUTH_KEY } });
  const objects = render(values);
  const inline = render({
    ...values,
    existingSecrets: {},
    keys: { anthropic: 'key' },
    org: { invite: 'used' },
    tailnet: { ...tailnet, authKey: 'joins' },
  });
  assert.deepEqual(objects.map(refOf), inline.filter(({ kind }) => kind !== 'Secret').map(refOf));
  assert.equal(objects[0]?.metadata.labels?.['pod-security.kubernetes.io/enforce'], 'privileged');

  const { initContainers: [tailscale, joining] = [], volumes } = findWorkload(objects, 'generals').spec.template.spec;
  assert.deepEqual(joining?.env?.at(-1)?.valueFrom, {
    secretKeyRef: { name: 'acme-invite', key: 'invite', optional: true },
  });
  assert.deepEqual(
    tailscale?.env?.filter(({ name }) => /AUTHKEY|ARGS/.test(name)).map(({ value }) => value),
    [`file:${tailscale?.volumeMounts?.at(-1)?.mountPath}/key`, '--login-server=https://hs.example.org'],
  );
  assert.deepEqual(volumes?.find(({ name }) => name === tailscale?.volumeMounts?.at(-1)?.name)?.secret, {
    secretName: 'own-tailnet',
    items: [{ key: 'auth', path: 'key' }],
  });
  assert.throws(() => render({ ...EU, volumes: { enabled: false } }), /an invite admits one node/);
  assert.throws(
    () => render(withSecrets(HOME, { org: { ...HOME.existingSecrets.org, ...EU.existingSecrets.org } })),
    /invite is for another cluster/,
  );
});

test('cluster / existing secrets / an issuing key that contradicts the values stops the orchestrator', async () => {
  const [check] = findWorkload(render(HOME), 'mindos-orchestrator').spec.template.spec.initContainers ?? [];
  const { command = [], args = [], env = [] } = check ?? {};
  const run = (file: string) => {
    const variables = { ...Object.fromEntries(env.map(({ name, value }) => [name, value])), ISSUER_FILE: file };
    const { status, stderr } = spawnSync(process.execPath, [...command.slice(1), ...args], { env: variables });
    return `${status} ${stderr}`;
  };
  assert.equal(run(acme.issuerFile), '0 ');
  const other = await createOrg(join(dir, 'other'), { org: 'other', network: 'lab' }, Date.now() / 1_000);
  const source = '1 The key issuer.json of the Secret mindmesh/acme-issuer';
  assert.equal(
    run(other.issuerFile),
    `${source} does not match the values. Replace the issuing key, or set org.name to other and org.publicKeys to ["${other.key}"] and org.network to lab.\n`,
  );
  const truncated = join(dir, 'truncated.json');
  writeFileSync(truncated, readFileSync(acme.issuerFile, 'utf8').slice(0, -20));
  for (const file of [acme.rootFile, truncated, join(dir, 'missing.json')])
    assert.equal(
      run(file),
      `${source} is missing or not an issuing key. Store the issuer.json of \`mindmesh org init\` there.\n`,
    );
});

test('cluster / existing secrets / they change no layout, and a missing mesh secret is explained', () => {
  const bare = renderText(SHIPPED);
  assert.deepEqual(listRequired(bare), ['agents/mindmesh secret', 'ops/mindmesh secret']);
  for (const { spec } of parseObjects(bare).filter(isWorkload))
    assert.match(spec.template.metadata.annotations?.['mindmesh.dev/requires'] ?? '', /existingSecrets\.secret/);
  const named = render({ ...SHIPPED, existingSecrets: { secret: { name: 'mindmesh', key: 'secret' } } });
  assert.deepEqual(named.map(refOf), parseObjects(bare).map(refOf));
});

test('cluster / existing secrets / a key that nothing uses is reported', () => {
  const keys = { ...HOME.existingSecrets.keys, 'github-webhook-secrets': { name: 'acme-webhooks', key: 'hook' } };
  const yaml = renderText({ ...withSecrets(HOME, { keys }), keys: { spare: 'must-not-appear', removed: '' } });
  assert.deepEqual(yaml.match(/(?<=^# WARNING: ).*/gm), [
    'existingSecrets.keys.github-webhook-secrets is unused, because no setting refers to it. Did you mean existingSecrets.keys.github-webhook-secret?',
    'keys.spare is unused, because no setting refers to it. Refer to it as { file: keys/spare }, or remove it.',
  ]);
});

test('cluster / existing secrets / the reference lists the Secrets that Pods read without being told', () => {
  const section = readSection('docs/kubernetes.md', '### Secrets with fixed names');
  const rows = section.split('\n').filter((line) => line.startsWith('| `'));
  const variables = render(SHIPPED)
    .filter(isWorkload)
    .flatMap((workload) => containerOf(workload).env ?? []);
  const optional = variables.flatMap(({ valueFrom }) => valueFrom?.secretKeyRef ?? []).filter((each) => each.optional);
  assert.ok(optional.length > 0);
  for (const { name, key } of optional)
    assert.ok(
      rows.some((row) => row.includes(`\`${name}\``) && row.includes(`\`${key}\``)),
      `${name} ${key}`,
    );
});

test('cluster / existing secrets / pruning spares the objects whose deletion loses data', () => {
  const listSpared = (values: object) =>
    new Set(
      render(values)
        .filter(({ metadata }) => metadata.annotations?.['argocd.argoproj.io/sync-options']?.includes('Prune=false'))
        .map(({ kind }) => kind),
    );
  assert.deepEqual(listSpared(HOME), new Set(['Namespace', 'CustomResourceDefinition']));
  assert.ok(listSpared({ ...HOME, volumes: { enabled: false } }).has('Deployment'));
});

test('cluster / existing secrets / mistakes are named with their fix', () => {
  const withKeys = (keys: object) => withSecrets(HOME, { keys: { ...HOME.existingSecrets.keys, ...keys } });
  const mistakes: readonly (readonly [object, RegExp])[] = [
    [{ ...HOME, secret: 'text' }, /secret and existingSecrets\.secret are both set: remove one/],
    [{ ...HOME, keys: { anthropic: 'text' } }, /keys\.anthropic and existingSecrets\.keys\.anthropic are both set/],
    [{ ...EU, org: { invite: 'text' } }, /--set org\.invite=''/],
    [{ ...HOME, org: { name: 'acme' } }, /requires org\.name and org\.publicKeys/],
    [{ ...HOME, org: { name: 'acme', publicKeys: ['PUBLIC_KEY'] } }, /publicKeys/],
    [withSecrets(HOME, { org: {} }), /name its Secret in existingSecrets\.org\.issuer/],
    [withSecrets(HOME, { keys: {} }), /name a Secret in existingSecrets\.keys\.anthropic/],
    [withSecrets(HOME, { secret: { name: 'acme-nodes' } }), /^(?!.*anyOf).*missing property 'key'/s],
    [withKeys({ 'registry-auth': { name: 'pull', key: 'auth' } }), /key must be \.dockerconfigjson/],
    [{ ...withKeys({ 'tls-cert': PREDEFINED['tls-cert'] }), keys: { 'tls-key': 'text' } }, /same existing Secret/],
    [
      { ...withKeys({ 'github-webhook-secret': { name: 'github', key: 'hook' } }), keys: { 'github-token': 'text' } },
      /mindmesh\/github, which the chart would overwrite/,
    ],
  ];
  for (const [values, message] of mistakes) assert.throws(() => render(values), message);
});
