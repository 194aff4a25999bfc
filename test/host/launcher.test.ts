import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmod, mkdir, mkdtemp, readdir, readFile, realpath, rm, writeFile } from 'node:fs/promises';
import { type AddressInfo, createServer } from 'node:net';
import { join, resolve } from 'node:path';
import { describe, test } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import { ProcessJobs, type ProcessJobsOptions } from '../../daemon/adapters/sandbox/launcher/process-jobs.ts';
import { SANDBOX_MARK } from '../../daemon/adapters/sandbox/shared/orphans.ts';
import { hasCode } from '../../protocols/errors.ts';
import type { JobSpec } from '../../roles/ports/runs/jobs.ts';
import { isOver, jobsSuite, orderOf, said, seen } from '../contract/jobs.suite.ts';
import { waitFor } from '../support/wait-for.ts';
import { needTool } from './need.ts';
import { processesWith } from './processes-with.ts';

const SECRET = 'the-secret-of-the-node';
const MIB = 2 ** 20;
const LONG_MS = 120_000;

/** Returns a folder that other users may enter, because jobs run as another user if this process is root. */
async function folder(): Promise<string> {
  needTool('bwrap');
  const dir = await realpath(await mkdtemp('/var/tmp/mindmesh-launcher-'));
  await chmod(dir, 0o711);
  return dir;
}

async function open(options: Partial<ProcessJobsOptions> = {}) {
  const dir = await folder();
  const bounds = { atOnce: 4, memoryBytes: 1_024 * MIB };
  const jobs = new ProcessJobs({ dir: join(dir, 'jobs'), hidden: [], programs: [], ...bounds, ...options });
  await jobs.start();
  return {
    dir,
    jobs,
    /** Runs a script to its end. */
    run: async (script: string, fields: Partial<JobSpec> = {}) => {
      const order = orderOf(script, fields);
      await jobs.create(order);
      const job = await seen(jobs, order.name, isOver, LONG_MS);
      return { ...job, output: await said(jobs, order.name) };
    },
    close: async () => {
      await jobs.stop();
      await rm(dir, { recursive: true });
    },
  };
}

jobsSuite('processes', open);
jobsSuite('processes without a sandbox', () => open({ isOwn: async () => true }));

