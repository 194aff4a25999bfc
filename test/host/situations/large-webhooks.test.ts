import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { type TestContext, test } from 'node:test';
import { buildEventId } from '../../../protocols/ids.ts';
import { createMemoryLimit, SMALLEST_POD_MIB } from '../../../scripts/rigs/memory-limit.ts';
import { AGENTS, NODE, testInstall, testMesh } from '../../e2e/mesh.ts';
import { waitFor } from '../../support/wait-for.ts';
import { needRoot } from '../need.ts';
import { assertDone, post, signWebhook } from './issues.ts';

const MIB = 1024 * 1024;
const MAX_PEAK_MIB = SMALLEST_POD_MIB * 0.75;

/** Returns the event and the payload of a webhook that has a little less than that many bytes. */
type Shape = (bytes: number) => readonly [event: string, payload: object];

function openIssue(body: string): ReturnType<Shape> {
  return ['issues', { action: 'opened', issue: { number: 1, title: 'Broken', body, user: { login: 'ann' } } }];
}

const randomHex = (length: number) => randomBytes(length / 2).toString('hex');

const SHAPES = {
  'one long string': (bytes) => openIssue(randomHex(bytes - 1_024)),
  // A single such character doubles the size of a string in memory.
  'text beyond Latin-1': (bytes) => openIssue(`Ошибка ${randomHex(bytes - 1_024)}`),
  'many small objects': (bytes) => {
    const commits = Array.from({ length: (bytes - 1_024) / 128 }, (_, i) => {
      const id = String(i).padStart(8, '0');
      return {
        id,
        message: `Fix ${id} ✓`,
        author: { name: 'Ann' },
        added: [],
        removed: [],
        modified: [`src/${id}.ts`],
      };
    });
    return ['push', { ref: 'refs/heads/topic', before: randomHex(40), after: randomHex(40), commits }];
  },
} satisfies Record<string, Shape>;

interface Burst {
  readonly count: number;
  readonly mib: number;
  readonly shape: keyof typeof SHAPES;
  readonly ack: 'auto' | 'peer';
  /** Sent without Content-Length. */
  readonly isChunked?: boolean;
  /** The aggregator and the orchestrator are one process. */
  readonly isCombined?: boolean;
}

const BURSTS: readonly Burst[] = [
  { count: 12, mib: 25, shape: 'one long string', ack: 'auto' },
  { count: 12, mib: 25, shape: 'text beyond Latin-1', ack: 'peer', isChunked: true },
  { count: 12, mib: 25, shape: 'text beyond Latin-1', ack: 'auto', isCombined: true },
  { count: 12, mib: 25, shape: 'many small objects', ack: 'peer', isCombined: true },
  { count: 120, mib: 2, shape: 'one long string', ack: 'peer' },
  { count: 120, mib: 2, shape: 'many small objects', ack: 'auto', isChunked: true, isCombined: true },
];

/** Without mapped files, which the kernel reclaims before it kills a container. */
function readMemoryMib(pid: number): number {
  return Number(/^RssAnon:\s+(\d+) kB/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1] ?? 0) / 1_024;
}

/** Starts each node under its own memory limit, and samples its memory. */
async function startLimited(t: TestContext, { ack, isCombined }: Burst) {
  needRoot('a memory limit');
  const { mesh, launcher, end } = await (isCombined ? testInstall : testMesh)({ overrides: { ingest: { ack } } });
  const limits = new Map(mesh.nodes.map(({ name }) => [name, createMemoryLimit()]));
  const peaks: Record<string, number> = {};
  const sampler = setInterval(() => {
    for (const [name, pid] of Object.entries(mesh.pids))
      peaks[name] = Math.max(peaks[name] ?? 0, Math.round(readMemoryMib(pid)));
  }, 10);
  t.after(async () => {
    clearInterval(sampler);
    t.diagnostic(`peak MiB: ${JSON.stringify(peaks)}`);
    await end().finally(() => {
      for (const limit of limits.values()) limit.remove();
    });
  });
  for (const [name, limit] of limits) mesh.start(name, {}, limit.apply(launcher));
  await mesh.waitUntilReady();
  const listKilled = () => [...limits.keys()].filter((name) => limits.get(name)?.countKills() !== 0);
  return { mesh, peaks, listKilled };
}

for (const burst of BURSTS) {
  const { count, mib, shape, ack, isChunked, isCombined } = burst;
  const details = [shape, `ack: ${ack}`, isChunked && 'chunked', isCombined && 'two roles'].filter(Boolean).join(', ');
  test(`host / situations / ${count} webhooks of ${mib} MiB at once stay within a Pod's memory: ${details}`, async (t) => {
    const { mesh, peaks, listKilled } = await startLimited(t, burst);
    const receiver = isCombined ? NODE : 'aggregator';
    const webhooks = Array.from({ length: count }, () => signWebhook(mesh, ...SHAPES[shape](mib * MIB), receiver));
    if (isChunked) for (const { headers } of webhooks) headers['transfer-encoding'] = 'chunked';
    // On a busy machine, the queue may outlast a sender's wait. This sender then repeats its delivery.
    let attempts = 0;
    const deliver = async (webhook: (typeof webhooks)[number]) => {
      attempts += 1;
      return [200, 202].includes((await post(webhook)) ?? 0);
    };
    await Promise.all(webhooks.map((webhook) => waitFor('a 2xx response', () => deliver(webhook), 300_000)));
    t.diagnostic(`repeated deliveries: ${attempts - count}`);
    for (const { delivery } of webhooks) await assertDone(mesh, delivery);
    assert.ok(Number(peaks[receiver]) < MAX_PEAK_MIB, `the aggregator peaks at ${peaks[receiver]} MiB`);

    const replica = mesh.client(isCombined ? AGENTS : 'orchestrator');
    for (const { delivery, body } of webhooks.slice(0, 4)) {
      const stored = await replica.eventBody(buildEventId('github', delivery));
      assert.ok(stored === body.toString(), 'another node returns the body as it was sent');
    }
    assert.deepEqual(listKilled(), []);
  });
}
