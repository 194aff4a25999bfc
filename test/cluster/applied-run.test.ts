import assert from 'node:assert/strict';
import { test } from 'node:test';
import { waitFor } from '../support/wait-for.ts';
import { kubectl } from './kubectl.ts';
import { inNamespace } from './namespace.ts';
import { startRunDaemon } from './run-daemon.ts';

const PATIENCE_MS = 90_000;
const spec = { repositoryUrl: 'git@github.com:acme/trader.git', sourceBranch: 'main', githubUser: 'ada' };

test('cluster / applied run / a manually applied object gets its Job, shows its state, and removes it when deleted', async () => {
  await inNamespace(async (namespace) => {
    // An image that does not exist.
    const daemon = await startRunDaemon({ namespace: namespace.name, jobs: { image: '127.0.0.1:1/gone:1' } });
    const { client } = daemon;
    const names = (kind: string) => namespace.kubectl('get', kind, '--output=name');
    try {
      const { manifests } = await client.renderRun({ kind: 'docs', spec });
      const [job, ...others] = manifests;
      assert.deepEqual([job?.kind, others], ['Job', []]);
      const check = ['apply', '--dry-run=server', '--validate=strict', '--filename=-'];
      await kubectl(['--namespace', namespace.name, ...check], { input: JSON.stringify(job) });
      assert.equal(await names('jobs'), '');
      await namespace.apply({
        apiVersion: 'mindmesh.dev/v1alpha1',
        kind: 'DocsRun',
        metadata: { name: 'by-hand' },
        spec,
      });
      const status = await waitFor(
        'the trouble of its Job',
        async () => {
          const told = JSON.parse(await namespace.kubectl('get', 'dr', 'by-hand', '--output=json')).status;
          return /cannot be pulled: set jobs\.image/.test(told?.message) && told;
        },
        PATIENCE_MS,
      );
      assert.equal(status.phase, 'Pending');
      assert.equal(await names('jobs'), `job.batch/${status.jobName}\n`);
      const [run] = await client.runs();
      const phaseIs = (phase: string) =>
        waitFor(
          `it to be ${phase}`,
          async () => (await namespace.kubectl('get', 'dr', 'by-hand', '--output=jsonpath={.status.phase}')) === phase,
          PATIENCE_MS,
        );
      await client.orderSession({ id: run?.eventId ?? '', order: 'pause' });
      await phaseIs('Suspended');
      await waitFor('its Job to be gone', async () => (await names('jobs')) === '', PATIENCE_MS);
      await client.orderSession({ id: run?.eventId ?? '', order: 'resume' });
      await waitFor('its next Job', async () => (await names('jobs')) === `job.batch/${run?.run}-2\n`, PATIENCE_MS);
      await phaseIs('Pending');
      await namespace.kubectl('delete', 'dr', 'by-hand', `--timeout=${PATIENCE_MS}ms`);
      await waitFor('the end of its Job', async () => (await names('jobs')) === '', PATIENCE_MS);
      assert.equal(await names('docsruns'), '');
    } finally {
      await daemon.stop();
    }
  });
});

test('cluster / applied run / can be deleted while nobody offers its general', async () => {
  await inNamespace(async (namespace) => {
    const daemon = await startRunDaemon({ namespace: namespace.name, jobs: {}, generals: ['triage-general'] });
    try {
      const { repositoryUrl, githubUser } = spec;
      await namespace.apply({
        apiVersion: 'mindmesh.dev/v1alpha1',
        kind: 'CodeRun',
        metadata: { name: 'by-hand' },
        spec: { taskId: 7, service: 'trader', repositoryUrl, docsRepositoryUrl: repositoryUrl, githubUser },
      });
      const timeout = `--timeout=${PATIENCE_MS}ms`;
      await namespace.kubectl('wait', 'coderun/by-hand', '--for=jsonpath={.status.phase}=Pending', timeout);
      await namespace.kubectl('delete', 'coderun/by-hand', timeout);
      assert.equal(await namespace.kubectl('get', 'coderuns,jobs', '--output=name'), '');
    } finally {
      await daemon.stop();
    }
  });
});
