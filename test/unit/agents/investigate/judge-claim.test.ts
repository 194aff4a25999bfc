import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { TextResult } from '../../../../agents/context/tools/tool.ts';
import { listChangedLines } from '../../../../agents/investigate/code/read-range.ts';
import { findSolePrefix } from '../../../../agents/investigate/code/tags.ts';
import { type ChangeEvidence, judgeClaim } from '../../../../agents/investigate/judge-claim.ts';
import type { LastDeployment } from '../../../../agents/investigate/last-deployment.ts';
import { updateSeenChanges } from '../../../../agents/investigate/seen-changes.ts';
import { EMPTY_TRANSCRIPT } from '../../../../agents/runtime/loop/transcript.ts';
import type { JsonObject } from '../../../../lib/json.ts';
import { formatChangeVerdict } from '../../../../protocols/display/change-text.ts';
import type { CodeChange, CodeRead } from '../../../../protocols/work/code-read.ts';
import { ChangeClaimSchema } from '../../../../roles/general/workflow/change-claim.ts';
import type { Message } from '../../../../roles/ports/models/model.ts';
import { runTool } from '../../../support/node-tools/call-tool.ts';
import { buildObject, createCluster } from '../../../support/node-tools/cluster.ts';

const [OLD = '', GUILTY = '', NEW = '', LATER = ''] = ['a1', 'b2', 'c3', 'd4'].map((digits) => digits.repeat(20));
const PATH = 'src/prices.ts';
const CACHE: CodeChange = {
  base: OLD,
  head: GUILTY,
  title: 'Cache\nprices',
  author: 'alice',
  pull: { number: 1, url: 'https://forge.test/acme/shop/pull/1' },
  paths: [PATH],
};
const README: CodeChange = { ...CACHE, base: GUILTY, head: NEW, pull: { number: 3, url: '' }, paths: ['README.md'] };
const RANGE: CodeRead = {
  kind: 'changes',
  repository: 'acme/shop',
  from: OLD,
  to: NEW,
  paths: [],
  changes: [CACHE, README],
};
const DIFF: CodeRead = {
  kind: 'diff',
  repository: 'acme/shop',
  from: OLD,
  to: GUILTY,
  paths: [PATH],
  lines: [{ path: PATH, from: 10, to: 16 }],
};
const BLAME = { cause: 'code', reason: 'The trace ends there', pullRequest: 1, path: PATH, line: 12, endLine: 14 };
const UNLISTED = 'Set alerts.repositories.';
const ALERT_HOUR = 12;
const toTime = (hour: number) => new Date(Date.UTC(2026, 0, 31, hour)).toISOString();

type Revision = readonly [tag: string, createdHour: number];

/** Calls the real tool. @param revisions the oldest first */
function roll(...revisions: Revision[]) {
  const sets = revisions.map(([tag, hour], at) => {
    const annotations = { 'deployment.kubernetes.io/revision': `${at + 1}` };
    return buildObject(`shop-${at}`, {
      metadata: { annotations, creationTimestamp: toTime(hour), ownerReferences: [{ uid: 'u' }] },
      spec: { template: { spec: { containers: [{ name: 'app', image: `shop:${tag.slice(0, 7)}` }] } } },
    });
  });
  const deployments = [buildObject('shop', { kind: 'Deployment', metadata: { uid: 'u' } })];
  const { cluster } = createCluster({ 'deployments.apps': deployments, 'replicasets.apps': sets });
  return runTool('kube_rollouts', { namespace: 'shop', name: 'shop' }, { cluster });
}
const rolled = async (...revisions: Revision[]) => called('kube_rollouts', await roll(...revisions));

