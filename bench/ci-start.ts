import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createReadStream, mkdirSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { createServer, get as getHttp, type RequestListener } from 'node:http';
import { get as getHttps } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { basename, delimiter, dirname, join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { writeOneFile } from '../scripts/build/packages/one-file.ts';
import { CURRENT_PLATFORM, platformOf } from '../scripts/build/packages/platforms.ts';
import { installOldNode } from '../scripts/rigs/ci-runners/install.ts';
import { sha256Of } from '../scripts/shared/hash-file.ts';
import { runProgram } from '../scripts/shared/run-program.ts';
import { withUsage } from '../scripts/shared/with-usage.ts';
import { newcomer } from '../test/host/newcomer.ts';
import { thisMachine } from './machine.ts';
import { childrenSeconds, cpuSeconds } from './process-cpu.ts';

const USAGE = `node bench/ci-start.ts [--against COMMIT]

Measures the download and the processor time of scripts/mindmesh.sh at HEAD until its first request to the model.
Each job has an empty home directory and Node 20, except for the last. Requires Linux.

  --against  also measures this commit
`;
const ROOT = resolve(import.meta.dirname, '..');
const VERSION: string = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8')).version;

type Variables = Readonly<Record<string, string>>;

async function serve(listener: RequestListener): Promise<string> {
  const server = createServer(listener).unref();
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** Serves a release and relays the npm registry, and counts the bytes of their response bodies. */
async function startDownloads(release: string) {
  const upstream = runProgram('npm', ['config', 'get', 'registry']).trim().replace(/\/$/, '');
  const meter = { bytes: 0 };
  const registry = await serve(({ url, headers: { host: _, ...headers } }, response) => {
    const get = upstream.startsWith('https:') ? getHttps : getHttp;
    get(`${upstream}${url}`, { headers }, (relayed) => {
      relayed.on('data', (chunk: Buffer) => {
        meter.bytes += chunk.length;
      });
      relayed.pipe(response.writeHead(relayed.statusCode ?? 502, relayed.headers));
    }).on('error', () => response.destroy());
  });
  const forge = await serve(({ url = '' }, response) => {
    const file = join(release, basename(url));
    meter.bytes += statSync(file).size;
    createReadStream(file).pipe(response);
  });
  return { meter, registry, forge };
}

async function writeRelease(directory: string): Promise<void> {
  const name = `mindmesh-${VERSION}-${CURRENT_PLATFORM}`;
  await writeOneFile(join(directory, name), platformOf(CURRENT_PLATFORM));
  writeFileSync(join(directory, 'SHA256SUMS'), `${await sha256Of(join(directory, name))}  ${name}\n`);
}

function extract(commit: string, directory: string): string {
  mkdirSync(directory, { recursive: true });
  runProgram('sh', ['-c', 'git archive "$0" | tar -x -C "$1"', commit, directory], { cwd: ROOT });
  return directory;
}

/** Starts a review of one staged file, and ends it at its first request. */
async function measureCpuSeconds(action: string, home: string, env: Variables): Promise<number> {
  const checkout = mkdtempSync(join(home, 'checkout-'));
  runProgram('sh', ['-c', 'git init && echo "export const a = 1;" >a.ts && git add a.ts'], { cwd: checkout });
  const requested = Promise.withResolvers<void>();
  const OPENAI_BASE_URL = await serve(() => requested.resolve());
  const job = spawn(join(action, 'scripts/mindmesh.sh'), ['review', '--staged'], {
    cwd: checkout,
    env: { ...env, OPENAI_BASE_URL, OPENAI_API_KEY: 'key-of-the-benchmark-0123', GITHUB_ACTION_PATH: action },
    stdio: ['ignore', 'ignore', 'inherit'],
  });
  const ended = once(job, 'exit');
  job.once('exit', (code) => requested.reject(new Error(`the job ended with ${code} before its first request`)));
  await requested.promise;
  const pid = Number(job.pid);
  const seconds = (cpuSeconds([pid]) ?? Number.NaN) + childrenSeconds(pid);
  job.kill('SIGKILL');
  await ended;
  return Math.round(seconds * 10) / 10;
}

async function main(): Promise<number> {
  const { values } = parseArgs({ options: { against: { type: 'string' } } });
  const dir = mkdtempSync(join(tmpdir(), 'mindmesh-ci-start-'));
  try {
    await writeRelease(dir);
    const { meter, registry, forge } = await startDownloads(dir);
    const PATH = `${await installOldNode()}${delimiter}${newcomer(dir).env.PATH}`;
    const measure = async (name: string, action: string, variables: Variables = {}) => {
      const HOME = mkdtempSync(join(dir, 'home-'));
      const env = { PATH, HOME, npm_config_registry: registry, GITHUB_SERVER_URL: forge, ...variables };
      meter.bytes = 0;
      const seconds = await measureCpuSeconds(action, HOME, env);
      const node = runProgram('node', ['--version'], { env }).trim();
      console.log(JSON.stringify({ name, node, megabytes: Math.round(meter.bytes / 1e6), cpuSeconds: seconds }));
    };
    console.log(JSON.stringify(thisMachine()));
    const pinned = extract('HEAD', join(dir, 'pinned'));
    const cached = { MINDMESH_CI_CACHE: join(dir, 'ci-cache'), XDG_CACHE_HOME: join(dir, 'cache') };
    await measure('tag', extract('HEAD', join(dir, `_actions/acme/mindmesh/v${VERSION}`)));
    await measure('commit', pinned, cached);
    await measure("commit, in the CI's cache", pinned, { MINDMESH_CI_CACHE: cached.MINDMESH_CI_CACHE });
    await measure("commit, in the machine's cache", pinned, cached);
    await measure("commit, with the project's Node", pinned, {
      PATH: `${dirname(process.execPath)}${delimiter}${PATH}`,
    });
    if (values.against !== undefined) await measure(values.against, extract(values.against, join(dir, 'against')));
    return 0;
  } finally {
    rmSync(dir, { recursive: true, force: true });
  }
}

process.exitCode = await withUsage(USAGE, main);
