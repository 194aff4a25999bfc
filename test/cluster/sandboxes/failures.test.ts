// What only Jobs can do wrong. None of it is a failed test.
import assert from 'node:assert/strict';
import { Readable } from 'node:stream';
import { before, describe, type TestContext, test } from 'node:test';
import type { JobSandboxes } from '../../../daemon/adapters/sandbox/workspace/jobs/job-sandboxes.ts';
import { hasCode } from '../../../protocols/errors.ts';
import { ServicesSchema } from '../../../protocols/repositories/test-environment.ts';
import type { WorkspaceSpec } from '../../../roles/ports/code/workspace.ts';
import { LANGUAGE_IMAGES, nodeImage, postgresImage } from '../../../scripts/build/images/language-images.ts';
import { buildSandboxObjects, SANDBOX_ROLE } from '../../../scripts/generate/deploy/sandboxes.ts';
import { BUSYBOX_IMAGE } from '../../../scripts/rigs/cluster/base-images.ts';
import { KILL_PACKING, sh, useRepositories } from '../../contract/sandbox/sandbox-contract.ts';
import { waitFor } from '../../support/wait-for.ts';
import { giveImage } from '../own-images.ts';
import { useSandboxNamespace } from './jobs.ts';

const { state, create } = useSandboxNamespace();
const kubectl = (...args: string[]) => state.namespace.kubectl(...args);
const listJobs = async () => (await kubectl('get', 'jobs', '-o', 'name')).split('\n').filter(Boolean);

