import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import {
  isSurplus,
  type RunAction,
  type RunCircumstances,
  reconcile,
} from '../../../../../agents/runs/controller/reconcile.ts';
import {
  computeRunStatus,
  type RunStages,
  type RunStatusContext,
} from '../../../../../agents/runs/controller/status.ts';
import type { RunPhase } from '../../../../../protocols/work/run.ts';
import type { JobName, ObservedJob } from '../../../../../roles/ports/runs/jobs.ts';
import { epochNumber, peerNamed } from '../../../../fakes/cards.ts';
import { runNamed } from '../../../../fakes/runs.ts';

const when = { origin: peerNamed('a'), epoch: epochNumber(1), seq: 0, at: 1 };
const wish = { kind: 'code' as const, repository: 'acme/app', branches: ['b'], cluster: 'prod-us' } satisfies Partial<
  RunStages['requested']
>;
const asked: RunStages = { attempt: 1, requested: { ...when, ...wish, hasTask: true } };
const admitted: RunStages = { ...asked, admitted: when };
const begun: RunStages = { ...admitted, begun: { ...when, job: 'x', tokenHash: 'y' } };
const ended = (outcome: 'done' | 'failed' | 'cancelled'): RunStages => ({ ...begun, ended: { ...when, outcome } });

const run = runNamed('r');
const name: JobName = `${run}-1`;
const job = (
  state: ObservedJob['state'],
  problem?: ObservedJob['problem'],
  fields: Partial<ObservedJob> = {},
): ObservedJob => {
  return { name, run, attempt: 1, state, ...(problem && { problem }), ...fields };
};
const trouble = (reason: 'image' | 'memory' | 'deadline' | 'exit' | 'lost' | 'unplaceable') => {
  return { reason, message: `${reason}: do this` };
};

interface Case {
  readonly id: string;
  readonly run: RunStages;
  readonly job?: ObservedJob;
  readonly circumstances?: RunCircumstances & RunStatusContext;
  readonly action?: RunAction;
  readonly phase: RunPhase;
  /** Conditions that are true. */
  readonly holds: string;
}

const MINUTE = 60_000;
const PAUSED: RunCircumstances = { isSuspended: true };
const failed = (message: string): RunAction => ({ do: 'end', outcome: 'failed', message });