const ROLLOUT = await roll([OLD, 1], [NEW, 2]);
const UNDONE: CodeRead = {
  ...RANGE,
  from: NEW,
  to: OLD,
  changes: [CACHE, README].map((each) => ({ ...each, isUndone: true })),
};
const UNDEPLOYED: CodeChange = { ...CACHE, base: NEW, head: LATER, pull: { number: 4, url: '' } };
const WIDER: CodeRead = { ...RANGE, to: LATER, changes: [UNDEPLOYED, README, CACHE] };
const SHARED: CodeRead = { ...RANGE, changes: [CACHE, { ...README, paths: [PATH] }] };
const NONE = { cause: 'none' };
const readFile = (to: string): CodeRead => ({ ...DIFF, kind: 'file', from: undefined, to });

function called(name: string, result: string | TextResult, isError = false, args = {}): Message[] {
  return [
    { role: 'assistant', text: '', calls: [{ id: '1', name, arguments: JSON.stringify(args) }] },
    { role: 'tool', callId: '1', isError, ...(typeof result === 'string' ? { text: result } : result) },
  ];
}

function deploy(...commits: [was: string, is: string]): LastDeployment {
  const [was = '', is = ''] = commits.map((sha) => sha.slice(0, 10));
  return {
    cameBefore: `shop at ${is} to prod, replacing ${was}.`,
    deployments: [{ steps: [{ was, is }], isNewest: true }],
  };
}

interface Case {
  readonly alert?: Partial<ChangeEvidence>;
  readonly claim?: object;
  readonly messages?: Message[];
  readonly codeRead?: CodeRead[];
  readonly lastDeployment?: LastDeployment;
  readonly codeProblem?: string;
}

function judge(given: Case) {
  const { messages = called('kube_rollouts', ROLLOUT), codeRead = [RANGE, DIFF], codeProblem } = given;
  const seen = updateSeenChanges({ ...EMPTY_TRANSCRIPT, messages, codeRead }, given.lastDeployment ?? {});
  return judgeClaim(ChangeClaimSchema.parse({ ...BLAME, ...given.claim }), {
    ...seen,
    codeRead,
    codeProblem,
    alertBeganAt: Date.parse(toTime(ALERT_HOUR)),
    ...given.alert,
  });
}

const withChange = (change: Partial<CodeChange>) => [{ ...RANGE, changes: [{ ...CACHE, ...change }] }, DIFF];
const askedAs = (from: string, to: string) => [{ ...RANGE, asked: { from, to } }, DIFF];

test('investigator / verdict / a suspect has the forge’s title, author and link, and the model’s lines', () => {
  assert.deepEqual(formatChangeVerdict(judge({ claim: { title: 'Invented', author: 'mallory' } })).split('\n'), [
    'Suspect: pull request acme/shop#1 “Cache prices” by alice, in `src/prices.ts:12-14` https://forge.test/acme/shop/pull/1',
    'Evidence: The trace ends there.',
  ]);
});

