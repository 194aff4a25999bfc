import assert from 'node:assert/strict';
import { hash } from 'node:crypto';
import { test } from 'node:test';
import { findCommit, inferCommit, parseRepository, readProvenance } from '../../../../agents/cluster/commits.ts';
import type { JsonObject } from '../../../../lib/json.ts';
import { buildObject, createCluster } from '../../../support/node-tools/cluster.ts';

const [A = '', B = '', C = ''] = ['a', 'b', 'c'].map((seed) => hash('sha1', seed));
const DIGEST = `sha256:${hash('sha256', 'a')}`;
/** No pattern recognises it. */
const MARKER = 'marmalade';
const URL_WITH_LOGIN = `https://bot:${MARKER}@github.com/acme/deploy.git`;
const CAUSE = 'kubernetes.io/change-cause';

type Options = Parameters<typeof createCluster>[1];

function buildTemplate(image: string, metadata: object = {}, container: object = {}) {
  return { metadata, spec: { containers: [{ name: 'app', image, ...container }] } };
}

/** @param templates the oldest first */
function callRollouts(
  templates: readonly object[],
  {
    metadata = {},
    objects = {},
    causes = [],
    ...options
  }: Options & {
    readonly metadata?: object;
    readonly objects?: Readonly<Record<string, readonly JsonObject[]>>;
    readonly causes?: readonly string[];
  } = {},
): Promise<string> {
  const sets = templates.map((template, at) => {
    const annotations = { 'deployment.kubernetes.io/revision': `${at + 1}`, [CAUSE]: causes[at] };
    return buildObject(`orders-${at}`, {
      metadata: { annotations, ownerReferences: [{ uid: 'u' }] },
      spec: { template },
    });
  });
  const deployment = buildObject('orders', { kind: 'Deployment', metadata: { uid: 'u', ...metadata } });
  const { call } = createCluster({ 'deployments.apps': [deployment], 'replicasets.apps': sets, ...objects }, options);
  return call('kube_rollouts', { namespace: 'shop', name: 'orders' });
}

function assertLines(text: string, ...lines: readonly string[]): void {
  assert.ok(text.includes(`\n${lines.join('\n')}\n`), `${lines.join('\n')}\nis not in\n${text}`);
  assert.doesNotMatch(text, new RegExp(MARKER));
}

test('kube_rollouts / a tag names a commit, but a digest, a date and a build number do not', () => {
  const tags = ['abc1234', 'sha-abc1234', 'main-abc1234-1700000000', 'v1.2.3-4-gabc1234', '20260131_abc1234-arm64'];
  for (const tag of tags) assert.equal(findCommit(tag), 'abc1234', tag);
  assert.deepEqual([A, 'sha-1234567', 'v1.0-2-g1234567'].map(findCommit), [A, '1234567', '1234567']);
  const numbers = ['20260131', '20260131a', '1700000000', 'build-1234567', 'b1234567', 'v1.2.3', 'latest', 'defaced'];
  const digests = [
    DIGEST,
    DIGEST.slice(7),
    'sha256-abc1234def56',
    hash('md5', 'a'),
    '123e4567-e89b-12d3-a456-42661417400a',
  ];
  for (const tag of [...numbers, ...digests]) assert.equal(findCommit(tag), undefined, tag);
});

test('kube_rollouts / a hash of only digits or letters is a commit where another revision has one', async () => {
  const tags = ['main-5831902-1700000900', 'main-abc1234-1700000000'];
  const text = await callRollouts(tags.map((tag) => buildTemplate(`orders:${tag}`)));
  assertLines(text, ' application commit was 5831902, is abc1234 (image tag of app)');
  for (const tag of ['5831902', 'fedcbaa']) assert.equal(inferCommit(tag, ['abc1234', '7304418']), tag);
  const others = [
    ['5831902', '7304418'],
    ['5831902', '5831899', 'abc1234'],
    ['5831902', 'abc12345'],
    ['build-5831902', 'main-abc1234'],
    ['20260131', 'abc12345'],
    ['1700000000', 'abc1234567'],
    ['0000041', 'abc1234'],
  ];
  for (const [tag = '', ...rest] of others) assert.equal(inferCommit(tag, rest), undefined, tag);
});

