import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { KubeClient } from '../../daemon/adapters/kube/client.ts';
import { KubeClusterReader } from '../../daemon/adapters/kube/cluster-reader.ts';
import { createRedactor, type Redact } from '../../roles/text/secrets/redact.ts';
import { accessTo } from '../../test/support/kube-access.ts';
import { callTool } from '../../test/support/node-tools/call-tool.ts';
import { stampLines } from '../../test/support/node-tools/log-cluster.ts';
import { median } from '../median.ts';
import type { BenchOptions } from '../options.ts';
import { ServerProcess } from '../server-process.ts';

interface LogFigures {
  readonly format: string;
  readonly mib: number;
  /** Processor time. */
  readonly searchSeconds: number;
  readonly shapesSeconds: number;
  readonly searchByGrep: number;
}

export interface LogsReport {
  readonly case: 'logs';
  readonly lines: number;
  readonly logs: readonly LogFigures[];
  /** What a call without a pattern adds to the heap, at most, in the first tenth and in all of the JSON log. */
  readonly heapMib: { readonly tenth: number; readonly all: number };
}

const PATTERN = 'warn|error|timed? ?out';
const NEEDLE = 'WARN replica lag exceeds the limit';
/** Of the batches that are masked. */
const HEAP_SAMPLE_EVERY = 20;

const formatId = (at: number) => (Math.imul(at, 0x9e3779b1) >>> 0).toString(16).padStart(8, '0');
const FORMATS: Readonly<Record<string, (at: number) => string>> = {
  text: (at) => `INFO 10.4.${at % 250}.7 GET /api/orders/${at} 200 ${at % 97}ms request=${formatId(at)}`,
  json: (at) =>
    JSON.stringify({
      level: 'info',
      ts: 1_767_322_800 + at / 100,
      caller: 'server/access.go:71',
      msg: 'request served',
      path: `/api/orders/${at}`,
      status: 200,
      ms: at % 97,
      trace: formatId(at).repeat(4),
    }),
};

/** Measures `kube_logs` from the HTTP request to its result, beside grep on the same file. */
export async function runLogs({ events: lines, rounds, tell }: BenchOptions): Promise<LogsReport> {
  const dir = await mkdtemp(join(tmpdir(), 'mindmesh-logs-'));
  const server = await ServerProcess.start(join(import.meta.dirname, 'processes/api-server.ts'), { args: [dir] });
  try {
    const cluster = connect(server.url);
    const mask = createRedactor(['a-secret-of-the-node', 'another-secret-of-the-node']);
    const call = async (pod: string, pattern?: string, redact = mask) => {
      const start = process.cpuUsage();
      const result = await callTool('kube_logs', { namespace: 'shop', pod, pattern }, { cluster }, { redact });
      const { user, system } = process.cpuUsage(start);
      assert.ok(result.includes(`Read ${lines} lines`) && result.includes(NEEDLE), result);
      return (user + system) / 1e6;
    };
    const logs: LogFigures[] = [];
    for (const [format, build] of Object.entries(FORMATS)) {
      tell(`searching ${lines} lines of ${format}`);
      const bytes = await writeLog(join(dir, format), lines, build);
      const samples: { search: number; shapes: number; grep: number }[] = [];
      while (samples.length < rounds) {
        const [search, shapes] = [await call(format, PATTERN), await call(format)];
        samples.push({ search, shapes, grep: await timeGrep(join(dir, format)) });
      }
      logs.push({
        format,
        mib: bytes / 2 ** 20,
        searchSeconds: median(samples.map(({ search }) => search)),
        shapesSeconds: median(samples.map(({ shapes }) => shapes)),
        searchByGrep: median(samples.map(({ search, grep }) => search / grep)),
      });
    }
    const heapMib = await sampleHeap(mask, (redact) => call('json', undefined, redact));
    return { case: 'logs', lines, logs, heapMib };
  } finally {
    await server.stop();
    await rm(dir, { recursive: true, force: true });
  }
}

async function writeLog(file: string, length: number, build: (at: number) => string): Promise<number> {
  const lines = Array.from({ length }, (_, at) => (at === Math.floor(length / 3) ? NEEDLE : build(at)));
  const text = stampLines(lines, 10);
  await writeFile(file, text);
  return text.length;
}

function connect(server: string): KubeClusterReader {
  const config = accessTo(server);
  return new KubeClusterReader(
    { namespaces: [] },
    { connect: async () => new KubeClient({ namespace: '' }, { config }) },
  );
}

/** Returns the processor time in seconds, at least the millisecond that bash can measure. */
async function timeGrep(file: string): Promise<number> {
  const script = 'TIMEFORMAT="%U %S"; time grep -iE -C 2 "$0" "$1"';
  const { stderr } = await promisify(execFile)('bash', ['--norc', '-c', script, PATTERN, file], {
    env: { PATH: process.env.PATH, LC_ALL: 'C' },
  });
  const [user = 0, system = 0] = stderr.split(' ').map(Number);
  return Math.max(0.001, user + system);
}

/** Collects the garbage before each sample, so this call is not timed. */
async function sampleHeap(mask: Redact, call: (redact: Redact) => Promise<unknown>): Promise<LogsReport['heapMib']> {
  setFlagsFromString('--expose-gc');
  const collect: () => void = runInNewContext('gc');
  const measure = () => {
    collect();
    return process.memoryUsage().heapUsed / 2 ** 20;
  };
  const before = measure();
  const samples: number[] = [];
  let batches = 0;
  await call((text) => {
    if (batches++ % HEAP_SAMPLE_EVERY === 0) samples.push(measure() - before);
    return mask(text);
  });
  return { tenth: Math.max(...samples.slice(0, Math.ceil(samples.length / 10))), all: Math.max(...samples) };
}
