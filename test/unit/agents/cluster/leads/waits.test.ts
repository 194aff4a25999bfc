import assert from 'node:assert/strict';
import { test } from 'node:test';
import { runLeads } from '../../../../support/node-tools/leads-cluster.ts';
import { ago, buildApp, buildItem, buildNode, type Item } from '../../../../support/node-tools/leads-objects.ts';

function buildStarting(minutes: number, failureThreshold: number): Item[] {
  const containers = [{ name: 'app', startupProbe: { periodSeconds: 10, failureThreshold } }];
  const container = { ready: false, started: false, state: { running: { startedAt: ago(minutes) } } };
  return buildApp('api', { container, spec: { containers } });
}

test('leads / waits / a Pod that starts is judged by its own probes, even if somebody asks about it', async () => {
  for (const names of [[], ['api']]) {
    assert.deepEqual((await runLeads(buildStarting(15, 120), { names })).strong, []);
    assert.deepEqual((await runLeads(buildStarting(15, 6), { names })).strong, ['Deployment shop/api']);
  }
});

test('leads / waits / a new Pod gets a minute for its volume', async () => {
  const conditions = [{ type: 'PodScheduled', status: 'False', message: 'pod has unbound PersistentVolumeClaims' }];
  const spec = { nodeName: undefined, volumes: [{ persistentVolumeClaim: { claimName: 'data' } }] };
  const items = [
    ...buildApp('db', { spec, status: { phase: 'Pending', conditions } }),
    buildItem('persistentvolumeclaims', 'data'),
  ];
  const run = (minutes: number) =>
    runLeads(
      items.map(([kind, each]) => [
        kind,
        { ...each, metadata: { ...Object(each.metadata), creationTimestamp: ago(minutes) } },
      ]),
    );
  assert.deepEqual([(await run(0.5)).strong, (await run(2)).strong], [[], ['PersistentVolumeClaim shop/data']]);
});

function buildRun(minutes: number, status: object, owner?: string, took?: number): Item[] {
  const name = `run-${minutes}`;
  const ownedBy = (kind: string, name?: string) => ({
    creationTimestamp: ago(minutes),
    ownerReferences: name && [{ kind, name }],
  });
  const ended = took && { completionTime: ago(minutes - took), conditions: [{ type: 'Complete', status: 'True' }] };
  const spec = { nodeName: 'one', containers: [{ name: 'work' }, { name: 'shipper' }] };
  return [
    buildItem('jobs', name, {
      metadata: ownedBy('CronJob', owner),
      status: { startTime: ago(minutes), ...(ended || { active: 1 }) },
    }),
    ...(took ? [] : [buildItem('pods', `${name}-a`, { metadata: ownedBy('Job', name), spec, status: { ...status } })]),
  ];
}

const RUNNING = { name: 'shipper', ready: true, state: { running: {} } };
const AT_WORK = { phase: 'Running', containerStatuses: [{ ...RUNNING, name: 'work' }, RUNNING] };

test('leads / waits / a long Job is no lead', async () => {
  const preparing = { phase: 'Pending', initContainerStatuses: [{ name: 'fetch', state: { running: {} } }] };
  assert.deepEqual((await runLeads([...buildRun(40, preparing), ...buildRun(300, AT_WORK)])).leads, []);
});

test('leads / waits / the Job of a CronJob is compared with its schedule and with earlier Jobs', async () => {
  const run = (...jobs: Item[][]) =>
    runLeads([
      buildItem('cronjobs', 'sync', { spec: { schedule: '*/5 * * * *', concurrencyPolicy: 'Forbid' } }),
      ...jobs.flat(),
    ]);
  assert.deepEqual((await run(buildRun(30, AT_WORK, 'sync'), buildRun(70, {}, 'sync', 35))).leads, []);
  const hanging = await run(buildRun(30, AT_WORK, 'sync'), buildRun(35, {}, 'sync', 1));
  assert.match(
    hanging.text,
    /^1\. CronJob shop\/sync has 1 unfinished Job, the oldest for 30 min: .*Forbid skips the next runs/,
  );
  const done = { name: 'work', state: { terminated: { exitCode: 0, finishedAt: ago(4) } } };
  const piled = await run(
    ...[5, 10, 15, 20].map((age) => buildRun(age, { phase: 'Running', containerStatuses: [done, RUNNING] }, 'sync')),
  );
  assert.match(
    piled.text,
    /^1\. CronJob shop\/sync has 4 unfinished Jobs.*work has finished, but shipper keeps running/,
  );
  assert.match((await run()).text, /\(weak\) CronJob shop\/sync has started no Job since/);
});

test('leads / waits / an object that does not go away names its finalizer', async () => {
  const run = (minutes: number) => {
    const metadata = { deletionTimestamp: ago(minutes), finalizers: ['acme.example/backup'] };
    return runLeads([buildItem('persistentvolumeclaims', 'uploads', { metadata, status: { phase: 'Bound' } })]);
  };
  assert.match(
    (await run(90)).text,
    /^1\. PersistentVolumeClaim shop\/uploads has been terminating for 90 min, .* acme\.example\/backup/,
  );
  assert.deepEqual((await run(0.5)).leads, []);
});

test('leads / waits / a budget that holds Pods on a cordoned node comes before that node', async () => {
  const [resource, node] = buildNode('one');
  const status = { disruptionsAllowed: 0, expectedPods: 1 };
  const budget = buildItem('poddisruptionbudgets', 'api', {
    spec: { selector: { matchLabels: { app: 'api' } } },
    status,
  });
  const items: Item[] = [...buildApp('api'), budget, [resource, { ...node, spec: { unschedulable: true } }]];
  const { leads, strong } = await runLeads(items, { namespaces: [], names: ['one'] });
  assert.deepEqual([strong, leads[1]?.title], [['PodDisruptionBudget shop/api'], 'Node one is ready, but cordoned.']);
});
