import assert from 'node:assert/strict';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { assertGolden } from '../support/golden.ts';
import { awaitCrds, kubectl } from './kubectl.ts';
import { type Namespace, openNamespace } from './namespace.ts';

const API = 'mindmesh.dev/v1alpha1';
const CRDS = join(import.meta.dirname, '../../deploy/talos/crds');

const docs = {
  repositoryUrl: 'git@github.com:acme/trader.git',
  sourceBranch: 'main',
  githubUser: 'ada',
};
const code = {
  taskId: 7,
  service: 'trader',
  repositoryUrl: 'https://github.com/acme/trader.git',
  docsRepositoryUrl: 'git@github.com:acme/platform.git',
  githubUser: 'ada',
};

let namespace: Namespace;
before(async () => {
  await kubectl(['apply', '--filename', CRDS]);
  await awaitCrds(CRDS);
  namespace = await openNamespace();
});
after(() => namespace.close());

const object = (kind: 'DocsRun' | 'CodeRun', name: string, spec: unknown) => ({
  apiVersion: API,
  kind,
  metadata: { name },
  spec,
});

async function complaintAbout(manifest: object): Promise<string> {
  const args = ['apply', '--dry-run=server', '--validate=strict', '--filename', '-'];
  const asked = kubectl(['--namespace', namespace.name, ...args], { input: JSON.stringify(manifest) });
  return await asked.then(() => 'it is taken', String);
}

const badDocs: readonly (readonly [id: string, change: object, says: RegExp])[] = [
  ['no repository', { repositoryUrl: undefined }, /spec\.repositoryUrl: Required value/],
  ['a name instead of a URL', { repositoryUrl: 'acme/trader' }, /spec\.repositoryUrl: .*not a git URL like/],
  ['a password in the URL', { repositoryUrl: 'https://ada:pw@github.com/acme/trader' }, /not a git URL/],
  ['a file URL', { repositoryUrl: 'file:///etc/passwd' }, /not a git URL/],
  ['a command in the URL', { repositoryUrl: 'git@github.com:acme/trader;id' }, /not a git URL/],
  ['no branch', { sourceBranch: undefined }, /spec\.sourceBranch: Required value/],
  ['a branch with a space', { sourceBranch: 'my branch' }, /spec\.sourceBranch: .*not a valid branch name/],
  ['a branch that git reads as a flag', { sourceBranch: '--force' }, /not a valid branch name/],
  ['a branch with ..', { sourceBranch: '../main' }, /not a valid branch name/],
  [
    'an absolute folder',
    { workingDirectory: '/etc' },
    /spec\.workingDirectory: .*not a directory inside the repository/,
  ],
  ['a folder outside of the repository', { workingDirectory: 'docs/../..' }, /not a directory inside the repository/],
  ['no GitHub user', { githubUser: undefined }, /spec\.githubUser: Required value/],
  ['an invalid GitHub login', { githubUser: 'ada_l' }, /spec\.githubUser: .*not a GitHub login/],
  ['an empty model', { model: '' }, /spec\.model.*at least 1/],
  ['a misspelt field', { sourceBrach: 'main' }, /unknown field "spec\.sourceBrach"/],
];

