import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { RunDriverParts } from '../../../../../agents/runs/controller/driver.ts';
import { MeshError } from '../../../../../protocols/errors.ts';
import { lentEventId } from '../../../../../protocols/orgs/lent-work.ts';
import type { RunEndedRecord } from '../../../../../protocols/records/run-records.ts';
import { deriveRunId, type RunTask, RunTaskSchema } from '../../../../../protocols/work/run.ts';
import { hashRunToken, parseTokenJob } from '../../../../../roles/policy/run-token.ts';
import type { JobName } from '../../../../../roles/ports/runs/jobs.ts';
import { tableKey } from '../../../../../roles/ports/store/tables.ts';
import { listStrandedRuns } from '../../../../../roles/replica/queries/open-runs.ts';
import { getRow } from '../../../../../roles/replica/tables/rows.ts';
import { sessionOrderRecord } from '../../../../fakes/agent-records.ts';
import { recordsOn } from '../../../../fakes/general-node.ts';
import { AT, eventId, runEndedRecord, runRequestedRecord, SLOT } from '../../../../fakes/records.ts';
import { KEEP_MS, type RunNodeOptions, runNode } from '../../../../fakes/run-node.ts';

const task: RunTask = RunTaskSchema.parse({
  kind: 'docs',
  spec: { repositoryUrl: 'https://github.com/acme/app', sourceBranch: 'main', githubUser: 'octocat' },
});
const jobOf = (number: number, attempt = 1): JobName => `${deriveRunId(eventId(number), SLOT)}-${attempt}`;

async function setting(options: RunNodeOptions = {}) {
  const node = await runNode(options);
  const rowOf = (number: number) => getRow(node.disk, 'runs', tableKey(eventId(number), SLOT));
  return {
    ...node,
    rowOf,
    request: async (number: number, fields = {}) => {
      await node.replica.append(runRequestedRecord(number, { task, branches: [`b${number}`], ...fields }));
      await node.runtime.advance(10);
    },
    work: async (name: JobName) => {
      node.jobs.work(name);
      await node.runtime.advance(10);
    },
    endOf: async (number: number): Promise<RunEndedRecord | undefined> => {
      const position = rowOf(number)?.ended;
      const decoded = position && (await node.replica.read(position));
      return decoded?.ok && decoded.record.type === 'run-ended' ? decoded.record : undefined;
    },
    stop: async () => {
      await node.driver.stop();
      await node.controller.stop();
    },
  };
}

test('runs / driver / an admitted run gets a job, and ends with its result', async () => {
  const pull = { branch: 'b1', base: 'main', sha: 'a'.repeat(40), title: 'Docs, not hunter2', body: 'All of it' };
  const script = `echo password hunter2\necho ${JSON.stringify(pull)} > "$LEFT_FILE"\nexit 0`;
  const { request, work, jobs, blobs, rowOf, endOf, stop } = await setting({ script });
  await request(1);
  assert.deepEqual(
    jobs.made.map(({ name }) => name),
    [jobOf(1)],
  );
  const token = jobs.made[0]?.secrets.TOKEN ?? '';
  assert.equal(parseTokenJob(token), jobOf(1));
  assert.equal(rowOf(1)?.begun?.tokenHash, hashRunToken(token), 'whoever has the token is told by the record');
  await work(jobOf(1));
  const ended = await endOf(1);
  assert.equal(ended?.outcome, 'done');
  assert.deepEqual(ended?.left, { ...pull, title: 'Docs, not [hidden]' });
  const output = ended?.output && (await blobs.get(ended.output));
  assert.equal(Buffer.from(output ?? []).toString(), 'password [hidden]\n');
  await stop();
});

test('runs / driver / the patch of a job is saved beside its output, byte for byte except secrets', async () => {
  const told = (patch: string) => `echo run: patch ${Buffer.from(patch, 'latin1').toString('base64')}\n`;
  const script = `echo all\n${told('older')}${told('+caf\xe9 hunter2\n')}echo done\nexit 0`;
  const { request, work, blobs, endOf, stop } = await setting({ script });
  await request(1);
  await work(jobOf(1));
  const { output, patch } = (await endOf(1)) ?? {};
  const textOf = async (name: typeof patch) => Buffer.from((name && (await blobs.get(name))) ?? []).toString('latin1');
  assert.equal(await textOf(output), 'all\ndone\n');
  // Says that it was masked, ahead of all that git reads.
  assert.match(
    await textOf(patch),
    /^Secrets were replaced by markers like [^\n]*this patch does not apply\.\n\+caf\xe9 \[hidden\]\n$/,
  );
  await stop();
});