describe('jobs as processes', () => {
  test('host / launcher / the output of a job ends if the job is removed while it is queued', async () => {
    const { jobs, close } = await open({ atOnce: 0 });
    const order = orderOf('exit 0');
    await jobs.create(order);
    const signal = AbortSignal.timeout(10_000);
    const output = Array.fromAsync(jobs.output(order.name, { follow: true, signal })).catch(() => []);
    await jobs.remove(order.name);
    assert.deepEqual([await output, signal.aborted], [[], false]);
    await close();
  });

  test('host / launcher / a job sees its own files and the network, but nothing of the node', async () => {
    const { dir, run, close } = await open();
    const data = join(dir, 'data');
    await mkdir(data, { mode: 0o700 });
    await writeFile(join(data, 'node.key'), SECRET, { mode: 0o600 });
    process.env.MINDMESH_TEST_SECRET = SECRET;
    const server = createServer((socket) => socket.end('from the gateway')).listen(0, '127.0.0.1');
    await once(server, 'listening');
    const { port } = server.address() as AddressInfo;
    try {
      // Two pipes have no common order.
      const script = `exec 2>&1
        cat ${data}/node.key; ls -la ${dir} ${data} /root /var /run /sys; ls /workspace/..
        for file in /proc/[0-9]*/environ; do tr '\\0' '\\n' < $file; done
        for root in /proc/[0-9]*/root; do cat $root${data}/node.key; done
        echo "$GIVEN $TOKEN $(cat /config/note) $(id -u) $HOME"
        echo x > /config/container.sh; echo x > /usr/x; touch ~/mine /tmp/mine /state/mine /workspace/mine && echo WROTE
        exec 3<>/dev/tcp/127.0.0.1/${port}; cat <&3; echo; echo RAN`;
      const files = { 'container.sh': script, note: 'noted' };
      const { output } = await run(script, { files, env: { GIVEN: 'given' }, secrets: { TOKEN: 'token' } });
      assert.match(output, /^given token noted 1000 \/home\/agent$/m);
      assert.match(output, /WROTE\nfrom the gateway\nRAN\n$/);
      assert.ok(!output.includes(SECRET), output);
      assert.ok(!output.includes('MINDMESH_TEST_SECRET'), output);
    } finally {
      delete process.env.MINDMESH_TEST_SECRET;
      server.close();
      await close();
    }
  });

  test('host / launcher / limits apply: time, memory, output', async () => {
    const { run, close } = await open({ memoryBytes: 400 * MIB });
    const late = await run('sleep 600', { deadlineMs: 1_000 });
    assert.deepEqual([late.state, late.problem?.reason], ['failed', 'deadline']);
    const fill = `node -e "const a=[];for(;;)a.push(Buffer.alloc(${8 * MIB},1))"`;
    const hungry = await run(`for i in 1 2 3 4; do ${fill} & done; wait; exit 7`);
    assert.equal(hungry.state, 'failed');
    assert.match(hungry.problem?.reason ?? '', /memory|exit/);
    const loud = await run('yes 0123456789');
    assert.match(loud.problem?.message ?? '', /printed more than 64 MiB/);
    await close();
  });

  test('host / launcher / a stopped job first saves its work, and until then no other one gets its workspace', async () => {
    const { run, jobs, close } = await open();
    const kept = { workspace: 'trader' };
    const save = "trap 'sleep 1; echo saved >> /workspace/n; exit 1' TERM; echo; sleep 600 & wait";
    const late = await run(save, { ...kept, deadlineMs: 2_000 });
    assert.deepEqual([late.state, late.problem?.reason], ['failed', 'deadline']);
    const suspended = orderOf(save, kept);
    await jobs.create(suspended);
    await waitFor('it works', async () => (await said(jobs, suspended.name)) === '\n', LONG_MS);
    const removed = jobs.remove(suspended.name);
    assert.equal((await run('cat /workspace/n', kept)).output, 'saved\nsaved\n');
    await removed;
    await close();
  });

  test('host / launcher / a workspace outlives its job, and has only one at a time', async () => {
    const { dir, run, jobs, close } = await open();
    const kept = { workspace: 'trader' };
    assert.equal((await run('echo 1 > /workspace/n; echo 1 > ~/n', kept)).state, 'succeeded');
    const second = orderOf('cat /workspace/n; ls ~/n; sleep 600', kept);
    await jobs.create(second);
    await waitFor('it has looked', async () => /^1\nls:/.test(await said(jobs, second.name)), LONG_MS);
    const third = orderOf('exit 0', kept);
    await jobs.create(third);
    const waits = await seen(jobs, third.name, ({ problem }) => problem !== undefined);
    assert.deepEqual([waits.state, waits.problem?.reason], ['pending', 'unplaceable']);
    await jobs.remove(second.name);
    assert.equal((await seen(jobs, third.name, isOver, LONG_MS)).state, 'succeeded');
    const timers = () => process.getActiveResourcesInfo().filter((kind) => kind === 'Timeout').length;
    const before = timers();
    await jobs.stop();
    assert.ok(timers() <= before, 'a job that has ended keeps no process from ending');
    assert.deepEqual(await readdir(join(dir, 'jobs')), ['workspaces'], 'nothing else is left behind');
    assert.deepEqual(await readdir(join(dir, 'jobs/workspaces')), ['trader']);
    await close();
  });

  test('host / launcher / tasks written by strangers do not run as processes', async () => {
    const { jobs, run, close } = await open();
    for (const trust of ['stranger', 'bot'] as const) {
      await assert.rejects(run('exit 0', { trust }), { code: 'job-refused', message: /from an untrusted author/ });
    }
    assert.deepEqual(jobs.list(), []);
    await close();
  });

  test('host / launcher / Secrets are folders with a file for each key', async () => {
    const secretsDir = await folder();
    await mkdir(join(secretsDir, 'github-pat-octocat'));
    await writeFile(join(secretsDir, 'github-pat-octocat', 'token'), 'pat');
    const { run, close } = await open({ secretsDir });
    const wanted = { name: 'PAT', secretName: 'github-pat-octocat', secretKey: 'token' };
    const secrets = { gitSecrets: ['github-pat-octocat', 'github-ssh-octocat'], envFromSecrets: [wanted] };
    const { output } = await run('ls /git-secrets; cat /git-secrets/github-pat-octocat/token; echo " $PAT"', secrets);
    assert.equal(output, 'github-pat-octocat\npat pat\n');
    const missing = { envFromSecrets: [{ ...wanted, secretKey: 'other' }] };
    await assert.rejects(run('exit 0', missing), (error) => {
      return hasCode(error, 'job-refused') && error.message.includes(join(secretsDir, 'github-pat-octocat', 'other'));
    });
    await close();
    await rm(secretsDir, { recursive: true });
  });

  test('host / launcher / a node that is killed at any moment leaves nothing running, and the next one starts again', async () => {
    const dir = await folder();
    const jobs = join(dir, 'jobs');
    const mark = `66${process.pid}.5`;
    const script = `trap '' TERM HUP; (setsid sleep ${mark} &); sleep ${mark}`;
    for (const ms of [0, 10, 30, 60, 100, 200, 400, 'until it works'] as const) {
      const child = spawn(process.execPath, [CHILD, jobs, script], {
        stdio: ['ignore', 'pipe', 'inherit'],
      });
      await once(child.stdout, 'data');
      if (typeof ms === 'number') await delay(ms);
      else await waitFor('it works', async () => (await processesWith(`sleep\0${mark}`)) === 2, LONG_MS);
      child.kill('SIGKILL');
      await once(child, 'close');
      await waitFor(`nothing is left, killed after ${ms}`, async () => (await processesWith(mark)) === 0, LONG_MS);
    }
    const next = new ProcessJobs({ dir: jobs, hidden: [], programs: [], atOnce: 1, memoryBytes: MIB });
    await next.start();
    assert.deepEqual([next.list(), await readdir(jobs)], [[], ['workspaces']]);
    await waitFor('no half-made sandbox is left', async () => (await marked(jobs)) === 0);
    await rm(dir, { recursive: true });
  });
});

