import assert from 'node:assert/strict';
import { join } from 'node:path';
import { before, test } from 'node:test';
import { KubeJobs } from '../../daemon/adapters/kube/jobs.ts';
import { KubeLease } from '../../daemon/adapters/kube/lease.ts';
import { KubeRuns } from '../../daemon/adapters/kube/runs.ts';
import { buildEventId } from '../../protocols/ids.ts';
import { RunTaskSchema } from '../../protocols/work/run.ts';
import { isOver, orderOf, said, seen } from '../contract/jobs.suite.ts';
import { waitFor } from '../support/wait-for.ts';
import { clientWith, runtime, SETTINGS } from './kube-jobs.ts';
import { awaitCrds, kubectl } from './kubectl.ts';
import { launcherToken } from './launcher-token.ts';
import { inNamespace } from './namespace.ts';
import { loadBashImage } from './own-images.ts';

const DEPLOY = join(import.meta.dirname, '../../deploy/talos');
const SIGNAL = new AbortController().signal;
const spec = { repositoryUrl: 'git@github.com:acme/trader.git', sourceBranch: 'main', githubUser: 'ada' };

before(async () => {
  await loadBashImage();
  await kubectl(['apply', '--filename', join(DEPLOY, 'crds')]);
  await awaitCrds(join(DEPLOY, 'crds'));
});

test('cluster / launcher role / the role allows everything that runs need, but not listing Secrets', async (t) => {
  await inNamespace(async (namespace) => {
    const client = await clientWith(namespace.name, await launcherToken(namespace));

    const jobs = new KubeJobs(SETTINGS, { client, runtime });
    const runs = new KubeRuns({ keepMs: 60_000 }, { client, runtime });
    const lease = new KubeLease({ self: 'ada' }, { client, runtime });
    for (const each of [jobs, runs, lease]) each.start();
    t.after(async () => {
      await lease.stop();
      for (const each of [jobs, runs]) each.stop();
    });
    await waitFor('both lists', () => jobs.list() !== undefined && runs.list() !== undefined);
    await waitFor('the lease', () => lease.isLeader());

    const order = orderOf('echo done', { workspace: 'trader-task-7' });
    await jobs.create(order, SIGNAL);
    await seen(jobs, order.name, isOver, 120_000);
    assert.equal(await said(jobs, order.name), 'done\n');
    const task = RunTaskSchema.parse({ kind: 'docs', spec });
    const common = { eventId: buildEventId('test', 'role'), run: order.run, task, attempt: 1, conditions: [] };
    await runs.show({ ...common, phase: 'Running', message: 'It works.' }, SIGNAL);
    await runs.show({ ...common, phase: 'Succeeded', message: 'Done.', endedAt: 1_770_000_000_000 }, SIGNAL);
    assert.equal(
      await namespace.kubectl('get', 'docsrun', order.run, '--output=jsonpath={.status.phase}'),
      'Succeeded',
    );
    assert.match(
      await namespace.kubectl('get', 'events', '--output=name', `--field-selector=involvedObject.name=${order.run}`),
      /event/,
    );
    await jobs.remove(order.name, SIGNAL);

    await assert.rejects(client.read({ resource: 'secrets' }), {
      code: 'cluster-refused',
      message: /cannot list resource "secrets"/,
    });
  });
});
