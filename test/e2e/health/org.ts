import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { LLMock } from '@copilotkit/aimock';
import { runCli } from '../../../daemon/commands/cli/cli.ts';
import { nodeFilePaths } from '../../../daemon/commands/dev/plan.ts';
import { ACCOUNTS } from '../../support/github-lab/accounts.ts';
import { startGitHubLab } from '../../support/github-lab/lab.ts';
import { fakeTerminal } from '../../unit/daemon/commands/cli/fake-terminal.ts';
import { type TestMeshOptions, testMesh } from '../mesh.ts';

export type OrgOptions = TestMeshOptions;
export type Org = Awaited<ReturnType<typeof startOrg>>;

export const MODEL_KEY = 'the-key-of-the-model';
const ANSWER = { summary: 'Read.', findings: [], recommendations: [], confidence: 1 };

/** Starts a mesh in which nothing is wrong: it has a model that checks its key, and is an App at GitHub. */
export async function startOrg(options: OrgOptions) {
  await using starting = new AsyncDisposableStack();
  const lab = await startGitHubLab({ repositories: [{ name: 'acme/app', files: { 'README.md': '# App\n' } }] });
  starting.defer(() => lab.stop());
  const model = new LLMock({ port: 0, auth: { apiKeys: [MODEL_KEY] } });
  model.on({ userMessage: /./ }, { content: JSON.stringify(ANSWER) });
  await model.start();
  starting.defer(() => model.stop());
  const secrets = await mkdtemp(join(tmpdir(), 'mindmesh-keys-'));
  starting.defer(() => rm(secrets, { recursive: true }));
  const keys = { model: join(secrets, 'model'), app: join(secrets, 'app.pem'), token: join(secrets, 'token') };
  await writeFile(keys.token, ACCOUNTS['mesh-bot'].token, { mode: 0o600 });
  await writeFile(keys.model, MODEL_KEY, { mode: 0o600 });
  await writeFile(keys.app, lab.privateKey, { mode: 0o600 });
  const { mesh, dir, launcher, end } = await testMesh({
    ...options,
    overrides: {
      model: { baseUrl: `${model.url}/v1`, apiKey: { file: keys.model } },
      github: { baseUrl: lab.url, app: { id: lab.app.id, privateKey: { file: keys.app } }, throttle: false },
      effects: { comments: 'on' },
      jobs: { host: 'off' },
      ...options.overrides,
    },
  });
  starting.defer(end);
  mesh.startAll();
  await mesh.waitUntilReady();
  const started = starting.move();

  async function stop(name: string): Promise<void> {
    const child = mesh.child(name);
    child?.signal('SIGTERM');
    await child?.exited;
  }

  return {
    mesh,
    dir,
    launcher,
    lab,
    /** Files of the secrets that all nodes use. */
    keys,
    stop,
    /** Restarts a node with a changed configuration. */
    // biome-ignore lint/suspicious/noExplicitAny: any key of the file
    async reconfigure(name: string, change: (config: any) => unknown): Promise<void> {
      const file = nodeFilePaths(mesh.node(name).dir).config;
      const config: unknown = JSON.parse(await readFile(file, 'utf8'));
      change(config);
      await stop(name);
      await writeFile(file, JSON.stringify(config));
      mesh.start(name);
      await mesh.waitUntilReady();
    },
    /** Runs a command as the operator of a node. */
    async mindmesh(name: string, ...args: string[]): Promise<{ code: number; stdout: string; stderr: string }> {
      const terminal = fakeTerminal({ cwd: dir, env: { MINDMESH_CONFIG: nodeFilePaths(mesh.node(name).dir).config } });
      const code = await runCli(args, { ...terminal, now: Date.now });
      return { code, stdout: terminal.out(), stderr: terminal.err() };
    },
    end: () => started.disposeAsync(),
  };
}
