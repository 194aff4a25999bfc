import assert from 'node:assert/strict';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { KubeRuns } from '../../daemon/adapters/kube/runs.ts';
import { buildEventId } from '../../protocols/ids.ts';
import { RunTaskSchema } from '../../protocols/work/run.ts';
import type { ObservedRunResource, RunResourceStatus } from '../../roles/ports/runs/run-resources.ts';
import { runNamed } from '../fakes/runs.ts';
import { waitFor } from '../support/wait-for.ts';
import { clientOf, runtime } from './kube-jobs.ts';
import { awaitCrds, kubectl } from './kubectl.ts';
import { type Namespace, openNamespace } from './namespace.ts';

const CRDS = join(import.meta.dirname, '../../deploy/talos/crds');
const SIGNAL = new AbortController().signal;
const spec = { repositoryUrl: 'git@github.com:acme/trader.git', sourceBranch: 'main', githubUser: 'ada' };
const task = RunTaskSchema.parse({ kind: 'docs', spec });

let namespace: Namespace;
let runs: KubeRuns;
before(async () => {
  await kubectl(['apply', '--filename', CRDS]);
  await awaitCrds(CRDS);
  namespace = await openNamespace();
  runs = new KubeRuns({ keepMs: 60_000 }, { client: clientOf(namespace.name), runtime });
  runs.start();
  await waitFor('the list of runs', () => runs.list() !== undefined);
});
after(async () => {
  runs.stop();
  await namespace.close();
});

const shown = (fields: Partial<RunResourceStatus>): RunResourceStatus => ({
  eventId: buildEventId('test', 'one'),
  task,
  phase: 'Running',
  message: 'The agent is running.',
  attempt: 2,
  conditions: [{ type: 'Ready', status: 'True', reason: 'AtWork', message: 'The agent is running.' }],
  ...fields,
});

async function objectNamed(name: string) {
  return JSON.parse(await namespace.kubectl('get', 'docsrun', name, '--output=json'));
}

test('cluster / run board / a run and each of its changes appear once, and it can be deleted after its end', async () => {
  const run = runNamed('shown');
  const working = shown({ run, job: `${run}-2` });
  await runs.show(working, SIGNAL);
  const first = await objectNamed(run);
  assert.partialDeepStrictEqual(first.status, {
    phase: 'Running',
    jobName: `${run}-2`,
    retryCount: 1,
    workCompleted: false,
  });
  assert.deepEqual(first.spec, task.spec);
  await runs.show(working, SIGNAL);
  assert.equal((await objectNamed(run)).metadata.resourceVersion, first.metadata.resourceVersion);

  const { job: _, ...rest } = working;
  const pullRequestUrl = 'https://github.com/acme/trader/pull/12';
  const end = { phase: 'Succeeded', message: 'Done.', endedAt: 1_770_000_000_000 } as const;
  const ended: RunResourceStatus = { ...rest, ...end, pullRequestUrl };
  await runs.show(ended, SIGNAL);
  const last = await objectNamed(run);
  assert.partialDeepStrictEqual(last.status, { phase: 'Succeeded', pullRequestUrl, workCompleted: true });
  assert.equal(last.status.jobName, undefined);
  assert.deepEqual(last.status.conditions, first.status.conditions);
  const told = ['get', 'events', `--field-selector=involvedObject.name=${run}`, '--output=jsonpath={.items[*].reason}'];
  assert.deepEqual((await namespace.kubectl(...told)).split(' ').sort(), ['Running', 'Succeeded']);
  await namespace.kubectl('delete', 'docsrun', run, '--timeout=30s');
  await waitFor('its absence', () => runs.list()?.every(({ eventId }) => eventId !== ended.eventId));
  await runs.show(ended, SIGNAL);
  assert.equal(await namespace.kubectl('get', 'docsruns', '--output=name'), '', 'it is not put up again');
});

test('cluster / run board / a manually applied run is a new event, and after its deletion stays until the run has ended', async () => {
  const apply = (name: string, metadata = {}) =>
    namespace.apply({ apiVersion: 'mindmesh.dev/v1alpha1', kind: 'DocsRun', metadata: { name, ...metadata }, spec });
  const noteOf = (uid: string) => runs.list()?.find(({ eventId }) => eventId === buildEventId('run', uid));
  const seen = async (name: string): Promise<ObservedRunResource> => {
    const { uid } = (await objectNamed(name)).metadata;
    return waitFor(`the note of ${name}`, () => noteOf(uid));
  };

  await apply('by-hand');
  const note = await seen('by-hand');
  assert.deepEqual([note.task, note.phase, note.isBeingDeleted], [task, undefined, false]);
  // Someone copies an object of the mesh with all its labels and annotations.
  await apply('copied', {
    labels: { 'mindmesh.dev/run': runNamed('shown') },
    annotations: { 'mindmesh.dev/event': 'test:one' },
  });
  assert.notEqual((await seen('copied')).eventId, 'test:one');

  await runs.hold(note, SIGNAL);
  await namespace.kubectl('delete', 'docsrun', 'by-hand', '--wait=false');
  await waitFor('the word that it is taken down', () =>
    runs.list()?.some(({ eventId, isBeingDeleted }) => eventId === note.eventId && isBeingDeleted),
  );
  const end = { phase: 'Cancelled', message: 'Nobody wants it.', endedAt: 1_770_000_000_000 } as const;
  await runs.show(shown({ ...end, eventId: note.eventId }), SIGNAL);
  await waitFor('its absence', () => runs.list()?.every(({ eventId }) => eventId !== note.eventId));
});
