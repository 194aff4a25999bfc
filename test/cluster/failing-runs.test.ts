import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import { RunTaskSchema } from '../../protocols/work/run.ts';
import { waitFor } from '../support/wait-for.ts';
import { kubeconfigWith } from './kube-jobs.ts';
import { launcherToken } from './launcher-token.ts';
import { inNamespace, type Namespace, openNamespace } from './namespace.ts';
import { BASH_IMAGE, loadBashImage } from './own-images.ts';
import { type RunDaemon, type RunDaemonOptions, startRunDaemon } from './run-daemon.ts';

const PATIENCE_MS = 300_000;

async function want(name: string, { client }: RunDaemon): Promise<void> {
  const spec = { repositoryUrl: `https://git.test/acme/${name}`, sourceBranch: 'main', githubUser: 'ada' };
  await client.wantRun({ task: RunTaskSchema.parse({ kind: 'docs', spec }) });
}

interface Condition {
  readonly type: string;
}

/** Checks the message in the object of the run, where people see it. */
async function failsWith(message: RegExp, name: string, namespace: Namespace): Promise<void> {
  const look = async () => {
    const { items } = JSON.parse(await namespace.kubectl('get', 'docsruns', '--output=json'));
    const run = items.find(({ spec }: { spec: { repositoryUrl: string } }) => spec.repositoryUrl.endsWith(name));
    return run?.status?.phase === 'Failed' && run.status;
  };
  const { message: said, conditions } = await waitFor('it to fail', look, PATIENCE_MS);
  assert.match(said, message);
  const succeeded = conditions.find(({ type }: Condition) => type === 'Succeeded');
  assert.deepEqual([succeeded.status, succeeded.reason, succeeded.message], ['False', 'Failed', said]);
}

before(loadBashImage);

/** What happens to an agent, by the name of its repository. */
const SCRIPT = `case $REPO_URL in
  */exit) exit 42 ;;
  */reason) echo 'run: failed: nothing was changed'; exit 1 ;;
esac`;
const ENDS = {
  exit: /exited with code 42: check the run's output/,
  reason: /^nothing was changed$/,
};

describe('runs whose agents fail', { timeout: 2 * PATIENCE_MS }, () => {
  let namespace: Namespace;
  let daemon: RunDaemon;
  before(async () => {
    namespace = await openNamespace();
    daemon = await startRunDaemon({ namespace: namespace.name, jobs: { image: BASH_IMAGE }, script: SCRIPT });
    for (const name of Object.keys(ENDS)) await want(name, daemon);
  });
  after(async () => {
    await daemon?.stop();
    await namespace?.close();
  });
  for (const [name, message] of Object.entries(ENDS)) {
    it(`cluster / failing runs / ${name}: its object names the problem and the fix`, () =>
      failsWith(message, name, namespace));
  }
});

/** Problems of the cluster, with the message after the deadline of the run has passed. */
const PLACES: readonly {
  readonly id: string;
  readonly message: RegExp;
  readonly prepare: (namespace: Namespace) => Promise<Pick<RunDaemonOptions, 'kubeconfig'>>;
}[] = [
  {
    id: 'a quota without room',
    message: /exceeded quota: runs.*raise the ResourceQuota/,
    prepare: async (namespace) => {
      await namespace.kubectl('create', 'quota', 'runs', '--hard=pods=0');
      const isCounted = async () => (await namespace.kubectl('get', 'quota', 'runs', '-o', 'yaml')).includes('used:');
      await waitFor('the quota', isCounted);
      return {};
    },
  },
  {
    id: 'an account without the right to make Jobs',
    message: /cannot create resource "jobs".*mindmesh-launcher/s,
    prepare: async (namespace) => ({
      kubeconfig: await kubeconfigWith(await launcherToken(namespace, { jobs: 'create' })),
    }),
  },
];

for (const { id, message, prepare } of PLACES) {
  it(`cluster / failing runs / ${id}: the object of the run names the problem and the fix`, async () => {
    await inNamespace(async (namespace) => {
      const more = await prepare(namespace);
      const settings = { image: BASH_IMAGE, deadline: '10s' };
      const daemon = await startRunDaemon({ namespace: namespace.name, jobs: settings, ...more });
      try {
        await want('api', daemon);
        await failsWith(message, 'api', namespace);
      } finally {
        await daemon.stop();
      }
    });
  });
}
