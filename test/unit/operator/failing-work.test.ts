import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FailingWork } from '../../../operator/health/failing-work.ts';
import { RunTaskSchema } from '../../../protocols/work/run.ts';
import { manualRuntime } from '../../fakes/manual-runtime.ts';
import { runRequestedRecord } from '../../fakes/records.ts';
import { runNode } from '../../fakes/run-node.ts';

const redact = (text: string) => text.replaceAll('hunter2', '[hidden]');
const RETRY = { problem: 'down', retryMs: 30_000 };

const CASES = [
  { id: 'three failures in a minute', at: [0, 30, 60], shown: 1 },
  { id: 'two failures', at: [0, 60], shown: 0 },
  { id: 'many failures within seconds', at: [0, 1, 2, 3, 59], shown: 0 },
  { id: 'failures with successes between them', at: [0, 121, 242, 363], shown: 0 },
  { id: 'work whose next failure is due', at: [0, 30, 60], askedAt: 180, shown: 1 },
  { id: 'work that has recovered', at: [0, 30, 60], askedAt: 181, shown: 0 },
  { id: 'one failure for each subject', at: [0, 30, 60], facts: (s: number) => ({ ...RETRY, job: `j${s}` }), shown: 0 },
  { id: 'changing causes', at: [0, 30, 60], facts: (s: number) => ({ ...RETRY, problem: `${s}`, tries: s }), shown: 1 },
  { id: 'two subjects', at: [0, 1, 30, 31, 60, 61], facts: (s: number) => ({ ...RETRY, job: `j${s % 2}` }), shown: 1 },
  { id: 'other warnings', at: [0, 30, 60], facts: () => ({ problem: 'bad signature' }), shown: 0 },
  {
    id: 'work that waits for a restart',
    at: [0],
    askedAt: 1e6,
    facts: () => ({ ...RETRY, retryMs: Infinity }),
    shown: 1,
  },
];

for (const { id, at, askedAt, facts = () => RETRY, shown } of CASES) {
  test(`operator / failing work / ${id}: ${shown} concerns`, () => {
    let seconds = 0;
    const { log, lines } = manualRuntime();
    const failing = new FailingWork({ monotonic: () => seconds * 1_000 });
    for (seconds of at) failing.watch(log).child({}).error(facts(seconds), 'cannot work');
    seconds = askedAt ?? seconds;
    assert.deepEqual([failing.concerns(redact).length, lines.length], [shown, at.length]);
  });
}

test('operator / failing work / the step of a run is shown with its job and cause, until it succeeds', async () => {
  const runtime = manualRuntime();
  const failing = new FailingWork(runtime);
  let isBroken = true;
  const { replica, jobs, driver, controller } = await runNode({
    runtime: { ...runtime, log: failing.watch(runtime.log) },
    between: ({ journal, ...parts }) => ({
      ...parts,
      journal: {
        ...journal,
        append: (record) => (isBroken ? Promise.reject(new Error('no hunter2')) : journal.append(record)),
      },
    }),
  });
  const spec = { repositoryUrl: 'https://github.com/acme/app', sourceBranch: 'main', githubUser: 'octocat' };
  await replica.append(runRequestedRecord(1, { task: RunTaskSchema.parse({ kind: 'docs', spec }) }));
  await runtime.advance(70_000);
  assert.match(failing.concerns(redact)[0]?.problem ?? '', /mm-\w+-1 begin.*no \[hidden\]/);
  isBroken = false;
  await runtime.advance(75_000);
  assert.deepEqual([failing.concerns(redact), jobs.made.length], [[], 1]);
  await Promise.all([driver.stop(), controller.stop()]);
});
