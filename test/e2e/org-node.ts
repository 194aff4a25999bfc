import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runCli } from '../../daemon/commands/cli/cli.ts';
import { pickPort } from '../../daemon/commands/dev/ports.ts';
import { loadConfig } from '../../daemon/node/config/load.ts';
import type { Core } from '../../daemon/node/core.ts';
import { composeNode, type Daemon } from '../../daemon/node/node.ts';
import { type Answer, exampleWebhooks, postWebhook } from '../support/github.ts';
import { fakeTerminal } from '../unit/daemon/commands/cli/fake-terminal.ts';

const HOST = '127.0.0.1';
export const HOOK_SECRET = 'the secret of the webhooks in this test';

type Sections = Readonly<Record<string, object>>;

/** A real node in this process, with a folder of its own, which is operated through the command line. */
export class OrgNode {
  readonly dir: string;
  readonly ports: Readonly<Record<'mesh' | 'border' | 'api' | 'hooks', number>>;
  readonly #name: string;
  #daemon: Daemon | undefined;

  private constructor(name: string, dir: string, ports: OrgNode['ports']) {
    this.#name = name;
    this.dir = dir;
    this.ports = ports;
  }

  /** Prepares a node of `acme` with all roles. It does not run yet. */
  static async create(
    t: { after(end: () => Promise<void>): void },
    name: string,
    sections: Sections = {},
  ): Promise<OrgNode> {
    const dir = await mkdtemp(join(tmpdir(), 'mindmesh-org-'));
    const ports = { mesh: await pickPort(), border: await pickPort(), api: await pickPort(), hooks: await pickPort() };
    const node = new OrgNode(name, dir, ports);
    t.after(async () => {
      await node.stop();
      await rm(dir, { recursive: true, force: true });
    });
    await node.write('hook-secret', HOOK_SECRET);
    await node.write('mesh-secret', 'a secret of thirty-two characters');
    await node.configure(sections);
    return node;
  }

  get core(): Core {
    return this.#daemon?.core ?? assert.fail(`${this.#name} does not run`);
  }

  write(file: string, text: string): Promise<void> {
    return writeFile(join(this.dir, file), text, { mode: 0o600 });
  }

  configure({ node, mesh, border, ...others }: Sections): Promise<void> {
    const { ports } = this;
    const config = {
      node: { name: this.#name, org: 'acme', dataDir: 'data', ballast: 0, ...node },
      mesh: { host: HOST, port: ports.mesh, secret: { file: 'mesh-secret' }, ...mesh },
      border: { host: HOST, port: ports.border, ...border },
      http: {
        host: HOST,
        aggregator: { port: ports.hooks },
        orchestrator: { port: ports.api },
        general: { port: 0 },
        dashboard: { port: 0 },
      },
      ingest: { github: { secrets: [{ file: 'hook-secret' }] } },
      log: { level: 'error' },
      ...others,
    };
    return this.write('mindmesh.yaml', JSON.stringify(config));
  }

  async start(): Promise<void> {
    this.#daemon = await composeNode(await loadConfig({ cwd: this.dir, env: { XDG_RUNTIME_DIR: this.dir } }), '1.0.0');
    await this.#daemon.start();
  }

  async stop(): Promise<void> {
    await this.#daemon?.stop();
    this.#daemon = undefined;
  }

  async cli(
    ...args: readonly string[]
  ): Promise<{ readonly code: number; readonly text: string; readonly out: string }> {
    const terminal = fakeTerminal({ cwd: this.dir, env: { XDG_RUNTIME_DIR: this.dir } });
    const code = await runCli(args, { ...terminal, now: Date.now });
    return { code, text: terminal.out() + terminal.err(), out: terminal.out() };
  }

  async text(...args: readonly string[]): Promise<string> {
    return (await this.cli(...args)).text;
  }

  /** Runs a command that must succeed. */
  async json(...args: readonly string[]) {
    const { code, text, out } = await this.cli(...args, '-o', 'json');
    assert.equal(code, 0, text);
    return JSON.parse(out);
  }

  /** Makes another node a member, with the options of `org invite`. */
  async invite(other: OrgNode, ...options: readonly string[]): Promise<void> {
    const { invite } = await this.json('org', 'invite', '--url', `http://${HOST}:${this.ports.api}/enrol`, ...options);
    await other.json('join', invite);
  }

  /** Posts the webhook of an opened issue or pull request. */
  post(event: 'issues' | 'pull_request'): Promise<Answer> {
    const opened = exampleWebhooks().find((each) => each.event === event && Object(each.payload).action === 'opened');
    return postWebhook(`http://${HOST}:${this.ports.hooks}`, HOOK_SECRET, opened ?? assert.fail());
  }
}
