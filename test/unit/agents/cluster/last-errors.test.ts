import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readLastErrors } from '../../../../agents/cluster/logs/last-errors.ts';
import type { JsonObject } from '../../../../lib/json.ts';
import { maskSecrets } from '../../../../roles/text/secrets/redact.ts';
import { callTool } from '../../../support/node-tools/call-tool.ts';
import { buildPod, createLogCluster, LOG_START, stampLines } from '../../../support/node-tools/log-cluster.ts';

type Serve = Parameters<typeof createLogCluster>[1];

async function read(pod: JsonObject, serve: Serve) {
  const { cluster, requests } = createLogCluster([pod], serve);
  const { signal } = new AbortController();
  return { ...(await readLastErrors(pod, { cluster, redact: maskSecrets, signal, now: LOG_START })), requests };
}

const readLines = (lines: readonly string[]) => read(buildPod('a'), () => stampLines(lines));

test('last errors / are the causes and the newest errors, once each and without frames', async () => {
  const log = [
    'ERROR request 1 failed',
    'java.lang.IllegalStateException: no pool',
    '\tat shop.ErrorHandler.fail(Error.java:1)',
    'Caused by: java.net.UnknownHostException: db',
    'Traceback (most recent call last):',
    '  File "a.py", line 1, in fail',
    '    raise error',
    "KeyError: 'PORT'",
    'main.fail(0x1, {0x2})',
    'ERROR disk is full',
    'ERROR request 2 failed',
    'ERROR request 3 failed with ghp_0123456789abcdefghijABCDEFGHIJ012345',
    'ERROR request 4 failed',
    'INFO 0 jobs failed',
  ];
  const { lines, errors, requests } = await readLines(log);
  assert.deepEqual(lines.toSpliced(3, 1), [log[1], log[3], log[7], log[12]]);
  assert.match(lines[3] ?? '', /^ERROR request 3 failed with \[/);
  assert.deepEqual([errors.at(-1)?.count, requests.map(({ query }) => query?.tailLines)], [3, ['600']]);
});

test('last errors / a log without errors gives its last lines, and a long line both ends', async () => {
  const quiet = ['start', '{"msg":"done","error":null}', 'level=info msg="retry failed jobs"', 'errors=0'];
  assert.partialDeepStrictEqual(await readLines(quiet), { lines: quiet.slice(1) });
  assert.deepEqual((await readLines(quiet)).errors, []);
  const [line = ''] = (await readLines([`{"level":"error","a":"${'b '.repeat(400)}","error":"x509: expired"}`])).lines;
  assert.match(line, /^\{"level":"error".*….*x509: expired"\}$/);
  assert.equal(line.length, 300);
});

test('last errors / a refusal is a problem, not an exception', async () => {
  const found = await read(buildPod('a'), () => {
    throw new Error('forbidden');
  });
  assert.partialDeepStrictEqual(found, { problem: 'forbidden' });
});

const end = (exitCode: number, minutesAgo: number) => ({
  terminated: { exitCode, finishedAt: new Date(LOG_START - minutesAgo * 60_000).toISOString() },
});
const restarted = (minutesAgo: number) => ({ ready: true, restartCount: 1, lastState: end(137, minutesAgo) });
const READY = { ready: true };

function buildMeshedPod(phase: string, sidecar: object, app: object, worker: object): JsonObject {
  return {
    metadata: { name: 'a' },
    spec: {
      initContainers: [{ name: 'sidecar', restartPolicy: 'Always' }],
      containers: [{ name: 'app' }, { name: 'worker' }],
    },
    status: {
      phase,
      initContainerStatuses: [{ name: 'sidecar', ...sidecar }],
      containerStatuses: [
        { name: 'app', ...app },
        { name: 'worker', ...worker },
      ],
    },
  };
}

const nameRun: Serve = ({ query }) =>
  stampLines([`${query?.container} ${query?.previous === 'true' ? 'before' : 'now'}`]);

function callPrevious(pod: JsonObject, serve: Serve): Promise<string> {
  const { cluster } = createLogCluster([pod], serve);
  return callTool('kube_logs', { namespace: 'shop', pod: 'a', previous: true }, { cluster, now: () => LOG_START });
}

test('last errors / come from the run that failed last, like the previous log of kube_logs', async () => {
  const pods: [JsonObject, string][] = [
    [buildMeshedPod('Failed', { state: end(143, 1) }, { state: end(0, 3) }, { state: end(1, 2) }), 'worker now'],
    [buildMeshedPod('Running', restarted(30), restarted(20), restarted(5)), 'worker before'],
    [buildMeshedPod('Running', READY, restarted(1), { ...restarted(9), ready: false, state: end(1, 4) }), 'worker now'],
    [
      buildMeshedPod('Running', { ...restarted(2), ready: false, state: { waiting: {} } }, READY, READY),
      'sidecar before',
    ],
  ];
  for (const [pod, run] of pods) {
    assert.deepEqual((await read(pod, nameRun)).lines, [run]);
    assert.match(await callPrevious(pod, nameRun), new RegExp(run));
  }
  const healthy = buildMeshedPod('Running', READY, READY, restarted(600));
  assert.deepEqual((await read(healthy, nameRun)).lines, ['app now']);
  assert.match(await callPrevious(healthy, nameRun), /worker before/);
});

test('last errors / the current log replaces a previous one that the kubelet has deleted', async () => {
  const pod = buildPod('a', restarted(1));
  const serve: Serve = ({ query }) =>
    query?.previous === 'true' ? 'unable to retrieve container logs' : stampLines(['FATAL no database']);
  assert.partialDeepStrictEqual(await read(pod, serve), { lines: ['FATAL no database'], problem: undefined });
  assert.match(await callPrevious(pod, serve), /the current one was read.*FATAL no database/s);
});