test('runs / driver / of a run for another org only what it gets is kept, encrypted', async () => {
  const left = { branch: 'b', base: 'main', title: 'Their title', body: 'Their text' };
  const patch = Buffer.from('+their code\n').toString('base64');
  const script = `echo Their words\necho run: patch ${patch}\necho ${JSON.stringify(left)} > "$LEFT_FILE"\nexit 0`;
  const sealed: unknown[] = [];
  const seal: RunDriverParts['seal'] = async (_, value) => {
    sealed.push(value);
    return Buffer.from('sealed');
  };
  const node = await runNode({ script, between: (parts) => ({ ...parts, seal }) });
  const about = { eventId: lentEventId('acme', '0'.repeat(32)), slot: SLOT };
  // Without a task: the event says what to do.
  await node.replica.append(runRequestedRecord(1, { ...about, repository: 'org/acme', branches: ['b'] }));
  await node.runtime.advance(10);
  node.jobs.work(`${deriveRunId(about.eventId, SLOT)}-1`);
  await node.runtime.advance(10);
  assert.deepEqual(sealed, [{ patch: '+their code\n', left }]);
  const records = await recordsOn(node.disk);
  const ended = records.find((record) => record.type === 'run-ended');
  assert.ok(ended?.type === 'run-ended' && ended.sealed);
  assert.equal(Buffer.from((await node.blobs.get(ended.sealed)) ?? []).toString(), 'sealed');
  assert.deepEqual([ended.outcome, ended.left, ended.output, ended.patch], ['done', undefined, undefined, undefined]);
  assert.doesNotMatch(JSON.stringify(records), /Their|their/);
  await node.driver.stop();
  await node.controller.stop();
});

test('runs / driver / a failed run ends with the reason', async () => {
  const { request, work, endOf, stop } = await setting({ script: 'exit 42' });
  await request(1);
  await work(jobOf(1));
  const { outcome, message } = (await endOf(1)) ?? {};
  assert.deepEqual([outcome, message], ['failed', 'The agent exited with code 42.']);
  await stop();
});

test('runs / driver / the reason that a job’s script printed takes precedence', async () => {
  const { request, work, endOf, stop } = await setting({ script: 'echo run: failed: hunter2 opens nothing\nexit 1' });
  await request(1);
  await work(jobOf(1));
  assert.equal((await endOf(1))?.message, '[hidden] opens nothing');
  await stop();
});

test('runs / driver / a result in an unknown form is ignored', async () => {
  const { request, work, endOf, stop } = await setting({ script: 'echo {"branch":7} > "$LEFT_FILE"\nexit 0' });
  await request(1);
  await work(jobOf(1));
  const { outcome, left } = (await endOf(1)) ?? {};
  assert.deepEqual([outcome, left], ['done', undefined]);
  await stop();
});

test('runs / driver / a lost job is started again, and the run keeps its turn and its branch', async () => {
  const { request, jobs, rowOf, runtime, stop } = await setting({ script: 'sleep 600' });
  await request(1);
  await request(2, { branches: ['b1'] });
  await jobs.remove(jobOf(1));
  await runtime.advance(10);
  assert.deepEqual(
    jobs.made.map(({ name }) => name),
    [jobOf(1), jobOf(1, 2)],
  );
  assert.deepEqual([rowOf(1)?.attempt, rowOf(1)?.requested?.at], [2, AT + 1]);
  assert.equal(rowOf(2)?.admitted, undefined, 'who came later waits on');
  assert.notEqual(jobs.made[0]?.secrets.TOKEN, jobs.made[1]?.secrets.TOKEN);
  await stop();
});

test('runs / driver / while its general is away, a run that lost its job keeps its branch and is reported', async () => {
  const { request, jobs, rowOf, runtime, disk, stop } = await setting({ script: 'sleep 600', isGeneralAway: true });
  await request(1);
  await request(2, { branches: ['b1'] });
  const lostAt = runtime.wall();
  await jobs.remove(jobOf(1));
  await runtime.advance(60_000);
  const admissions = (await recordsOn(disk)).filter((record) => record.type === 'run-admitted');
  assert.deepEqual(
    admissions.map(({ lost }) => lost),
    [undefined, 1],
  );
  assert.deepEqual([jobs.made.length, rowOf(2)?.admitted], [1, undefined]);
  assert.deepEqual(await listStrandedRuns(lostAt, disk), []);
  assert.deepEqual(await listStrandedRuns(runtime.wall(), disk), [deriveRunId(eventId(1), SLOT)]);
  await stop();
});

test('runs / driver / a node that may request the next attempt needs no general, which may be older', async () => {
  const roles = ['orchestrator', 'general'];
  const { request, jobs, runtime, stop } = await setting({ script: 'sleep 600', isGeneralAway: true, roles });
  await request(1);
  await jobs.remove(jobOf(1));
  await runtime.advance(10);
  assert.equal(jobs.made[1]?.name, jobOf(1, 2));
  await stop();
});

