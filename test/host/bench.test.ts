import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { needRoot, needTool } from './need.ts';

const BENCH = join(import.meta.dirname, '../../bench/main.ts');
const SHORT = ['--rounds', '1', '--seconds', '0.3', '--warmup', '0.2', '--connections', '1,4', '--variants', 'plain'];
const PAIR = 'mindmesh, two nodes';

/** Simulates a user whose PATH lacks Debian's folder for servers. */
process.env.PATH = `${process.env.PATH}:/usr/sbin`;
// The first acts of the fortnight depend on the seed.
process.env.SEED = '1';

/** Runs a case at minimum size and returns the object that it prints last. */
async function measure(...args: readonly string[]) {
  const command = [BENCH, ...args, '--json'];
  const { stdout } = await promisify(execFile)(process.execPath, command);
  return JSON.parse(stdout.trimEnd().split('\n').at(-1) ?? '');
}

test('bench / dispatch / measures mindmesh, BullMQ and JetStream with one and with several tasks in flight', {
  timeout: 300_000,
}, async () => {
  for (const tool of ['redis-server', 'nats-server'] as const) needTool(tool);
  const short = ['--rounds', '1', '--seconds', '0.3', '--warmup', '0.3', '--in-flight', '1,4'];
  const report = await measure('dispatch', ...short);
  assert.deepEqual(Object.keys(report.inFlight), ['1', '4']);
  for (const { ours, peers, ratios, cpuRatios } of Object.values<(typeof report.inFlight)[string]>(report.inFlight)) {
    assert.deepEqual(Object.keys(peers), ['bullmq', 'jetstream', 'bare']);
    for (const { perSecond, p50, p99 } of [ours, ...Object.values<typeof ours>(peers)]) {
      assert.ok(perSecond > 0 && p50 > 0 && p99 >= p50);
    }
    assert.ok(ours.dispatch.p50 <= ours.p50 && ours.p50 <= ours.whole.p50);
    if (process.platform === 'linux') assert.ok(ours.summaryMicros > 0 && cpuRatios.bullmq > 0);
    assert.ok(ratios.bullmq > 0 && ratios.jetstream > 0);
  }
  assert.deepEqual(report.ratios, report.inFlight['4'].ratios);
  assert.ok(report.stages['settled at the orchestrator'] > report.stages['event at the orchestrator']);
  assert.match(report.sync.bullmq, /appendfsync always/);
});

test('bench / backlog / the first result and a new alert do not wait for ten times the events', {
  timeout: 300_000,
}, async () => {
  const { levels, failures } = await measure('backlog', '--events', '400', '--rounds', '3');
  assert.deepEqual(failures, []);
  assert.equal(levels[1].events, 4_000);
  for (const { firstResultMs, alertMs, drainMs, peakMib } of levels) {
    assert.ok(firstResultMs > 0 && alertMs > 0 && drainMs > firstResultMs && peakMib > 0);
  }
});

test('bench / fan-out / every event arrives at every node and every subscriber', async () => {
  needTool('nats-server');
  const report = await measure('fan-out', '--nodes', '2', '--events', '5');
  for (const { each, last } of [report.ours, report.nats.core, report.nats.jetstream]) {
    assert.ok(each.p50 > 0 && last.p50 >= each.p50);
  }
  assert.ok(report.threadMicros['receivers main'] > 0);
});

test('bench / ingest / measures mindmesh and its peers, reads every acknowledged event back, and prints one object at the end', {
  timeout: 300_000,
}, async () => {
  const report = await measure('ingest', ...SHORT);
  assert.equal(report.case, 'ingest');
  assert.equal(report.connections, 4);
  assert.ok(report.ours.perSecond > 0 && report.ours.p99 >= report.ours.p50);
  assert.deepEqual(Object.keys(report.peers), [
    PAIR,
    `${PAIR}, \`ack: disk\``,
    'probot',
    'fastify',
    'queue',
    'bare',
    'least',
  ]);
  for (const ratio of Object.values<number>(report.ratios)) assert.ok(ratio > 0);
  assert.deepEqual(Object.keys(report.variants.plain.connections), ['1', '4']);
  assert.ok(report.kept.acknowledged > 0);
  assert.equal(report.kept.missing, 0);
  const { acknowledged, missing, missingAtOrchestrator } = report.variants.plain.keptByPair;
  assert.ok(acknowledged > 0);
  assert.deepEqual([missing, missingAtOrchestrator], [0, 0]);
});