test('kube_rollouts / without a name, lists the latest rollout of each workload, newest first', async () => {
  const buildMetadata = (kind: string, name: string, day: number) => ({
    creationTimestamp: `2026-01-0${day}T00:00:00Z`,
    ownerReferences: [{ kind, name }],
  });
  const buildSet = (name: string, revision: number, day: number) =>
    buildObject(`${name}-${day}`, {
      metadata: {
        ...buildMetadata('Deployment', name, day),
        annotations: { 'deployment.kubernetes.io/revision': `${revision}` },
      },
      spec: { template: buildTemplate(`${name}:${day}`) },
    });
  const metadata = { ...buildMetadata('StatefulSet', 'db', 3), namespace: 'data' };
  const { call } = createCluster({
    'replicasets.apps': [buildSet('a', 1, 1), buildSet('a', 2, 2), buildSet('b', 3, 1), buildSet('b', 2, 4)],
    'controllerrevisions.apps': [
      buildObject('db-1', { metadata, revision: 1, data: { spec: { template: buildTemplate('db:1') } } }),
    ],
  });
  assertLines(
    await call('kube_rollouts', {}),
    'Deployment shop/b revision 3 (a rollback, after 2026-01-04T00:00:00Z), 0/0 ready, was b:4, is b:1',
    'StatefulSet data/db revision 1 (created 2026-01-03T00:00:00Z), db:1',
    'Deployment shop/a revision 2 (created 2026-01-02T00:00:00Z), 0/0 ready, was a:1, is a:2',
  );
  assert.doesNotMatch(await call('kube_rollouts', { namespace: 'shop' }), /db/);
  assert.equal(await call('kube_rollouts', { name: 'a' }), 'Refused: A name requires a namespace.');
});

test('kube_list, kube_rollouts / a workload that is ready between crashes shows its restarts', async () => {
  const deployments = ['calm', 'shaky'].map((app) =>
    buildObject(app, { spec: { replicas: 1, selector: { matchLabels: { app } } }, status: { readyReplicas: 1 } }),
  );
  const lastState = { terminated: { reason: 'Error', exitCode: 2, finishedAt: 'T1' } };
  const status = { containerStatuses: [{ ready: true, restartCount: 4, lastState }] };
  const objects = {
    'deployments.apps': deployments,
    pods: [buildObject('p', { metadata: { labels: { app: 'shaky' } }, status })],
  };
  const { call } = createCluster(objects);
  const shaky = '1/1 ready, Pods [4 restarts, last ended Error (exit 2) at T1]';
  const created = '(created 2026-01-02T03:00:00Z)';
  assertLines(
    await call('kube_list', { kind: 'deployments' }),
    `shop/shaky ${created} ${shaky}`,
    `shop/calm ${created} 1/1 ready`,
  );
  assertLines(await call('kube_rollouts', { namespace: 'shop', name: 'shaky' }), shaky);
  const denied = createCluster(objects, { forbidden: ['pods'] });
  assert.match(await denied.call('kube_list', { kind: 'deployments' }), /1\/1 ready, restarts unknown/);
});

test('kube_rollouts / a repository is named without the credentials of its URL', () => {
  const urls = [URL_WITH_LOGIN, 'git@github.com:acme/deploy.git', `https://github.com/acme/deploy/?token=${MARKER}`];
  for (const url of [...urls, `https://a:b/c/${MARKER}#d@github.com/acme/deploy`, 'acme/deploy'])
    assert.equal(parseRepository(url), 'acme/deploy', url);
  assert.equal(parseRepository('ssh://git@git.example.org:2222/acme/deploy'), 'git.example.org/acme/deploy');
  assert.equal(parseRepository('http://gitea:3000/acme/deploy.git'), 'gitea.local/acme/deploy');
  assert.equal(parseRepository(`login ${MARKER}`), undefined);
});

test('kube_rollouts / a change cause yields only what it calls a commit or a pull request', () => {
  const read = (text: string) => Object.values(readProvenance(CAUSE, text)).filter(Boolean);
  assert.deepEqual(read(`kubectl set env TOKEN=${B} KEY_SHA=${C} --password ${B} # commit ${A}`), [A]);
  assert.deepEqual(read('Deploy abc1234: Cache prices (#41)'), ['abc1234', '41']);
  assert.deepEqual(read(`see https://bot:${MARKER}@github.com/acme/orders/pull/41`), ['acme/orders', '41']);
  for (const text of ['build #41', 'deploy 20260131', 'rollback to revision 1234567', `login --token=${A}`])
    assert.deepEqual(read(text), [], text);
  assert.deepEqual(readProvenance('checksum/config', A), {});
});

