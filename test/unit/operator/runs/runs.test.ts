import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import { RunService } from '../../../../operator/runs/runs.ts';
import type { BlobName } from '../../../../protocols/blob.ts';
import { hasCode } from '../../../../protocols/errors.ts';
import { buildSlotId } from '../../../../protocols/ids.ts';
import { deriveRunId, RunTaskSchema } from '../../../../protocols/work/run.ts';
import { usageRecord } from '../../../fakes/agent-records.ts';
import { bootGeneral, recordsOn } from '../../../fakes/general-node.ts';
import { keeperOf, MemoryBlobs } from '../../../fakes/memory-blobs.ts';
import { runAdmittedRecord, runBegunRecord, runEndedRecord, runRequestedRecord } from '../../../fakes/records.ts';

const TASK = RunTaskSchema.parse({
  kind: 'docs',
  spec: { repositoryUrl: 'https://github.com/acme/app.git', sourceBranch: 'main', githubUser: 'octocat' },
});

async function desk() {
  const { replica: journal, disk, runtime } = await bootGeneral();
  const store = new MemoryBlobs();
  const blobs = { get: async (name: BlobName) => (await store.get(name)) ?? assert.fail(`there is no ${name}`) };
  const runs = new RunService({ journal, tables: disk, blobs, runtime, org: 'acme' });
  return { journal, disk, keep: keeperOf(store).keep, desk: runs };
}

suite('operator / runs', () => {
  test('a run that somebody wants is an event of its repository, about the branch it will write to', async () => {
    const { disk, desk: runs } = await desk();
    const { eventId, branch } = await runs.request(
      TASK,
      { check: async () => ({ problems: [], warnings: [] }) },
      'ada',
    );
    const record = (await recordsOn(disk)).find((each) => each.type === 'event');
    assert.ok(record?.type === 'event');
    const { id, kind, type, repository, subject, actor, data } = record.event;
    assert.deepEqual([id, kind, type, actor], [eventId, 'run_requested', 'dev.mindmesh.run.docs', 'ada']);
    assert.deepEqual([repository, subject, data], ['acme/app', `acme/app@refs/heads/${branch}`, { run: TASK }]);
    assert.match(branch, /^docs-generation-\d{8}-\d{6}$/);
  });

  test('each is in the phase of its newest record, and says how it ended', async () => {
    const { journal, desk: runs } = await desk();
    const message = 'it took more than 4Gi of memory';
    for (const n of [1, 2, 3, 4]) await journal.append(runRequestedRecord(n));
    for (const n of [2, 3, 4]) await journal.append(runAdmittedRecord(n));
    for (const n of [3, 4]) await journal.append(runBegunRecord(n));
    const end = runEndedRecord(4, { outcome: 'failed', message });
    await journal.append(end);
    const phases = async (all: boolean) =>
      (await runs.list({ all, limit: 10 })).items.map((line) => [line.phase, line.message]).sort();
    const open = [
      ['Locked', undefined],
      ['Pending', undefined],
      ['Running', undefined],
    ];
    assert.deepEqual(await phases(false), open);
    assert.deepEqual(await phases(true), [['Failed', message], ...open]);
  });

  test('each tells what models took for it', async () => {
    const { journal, desk: runs } = await desk();
    for (const n of [1, 2]) await journal.append(runRequestedRecord(n));
    const { eventId, slot } = runRequestedRecord(1);
    for (const n of [1, 2]) await journal.append(usageRecord(n, { eventId, slot }));
    const [second, first] = (await runs.list({ limit: 10 })).items;
    assert.deepEqual(first?.usage, { calls: 2, promptTokens: 2_000, completionTokens: 200, costNanoUsd: 420_000 });
    assert.equal(second?.usage, undefined);
  });

  test('of one that has ended there is the end of its output, all of it, and its patch', async () => {
    const { journal, keep, desk: runs } = await desk();
    const said = 'a line of the job\n'.repeat(10_000);
    const patch = Buffer.from('+caf\xe9\n', 'latin1');
    const { eventId, slot } = runRequestedRecord(1);
    const kept = { output: await keep(Buffer.from(said), eventId), patch: await keep(patch, eventId) };
    await journal.append(runRequestedRecord(1));
    await journal.append(runEndedRecord(1, kept));
    const run = deriveRunId(eventId, slot).slice(-8);
    assert.equal(Buffer.from(await runs.readOutput({ run, artifact: 'transcript' })).toString(), said);
    assert.deepEqual(Buffer.from(await runs.readOutput({ run, artifact: 'patch' })), patch);
    const end = Buffer.from(await runs.readOutput({ run })).toString();
    assert.ok(said.endsWith(end) && end.startsWith('a line') && end.length > 60_000 && end.length < 70_000);
  });

  test('the output of what is not there, or has none, is not found', async () => {
    const { journal, desk: runs } = await desk();
    await journal.append(runRequestedRecord(1));
    const asked = runRequestedRecord(1);
    for (const run of ['mm-00000000000000000000', deriveRunId(asked.eventId, buildSlotId(asked.slot))]) {
      await assert.rejects(runs.readOutput({ run }), (error) => hasCode(error, 'not-found'));
    }
  });
});