test('bench / latency / every event is followed from its acknowledgement to the orchestrator', async () => {
  const report = await measure('latency', '--events', '20');
  assert.equal(report.events, 20);
  for (const { p50, p99 } of [report.acknowledgedToOrchestrator, report.appendToAcknowledged]) {
    assert.ok(p50 > 0 && p99 >= p50);
  }
  assert.equal(report.threadMicros['orchestrator main'] > 0, process.platform === 'linux');
});

test('bench / catch-up / reports when the last record is synced and when the tables are complete', async () => {
  const report = await measure('catch-up', '--records', '300');
  assert.equal(report.records, 300);
  assert.ok(report.syncedSeconds > 0 && report.projectedSeconds >= report.syncedSeconds);
  assert.equal(report.threadMicros['reader main'] > 0, process.platform === 'linux');
});

test('bench / soak / every review is posted once, and the samples and heaps are evaluated', async () => {
  const report = await measure('soak', '--events', '20', '--keep-seconds', '30');
  assert.equal(report.events, 20);
  assert.deepEqual(report.reviews, { pulls: 1, heads: 2, postedOnce: 2 });
  assert.deepEqual(Object.keys(report.growth.nodes).sort(), ['aggregator', 'general', 'orchestrator', 'reviewer']);
  assert.ok(report.samples.length > 0);
  assert.ok(
    report.samples.every((sample: { heapMib: number; diskMib: number }) => sample.heapMib > 0 && sample.diskMib > 0),
  );
  assert.deepEqual(Object.keys(report.verdict), ['heap', 'rss', 'disk']);
  assert.equal(report.threadMicros['aggregator main'] > 0, process.platform === 'linux');
  assert.equal(typeof report.levelled, 'boolean');
});

test('bench / fortnight / both installs post the planted flaws, and their calls and posts are counted', async () => {
  const { plain, once } = await measure('fortnight', '--events', '5');
  for (const { calls, refusedCalls, inputTokens, inputCostUsd, posts, flaws } of [plain, once]) {
    assert.equal(refusedCalls, 0);
    assert.deepEqual(Object.values(flaws), [true, true]);
    assert.ok(calls >= 4 && inputTokens > 0 && inputCostUsd > 0 && posts >= 2);
  }
});

test('bench / filters / each filter finds the same in both stores, and has its ratio', async () => {
  const { events, filters } = await measure('filters', '--events', '60', '--rounds', '1');
  assert.deepEqual(events, [60, 600]);
  const dead = filters.find(({ command }: { command: string }) => command === 'events --state dead');
  assert.ok(dead.matches === 10 && dead.ratio > 0);
});

test('bench / search / each query and the scan have a time', async () => {
  const { queryMs, scanMs, coldMs } = await measure('search', '--events', '300', '--rounds', '1');
  assert.ok([scanMs, coldMs, ...Object.values(queryMs)].every((ms) => ms > 0));
});

test('bench / logs / each format has its times and its ratio to grep', async () => {
  const { logs } = await measure('logs', '--events', '3000', '--rounds', '1');
  assert.equal(logs.length, 2);
  for (const { shapesSeconds, searchByGrep } of logs) assert.ok(shapesSeconds > 0 && searchByGrep > 0);
});

test('bench / growth / a review has its processor time, longest turn and memory for both sizes', {
  timeout: 300_000,
}, async () => {
  needRoot('a memory limit');
  const { rows } = await measure('growth', '--only', 'first review', '--rounds', '1');
  assert.deepEqual(
    rows.map(({ via }: { via: string }) => via),
    ['`review`', 'pull request'],
  );
  for (const { cpuMs, turnMs, peakMib } of rows.flatMap(({ small, large }: Record<string, object>) => [small, large]))
    assert.ok(cpuMs > turnMs && turnMs > 0 && peakMib > 50);
});

test('bench / command line / an unknown case is a usage error', async () => {
  const run = promisify(execFile)(process.execPath, [BENCH, 'nothing']);
  await assert.rejects(run, { code: 2 });
});