describe('jobs as processes without a sandbox', () => {
  test('host / launcher / without a sandbox only requests from users of this node are accepted', async () => {
    const { run, close } = await open({ isOwn: async () => false });
    await assert.rejects(run('exit 0'), {
      code: 'job-refused',
      message: /no sandbox/,
      fix: /apt-get install bubblewrap/,
    });
    await close();
  });

  test('host / launcher / without a sandbox a job has its own home and environment, and leaves nothing running', async () => {
    process.env.MINDMESH_TEST_SECRET = SECRET;
    const { run, close } = await open({ isOwn: async () => true });
    const mark = `77${process.pid}.5`;
    try {
      const { output, warning } = await run(`env; touch ~/mine; (setsid sleep ${mark} &); sleep ${mark} & exit 0`);
      assert.match(output, /^HOME=\S+\/jobs\/\S+\/home$/m);
      assert.ok(!output.includes(SECRET), output);
      assert.match(warning ?? '', /runs without a sandbox.*apt-get install bubblewrap/);
      await waitFor('nothing is left', async () => (await processesWith(mark)) === 0, LONG_MS);
    } finally {
      delete process.env.MINDMESH_TEST_SECRET;
      await close();
    }
  });

  test('host / launcher / without a sandbox a job ends with its node, and processes that left its group end when the next node starts', async () => {
    const dir = await folder();
    const jobs = join(dir, 'jobs');
    const mark = `88${process.pid}.5`;
    const script = `trap '' TERM HUP; (setsid sleep ${mark} &); sleep ${mark}`;
    const child = spawn(process.execPath, [CHILD, jobs, script, 'bare'], { stdio: 'inherit' });
    await waitFor('it works', async () => (await processesWith(`sleep\0${mark}`)) === 2, LONG_MS);
    child.kill('SIGKILL');
    await waitFor('its group has ended', async () => (await processesWith(`sleep\0${mark}`)) === 1, LONG_MS);
    const next = new ProcessJobs({ dir: jobs, hidden: [], programs: [], atOnce: 1, memoryBytes: MIB });
    await next.start();
    await waitFor('nothing is left', async () => (await processesWith(mark)) === 0, LONG_MS);
    await next.stop();
    await rm(dir, { recursive: true });
  });
});

/** Returns the number of bubblewrap processes for the jobs of this folder. */
async function marked(dir: string): Promise<number> {
  const pids = (await readdir('/proc')).filter((name) => /^\d+$/.test(name));
  const all = await Promise.all(pids.map((pid) => readFile(`/proc/${pid}/environ`, 'utf8').catch(() => '')));
  return all.filter((environment) => environment.includes(`${SANDBOX_MARK}=${dir}\0`)).length;
}

const CHILD = resolve(import.meta.dirname, '../support/launcher-child.ts');
