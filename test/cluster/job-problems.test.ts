import assert from 'node:assert/strict';
import { before, test } from 'node:test';
import { KubeJobs } from '../../daemon/adapters/kube/jobs.ts';
import type { JobSpec, Jobs } from '../../roles/ports/runs/jobs.ts';
import { isOver, orderOf, said, seen } from '../contract/jobs.suite.ts';
import { waitFor } from '../support/wait-for.ts';
import { clientOf, clientWith, kubeJobs, runtime, SETTINGS } from './kube-jobs.ts';
import { kubectl } from './kubectl.ts';
import { inNamespace, type Namespace } from './namespace.ts';
import { loadBashImage } from './own-images.ts';

const SIGNAL = new AbortController().signal;
const WORK = "trap 'exit 7' TERM; sleep 600 & wait";
const PATIENCE_MS = 120_000;

before(loadBashImage);

/** Runs `body` with jobs in a new namespace. */
async function withJobs(body: (jobs: KubeJobs, namespace: Namespace) => Promise<void>, settings = {}): Promise<void> {
  await inNamespace(async (namespace) => {
    const jobs = kubeJobs(namespace.name, settings);
    await waitFor('the list of jobs', () => jobs.list() !== undefined);
    await body(jobs, namespace).finally(() => jobs.stop());
  });
}

const endOf = (jobs: Jobs, { name }: JobSpec) => seen(jobs, name, isOver, PATIENCE_MS);
const begun = (jobs: Jobs, { name }: JobSpec) => seen(jobs, name, ({ state }) => state === 'running', PATIENCE_MS);
const troubled = (jobs: Jobs, { name }: JobSpec) =>
  seen(jobs, name, ({ problem }) => problem !== undefined, PATIENCE_MS);

test('cluster / job problems / a job exceeds its memory limit', async () => {
  await withJobs(async (jobs) => {
    const order = orderOf('a=x; while :; do a=$a$a; done');
    await jobs.create(order, SIGNAL);
    const { state, exitCode, problem } = await endOf(jobs, order);
    assert.deepEqual(
      { state, exitCode, reason: problem?.reason },
      { state: 'failed', exitCode: 137, reason: 'memory' },
    );
    assert.match(problem?.message ?? '', /64Mi \(OOMKilled\): raise jobs\.memoryLimit/);
  });
});

test('cluster / job problems / an image does not exist', async () => {
  await withJobs(
    async (jobs) => {
      const order = orderOf(WORK);
      await jobs.create(order, SIGNAL);
      const { state, problem } = await troubled(jobs, order);
      assert.deepEqual([state, problem?.reason], ['pending', 'image']);
      assert.match(problem?.message ?? '', /127\.0\.0\.1:1\/gone:1 cannot be pulled: set jobs\.image/);
    },
    { image: '127.0.0.1:1/gone:1' },
  );
});

test('cluster / job problems / a quota is used up: the job waits, says why, and starts when there is room', async () => {
  await withJobs(async (jobs, namespace) => {
    await namespace.kubectl('create', 'quota', 'runs', '--hard=pods=0');
    await waitFor('the quota', async () =>
      (await namespace.kubectl('get', 'quota', 'runs', '-o', 'yaml')).includes('used:'),
    );
    const order = orderOf('echo at last');
    await jobs.create(order, SIGNAL);
    const { state, problem } = await troubled(jobs, order);
    assert.deepEqual([state, problem?.reason], ['pending', 'unplaceable']);
    assert.match(problem?.message ?? '', /exceeded quota: runs.*raise the ResourceQuota/);
    await namespace.kubectl('delete', 'quota', 'runs');
    assert.equal((await endOf(jobs, order)).state, 'succeeded');
  });
});

test('cluster / job problems / no machine has enough memory', async () => {
  await withJobs(
    async (jobs) => {
      const order = orderOf(WORK);
      await jobs.create(order, SIGNAL);
      const { problem } = await troubled(jobs, order);
      assert.equal(problem?.reason, 'unplaceable');
      assert.match(problem?.message ?? '', /Insufficient memory.*jobs\.memoryRequest/);
    },
    { memoryRequest: '900Ti', memoryLimit: '900Ti' },
  );
});

test('cluster / job problems / the error for an account without permission names the missing role', async () => {
  await inNamespace(async (namespace) => {
    const token = (await namespace.kubectl('create', 'token', 'default')).trim();
    const jobs = new KubeJobs(SETTINGS, { client: await clientWith(namespace.name, token), runtime });
    await assert.rejects(jobs.create(orderOf(WORK), SIGNAL), {
      code: 'job-refused',
      message: /cannot create resource "jobs".*mindmesh-launcher/s,
    });
  });
});

