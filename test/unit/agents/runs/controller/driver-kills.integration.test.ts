import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { RunDriverParts } from '../../../../../agents/runs/controller/driver.ts';
import { deriveRunId, type RunTask, RunTaskSchema } from '../../../../../protocols/work/run.ts';
import { hashRunToken } from '../../../../../roles/policy/run-token.ts';
import { tableKey } from '../../../../../roles/ports/store/tables.ts';
import { getRow, type Row } from '../../../../../roles/replica/tables/rows.ts';
import { FakeJobs } from '../../../../fakes/fake-jobs.ts';
import { manualRuntime, seeded } from '../../../../fakes/manual-runtime.ts';
import { MemoryBlobs } from '../../../../fakes/memory-blobs.ts';
import type { MemoryDisk } from '../../../../fakes/memory-disk.ts';
import { eventId, runRequestedRecord, SLOT } from '../../../../fakes/records.ts';
import { KEEP_MS, runNode } from '../../../../fakes/run-node.ts';

const task: RunTask = RunTaskSchema.parse({
  kind: 'docs',
  spec: { repositoryUrl: 'https://github.com/acme/app', sourceBranch: 'main', githubUser: 'octocat' },
});
/** Two of them want the same branch. */
const BRANCHES = ['a', 'b', 'a'];
const KILLS = 5;
const SEEDS = 30;

/** A node that is gone at one of its calls to the outside: some have had their effect then, some not. */
interface Life {
  /** Calls that are left to it. */
  left: number;
  readonly isLate: boolean;
  isOver: boolean;
}

/** Everything that the driver does outside of itself is one of these. */
function mortal(parts: RunDriverParts, life: Life): RunDriverParts {
  const { journal, jobs, blobs, prepare } = parts;
  const pass = async <T>(call: () => Promise<T>): Promise<T> => {
    if (!life.isOver && life.left-- <= 0) {
      life.isOver = true;
      if (life.isLate) await call();
    }
    const result = life.isOver ? undefined : await call();
    return result === undefined || life.isOver ? new Promise<never>(() => {}) : result;
  };
  /** Of calls that answer nothing. */
  const act = (call: () => Promise<void>) => pass(() => call().then(() => true)).then(() => {});
  return {
    ...parts,
    journal: {
      epoch: journal.epoch,
      append: (record) => pass(() => journal.append(record)),
      read: (position) => journal.read(position),
      onCommit: (listener) => journal.onCommit((entries) => !life.isOver && listener(entries)),
    },
    jobs: {
      list: () => (life.isOver ? undefined : jobs.list()),
      onChange: (listener) => jobs.onChange(() => !life.isOver && listener()),
      create: (order, signal) => act(() => jobs.create(order, signal)),
      remove: (name, signal) => act(() => jobs.remove(name, signal)),
      output: (name, options) => jobs.output(name, options),
    },
    blobs: { keep: (bytes, event) => pass(() => blobs.keep(bytes, event)) },
    prepare: (requested, token) => pass(() => prepare(requested, token)),
  };
}

/** Lives one after the other on one disk, until all runs have ended. @param survive do jobs outlive the node? */
async function history(seed: number, survive: boolean) {
  const random = seeded(seed);
  const chance = (below: number) => Math.floor(random() * below);
  const [jobs, blobs, runtime] = [new FakeJobs(), new MemoryBlobs(), manualRuntime({ seed })];
  let disk: MemoryDisk | undefined;
  for (let kills = 0; ; kills++) {
    const life: Life = { left: kills < KILLS ? chance(12) : Infinity, isLate: random() < 0.5, isOver: false };
    const between = (parts: RunDriverParts) => mortal(parts, life);
    const options = { jobs, blobs, runtime, between, seed: seed * 100 + kills, script: 'echo done\nexit 0' };
    const node = await runNode({ ...options, ...(disk && { disk }) });
    if (disk === undefined) {
      for (const [number, branch] of BRANCHES.entries())
        await node.replica.append(runRequestedRecord(number, { task, branches: [branch] }));
    }
    const rows = () => BRANCHES.map((_, number) => getRow(node.disk, 'runs', tableKey(eventId(number), SLOT)));
    for (let steps = 0; !life.isOver && rows().some((row) => row?.ended === undefined); steps++) {
      assert.ok(steps < 1_000, `seed ${seed}: stuck after ${kills} kills: ${JSON.stringify(rows())}`);
      await runtime.advance(chance(2_000));
      const idle = jobs.list()?.filter(({ state }) => state === 'pending') ?? [];
      const next = idle[chance(idle.length)];
      if (next !== undefined && random() < 0.5) jobs.work(next.name);
    }
    if (!life.isOver) {
      life.left = Infinity;
      return { jobs, node, rows: rows(), kills };
    }
    disk = node.disk.crash(chance(node.disk.unsyncedBytes + 1));
    if (!survive) for (const { name, state } of jobs.list() ?? []) if (state !== 'succeeded') await jobs.remove(name);
  }
}

for (const [where, survive] of [
  ['a cluster', true],
  ['processes of the node', false],
] as const) {
  test(`runs / driver / killed at any step, jobs in ${where}: each attempt has one job, and no run gets stuck`, async () => {
    let killed = 0;
    for (let seed = 1; seed <= SEEDS; seed++) {
      const { jobs, node, rows, kills } = await history(seed, survive);
      killed += kills;
      const names = jobs.made.map(({ name }) => name);
      assert.equal(new Set(names).size, names.length, `seed ${seed}: a job was made twice`);
      assert.deepEqual(
        rows.map((row) => row?.ended?.outcome),
        ['done', 'done', 'done'],
        `seed ${seed}`,
      );
      for (const [number, row] of rows.entries()) assertServed(number, row, jobs);
      await node.runtime.advance(KEEP_MS + 10_000);
      assert.deepEqual(jobs.list(), [], `seed ${seed}: jobs are left`);
      await node.driver.stop();
      await node.controller.stop();
    }
    assert.ok(killed > SEEDS, 'the kills came too late to tell anything');
  });
}

/** The job that did the work had the token that the record names. */
function assertServed(number: number, row: Row<'runs'> | undefined, jobs: FakeJobs): void {
  const order = jobs.made.find(({ name }) => name === `${deriveRunId(eventId(number), SLOT)}-${row?.attempt}`);
  assert.equal(hashRunToken(order?.secrets.TOKEN ?? ''), row?.begun?.tokenHash);
}

test('runs / driver / two leaders at once create one job, with the token of the record', async () => {
  const node = await runNode({ script: 'sleep 600' });
  const rival = node.rival();
  rival.start();
  await node.replica.append(runRequestedRecord(1, { task }));
  await node.runtime.advance(60_000);
  assert.equal(node.jobs.made.length, 1);
  assertServed(1, getRow(node.disk, 'runs', tableKey(eventId(1), SLOT)), node.jobs);
  await Promise.all([rival.stop(), node.driver.stop(), node.controller.stop()]);
});
