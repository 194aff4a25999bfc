import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import type { Child } from '../../../daemon/commands/dev/child.ts';
import type { ExplainView } from '../../../protocols/api/operator.ts';
import { releasedDaemon } from '../../../scripts/build/released-daemon.ts';
import { ownCluster, POD_NETWORK } from '../../../scripts/rigs/cluster/cluster.ts';
import { takeDown } from '../../../scripts/rigs/cluster/down.ts';
import { commandInside, environmentOf, kubectl } from '../../../scripts/rigs/cluster/inside.ts';
import { openToolbox } from '../../../scripts/rigs/cluster/toolbox.ts';
import { bringUp } from '../../../scripts/rigs/cluster/up.ts';
import { SERVER_URL } from '../../../scripts/rigs/tailnet/headscale-files.ts';
import { Tailnet, tailnetPrograms } from '../../../scripts/rigs/tailnet/tailnet.ts';
import { runProgram } from '../../../scripts/shared/run-program.ts';
import { waitFor } from '../../support/wait-for.ts';
import { nodeOn, type TestOrg, testOrg } from '../../tailnet/node-on-machine.ts';
import { giveDaemonImage } from '../daemon-pods.ts';
import { giveTailscaleImage } from '../own-images.ts';

/** The other name of bootstrap-org.sh, which it calls. */
const SCRIPT = join(import.meta.dirname, '../../../scripts/deploy-gitlens-mindos.sh');
const SECRET = 'what GitHub signs with';
const LONG_MS = 600_000;
const NAMESPACES = ['mindmesh', 'mindmesh-agents', 'mindmesh-jobs', 'mindmesh-border'];

// Needs its own cluster, because it removes what other tests use, such as the kinds of runs.
const cluster = ownCluster('-bootstrap');
const toolbox = await openToolbox();
const ask = (...args: string[]) => kubectl(cluster, toolbox, args);
const inside = (...command: string[]) => {
  const [nsenter = '', ...args] = commandInside(cluster, command);
  return [nsenter, args] as const;
};

interface KubeObject {
  readonly kind: string;
  readonly metadata: {
    readonly name: string;
    readonly uid: string;
    readonly generation?: number;
    readonly resourceVersion: string;
  };
}