test('kube_rollouts / names the old and the new commit, their repository and their sources', async () => {
  const tags = (commit: string) =>
    JSON.stringify({ 'git.commit.sha': commit, 'git.repository_url': URL_WITH_LOGIN, a: MARKER });
  const text = await callRollouts(
    [A, B, B].map((commit) =>
      buildTemplate(`registry:5000/orders:${commit}@${DIGEST}`, {
        annotations: { 'ad.datadoghq.com/tags': tags(commit) },
      }),
    ),
    { causes: ['', `PR 41 by ${MARKER}`, `PR 41 by ${MARKER}`] },
  );
  const sources = 'image tag of app, annotation ad.datadoghq.com/tags';
  assertLines(
    text,
    ` application commit was ${A}, is ${B} in acme/deploy (${sources})`,
    ` pull request #41 (annotation ${CAUSE})`,
  );
  assertLines(text, ` application commit ${B} in acme/deploy (${sources}; unchanged)`);
  assert.equal(text.match(/#41/g)?.length, 1, 'a copied cause is not that of the later revision');
  assert.doesNotMatch(text, /No application commit|unknown/);
});

test('kube_rollouts / marks versions and outdated annotations, and says when it found no commit', async () => {
  const versions = await callRollouts([buildTemplate('orders:v1.2.2'), buildTemplate('orders:v1.2.3')]);
  assertLines(versions, ' application version was v1.2.2, is v1.2.3 (image tag of app; may be a git tag)');
  const annotations = { 'org.opencontainers.image.revision': A };
  const stale = await callRollouts(['orders:41', 'orders:42'].map((image) => buildTemplate(image, { annotations })));
  assert.match(stale, /commit \w{40} \(annotation \S+; unchanged although an image changed/);
  const variable = [buildTemplate(`orders@${DIGEST}`, {}, { env: [{ name: 'GIT_COMMIT', value: A }] })];
  assert.match(await callRollouts(variable), /No application commit was found/);
  const allowed = await callRollouts(variable, { showValues: [{ key: 'GIT_COMMIT' }] });
  assertLines(allowed, ` application commit ${A} (variable GIT_COMMIT)`);
  assert.match(allowed, /commit before the newest revision is unknown/);
});

test('kube_describe / shows only the commit, repository and pull request of a withheld annotation', async () => {
  const annotations = {
    'org.opencontainers.image.revision': A,
    'org.opencontainers.image.source': URL_WITH_LOGIN,
    [CAUSE]: `deploy --key ${MARKER} of pull request 41`,
    'example.org/token': B,
  };
  const { call } = createCluster({ 'deployments.apps': [buildObject('a', { metadata: { annotations } })] });
  const text = await call('kube_describe', { kind: 'deployments', namespace: 'shop', name: 'a' });
  assert.match(text, new RegExp(`revision: ${A}.*names repository acme/deploy.*names pull request #41`, 's'));
  assert.doesNotMatch(text, new RegExp(`${MARKER}|${B}`));
});

test('kube_rollouts / compares a ConfigMap with the one that it replaces, as far as values are allowed', async () => {
  const names = ['settings-aaaaaaaaaa', 'settings-bbbbbbbbbb'];
  const templates = names.map((name) =>
    buildTemplate('orders:1', {}, { envFrom: [{ configMapRef: { name } }, { configMapRef: { name: 'gone' } }] }),
  );
  const managedFields = [{ manager: 'helm', time: '2026-01-03T00:00:00Z', fieldsV1: { 'f:data': {} } }];
  const configmaps = names.map((name, at) =>
    buildObject(name, { metadata: { managedFields }, data: { HOST: `db${at}`, DSN: MARKER + at, SAME: 'a' } }),
  );
  assertLines(
    await callRollouts(templates, { objects: { configmaps }, showValues: [{ key: 'HOST' }] }),
    `ConfigMap ${names[1]} (created 2026-01-02T03:00:00Z) last written by helm at 2026-01-03T00:00:00Z (owns data)`,
    ` it replaces ${names[0]}`,
    ' data.HOST was db0, is db1',
    ' data.DSN changed [withheld]',
    'ConfigMap gone cannot be read: not found',
  );
});

const ARGO = 'applications.argoproj.io';
const TEMPLATES = [buildTemplate('orders:stable')];

function buildApplication(status: object, name = 'orders') {
  const resources = [{ kind: 'Deployment', namespace: 'shop', name }];
  return { [ARGO]: [buildObject('shop', { metadata: { namespace: 'argocd' }, status: { resources, ...status } })] };
}

test('kube_rollouts / lists the syncs of Argo CD, and tells attempts and targets from them', async () => {
  const source = { repoURL: URL_WITH_LOGIN, helm: { values: MARKER } };
  const sources = [{ repoURL: 'https://charts.example.org', chart: 'orders' }, source];
  const objects = buildApplication({
    sync: { status: 'OutOfSync', revisions: ['1.1.0', C], comparedTo: { sources } },
    operationState: { phase: 'Failed', startedAt: 'T3', syncResult: { revision: C, source } },
    history: [
      { deployedAt: 'T1', revision: A, source },
      { deployedAt: 'T2', revisions: ['1.0.0', B], sources },
    ],
  });
  const metadata = { annotations: { 'argocd.argoproj.io/tracking-id': 'argocd_shop:apps/Deployment:shop/orders' } };
  assertLines(
    await callRollouts(TEMPLATES, { metadata, objects }),
    'Argo CD Application argocd/shop sync.status OutOfSync, operationState.phase Failed',
    ' chart version 1.1.0 (the target; no sync to it is recorded)',
    ` manifests commit was ${B}, is ${C} in acme/deploy (sync started T3 and has not succeeded)`,
    ' chart version 1.0.0 (synced T2)',
    ` manifests commit was ${A}, is ${B} in acme/deploy (synced T2)`,
    ` manifests commit ${A} in acme/deploy (synced T1)`,
  );
  assert.match(
    await callRollouts(TEMPLATES, { metadata, objects, forbidden: [ARGO] }),
    /revision 1 .*\nArgo CD Application shop cannot be read: .* adding argoproj\.io to tools\.kubernetes\.apiGroups/,
  );
  assert.match(await callRollouts(TEMPLATES, { metadata }), /Application shop is not in this cluster/);
});

test('kube_rollouts / the instance label of Helm selects only an Application that lists the workload', async () => {
  const metadata = { labels: { 'app.kubernetes.io/instance': 'shop' } };
  const call = (name: string) =>
    callRollouts(TEMPLATES, { metadata, objects: buildApplication({ history: [{ revision: A }] }, name) });
  assert.match(await call('orders'), new RegExp(`manifests commit ${A}`));
  assert.doesNotMatch(await call('other'), /manifests commit/);
  assert.doesNotMatch(await callRollouts(TEMPLATES, { metadata }), /Argo/);
});

test('kube_rollouts / follows a HelmRelease of Flux to its Kustomization and sources, and takes no digest for a commit', async () => {
  const label = (tool: string) => ({
    labels: { [`${tool}.toolkit.fluxcd.io/name`]: 'a', [`${tool}.toolkit.fluxcd.io/namespace`]: 'shop' },
  });
  const releases = [2, 1].map((version) => ({
    version,
    chartVersion: `1.0.0+abc123def45${version}`,
    configDigest: version,
    lastDeployed: `T${version}`,
  }));
  const history = [B, A].map((commit) => ({
    firstReconciled: 'T',
    lastReconciledStatus: 'ReconciliationSucceeded',
    metadata: { revision: `main@sha1:${commit}` },
  }));
  const call = (spec: object, status: object, options: Options = {}) =>
    callRollouts(TEMPLATES, {
      ...options,
      metadata: label('helm'),
      objects: {
        'helmreleases.helm.toolkit.fluxcd.io': [
          buildObject('a', { metadata: label('kustomize'), spec, status: { history: releases } }),
        ],
        'kustomizations.kustomize.toolkit.fluxcd.io': [buildObject('a', { spec: { sourceRef }, status })],
        'gitrepositories.source.toolkit.fluxcd.io': [
          buildObject('a', {
            spec: { url: URL_WITH_LOGIN },
            status: { artifact: { revision: `main/${C}`, lastUpdateTime: 'T3' } },
          }),
        ],
      },
    });
  const sourceRef = { kind: 'GitRepository', name: 'a' };
  const fromGit = await call(
    { chart: { spec: { sourceRef } } },
    { history, lastAppliedRevision: `main@sha1:${B}`, lastAttemptedRevision: `main@sha1:${C}` },
  );
  assertLines(
    fromGit,
    ' manifests commit was abc123def451, is abc123def452 in acme/deploy (release 2 of T2, its values changed)',
  );
  assertLines(
    fromGit,
    'Flux Kustomization shop/a',
    ` manifests commit was ${B}, is ${C} in acme/deploy (attempted, and has not succeeded)`,
    ` manifests commit was ${A}, is ${B} in acme/deploy (these manifests were first applied T)`,
    ` manifests commit ${A} in acme/deploy (these manifests were first applied T)`,
    `Flux GitRepository shop/a, fetched commit ${C} at T3`,
  );
  const fromRegistry = await call(
    { chartRef: { kind: 'OCIRepository', name: 'a' } },
    { lastAppliedRevision: `latest@${DIGEST}`, lastAppliedOriginRevision: `main@sha1:${A}` },
    { forbidden: ['gitrepositories.source.toolkit.fluxcd.io'] },
  );
  assert.match(fromRegistry, / chart version was 1\.0\.0\+abc123def451, is /);
  assert.match(fromRegistry, new RegExp(`commit ${A} \\(last applied\\)\nFlux GitRepository shop/a cannot be read`));
});

test('kube_rollouts / compares each source of an Application with itself', async () => {
  const sources = [
    ...['redis', 'orders'].map((chart) => ({ repoURL: 'https://charts.example.org', chart })),
    ...['base', 'values'].map((path) => ({ repoURL: URL_WITH_LOGIN, path })),
    { repoURL: `oci://bot:${MARKER}@registry.example.org/acme/deploy` },
  ];
  const history = [
    { deployedAt: 'T1', sources, revisions: ['20.1.0', '2026.9.0', A, B, `sha256:${'0'.repeat(64)}`] },
    { deployedAt: 'T2', sources, revisions: ['20.1.0', '2026.10.0', A, A, DIGEST] },
  ];
  const metadata = { labels: { 'argocd.argoproj.io/instance': 'shop' } };
  assertLines(
    await callRollouts(TEMPLATES, { metadata, objects: buildApplication({ history }) }),
    ' chart version was 2026.9.0, is 2026.10.0 in orders (synced T2)',
    ` manifests commit was ${B}, is ${A} in acme/deploy (synced T2; path values)`,
    ` artifact digest was sha256:000000000000, is ${DIGEST.slice(0, 19)} (synced T2)`,
    ' chart version 20.1.0 in redis (synced T1)',
  );
});

test('kube_rollouts / shows a commit that failed the health check of Flux, also after its revert', async () => {
  const call = (lastAppliedRevision: string, ...entries: readonly string[][]) => {
    const history = entries.map(([revision, lastReconciledStatus, firstReconciled, lastReconciled]) => ({
      digest: firstReconciled,
      firstReconciled,
      lastReconciled,
      lastReconciledStatus,
      metadata: { revision },
    }));
    const status = { history, lastAppliedRevision, lastAttemptedRevision: entries[0]?.[0] };
    return callRollouts(TEMPLATES, {
      metadata: {
        labels: { 'kustomize.toolkit.fluxcd.io/name': 'a', 'kustomize.toolkit.fluxcd.io/namespace': 'shop' },
      },
      objects: { 'kustomizations.kustomize.toolkit.fluxcd.io': [buildObject('a', { status })] },
    });
  };
  const unhealthy = [B, 'HealthCheckFailed', 'T3', 'T4'];
  const remark = '(these manifests were first applied T3; the health check failed)';
  assertLines(
    await call(A, unhealthy, [A, 'ReconciliationSucceeded', 'T1', 'T2']),
    'Flux Kustomization shop/a',
    ` manifests commit was ${A}, is ${B} ${remark}`,
  );
  assertLines(
    await call(C, [C, 'ReconciliationSucceeded', 'T1', 'T5'], unhealthy),
    ` manifests commit was ${B}, is ${C} (a return, after T4, to the manifests of T1)`,
    ` manifests commit ${B} ${remark}`,
  );
});

test('kube_rollouts / reads an Argo Rollout from its ReplicaSets, with the default role', async () => {
  const sets = [A, B, C].map((commit, at) =>
    buildObject(`set-${at}`, {
      metadata: {
        annotations: { 'rollout.argoproj.io/revision': `${at + 1}` },
        ownerReferences: [{ kind: 'Rollout', name: commit === C ? 'search' : 'orders' }],
      },
      spec: {
        template: buildTemplate(
          `app:${commit}`,
          { labels: { 'rollouts-pod-template-hash': `h${at}` } },
          { env: [{ name: 'DSN', value: MARKER + at }] },
        ),
      },
    }),
  );
  const { call } = createCluster({ 'replicasets.apps': sets }, { forbidden: ['rollouts.argoproj.io'] });
  assert.match(await call('kube_rollouts', {}), /Rollout shop\/orders revision 2 /);
  for (const kind of ['Rollout', undefined]) {
    const text = await call('kube_rollouts', { namespace: 'shop', name: 'orders', kind });
    assertLines(text, ` application commit was ${A}, is ${B} (image tag of app)`);
    assert.match(text, /Argo Rollout shop\/orders cannot be read: .*argoproj\.io/);
    assert.doesNotMatch(text, new RegExp(`${C}|template-hash`));
  }
  await assert.rejects(call('kube_rollouts', { namespace: 'shop', name: 'gone' }), /not found/);
});