const CASES: readonly Case[] = [
  { id: 'asked for', run: asked, phase: 'Pending', holds: '' },
  { id: 'behind another', run: asked, circumstances: { behind: [runNamed('s')] }, phase: 'Locked', holds: 'Locked' },
  { id: 'suspended before it began', run: admitted, circumstances: PAUSED, phase: 'Suspended', holds: '' },
  {
    id: 'suspended at work',
    run: begun,
    job: job('running'),
    circumstances: PAUSED,
    action: { do: 'suspend' },
    phase: 'Suspended',
    holds: 'Rendered JobCreated',
  },
  { id: 'suspended, its job gone', run: begun, circumstances: PAUSED, phase: 'Suspended', holds: 'Rendered' },
  {
    id: 'suspended as it ended',
    run: begun,
    job: job('succeeded'),
    circumstances: PAUSED,
    action: { do: 'end', outcome: 'done', message: undefined },
    phase: 'Suspended',
    holds: 'Rendered JobCreated',
  },
  { id: 'admitted', run: admitted, action: { do: 'begin' }, phase: 'Pending', holds: '' },
  {
    id: 'admitted, and done by whoever asked',
    run: { ...admitted, requested: { ...when, ...wish, hasTask: false } },
    phase: 'Pending',
    holds: '',
  },
  { id: 'a job that nobody here began', run: admitted, job: job('running'), phase: 'Pending', holds: '' },
  {
    id: 'a job that nobody here began, at its end',
    run: admitted,
    job: job('failed', trouble('exit')),
    action: { do: 'repeat', lost: 1 },
    phase: 'Pending',
    holds: '',
  },
  {
    id: 'begun, and its job is gone',
    run: begun,
    action: { do: 'repeat', lost: 1 },
    phase: 'Pending',
    holds: 'Rendered',
  },
  {
    id: 'its machine is gone',
    run: begun,
    job: job('failed', trouble('lost')),
    action: { do: 'repeat', lost: 1 },
    phase: 'Running',
    holds: 'Rendered JobCreated',
  },
  { id: 'job waits', run: begun, job: job('pending'), phase: 'Pending', holds: 'Rendered JobCreated' },
  {
    id: 'no room, however long',
    run: begun,
    job: job('pending', trouble('unplaceable')),
    circumstances: { problemAgeMs: 90 * MINUTE },
    phase: 'Pending',
    holds: 'Rendered JobCreated',
  },
  {
    id: 'no image yet',
    run: begun,
    job: job('pending', trouble('image')),
    circumstances: { problemAgeMs: 5 * MINUTE - 1 },
    phase: 'Pending',
    holds: 'Rendered JobCreated',
  },
  {
    id: 'no image at all',
    run: begun,
    job: job('pending', trouble('image')),
    circumstances: { problemAgeMs: 5 * MINUTE },
    action: failed('image: do this'),
    phase: 'Pending',
    holds: 'Rendered JobCreated',
  },
  { id: 'at work', run: begun, job: job('running'), phase: 'Running', holds: 'Ready Rendered JobCreated' },
  {
    id: 'did it',
    run: begun,
    job: job('succeeded'),
    action: { do: 'end', outcome: 'done', message: undefined },
    phase: 'Running',
    holds: 'Ready Rendered JobCreated',
  },
  ...(['exit', 'memory', 'deadline', 'image', 'unplaceable'] as const).map((reason) => ({
    id: `failed: ${reason}`,
    run: begun,
    job: job('failed', trouble(reason)),
    action: failed(`${reason}: do this`),
    phase: 'Running' as const,
    holds: 'Rendered JobCreated',
  })),
  {
    id: 'failed, and the host says no more',
    run: begun,
    job: job('failed', undefined, { exitCode: 42 }),
    action: failed("The agent exited with code 42. Check the end of the run's output."),
    phase: 'Running',
    holds: 'Ready Rendered JobCreated',
  },
  { id: 'ended well', run: ended('done'), phase: 'Succeeded', holds: 'Ready Rendered JobCreated Succeeded' },
  { id: 'ended badly', run: ended('failed'), job: job('failed'), phase: 'Failed', holds: 'Rendered JobCreated' },
  { id: 'cancelled', run: ended('cancelled'), job: job('running'), phase: 'Cancelled', holds: 'Rendered JobCreated' },
];

describe('runs / reconcile', () => {
  for (const { id, run, job, circumstances, action, phase, holds } of CASES) {
    test(`runs / reconcile / ${id}`, () => {
      const status = computeRunStatus(run, job, circumstances);
      const are = status.conditions.filter((each) => each.status === 'True').map(({ type }) => type);
      assert.deepEqual([reconcile(run, job, circumstances), status.phase, are.join(' ')], [action, phase, holds]);
    });
  }

  test('runs / reconcile / a run whose job is lost each time fails with a fix', () => {
    const after = (lost: number) => ({ ...begun, attempt: 30, requested: { ...when, ...wish, hasTask: true, lost } });
    assert.deepEqual(reconcile(after(6), undefined), { do: 'repeat', lost: 7 });
    const last = reconcile(after(7), undefined);
    assert.ok(last?.do === 'end' && last.outcome === 'failed');
    assert.match(last.message ?? '', /lost 8 times.*mindmesh dlq retry/);
    const resumed = reconcile(after(7), undefined, { isResumed: true });
    assert.deepEqual(resumed, { do: 'repeat', lost: 0 }, 'who had it wait and go on lost nothing');
  });
});

describe('runs / reconcile / surplus jobs', () => {
  const open = new Set([name]);
  const kept = { endedMs: 0, keepMs: MINUTE };
  const CASES = [
    { id: 'is wanted', job: job('succeeded'), open, times: { ...kept, endedMs: 2 * MINUTE }, isSurplus: false },
    { id: 'works for nobody', job: job('running'), open: new Set<JobName>(), times: kept, isSurplus: true },
    { id: 'waits for nobody', job: job('pending'), open: new Set<JobName>(), times: kept, isSurplus: true },
    { id: 'has ended a moment ago', job: job('failed'), open: new Set<JobName>(), times: kept, isSurplus: false },
    {
      id: 'has ended long ago',
      job: job('failed'),
      open: new Set<JobName>(),
      times: { ...kept, endedMs: MINUTE },
      isSurplus: true,
    },
  ];
  for (const { id, job, open, times, ...expected } of CASES) {
    test(`runs / reconcile / one that ${id}`, () => assert.equal(isSurplus(job, open, times), expected.isSurplus));
  }
});