/** acme comes from nothing into the cluster, and globex is on another machine of the tailnet. */
describe('cluster / bootstrap', { timeout: 3 * LONG_MS }, () => {
  const children: Child[] = [];
  let dir = '';
  let folder = '';
  let tailnet: Tailnet;
  let globex: TestOrg;

  const options = () => ['acme', '--folder', folder, '--environment', 'staging'];
  const overTailnet = () => ['--headscale', SERVER_URL, '--headscale-api-key', join(dir, 'api-key')];

  /** @param killedAt kills the script with everything that it started once it prints this */
  async function bootstrap(args: readonly string[], killedAt?: string): Promise<{ code: number | null; said: string }> {
    const script = spawn(...inside(SCRIPT, ...args), { stdio: ['ignore', 'pipe', 'pipe'], detached: true });
    let said = '';
    for (const stream of [script.stdout, script.stderr]) {
      stream.setEncoding('utf8').on('data', (text: string) => {
        said += text;
        if (killedAt !== undefined && said.includes(killedAt) && script.pid !== undefined && script.signalCode === null)
          process.kill(-script.pid, 'SIGKILL');
      });
    }
    const [code] = await once(script, 'close');
    return { code, said };
  }

  function mindmesh(...args: readonly string[]): string {
    return ask('exec', '--namespace=mindmesh', 'statefulset/mindos-orchestrator', '--', 'mindmesh', ...args);
  }

  before(async () => {
    dir = await mkdtemp(join(tmpdir(), 'mindmesh-bootstrap-'));
    folder = join(dir, 'acme');
    await bringUp(cluster, toolbox, new AbortController().signal);
    Object.assign(process.env, environmentOf(cluster, toolbox));
    await giveDaemonImage();
    await giveTailscaleImage(await tailnetPrograms());
    tailnet = await Tailnet.open('-bootstrap');
    await tailnet.start();
    await writeFile(join(dir, 'api-key'), tailnet.headscale('apikeys', 'create', '--expiration', '1h'), {
      mode: 0o600,
    });
    globex = await testOrg('globex', join(dir, 'globex'));
    const launcher = await releasedDaemon();
    await writeFile(globex.policyFile, 'orgs: {}\n');
    for (const role of ['orchestrator', 'general'] as const) {
      const machine = await tailnet.addMachine([`mindmesh-${role}`, 'org-globex']);
      const node = await nodeOn({ name: `globex-${role}`, role, org: globex, machine, launcher });
      children.push(node.start());
    }
    tailnet.attach(cluster.name, POD_NETWORK);
  });

  after(async () => {
    for (const child of children) child.signal('SIGTERM');
    await Promise.all(children.map(({ exited }) => exited));
    await tailnet?.takeDown();
    await takeDown(cluster);
    await rm(dir, { recursive: true, force: true });
  });

  test('a first look changes nothing', async () => {
    const { code, said } = await bootstrap([...options(), '--dry-run']);
    assert.equal(code, 0, said);
    assert.match(said, /would create statefulset.apps\/mindos-orchestrator/);
    await assert.rejects(readFile(join(folder, 'undo.sh')), { code: 'ENOENT' });
    assert.equal(ask('get', 'namespace', 'mindmesh', '--ignore-not-found'), '');
  });

  test('killed at each step it goes on, and ten minutes after its begin the other organisation serves a task', {
    timeout: 2 * LONG_MS,
  }, async () => {
    const begun = Date.now();
    await bootstrap(options(), 'Tailnet auth key');
    await configure();
    for (const step of ['Namespaces, Secrets', 'created namespace/mindmesh', 'Nodes'])
      assert.equal((await bootstrap([...options(), ...overTailnet()], step)).code, null);
    const { code, said } = await bootstrap([...options(), ...overTailnet()]);
    assert.equal(code, 0, said);
    const key = /acme: \{ keys: \[(.+)\] \}/.exec(said)?.[1];
    const accept = '{ name: security, generals: [security-general], approval: none }';
    await writeFile(globex.policyFile, `orgs:\n  acme:\n    keys: [${key}]\n    accept: [${accept}]\n`);
    for (const patch of ['talos-tailscale.yaml', 'talos-tailscale-1.14.yaml'])
      assert.match(await readFile(join(folder, 'keys', patch), 'utf8'), /TS_AUTHKEY=hskey-/);
    const answer = await waitFor('globex answers', serve, LONG_MS);
    assert.equal(answer.lentBy?.org, 'globex');
    assert.ok(Date.now() - begun < LONG_MS, `it took ${(Date.now() - begun) / 1_000} s`);
  });

  test('another call changes nothing, also without the options that the folder remembers', async () => {
    const before = await versions();
    const { code, said } = await bootstrap(options());
    assert.equal(code, 0, said);
    assert.deepEqual(await versions(), before);
  });

  test('after a change of the configuration, another call starts the nodes again', async () => {
    const settings = join(folder, 'kubernetes/base/settings.yaml');
    await writeFile(settings, (await readFile(settings, 'utf8')).replaceAll('cluster: acme', '$&, region: basement'));
    const { code, said } = await bootstrap([...options(), ...overTailnet()]);
    assert.equal(code, 0, said);
    const { cluster, region } = JSON.parse(mindmesh('status', '--output=json'));
    assert.deepEqual([cluster, region], ['acme-staging', 'basement']);
  });

  test('what it did can be undone', async () => {
    const undo = spawn(...inside(join(folder, 'undo.sh')), { stdio: 'inherit' });
    assert.deepEqual(await once(undo, 'exit'), [0, null]);
    assert.equal(ask('get', 'namespace', ...NAMESPACES, '--ignore-not-found'), '');
  });

  /** What people write into the new folder: a partner, a route to it, and a secret. */
  async function configure(): Promise<void> {
    const share = '{ name: pull-requests, kinds: pr_created, private: true, fields: text }';
    await writeFile(join(folder, 'orgs.yaml'), `orgs:\n  globex:\n    keys: [${globex.key}]\n    share: [${share}]\n`);
    await writeFile(join(folder, 'keys/github-webhook-secret'), SECRET, { mode: 0o600 });
    const settings = join(folder, 'kubernetes/base/settings.yaml');
    const routes = 'routes: [{ name: abroad, match: { kind: pr_created }, generals: [security], orgs: [globex] }]';
    const text = await readFile(settings, 'utf8');
    await writeFile(settings, text.replace('    jobs: {', `    ${routes}\n    jobs: { host: off,`));
  }

  /** Of all objects in the namespaces of mindmesh. Their states change by themselves. */
  async function versions(): Promise<readonly string[]> {
    const kinds =
      'statefulsets,pods,services,configmaps,serviceaccounts,networkpolicies,hpa,pdb,ingresses,roles,rolebindings';
    const lines = await Promise.all(
      NAMESPACES.map(async (namespace) => {
        const list = JSON.parse(ask('get', kinds, '--namespace', namespace, '--output=json'));
        return list.items.map(({ kind, metadata: { name, uid, generation, resourceVersion } }: KubeObject) =>
          [namespace, kind, name, uid, generation ?? resourceVersion].join(' '),
        );
      }),
    );
    return lines.flat();
  }

  let event = '';

  /** Returns the answer to a pull request, which is sent once the orgs know each other. */
  async function serve(): Promise<NonNullable<ExplainView['tasks'][number]['result']> | undefined> {
    if (event === '') {
      const peers = ask(
        'exec',
        '--namespace=mindmesh-border',
        'statefulset/mindmesh-border',
        '-cmindmesh',
        '--',
        'mindmesh',
        'status',
        '--output=json',
      );
      const { orgs = [] }: { orgs?: { connected: boolean }[] } = JSON.parse(peers);
      if (!orgs.some(({ connected }) => connected)) return undefined;
      event = (await postPullRequest()).trim();
    }
    const story: ExplainView = JSON.parse(mindmesh('explain', event, '--output=json'));
    return story.tasks.map(({ result }) => result).find((result) => result?.lentBy !== undefined);
  }

  async function postPullRequest(): Promise<string> {
    const address = ask('get', 'service', 'gitlens-aggregator', '--namespace=mindmesh', '-ojsonpath={.spec.clusterIP}');
    const { command, args } = await releasedDaemon();
    const sample = join(import.meta.dirname, '../../../templates/samples/pull-request-opened.json');
    const target = [
      '--url',
      `http://${address}:8086/webhook/github`,
      '--secret-file',
      join(folder, 'keys/github-webhook-secret'),
    ];
    const emit = ['emit', sample, '--event', 'pull_request', ...target, '--output=name'];
    return runProgram(...inside(command, ...args, ...emit));
  }
});