test('runs / driver / a suspended run has no job and keeps its branch until it is resumed', async () => {
  const { request, work, jobs, rowOf, replica, runtime, stop } = await setting({ script: 'sleep 600' });
  const order = async (number: number, what: 'pause' | 'resume') => {
    const about = { eventId: eventId(1), slot: SLOT, at: AT + number };
    await replica.append(sessionOrderRecord(number, { ...about, order: what }));
    await runtime.advance(10);
  };
  await request(1);
  await work(jobOf(1));
  await order(1, 'pause');
  await request(2, { branches: ['b1'] });
  assert.deepEqual(jobs.list(), []);
  assert.deepEqual([rowOf(1)?.attempt, rowOf(1)?.ended, rowOf(2)?.admitted], [1, undefined, undefined]);
  await order(2, 'resume');
  assert.deepEqual(
    jobs.made.map(({ name }) => name),
    [jobOf(1), jobOf(1, 2)],
  );
  await stop();
});

test('runs / driver / no job counts as lost while the jobs are unknown', async () => {
  const { request, jobs, rowOf, runtime, stop } = await setting({ script: 'sleep 600' });
  await request(1);
  jobs.isKnown = false;
  await jobs.remove(jobOf(1));
  await runtime.advance(60_000);
  assert.equal(rowOf(1)?.attempt, 1);
  jobs.isKnown = true;
  jobs.tell();
  await runtime.advance(10);
  assert.equal(rowOf(1)?.attempt, 2);
  await stop();
});

test('runs / driver / the job of a cancelled run is removed soon, an ended one is kept for a while', async () => {
  const { request, work, jobs, replica, runtime, stop } = await setting({ script: 'exit 0' });
  await request(1);
  await request(2);
  await replica.append(runEndedRecord(1, { outcome: 'cancelled' }));
  await work(jobOf(2));
  assert.deepEqual(
    jobs.list()?.map(({ name }) => name),
    [jobOf(2)],
  );
  await runtime.advance(KEEP_MS + 10_000);
  assert.deepEqual(jobs.list(), []);
  await stop();
});

test('runs / driver / a refused job ends the run with a fix, an unavailable host is waited for', async () => {
  const { request, jobs, endOf, rowOf, runtime, stop } = await setting({ script: 'sleep 600' });
  jobs.refusal = new MeshError('job-refused', { job: 'x', problem: 'exceeded quota' });
  await request(1);
  const refused = await endOf(1);
  assert.equal(refused?.outcome, 'failed');
  assert.match(refused?.message ?? '', /exceeded quota.*mindmesh dlq retry/);
  jobs.refusal = new MeshError('overloaded', { reason: 'it restarts' });
  await request(2);
  await runtime.advance(60_000);
  assert.deepEqual([rowOf(2)?.ended, jobs.made.length], [undefined, 0]);
  jobs.refusal = undefined;
  await runtime.advance(300_000);
  assert.deepEqual(
    jobs.made.map(({ name }) => name),
    [jobOf(2)],
    'with the same token, in the same attempt',
  );
  assert.equal(hashRunToken(jobs.made[0]?.secrets.TOKEN ?? ''), rowOf(2)?.begun?.tokenHash);
  await stop();
});

test('runs / driver / a task that cannot be rendered ends the run before a job exists', async () => {
  const prepare = async () => {
    throw new MeshError('template-failed', { template: 'docs-run/container.sh', problem: 'no such name' });
  };
  const { request, rowOf, endOf, stop } = await setting({ prepare });
  await request(1);
  assert.match((await endOf(1))?.message ?? '', /no such name/);
  assert.equal(rowOf(1)?.begun, undefined);
  await stop();
});

test('runs / driver / a node that does not lead changes nothing', async () => {
  const { request, jobs, setLeader, runtime, stop } = await setting({ script: 'sleep 600' });
  setLeader(false);
  await request(1);
  await runtime.advance(60_000);
  assert.equal(jobs.made.length, 0);
  setLeader(true);
  await runtime.advance(10);
  assert.equal(jobs.made.length, 1);
  await stop();
});

test('runs / driver / runs without a task, and runs of another home cluster, get no job', async () => {
  const { replica, request, jobs, stop } = await setting();
  await replica.append(runRequestedRecord(1));
  await request(2, { cluster: 'prod-eu' });
  assert.equal(jobs.made.length, 0);
  await stop();
});

test('runs / driver / ends a cancelled run without its general, whether it works or waits for a branch', async () => {
  const node = await setting();
  await node.request(1);
  await node.request(2, { branches: ['b1'] });
  for (const number of [2, 1]) {
    await node.replica.append(sessionOrderRecord(number, { order: 'cancel', by: 'ada' }));
    await node.runtime.advance(10);
    const end = await node.endOf(number);
    assert.deepEqual([end?.outcome, end?.message], ['cancelled', 'ada has cancelled this session']);
  }
  assert.deepEqual(node.jobs.list(), []);
  await node.stop();
});