describe('cluster / sandboxes / failures', () => {
  let sandboxes: JobSandboxes | undefined;
  const { open } = useRepositories(() => {
    sandboxes ??= create({ images: ['docker.io/library/*', 'mindmesh.test/busybox'] });
    return sandboxes;
  });
  before(async () => {
    for (const image of [await nodeImage(), await postgresImage()]) giveImage(image);
  });

  async function runOnce(spec: Partial<WorkspaceSpec>, script = 'true', sandbox?: JobSandboxes) {
    const workspace = await open({ repository: 'acme/plain', ...spec }, { sandbox });
    try {
      return await sh(workspace, script);
    } finally {
      await workspace.close();
      assert.deepEqual(await listJobs(), []);
    }
  }

  async function setQuota(pods: number): Promise<void> {
    await kubectl('patch', 'quota', SANDBOX_ROLE, '--type=merge', '-p', JSON.stringify({ spec: { hard: { pods } } }));
    const read = () => kubectl('get', 'quota', SANDBOX_ROLE, '-ojsonpath={.status.hard.pods}');
    await waitFor('the quota to apply', async () => (await read()) === String(pods), 60_000);
  }

  test('an image with only a shell runs `setup` and a command, and says which packages it cannot install', async () => {
    const spec = { repository: 'acme/app', image: BUSYBOX_IMAGE, setup: ['echo made > /work/by-setup'] };
    const { exitCode, output, notes } = await runOnce(spec, 'cat by-setup');
    assert.deepEqual([exitCode, output], [0, 'made\n']);
    assert.match(String(notes), /has no JavaScript, so its packages were not installed/);
  });

  const postgres = { image: LANGUAGE_IMAGES.postgres, port: 5432 };
  const CASES = [
    [
      'an image that is not allowed',
      { image: 'evil.test/node' },
      /is not allowed\. Add evil\.test\/node to sandbox\.jobs\.images/,
    ],
    [
      'a service that is not allowed',
      { services: ServicesSchema.parse({ ...postgres, image: 'acme/db' }) },
      /acme\/db is not allowed/,
    ],
    [
      'a service that exits',
      { services: ServicesSchema.parse(postgres) },
      /postgres:18 exited with code 1 .*password is not specified/,
    ],
  ] as const;
  for (const [name, spec, reason] of CASES) {
    test(`${name} could not be run`, async () => {
      const { exitCode, unavailable = '' } = await runOnce(spec);
      assert.equal(exitCode, null);
      assert.match(unavailable, reason);
    });
  }

  test('an image that the mirror does not have could not be run', async () => {
    const { unavailable = '' } = await runOnce({ image: 'ruby:3.4' }, 'true', create({ mirror: '127.0.0.1:1/hub' }));
    assert.match(unavailable, /image 127\.0\.0\.1:1\/hub\/library\/ruby:3\.4 cannot be pulled/);
  });

  test('a full quota could not be run, and one Pod is enough for a base and a change', async () => {
    await setQuota(0);
    assert.match(
      (await runOnce({}, 'true', create({ limits: { timeMs: 1_000 } }))).unavailable ?? '',
      /exceeded quota.*Raise/,
    );
    await setQuota(1);
    const workspace = await open();
    await workspace.write('new.txt', '');
    assert.equal((await sh(workspace, 'node src/a.js')).output, '4\n');
    await workspace.close();
    await setQuota(20);
  });

  test('the base and the change have a Pod each, which later commands reuse and the settings place', async () => {
    const tolerations = [{ key: 'dedicated', operator: 'Exists' }];
    const placement = { nodeSelector: { 'kubernetes.io/os': 'linux' }, tolerations, annotations: { team: 'shop' } };
    const workspace = await open({ repository: 'acme/plain' }, { sandbox: create({}, placement) });
    const readHost = async () => (await sh(workspace, 'cat /proc/sys/kernel/hostname')).output.trim();
    const base = await readHost();
    await workspace.write('new.txt', '');
    const hosts = [await readHost(), await readHost()];
    await workspace.reset();
    assert.deepEqual([hosts[0] === base, hosts[1], await readHost()], [false, hosts[0], base]);
    const { metadata, spec } = JSON.parse(await kubectl('get', 'pod', base, '-ojson'));
    assert.deepEqual(
      [spec.nodeSelector, spec.tolerations.at(-1), metadata.annotations.team],
      [placement.nodeSelector, tolerations[0], 'shop'],
    );
    await kubectl('delete', 'pod', base);
    assert.match(await readHost(), new RegExp(`^(?!${base})sandbox-`));
    await workspace.close();
  });

  test('a dry run notices a removed permission, and starts no Job', async (t) => {
    const account = { name: 'general', namespace: state.namespace.name };
    const awaitAdmission = (is: boolean) =>
      waitFor('the role', async () => (await create().isAdmitted()) === is, 60_000);
    t.after(async () => {
      for (const object of buildSandboxObjects({ namespace: account.namespace, account }))
        await state.namespace.apply(object);
      await awaitAdmission(true);
    });
    assert.deepEqual([await create().isAdmitted(), await listJobs()], [true, []]);
    await kubectl('delete', 'rolebinding', SANDBOX_ROLE);
    await awaitAdmission(false);
  });

  test('an installation whose archive is truncated is repeated in another Pod', async () => {
    const setup = ['truncate -s 200M /work/large; cat /proc/sys/kernel/hostname > $HOME/host'];
    const workspace = await open({ repository: 'acme/plain', setup });
    const result = sh(workspace, 'cat $HOME/host');
    const killInHelper = async () => {
      const pod = await kubectl(
        'get',
        'pods',
        '--sort-by=.metadata.creationTimestamp',
        '-ojsonpath={.items[-1].metadata.name}',
      );
      await kubectl('exec', pod, '-c', 'helper', '--', 'sh', '-c', KILL_PACKING);
      return pod;
    };
    const first = await waitFor('tar to be killed', killInHelper, 120_000);
    assert.match((await result).output, new RegExp(`^(?!${first})sandbox-`));
    await workspace.close();
  });

  /** Once ends an exec after the first output that contains `text`, as the API server does when it loses the kubelet. */
  function breakConnectionAt(t: TestContext, text: string): () => boolean {
    const exec = state.client.exec.bind(state.client);
    let hasBroken = false;
    t.mock.method(state.client, 'exec', async (request: Parameters<typeof exec>[0]) => {
      const process = await exec(request);
      let isBroken = false;
      async function* read() {
        for await (const chunk of process.stdout) {
          isBroken = !hasBroken && chunk.includes(text);
          yield isBroken ? chunk.subarray(0, chunk.indexOf(text)) : chunk;
          if (isBroken) break;
        }
        hasBroken ||= isBroken;
        process.close();
      }
      const ended = process.ended.then((end) => (isBroken ? { exitCode: 0, errors: '' } : end));
      return { ...process, stdout: Readable.from(read()), ended };
    });
    return () => hasBroken;
  }

  for (const [what, text] of [
    ['an archive', 'in the archive'],
    ['a step of an installation', 'of the step'],
    ['a command', 'of the command'],
  ] as const) {
    test(`a connection that breaks during ${what} is a lost Pod`, async (t) => {
      const hasBroken = breakConnectionAt(t, text);
      const setup = ['echo of the step; echo in the archive > /work/file'];
      const { exitCode, output } = await runOnce({ setup }, 'cat file; echo of the command');
      assert.deepEqual([exitCode, output, hasBroken()], [0, 'in the archive\nof the command\n', true]);
    });
  }

  test('cancelling a command deletes its Job', async () => {
    const workspace = await open({ repository: 'acme/plain' });
    const cancel = new AbortController();
    const pod = (await sh(workspace, 'cat /proc/sys/kernel/hostname')).output.trim();
    const result = sh(workspace, ': > /tmp/runs; sleep 777', {}, cancel.signal);
    await waitFor('the command', () => kubectl('exec', pod, '-c', 'tests', '--', 'ls', '/tmp/runs'), 60_000);
    cancel.abort();
    const { exitCode, timedOut } = await result;
    assert.deepEqual([exitCode, timedOut], [null, false]);
    await waitFor('the Pod to end', async () => !(await kubectl('get', 'pods', '-o', 'name')).includes(pod), 60_000);
    await workspace.close();
  });

  test('a Pod requests disk space, unless a LimitRange allows less', async (t) => {
    const readRequest = async () => {
      const workspace = await open({ repository: 'acme/plain' });
      const pod = (await sh(workspace, 'cat /proc/sys/kernel/hostname')).output.trim();
      const { spec } = JSON.parse(await kubectl('get', 'pod', pod, '-ojson'));
      await workspace.close();
      return spec.containers[0].resources.requests['ephemeral-storage'];
    };
    assert.equal(await readRequest(), String(2 * 2 ** 30));
    const limits = [{ type: 'Container', max: { 'ephemeral-storage': '1Gi' } }];
    await state.namespace.apply({ apiVersion: 'v1', kind: 'LimitRange', metadata: { name: 'disk' }, spec: { limits } });
    t.after(() => kubectl('delete', 'limitrange', 'disk'));
    assert.equal(await readRequest(), '1Gi');
  });

  test('without a policy no command runs, unless the operator accepts that', async (t) => {
    const [policy = {}] = buildSandboxObjects({
      namespace: state.namespace.name,
      account: { name: '', namespace: '' },
    });
    await kubectl('delete', 'networkpolicy', SANDBOX_ROLE);
    t.after(() => state.namespace.apply(policy));
    const isRefusal = (error: unknown) => hasCode(error, 'sandbox-missing') && /isolation: unchecked/.test(error.fix);
    await assert.rejects(create().check(), isRefusal);
    assert.match((await runOnce({})).unavailable ?? '', /does not isolate sandboxes/);
    assert.equal((await runOnce({}, 'echo ran', create({ checksIsolation: false }))).output, 'ran\n');
  });
});
