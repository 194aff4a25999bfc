import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { hasCode } from '../../protocols/errors.ts';
import type { JobName, JobSpec, Jobs, ObservedJob } from '../../roles/ports/runs/jobs.ts';
import { runNamed } from '../fakes/runs.ts';
import { waitFor } from '../support/wait-for.ts';

export interface OpenJobs {
  readonly jobs: Jobs;
  close(): Promise<void>;
}

const never = new AbortController().signal;

/** An order of its own for each call: hosts may be slow to forget a name. */
export function orderOf(script: string, fields: Partial<JobSpec> = {}): JobSpec {
  orders += 1;
  const run = runNamed(`order-${process.pid}-${orders}`);
  const { attempt = 1 } = fields;
  return {
    name: `${run}-${attempt}`,
    run,
    attempt,
    files: { 'container.sh': script },
    env: {},
    secrets: {},
    gitSecrets: [],
    envFromSecrets: [],
    deadlineMs: 600_000,
    trust: 'member',
    ...fields,
  };
}
let orders = 0;

/** Resolves with the job once it is so. */
export async function seen(
  jobs: Jobs,
  name: JobName,
  is: (job: ObservedJob) => boolean,
  ms?: number,
): Promise<ObservedJob> {
  const find = () => jobs.list()?.find((job) => job.name === name);
  await waitFor(`job ${name}`, () => is(find() ?? assert.fail(`${name} is not there`)), ms);
  return find() ?? assert.fail(`${name} has gone`);
}

export const isOver = ({ state }: ObservedJob) => state === 'succeeded' || state === 'failed';

export async function said(jobs: Jobs, name: JobName, follow = false): Promise<string> {
  const parts: string[] = [];
  for await (const part of jobs.output(name, { follow, signal: never })) parts.push(part);
  return parts.join('');
}

/** What every host of jobs does: run on the fake and on each real one. Their scripts are what `FakeJobs` understands. */
export function jobsSuite(host: string, open: () => Promise<OpenJobs>): void {
  const on = (claim: string, body: (jobs: Jobs) => Promise<void>) =>
    test(`jobs / ${host} / ${claim}`, async () => {
      const { jobs, close } = await open();
      try {
        await waitFor('the list is known', () => jobs.list() !== undefined);
        await body(jobs);
      } finally {
        await close();
      }
    });

  describe(`jobs / ${host}`, () => {
    on('one that ends well says so, with its output and what it left', async (jobs) => {
      const order = orderOf('echo hello\necho left > "$LEFT_FILE"\necho bye\nexit 0');
      await jobs.create(order, never);
      assert.ok(
        jobs.list()?.some(({ name }) => name === order.name),
        'it is listed as soon as it is made',
      );
      const { state, attempt, run, left, problem } = await seen(jobs, order.name, isOver);
      assert.deepEqual([state, attempt, run, problem], ['succeeded', 1, order.run, undefined]);
      assert.equal(left?.trim(), 'left');
      assert.equal(await said(jobs, order.name), 'hello\nbye\n');
    });

    on('one that fails says with what, and what to do', async (jobs) => {
      const order = orderOf('echo oh\nexit 42');
      await jobs.create(order, never);
      const { state, problem, exitCode } = await seen(jobs, order.name, isOver);
      assert.deepEqual([state, problem?.reason, exitCode], ['failed', 'exit', 42]);
      assert.match(problem?.message ?? '', /exited with code 42/);
    });

    on('the same name is made once, whoever asks again', async (jobs) => {
      const order = orderOf('echo once\nexit 0');
      await Promise.all([jobs.create(order, never), jobs.create(order, never)]);
      await seen(jobs, order.name, isOver);
      await jobs.create({ ...order, files: { 'container.sh': 'echo twice\nexit 1' } }, never);
      assert.equal((await seen(jobs, order.name, isOver)).state, 'succeeded');
      assert.equal(await said(jobs, order.name), 'once\n');
    });

    on('its output can be followed to its end', async (jobs) => {
      const order = orderOf('echo one\nsleep 1\necho two\nexit 0');
      await jobs.create(order, never);
      await seen(jobs, order.name, ({ state }) => state !== 'pending');
      assert.equal(await said(jobs, order.name, true), 'one\ntwo\n');
    });

    on('one that is removed is gone, also while it works; a second time is no fault', async (jobs) => {
      const order = orderOf('echo here\nsleep 600');
      await jobs.create(order, never);
      await seen(jobs, order.name, ({ state }) => state === 'running');
      let isTold = false;
      jobs.onChange(() => {
        isTold = true;
      });
      await jobs.remove(order.name, never);
      await waitFor('it is gone', () => jobs.list()?.every(({ name }) => name !== order.name) === true);
      assert.ok(isTold);
      await jobs.remove(order.name, never);
      await assert.rejects(said(jobs, order.name), (error) => hasCode(error, 'not-found'));
    });
  });
}