test('cluster / job problems / a namespace does not exist', async () => {
  const jobs = new KubeJobs(SETTINGS, { client: clientOf('test-nowhere'), runtime });
  await assert.rejects(jobs.create(orderOf(WORK), SIGNAL), { code: 'job-refused', message: /KUBERNETES_NAMESPACE/ });
});

test('cluster / job problems / the Job is deleted, or only its Pod', async () => {
  await withJobs(async (jobs, namespace) => {
    const [one, other] = [orderOf(WORK), orderOf(WORK)];
    await Promise.all([jobs.create(one, SIGNAL), jobs.create(other, SIGNAL)]);
    await begun(jobs, one);
    await begun(jobs, other);
    await namespace.kubectl('delete', 'job', one.name, '--wait=false');
    await waitFor('its absence', () => jobs.list()?.every(({ name }) => name !== one.name));
    await namespace.kubectl('delete', 'pod', '--selector', `mindmesh.dev/run=${other.run}`, '--wait=false');
    assert.equal((await endOf(jobs, other)).problem?.reason, 'lost');
  });
});

test('cluster / job problems / the machine is drained', async () => {
  await withJobs(async (jobs, namespace) => {
    const order = orderOf(WORK);
    await jobs.create(order, SIGNAL);
    await begun(jobs, order);
    const pod = await namespace.kubectl('get', 'pods', '--output=jsonpath={.items[0].metadata.name}');
    const eviction = { apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name: pod, namespace: namespace.name } };
    const path = `/api/v1/namespaces/${namespace.name}/pods/${pod}/eviction`;
    await kubectl(['create', '--raw', path, '--filename', '-'], { input: JSON.stringify(eviction) });
    const { problem } = await endOf(jobs, order);
    assert.equal(problem?.reason, 'lost');
    assert.match(problem?.message ?? '', /the Pod was evicted/);
  });
});

test('cluster / job problems / two simultaneous requests for the same job create one', async () => {
  await withJobs(async (jobs, namespace) => {
    const other = kubeJobs(namespace.name);
    const order = orderOf('echo once');
    await Promise.all([jobs.create(order, SIGNAL), other.create(order, SIGNAL)]);
    await endOf(jobs, order);
    assert.equal(await said(jobs, order.name), 'once\n');
    assert.equal((await namespace.kubectl('get', 'pods', '--output=name')).trim().split('\n').length, 1);
    other.stop();
  });
});

test('cluster / job problems / the next job finds the workspace of the previous one, and everything else is deleted with the Job', async () => {
  await withJobs(async (jobs, namespace) => {
    const [first, next] = [
      orderOf('echo kept > "$WORKSPACE_DIR/note"', { workspace: 'trader-task-7' }),
      orderOf('echo "$(< "$WORKSPACE_DIR/note")"', { workspace: 'trader-task-7' }),
    ];
    await jobs.create(first, SIGNAL);
    assert.equal((await endOf(jobs, first)).state, 'succeeded');
    await jobs.create(next, SIGNAL);
    await endOf(jobs, next);
    assert.equal(await said(jobs, next.name), 'kept\n');
    for (const { name } of [first, next]) await jobs.remove(name, SIGNAL);
    const left = () =>
      namespace.kubectl('get', 'configmaps,secrets,pods', '--selector=mindmesh.dev/run', '--output=name');
    await waitFor('their end', async () => (await left()) === '', 60_000);
    assert.match(await namespace.kubectl('get', 'pvc', '--output=name'), /trader-task-7/);
  });
});

test('cluster / job problems / only the agent can read the keys for git', async () => {
  await withJobs(async (jobs, namespace) => {
    await namespace.kubectl('create', 'secret', 'generic', 'github-ssh-ada', '--from-literal=ssh-privatekey=PRIVATE');
    const key = '"$GIT_SECRETS_DIR/github-ssh-ada/ssh-privatekey"';
    const script = `echo "$(< ${key})"; [ -w ${key} ] || echo read-only; [ -d "$GIT_SECRETS_DIR/github-pat-ada" ] && echo optional`;
    const order = orderOf(script, { gitSecrets: ['github-ssh-ada', 'github-pat-ada'] });
    await jobs.create(order, SIGNAL);
    await endOf(jobs, order);
    assert.equal(await said(jobs, order.name), 'PRIVATE\nread-only\noptional\n');
  });
});
