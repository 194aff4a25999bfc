import assert from 'node:assert/strict';
import { before, test } from 'node:test';
import type { JobSpec } from '../../roles/ports/runs/jobs.ts';
import { isOver, orderOf, seen } from '../contract/jobs.suite.ts';
import { waitFor } from '../support/wait-for.ts';
import { kubeJobs } from './kube-jobs.ts';
import { kubectl } from './kubectl.ts';
import { inNamespace } from './namespace.ts';
import { loadBashImage } from './own-images.ts';

const SIGNAL = new AbortController().signal;
const WORK = "trap 'exit 42' TERM; sleep 600 & wait";
const PATIENCE_MS = 120_000;

before(loadBashImage);

test('cluster / shares / once strangers have used up their share, others continue, and failed runs take no capacity', async () => {
  await inNamespace(async (namespace) => {
    const levels = ['stranger', 'member'] as const;
    const classOf = (level: string) => `${namespace.name}-${level}`;
    const jobs = kubeJobs(namespace.name, { priorityClass: classOf('*') });
    try {
      for (const level of levels) await kubectl(['create', 'priorityclass', classOf(level), '--value=0']);
      const matchExpressions = [{ scopeName: 'PriorityClass', operator: 'In', values: [classOf('stranger')] }];
      const spec = { hard: { pods: '1' }, scopeSelector: { matchExpressions } };
      await namespace.apply({ apiVersion: 'v1', kind: 'ResourceQuota', metadata: { name: 'strangers' }, spec });
      const quota = () => namespace.kubectl('get', 'quota', 'strangers', '--output=jsonpath={.status.used.pods}');
      await waitFor('the quota', async () => (await quota()) === '0');

      const make = async (script: string, trust: JobSpec['trust']) => {
        const order = orderOf(script, { trust });
        await jobs.create(order, SIGNAL);
        return order.name;
      };
      const first = await make(WORK, 'stranger');
      await seen(jobs, first, ({ state }) => state === 'running', PATIENCE_MS);
      const second = await make('echo at last', 'stranger');
      const { problem } = await seen(jobs, second, (job) => job.problem !== undefined, PATIENCE_MS);
      assert.match(problem?.message ?? '', /exceeded quota: strangers/);
      const member = await make('echo at once', 'member');
      assert.equal((await seen(jobs, member, isOver, PATIENCE_MS)).state, 'succeeded');
      assert.equal((await seen(jobs, second, () => true)).state, 'pending');

      // The Pod ends with its first process, and so does this command.
      await namespace.kubectl('exec', `job/${first}`, '--', 'bash', '-c', 'kill 1').catch(() => undefined);
      assert.equal((await seen(jobs, first, isOver, PATIENCE_MS)).exitCode, 42);
      assert.equal((await seen(jobs, second, isOver, PATIENCE_MS)).state, 'succeeded');
      assert.equal((await seen(jobs, first, () => true)).state, 'failed', 'it is still there');
    } finally {
      jobs.stop();
      await kubectl(['delete', 'priorityclass', ...levels.map(classOf), '--ignore-not-found']);
    }
  });
});
