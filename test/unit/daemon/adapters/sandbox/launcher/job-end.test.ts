import assert from 'node:assert/strict';
import { test } from 'node:test';
import { describeJobEnd, type JobLimits } from '../../../../../../daemon/adapters/sandbox/launcher/job-end.ts';

const bounds: JobLimits = { deadlineMs: 7_200_000, memoryBytes: 2 ** 32, processes: 100, outputBytes: 2 ** 26 };
const ran = { exitCode: null, hasRun: true };
const CASES = [
  { id: 'successfully', end: { ...ran, exitCode: 0 }, state: 'succeeded', says: undefined },
  {
    id: 'with an exit code',
    end: { ...ran, exitCode: 42 },
    reason: 'exit',
    says: /exited with code 42.*mindmesh runs output/,
  },
  {
    id: 'at its deadline',
    end: ran,
    cut: 'deadline',
    reason: 'deadline',
    says: /after 120 min\. Increase jobs\.deadline/,
  },
  { id: 'because of too much output', end: ran, cut: 'output', reason: 'exit', says: /more than 64 MiB/ },
  {
    id: 'because of too much memory',
    end: { ...ran, over: 'memory' },
    reason: 'memory',
    says: /4096 MiB.*Increase jobs\.memoryLimit/,
  },
  {
    id: 'because of too many processes',
    end: { ...ran, over: 'processes' },
    reason: 'exit',
    says: /limit of 100 processes/,
  },
  { id: 'before it started', end: { exitCode: 1, hasRun: false }, reason: 'unplaceable', says: /bwrap: no namespaces/ },
] as const;

for (const { id, end, says, ...expected } of CASES) {
  test(`launcher / end / a job that ends ${id}`, () => {
    const cut = 'cut' in expected ? expected.cut : undefined;
    const { state, problem } = describeJobEnd(end, { cut, bounds, outputEnd: 'bwrap: no namespaces\n' });
    assert.deepEqual(
      [state, problem?.reason],
      [says ? 'failed' : 'succeeded', 'reason' in expected ? expected.reason : undefined],
    );
    if (says) assert.match(problem?.message ?? '', says);
  });
}
