import { randomBytes } from 'node:crypto';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import type { StatusView } from '../../protocols/api/operator.ts';
import { PORTS } from '../../protocols/names.ts';
import { OperatorClient } from '../cli/client/client.ts';
import { loadIdentity } from '../mesh/identity.ts';
import { type Child, type Launcher, logTail, startChild } from './child.ts';
import { configOf, type DevNode, filesOf, type PlannedNode, type Shared } from './plan.ts';
import { pickPort } from './ports.ts';

export interface DevMeshOptions {
  readonly dir: string;
  readonly nodes: readonly DevNode[];
  /** Uses the ports of the documentation if they are free. */
  readonly preferPorts: boolean;
  readonly launcher: Launcher;
  /** Added to the environment that the children inherit. */
  readonly env: Readonly<Record<string, string>>;
  /** Merged into every node's configuration. */
  readonly overrides?: Readonly<Record<string, unknown>>;
}

/**
 * Time limit for the start, generous for a busy machine. A healthy mesh takes a few seconds, and a node that ends is
 * noticed immediately.
 */
const READY_MS = 180_000;
const POLL_MS = 50;

/** A mesh of daemons on loopback, each a separate process with its own data directory. */
export class DevMesh {
  readonly nodes: readonly PlannedNode[];
  readonly token: string;
  readonly secret: string;
  readonly #options: DevMeshOptions;
  readonly #children = new Map<string, Child>();

  private constructor(options: DevMeshOptions, nodes: readonly PlannedNode[], token: string, secret: string) {
    this.#options = options;
    this.nodes = nodes;
    this.token = token;
    this.secret = secret;
  }

  /** Creates keys, secrets and configuration files and picks ports, but starts nothing. */
  static async prepare(options: DevMeshOptions): Promise<DevMesh> {
    const token = randomBytes(32).toString('base64url');
    const secret = randomBytes(32).toString('hex');
    const shared = await writeSecrets(options, token, secret);
    const nodes: PlannedNode[] = [];
    for (const node of options.nodes) nodes.push(await planNode(node, options));
    for (const node of nodes) {
      await writeFile(filesOf(node.dir).config, JSON.stringify(configOf(node, nodes, shared), null, 2), {
        mode: 0o600,
      });
    }
    return new DevMesh(options, nodes, token, secret);
  }

  get pids(): Record<string, number> {
    return Object.fromEntries([...this.#children].map(([name, child]) => [name, child.pid]));
  }

  /** @param env further variables for this process only */
  start(name: string, env: Readonly<Record<string, string>> = {}): Child {
    const { launcher } = this.#options;
    const { dir, dashboardPort } = this.node(name);
    const files = filesOf(dir);
    // A variable, because builds without a dashboard refuse a key that they do not know.
    const dashboard = dashboardPort === undefined ? {} : { MINDMESH_DASHBOARD_LISTEN_PORT: String(dashboardPort) };
    const child = startChild(launcher, {
      name,
      configFile: files.config,
      logFile: files.log,
      env: { ...this.#options.env, ...dashboard, ...env },
    });
    this.#children.set(name, child);
    void child.exited.then(() => {
      if (this.#children.get(name) === child) this.#children.delete(name);
    });
    return child;
  }

  startAll(): void {
    for (const { name } of this.nodes) this.start(name);
  }

  /**
   * Resolves when every node is ready and sees all others as ready. `onProgress` is called with the current number of
   * such nodes.
   */
  async ready(onProgress: (count: number) => void = () => undefined): Promise<void> {
    const deadline = performance.now() + READY_MS;
    for (;;) {
      const joined = (await Promise.all(this.nodes.map((node) => this.#isJoined(node)))).filter(Boolean).length;
      onProgress(joined);
      if (joined === this.nodes.length) return;
      await this.#failIfGone();
      if (performance.now() > deadline)
        throw new Error(`only ${joined} of ${this.nodes.length} nodes joined in ${READY_MS} ms`);
      await delay(POLL_MS);
    }
  }

  async #isJoined(node: PlannedNode): Promise<boolean> {
    const status = await this.status(node.name).catch(() => undefined);
    return status?.ready === true && status.peers.ready === this.nodes.length - 1;
  }

  async #failIfGone(): Promise<void> {
    for (const node of this.nodes) {
      if (this.#children.has(node.name)) continue;
      throw new Error(
        `${node.name} ended before it was ready; its log ends with\n${await logTail(filesOf(node.dir).log)}`,
      );
    }
  }

  /** Name of a node → its socket. */
  get sockets(): Record<string, string> {
    return Object.fromEntries(this.nodes.map((node) => [node.name, filesOf(node.dir).socket]));
  }

  client(name: string): OperatorClient {
    return new OperatorClient(filesOf(this.node(name).dir).socket);
  }

  status(name: string): Promise<StatusView> {
    return this.client(name).status();
  }

  node(name: string): PlannedNode {
    const found = this.nodes.find((node) => node.name === name);
    if (found === undefined) throw new Error(`this mesh has no node ${name}`);
    return found;
  }

  url(name: string): string {
    return `http://127.0.0.1:${this.node(name).httpPort}`;
  }

  child(name: string): Child | undefined {
    return this.#children.get(name);
  }

  /** Asks every process to drain, and kills those that do not exit in time. */
  async stop(graceMs = 30_000): Promise<void> {
    const children = [...this.#children.values()];
    for (const child of children) child.signal('SIGTERM');
    const kill = setTimeout(() => {
      for (const child of children) child.signal('SIGKILL');
    }, graceMs);
    await Promise.all(children.map((child) => child.exited));
    clearTimeout(kill);
  }
}

async function writeSecrets(options: DevMeshOptions, token: string, secret: string): Promise<Shared> {
  await mkdir(options.dir, { recursive: true, mode: 0o700 });
  const tokenFile = join(options.dir, 'token');
  const secretFile = join(options.dir, 'webhook-secret');
  await writeFile(tokenFile, token, { mode: 0o600 });
  await writeFile(secretFile, secret, { mode: 0o600 });
  return { tokenFile, secretFile, ...(options.overrides && { overrides: options.overrides }) };
}

async function planNode(node: DevNode, options: DevMeshOptions): Promise<PlannedNode> {
  const dir = join(options.dir, node.name);
  const files = filesOf(dir);
  await mkdir(files.data, { recursive: true, mode: 0o700 });
  const { identity } = await loadIdentity(files.key);
  return {
    ...node,
    dir,
    peer: identity.peer,
    httpPort: await pickPort(options.preferPorts ? node.preferredPort : undefined),
    meshPort: await pickPort(),
    ...(node.role === 'orchestrator' && {
      dashboardPort: await pickPort(options.preferPorts ? PORTS.dashboard : undefined),
    }),
  };
}