const VERDICTS: readonly (readonly [id: string, given: Case, verdict: string, says: RegExp])[] = [
  [
    'a loosely written claim',
    { claim: { pullRequest: '#1', path: `./${PATH}:12`, repository: 'Shop' } },
    'suspect',
    /shop#1/,
  ],
  [
    'a commit without a pull request',
    { claim: { pullRequest: null, commit: 'b2b2b2b' }, codeRead: withChange({ pull: undefined }) },
    'suspect',
    /commit acme\/shop@b2b2b2b /,
  ],
  ['a range from the forge’s deployments', { messages: [], lastDeployment: deploy(OLD, NEW) }, 'suspect', /#1/],
  [
    'a range between versions',
    { messages: called('kube_rollouts', 'was 1.2.2, is shop:1.2.3'), codeRead: askedAs('v1.2.2', 'v1.2.3') },
    'suspect',
    /#1/,
  ],
  ['a file that only its own diff lists', { codeRead: withChange({ paths: [] }) }, 'suspect', /#1/],
  [
    'a range that ends at a branch',
    { messages: called('kube_rollouts', 'was a1a1a1a, tracks main'), codeRead: askedAs(OLD, 'main') },
    'unconfirmed',
    /do not show whether that was deployed/,
  ],
  ['a range that only a log names', { messages: called('kube_logs', ROLLOUT) }, 'unconfirmed', /do not show whether/],
  ['an invented pull request', { claim: { pullRequest: 9 } }, 'unconfirmed', /pull request 9, which is not among/],
  [
    'the same number in another repository',
    { claim: { repository: 'acme/billing' } },
    'unconfirmed',
    /not among the changes/,
  ],
  [
    'the latest merge, for another one’s file',
    { claim: { pullRequest: 3 } },
    'unconfirmed',
    /not seen to change `src\/prices.ts`/,
  ],
  ['a file that was not read', { codeRead: [RANGE] }, 'unconfirmed', /without reading/],
  ['a claim without a file', { claim: { path: '' } }, 'unconfirmed', /named no file/],
  ['a claim without a change', { claim: { pullRequest: 0, commit: '' } }, 'unconfirmed', /named no pull request/],
  ['a claim without evidence', { claim: { reason: ' ' } }, 'unconfirmed', /gave no evidence/],
  [
    'a change that a rollback removed',
    { messages: await rolled([NEW, 1], [OLD, 2]), codeRead: [UNDONE, DIFF] },
    'rollout',
    /It undid pull request acme\/shop#1/,
  ],
  [
    'a pull request that changed configuration',
    { claim: { cause: 'configuration' } },
    'suspect',
    /#1 .* by alice.* https:/,
  ],
  [
    'no pull request',
    { claim: { cause: 'configuration', pullRequest: null } },
    'configuration',
    /^A change of configuration explains/,
  ],
  [
    'a wrong pull request',
    { claim: { cause: 'configuration', pullRequest: 3 } },
    'unconfirmed',
    /3, which was not seen/,
  ],
  [
    'a number and a file that two repositories have',
    { codeRead: [RANGE, { ...RANGE, repository: 'acme/deploy' }, DIFF] },
    'unconfirmed',
    /in which repository/,
  ],
  [
    'a rollout without commits',
    { claim: { cause: 'rollout' }, codeRead: [], codeProblem: UNLISTED },
    'rollout',
    /alerts\.repositories/,
  ],
  [
    'no change among those compared',
    { claim: { cause: 'none' } },
    'none',
    /^No change explains the alert\. The trace ends there\.$/,
  ],
  [
    'no change in a truncated list',
    { claim: { cause: 'none' }, codeRead: [{ ...RANGE, isPartial: true }] },
    'none',
    /Only some/,
  ],
  [
    'no change, in a workload without a rollout',
    { claim: NONE, codeRead: [], messages: await rolled([NEW, 1]) },
    'none',
    /no commits were compared/,
  ],
  [
    'no change after a restart, without a comparison',
    { claim: NONE, codeRead: [], messages: await rolled([OLD, 1], [NEW, 2], [NEW, 3]) },
    'unexamined',
    /commits were not compared/,
  ],
  [
    'no change after a restart',
    { claim: NONE, messages: await rolled([OLD, 1], [NEW, 2], [NEW, 3]) },
    'none',
    /there\.$/,
  ],
  [
    'no change, from a survey of all workloads',
    { claim: NONE, codeRead: [], messages: called('kube_rollouts', 'Deployment shop/shop revision 2, was a, is b') },
    'unexamined',
    /No commits were compared, and no workload’s revisions were read/,
  ],
  ['no change in a wider range', { claim: NONE, codeRead: [WIDER] }, 'none', /there\.$/],
  ['no change, without a comparison', { claim: NONE, codeRead: [] }, 'unexamined', /commits were not compared/],
  [
    'no change between images without a commit',
    { claim: NONE, codeRead: [], messages: await rolled(['latest', 1], ['stable', 2]) },
    'unexamined',
    /commits were not compared/,
  ],
  [
    'no change between a commit and itself',
    { claim: NONE, codeRead: [{ ...RANGE, from: NEW, changes: [] }] },
    'unexamined',
    /commits were not compared/,
  ],
  [
    'no change in an older rollout',
    { claim: NONE, messages: await rolled([OLD, 1], [NEW, 2], [LATER, 3]) },
    'unexamined',
    /commits were not compared/,
  ],
  [
    'a change rolled back before the alert',
    { messages: await rolled([NEW, 1], [OLD, 2]) },
    'unconfirmed',
    /acme\/shop#1, which was rolled back/,
  ],
  [
    'a change rolled back at an unknown time',
    { messages: await rolled([NEW, 14], [OLD, 13]) },
    'unconfirmed',
    /which was rolled back/,
  ],
  [
    'a change that the forge rolled back',
    { messages: [], lastDeployment: deploy(NEW, OLD) },
    'unconfirmed',
    /which was rolled back/,
  ],
  [
    'a change rolled back after the alert began',
    { messages: await rolled([NEW, 1], [OLD, 13]) },
    'suspect',
    /^Suspect \(rolled back after the alert began\): pull/,
  ],
  [
    'a change that a partial rollback kept',
    { messages: await rolled([OLD, 1], [NEW, 2], [GUILTY, 3]) },
    'suspect',
    /^Suspect: /,
  ],
  ['a rollout that was compared backwards', { codeRead: [UNDONE, DIFF] }, 'suspect', /^Suspect: /],
  ['a deployed change in a wider range', { codeRead: [WIDER, DIFF] }, 'suspect', /#1/],
  [
    'an undeployed change in a wider range',
    { claim: { pullRequest: 4 }, codeRead: [WIDER, DIFF] },
    'unconfirmed',
    /do not show whether/,
  ],
  ['a line beyond the file', { claim: { line: 9999 } }, 'suspect', /`src\/prices.ts` /],
  ['a last line that was not shown', { claim: { endLine: 17 } }, 'suspect', /`src\/prices.ts` /],
  ['a shared file in the combined diff', { codeRead: [SHARED, { ...DIFF, to: NEW }] }, 'unconfirmed', /its own diff/],
  ['a shared file in its own diff', { codeRead: [SHARED, DIFF] }, 'suspect', /`src\/prices.ts:12-14`/],
  ['lines of the old file', { codeRead: [RANGE, readFile(OLD)] }, 'suspect', /`src\/prices.ts` /],
  ['lines of the deployed file', { codeRead: [RANGE, readFile(NEW)] }, 'suspect', /`src\/prices.ts:12-14`/],
  [
    'no change, without a listed repository',
    { claim: { cause: 'none' }, codeRead: [], codeProblem: UNLISTED },
    'unexamined',
    /alerts\.repositories/,
  ],
  [
    'no change, after a failed comparison',
    {
      claim: { cause: 'none' },
      codeRead: [],
      messages: [...called('kube_rollouts', ROLLOUT), ...called('code_changes', '', true)],
    },
    'unexamined',
    /request .* failed/,
  ],
  [
    'no change, without a rollout',
    { claim: { cause: 'none' }, codeRead: [], messages: called('kube_rollouts', '', true) },
    'unexamined',
    /No commits were compared, and no workload’s revisions were read/,
  ],
  [
    'an image without a commit',
    { claim: { cause: 'unknown', reason: 'The tag is latest.' }, codeRead: [] },
    'unexamined',
    /^Changes were not examined\. The tag is latest\. The newest rollout/,
  ],
];
for (const [id, given, verdict, says] of VERDICTS) {
  test(`investigator / verdict / ${verdict}: ${id}`, () => {
    const change = judge(given);
    assert.deepEqual([change.verdict, change.suspect !== undefined], [verdict, verdict === 'suspect']);
    assert.match(formatChangeVerdict(change), says);
    const { messages = called('kube_rollouts', ROLLOUT), lastDeployment: { cameBefore, deployments } = {} } = given;
    const reworded = messages.map((each) =>
      'fields' in each ? { ...each, text: each.text.replaceAll(/revision|was/g, 'x') } : each,
    );
    assert.deepEqual(
      judge({ ...given, messages: reworded, lastDeployment: { deployments } }),
      change,
      'the wording does not matter',
    );
    const released = messages.map((each) => ({ ...each, fields: undefined }));
    assert.deepEqual(
      judge({ ...given, messages: released, lastDeployment: { cameBefore } }),
      change,
      'a checkpoint of 59284aba has no fields',
    );
  });
}

test('investigator / verdict / a range stays deployed when the rollouts are removed from the transcript', () => {
  const state = { ...EMPTY_TRANSCRIPT, codeRead: [RANGE] };
  const seenChanges = updateSeenChanges({ ...state, messages: called('kube_rollouts', ROLLOUT) }, {});
  assert.equal(seenChanges.deployedCommits.length, 2);
  assert.deepEqual(updateSeenChanges({ ...state, seenChanges }, {}), seenChanges);
});

interface Workload {
  readonly name?: string;
  /** Of each revision, the oldest first. */
  readonly images?: readonly string[];
  readonly replicas?: readonly number[];
  readonly kind?: 'Deployment' | 'Rollout';
  readonly labels?: object;
  readonly status?: object;
  readonly objects?: Readonly<Record<string, JsonObject[]>>;
}

async function inspect({
  name = 'shop',
  images = ['shop:stable'],
  replicas,
  kind = 'Deployment',
  labels,
  status,
  objects,
}: Workload) {
  const [resource, group] =
    kind === 'Rollout'
      ? ['rollouts.argoproj.io', 'rollout.argoproj.io']
      : ['deployments.apps', 'deployment.kubernetes.io'];
  const ownerReferences = [{ uid: 'u', kind, name }];
  const sets = images.map((image, at) =>
    buildObject(`shop-${at}`, {
      metadata: { annotations: { [`${group}/revision`]: `${at + 1}` }, creationTimestamp: toTime(at), ownerReferences },
      spec: { replicas: replicas?.[at] ?? 1, template: { spec: { containers: [{ name: 'app', image }] } } },
    }),
  );
  const workload = buildObject(name, { kind, metadata: { uid: 'u', labels }, status });
  const { cluster } = createCluster({ [resource]: [workload], 'replicasets.apps': sets, ...objects });
  return called('kube_rollouts', await runTool('kube_rollouts', { namespace: 'shop', name }, { cluster }), false, {
    name,
  });
}

test('investigator / verdict / only the tags of the image’s own component confirm a suspect', async () => {
  for (const [was, is] of [
    ['1.4.0', '1.5.0'],
    ['2026.9.0', '2026.10.0'],
  ]) {
    const messages = [
      ...(await inspect({ images: [was, is].map((tag) => `registry:5000/acme/billing:${tag}@sha256:00`) })),
      ...called('kube_list', `acme/search:${was} acme/search:${is}`),
    ];
    const compare = (from: string, to = from, claim = {}) =>
      judge({ claim, messages, codeRead: askedAs(from + was, to + is) }).verdict;
    for (const prefix of ['v', 'billing-v', 'billing-', 'billing/v', '@acme/billing@', 'services/billing/v'])
      assert.deepEqual([compare(prefix), compare(prefix, prefix, NONE)], ['suspect', 'none'], prefix);
    const others = [
      'search-v',
      '@billing/search@',
      'billing-worker-v',
      'old-billing-v',
      'charts/billing/v',
      'ling-v',
      'acme-v',
      'shop-v',
      'billing-v1',
    ];
    for (const prefix of others)
      assert.deepEqual(
        [compare(prefix), compare('billing-v', prefix), compare(prefix, prefix, NONE)],
        ['unconfirmed', 'unconfirmed', 'unexamined'],
        prefix,
      );
  }
});

test('investigator / verdict / the only prefix of a repository’s tags counts, unless it names another workload', async () => {
  const messages = [
    ...(await inspect({ images: ['billing:1.4.0', 'billing:1.5.0'] })),
    ...(await inspect({ name: 'search', images: ['search:7.0.0'] })),
  ];
  const compare = (prefix: string, ...others: string[]) => {
    const asked = { from: `${prefix}1.4.0`, to: `${prefix}1.5.0` };
    const solePrefix = findSolePrefix([asked.from, asked.to, ...others]);
    return judge({ messages, codeRead: [{ ...RANGE, asked, solePrefix }, DIFF] }).verdict;
  };
  assert.equal(compare('release/', 'stable', 'v0.9.0'), 'suspect');
  assert.equal(compare('release/', 'billing-v1.0.0'), 'unconfirmed');
  assert.equal(compare('chart-', 'v1.5.0'), 'unconfirmed');
  assert.equal(compare('search-v'), 'unconfirmed');
});

test('investigator / verdict / a rollback between the tags of a component confirms no suspect', async () => {
  const messages = await inspect({ images: ['billing:1.5.0', 'billing:1.4.0'] });
  assert.match(judge({ messages, codeRead: askedAs('billing-v1.4.0', 'billing-v1.5.0') }).problem ?? '', /rolled back/);
});

const source = { repoURL: 'https://github.com/acme/shop' };

function withArgo(revisions: readonly string[], rest: object = {}): Workload {
  const history = revisions.map((revision, at) => ({ revision, source, deployedAt: toTime(at) }));
  const status = { history, resources: [{ kind: 'Deployment', namespace: 'shop', name: 'shop' }], ...rest };
  return {
    labels: { 'argocd.argoproj.io/instance': 'a' },
    objects: { 'applications.argoproj.io': [buildObject('a', { status })] },
  };
}

function withFlux(status: object, path?: string): Workload {
  const spec = { path, sourceRef: { kind: 'GitRepository', name: 'a' } };
  return {
    labels: { 'kustomize.toolkit.fluxcd.io/name': 'a', 'kustomize.toolkit.fluxcd.io/namespace': 'shop' },
    objects: {
      'kustomizations.kustomize.toolkit.fluxcd.io': [
        buildObject('a', { spec, status: { lastAppliedRevision: OLD, ...status } }),
      ],
      'gitrepositories.source.toolkit.fluxcd.io': [buildObject('a', { status: { artifact: { revision: NEW } } })],
    },
  };
}

const failSync = (status: string) =>
  withArgo([OLD], {
    operationState: { phase: 'Failed', syncResult: { revision: NEW, source, resources: [{ status }] } },
  });
const attempt = (type: string, reason: string) =>
  withFlux({ lastAttemptedRevision: NEW, conditions: [{ type, reason }] });
const reconcile = (lastReconciledStatus: string) =>
  withFlux({ history: [{ lastReconciledStatus, metadata: { revision: NEW } }] });
function revertAfter(hour: number): Workload {
  const entries = [
    [NEW, 2, 20],
    [GUILTY, 3, hour],
    [OLD, 0, 1],
  ] as const;
  const history = entries.map(([revision, first, last]) => ({
    digest: first,
    firstReconciled: toTime(first),
    lastReconciled: toTime(last),
    lastReconciledStatus: 'ReconciliationSucceeded',
    metadata: { revision },
  }));
  return withFlux({ history, lastAppliedRevision: NEW });
}
const CANARY: Workload = { kind: 'Rollout', images: [`shop:${OLD}`, `shop:${NEW}`] };

const DEPLOYED: readonly (readonly [id: string, workload: Workload, isSuspect: boolean])[] = [
  ['Argo CD synced', withArgo([OLD, NEW]), true],
  ['Argo CD rolled back', withArgo([OLD, NEW, OLD]), false],
  ['Argo CD only targets', withArgo([OLD], { sync: { revision: NEW, comparedTo: { source } } }), false],
  ['Argo CD applied before its sync failed', failSync('Synced'), true],
  ['Argo CD could not apply', failSync('SyncFailed'), false],
  [
    'Argo CD synced, but whose image was rolled back',
    { ...withArgo([OLD, NEW]), images: CANARY.images?.toReversed() },
    false,
  ],
  ['Flux only fetched', withFlux({}), false],
  ['Flux could not build', attempt('Ready', 'BuildFailed'), false],
  ['Flux could not apply', reconcile('ReconciliationFailed'), false],
  ['Flux is checking', attempt('Healthy', 'Progressing'), true],
  ['Flux found unhealthy', reconcile('HealthCheckFailed'), true],
  ['Flux found unhealthy, without a history', attempt('Ready', 'HealthCheckFailed'), true],
  ['Flux reverted before the alert', revertAfter(4), false],
  ['Flux reverted during the alert', revertAfter(13), true],
  ['an Argo Rollout runs', CANARY, true],
  [
    'an Argo Rollout aborted during the alert',
    { ...CANARY, replicas: [1, 0], status: { abortedAt: toTime(13) } },
    true,
  ],
  ['an Argo Rollout aborted before the alert', { ...CANARY, status: { abortedAt: toTime(3) } }, false],
  ['has no Pods in an Argo Rollout', { ...CANARY, replicas: [1, 0] }, false],
];
for (const [id, workload, isSuspect] of DEPLOYED) {
  test(`investigator / verdict / ${isSuspect ? 'names a' : 'names no'} pull request that ${id}`, async () => {
    const messages = await inspect(workload);
    for (const cause of ['code', 'configuration'])
      assert.equal(judge({ claim: { cause }, messages }).suspect?.number, isSuspect ? 1 : undefined, cause);
  });
}

const say = (given: Case) => formatChangeVerdict(judge(given));
const about = (value: string, label = 'app') => ({ alertLabels: new Map([[label, [value]]]) });
const inFile = (path: string, asked?: CodeRead['asked']): Case => ({
  claim: { path, line: null },
  codeRead: [
    { ...RANGE, asked, changes: [{ ...CACHE, paths: [path] }] },
    { ...DIFF, paths: [path] },
  ],
});
const release = (name: string, labels?: object) =>
  inspect({ name, labels, images: [`${name}:1.4.0`, `${name}:1.5.0`] });

test('investigator / verdict / a version does not identify a repository', async () => {
  const given = { messages: await release('checkout'), codeRead: askedAs('v1.4.0', 'v1.5.0') };
  const other = { alertRepository: 'acme/phoenix' };
  const refusal = /^No confirmed .* built from acme\/phoenix/;
  for (const alert of [{}, { listed: ['acme/*'] }, { ...other, ...about('web') }])
    assert.match(say({ ...given, alert }), /^Suspect \(repository matched only by version\): /);
  for (const alert of [{ listed: ['acme/shop'] }, { alertRepository: 'acme/shop' }])
    assert.match(say({ ...given, alert }), /^Suspect: /);
  for (const messages of [await release('shop-api'), await release('checkout', { repository: 'acme/shop' })])
    assert.match(say({ ...given, messages }), /^Suspect: /);
  for (const labels of [about('checkout'), about('checkout-58bd6b745f-x2x4z', 'pod')])
    assert.match(say({ ...given, alert: { ...other, ...labels } }), refusal);
  assert.match(say({ ...given, messages: await release('checkout', { repository: 'acme/phoenix' }) }), refusal);
  assert.match(say({ messages: await inspect(CANARY), alert: { ...other, ...about('shop') } }), /^Suspect: /);
  assert.match(say({ ...given, messages: called('ask_general', '1.4.0 to 1.5.0'), alert: other }), /^Suspect \(/);
});

test('investigator / verdict / the release of a component does not deploy the files of another', async () => {
  const messages = [...(await release('billing')), ...(await release('search'))];
  const blame = (path: string, from: string, to = from) =>
    say({ ...inFile(path, { from: `${from}-v1.4.0`, to: `${to}-v1.5.0` }), messages, alert: about('billing') });
  for (const from of ['search', 'billing'])
    assert.match(blame('services/billing/tax.js', from, 'search'), /^No confirmed .* belongs to billing/);
  assert.match(blame('services/billing/tax.js', 'billing'), /^Suspect: /);
  assert.match(blame('services/search/rank.js', 'billing'), /^No confirmed .* belongs to search/);
  assert.match(blame('services/invoices/tax.js', 'billing'), /^Suspect \(file in the directory of invoices\)/);
  for (const path of ['services/shared/http.js', 'lib/search/client.js'])
    assert.match(blame(path, 'billing'), /^Suspect: /);
  for (const path of ['services/search/billing/client.js', 'lib/http.js'])
    assert.match(blame(path, 'search'), /^Suspect: /);
});

function syncAt(hour: number, startHour?: number): [argo: Workload, flux: Workload] {
  const [path, time] = ['./prod/shop/', toTime(hour)];
  const entry = { source: { ...source, path }, deployedAt: time, deployStartedAt: startHour && toTime(startHour) };
  const failed = { lastReconciledStatus: 'HealthCheckFailed', firstReconciled: time, metadata: { revision: NEW } };
  return [
    withArgo([], { history: [OLD, NEW].map((revision) => ({ ...entry, revision })) }),
    withFlux({ history: [failed] }, path),
  ];
}

test('investigator / verdict / a file is compared with the path that Argo CD or Flux applies', async () => {
  for (const workload of syncAt(2)) {
    const messages = await inspect(workload);
    const blame = (directory: string) => say({ ...inFile(`${directory}/deploy.yaml`), messages });
    assert.match(JSON.stringify(messages), /; path prod\/shop\)/);
    assert.match(blame('prod/shop'), /^Suspect: /);
    assert.match(blame('staging/shop'), /^No confirmed .* another environment than `prod\/shop`/);
    for (const directory of ['base/shop', 'prod', 'prod-common'])
      assert.match(blame(directory), /^Suspect \(file outside the synced path\): /);
  }
});

test('investigator / verdict / a change that was deployed after the alert began is no suspect', async () => {
  const late = /^No confirmed .* deployed after the alert began/;
  const messages = await rolled([OLD, 1], [NEW, 14]);
  assert.match(say({ messages }), late);
  assert.match(say({ messages, alert: { alertBeganAt: Date.parse(toTime(14)) - 60_000 } }), /^Suspect: /);
  assert.match(say({ messages: await rolled([OLD, 15], [NEW, 3]) }), /^Suspect \(time of deployment unknown/);
  const blame = async (workload: Workload) => say({ ...inFile('prod/shop/a.yaml'), messages: await inspect(workload) });
  for (const workload of [...syncAt(14), syncAt(13, 13)[0]]) assert.match(await blame(workload), late);
  for (const workload of syncAt(13)) assert.match(await blame(workload), /^Suspect \(sync ended after/);
  assert.match(await blame(syncAt(15, 11)[0]), /^Suspect: /);
});

test('investigator / verdict / the context in a diff is not what it changed', () => {
  const rows = ['10  -a', '   -b', '11 +c', '12  +d', '13  e', '   -f', '14  g', '15  h'];
  const diff = { ...DIFF, changedLines: listChangedLines([`=== ${PATH}`, ...rows].join('\n')) };
  const blame = (line: number, range: CodeRead) => say({ claim: { line, endLine: line }, codeRead: [range, diff] });
  for (const line of [11, 13, 14]) assert.match(blame(line, SHARED), /^Suspect: /);
  for (const line of [10, 12, 15, 99]) assert.match(blame(line, SHARED), /^No confirmed .* not seen to change line/);
  assert.match(blame(12, RANGE), /^Suspect \(not seen to change line 12\): /);
});
