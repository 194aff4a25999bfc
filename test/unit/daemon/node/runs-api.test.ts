import assert from 'node:assert/strict';
import { test } from 'node:test';
import { composeRunsApi } from '../../../../daemon/node/api/runs.ts';
import type { Core } from '../../../../daemon/node/core.ts';
import { composeRunHostQueries } from '../../../../daemon/node/runs/host-queries.ts';
import { BlobNameSchema } from '../../../../protocols/blob.ts';
import { deriveRunId, RunTaskSchema } from '../../../../protocols/work/run.ts';
import type { ObservedJob } from '../../../../roles/ports/runs/jobs.ts';
import { eventId, runEndedRecord, runRequestedRecord, SLOT } from '../../../fakes/records.ts';
import { runNode } from '../../../fakes/run-node.ts';

const CHECKER = { check: () => assert.fail('no run is requested') };

const task = RunTaskSchema.parse({
  kind: 'docs',
  spec: { repositoryUrl: 'https://github.com/acme/app', sourceBranch: 'main', githubUser: 'octocat' },
});
const run = deriveRunId(eventId(1), SLOT);
const NO_IMAGE = 'There is no image ghcr.io/acme/agent:1: set jobs.image.';

async function setting() {
  const { card, replica, disk, runtime, jobs, driver, controller } = await runNode();
  const core = { card, replica, store: { tables: disk }, runtime, mesh: { serve: () => {} } } as unknown as Core;
  const host = composeRunHostQueries({
    core,
    host: { jobs, steps: [] },
    kube: undefined,
    redact: (text) => text,
    render: () => assert.fail('nothing is begun'),
  });
  const stop = async () => {
    await driver.stop();
    await controller.stop();
  };
  return { core, host, replica, runtime, jobs, stop };
}

/** What people are told of a run that is begun, on the node that has its job and on one that has none. */
const CASES: readonly { id: string; job: Partial<ObservedJob> | 'unknown'; here: string[] }[] = [
  { id: 'its job waits', job: {}, here: ['Pending', 'The job has not started yet.'] },
  {
    id: 'an image holds it up',
    job: { problem: { reason: 'image', message: NO_IMAGE } },
    here: ['Pending', NO_IMAGE],
  },
  { id: 'its agent works', job: { state: 'running' }, here: ['Running', 'The agent is running.'] },
  { id: 'jobs are not known', job: 'unknown', here: ['Running', ''] },
];

test('node / runs API / a run without a job shows what the log says', async () => {
  const { core, host, replica, runtime, stop } = await setting();
  await replica.append(runRequestedRecord(1));
  await runtime.advance(10);
  const [line] = (await composeRunsApi(core, CHECKER, host).runs({ limit: 10 })).items;
  assert.deepEqual([line?.phase, line?.message], ['Pending', undefined]);
  await stop();
});

test('node / runs API / a node without coding agents has the log of a run that has ended', async () => {
  const { core, replica, runtime, stop } = await setting();
  await replica.append(runRequestedRecord(1));
  await runtime.advance(10);
  const blobs = { get: async () => Buffer.from('run: cloned\nrun: done\n') };
  const api = composeRunsApi({ ...core, blobs, redact: String } as unknown as Core, CHECKER);
  const read = async () => Array.fromAsync(await api.runLogs({ run }, new AbortController().signal));
  await assert.rejects(read(), { code: 'run-elsewhere' });
  await replica.append(runEndedRecord(1, { output: BlobNameSchema.parse('a'.repeat(64)) }));
  assert.deepEqual(await read(), ['run: cloned', 'run: done']);
  await stop();
});

for (const { id, job, here } of CASES) {
  test(`node / runs API / ${id}`, async () => {
    const { core, host, replica, runtime, jobs, stop } = await setting();
    await replica.append(runRequestedRecord(1, { task, branches: ['a'] }));
    await runtime.advance(10);
    await replica.append(runRequestedRecord(2, { task, branches: ['a'] }));
    await runtime.advance(10);
    if (job === 'unknown') jobs.isKnown = false;
    else jobs.become(`${run}-1`, job);
    const told = async (desk: ReturnType<typeof composeRunsApi>) =>
      (await desk.runs({ limit: 10 })).items.map(({ phase, message = '' }) => [phase, message]);
    const behind = job === 'unknown' ? '' : `The run is queued for its branch, behind ${run}.`;
    assert.deepEqual(await told(composeRunsApi(core, CHECKER, host)), [['Locked', behind], here]);
    assert.deepEqual(await told(composeRunsApi(core, CHECKER)), [
      ['Locked', ''],
      ['Running', ''],
    ]);
    await stop();
  });
}