const badCode: readonly (readonly [id: string, change: object, says: RegExp])[] = [
  ['no task', { taskId: undefined }, /spec\.taskId: Required value/],
  ['task nought', { taskId: 0 }, /spec\.taskId: .*greater than 0/],
  ['a fractional task id', { taskId: 1.5 }, /spec\.taskId: .*must be of type integer/],
  ['a task id in words', { taskId: 'seven' }, /spec\.taskId: .*must be of type integer/],
  ['capital letters in the service', { service: 'Trader' }, /spec\.service: .*not a valid service name/],
  ['a service name that is too long', { service: 's'.repeat(64) }, /spec\.service: Too long/],
  ['no docs repository', { docsRepositoryUrl: undefined }, /spec\.docsRepositoryUrl: Required value/],
  ['an unknown tool set', { toolConfig: 'all' }, /supported values: "minimal", "default", "advanced"/],
  ['a tool with a space', { localTools: ['read file'] }, /spec\.localTools\[0\]: .*not a valid tool name/],
  ['too many tools', { remoteTools: Array.from({ length: 51 }, (_, n) => `t${n}`) }, /spec\.remoteTools: Too many/],
  ['version nought', { contextVersion: 0 }, /spec\.contextVersion: .*greater than 0/],
  [
    'a prompt change that is too long',
    { promptModification: 'x'.repeat(16_385) },
    /spec\.promptModification: Too long/,
  ],
  ['an invalid variable name', { env: { '1ST': 'x' } }, /spec\.env: .*not a valid environment variable name/],
  ['a number as a variable', { env: { RETRIES: 3 } }, /spec\.env\.RETRIES: .*must be of type string/],
  [
    'an incomplete secret reference',
    { envFromSecrets: [{ name: 'A', secretName: 'a' }] },
    /spec\.envFromSecrets\[0\]\.secretKey: Required/,
  ],
  [
    'an invalid Secret name',
    { envFromSecrets: [{ name: 'A', secretName: 'A', secretKey: 'a' }] },
    /not a valid Kubernetes name/,
  ],
];

for (const [kind, spec, cases] of [
  ['DocsRun', docs, badDocs],
  ['CodeRun', code, badCode],
] as const) {
  for (const [id, change, says] of cases) {
    test(`cluster / run resources / a ${kind} with ${id} is refused with the reason`, async () => {
      assert.match(await complaintAbout(object(kind, 'bad', { ...spec, ...change })), says);
    });
  }
}

test('cluster / run resources / an object without a spec is refused', async () => {
  assert.match(
    await complaintAbout({ apiVersion: API, kind: 'DocsRun', metadata: { name: 'bad' } }),
    /spec: Required value/,
  );
});

test('cluster / run resources / missing fields get defaults, and existing ones cannot be changed', async () => {
  await namespace.apply(object('CodeRun', 'kept', code));
  const { spec } = JSON.parse(await namespace.kubectl('get', 'cr', 'kept', '--output=json'));
  const said = {
    docsBranch: 'main',
    workingDirectory: '.',
    toolConfig: 'default',
    contextVersion: 1,
    continueSession: false,
  };
  assert.partialDeepStrictEqual(spec, { ...code, ...said, env: {}, localTools: [] });
  const change = namespace.apply(object('CodeRun', 'kept', { ...code, taskId: 8 }));
  await assert.rejects(change, /spec: .*the spec of a run is immutable: delete the run and create a new one/);
});

test('cluster / run resources / kubectl get shows useful columns', async () => {
  const status = (phase: string, fields: object) => ({
    phase,
    message: '',
    run: 'mm-0123456789abcdef0123',
    retryCount: 0,
    workCompleted: false,
    lastUpdate: '2026-01-31T10:00:00Z',
    conditions: [],
    ...fields,
  });
  const shown = async (kind: 'DocsRun' | 'CodeRun', name: string, spec: object, state?: object) => {
    await namespace.apply(object(kind, name, spec));
    const patch = [
      'patch',
      kind,
      name,
      '--subresource=status',
      '--type=merge',
      '--patch',
      JSON.stringify({ status: state }),
    ];
    if (state) await namespace.kubectl(...patch);
  };
  const pullRequestUrl = 'https://github.com/acme/trader/pull/12';
  await namespace.kubectl('delete', 'coderuns', '--all');
  await shown('CodeRun', 'asked', code);
  await shown(
    'CodeRun',
    'done',
    { ...code, taskId: 12, model: 'opus' },
    status('Succeeded', { pullRequestUrl, retryCount: 1 }),
  );
  await shown('DocsRun', 'working', { ...docs, model: 'opus' }, status('Running', {}));
  const look = async (kind: string) => {
    const table = await namespace.kubectl('get', kind);
    return table
      .trimEnd()
      .split('\n')
      .map((line) => line.replace(/\d+s$/, '…'));
  };
  assertGolden('kube/kubectl-get', { coderuns: await look('coderuns'), docsruns: await look('dr') });
});
