import { randomBytes } from 'node:crypto';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import type { StatusView } from '#protocols/api/operator.ts';
import { PORTS } from '#protocols/names.ts';
import { loadIdentity } from '../../adapters/mesh/identity.ts';
import { OperatorClient } from '../cli/client/client.ts';
import { type Child, type Launcher, readLogTail, startChild } from './child.ts';
import { buildNodeConfig, type DevNode, nodeFilePaths, type PlannedNode, type SharedNodeSettings } from './plan.ts';
import { pickPort } from './ports.ts';
import type { SocketPaths } from './socket-paths.ts';

export interface DevMeshOptions {
  readonly dir: string;
  readonly nodes: readonly DevNode[];
  /** Uses the ports of the documentation if they are free. */
  readonly preferPorts: boolean;
  readonly launcher: Launcher;
  /** Default: each socket is in the directory of its node, however long the path. */
  readonly socketPaths?: SocketPaths;
  /** Added to the environment that the children inherit. */
  readonly env: Readonly<Record<string, string>>;
  /** Merged into every node's configuration. */
  readonly overrides?: Readonly<Record<string, unknown>>;
}

/**
 * Startup timeout, generous for a busy machine. A healthy mesh takes a few seconds, and a node that exits is noticed
 * immediately.
 */
const READY_TIMEOUT_MS = 180_000;
const POLL_MS = 50;

/** A mesh of daemons on loopback, each a separate process with its own data directory. */
export class DevMesh {
  readonly nodes: readonly PlannedNode[];
  readonly token: string;
  readonly secret: string;
  readonly #options: DevMeshOptions;
  readonly #children = new Map<string, Child>();
  readonly #exits = new Map<string, PromiseWithResolvers<number | string>>();

  private constructor(options: DevMeshOptions, nodes: readonly PlannedNode[], token: string, secret: string) {
    this.#options = options;
    this.nodes = nodes;
    this.token = token;
    this.secret = secret;
    for (const { name } of nodes) this.#exits.set(name, Promise.withResolvers());
  }

  /** Creates keys, secrets and configuration files and picks ports, but starts nothing. */
  static async prepare(options: DevMeshOptions): Promise<DevMesh> {
    const token = randomBytes(32).toString('base64url');
    const secret = randomBytes(32).toString('hex');
    const shared = await writeSecrets(options, token, secret);
    const nodes: PlannedNode[] = [];
    for (const node of options.nodes) nodes.push(await planNode(node, options));
    for (const node of nodes) {
      await writeFile(nodeFilePaths(node.dir).config, JSON.stringify(buildNodeConfig(node, nodes, shared), null, 2), {
        mode: 0o600,
      });
    }
    return new DevMesh(options, nodes, token, secret);
  }

  get pids(): Record<string, number> {
    return Object.fromEntries([...this.#children].map(([name, child]) => [name, child.pid]));
  }

  /** @param env additional variables for this process only */
  start(name: string, env: Readonly<Record<string, string>> = {}, launcher = this.#options.launcher): Child {
    const { dir, dashboardPort } = this.node(name);
    const files = nodeFilePaths(dir);
    // Tests let every release write data in such a mesh. One without a dashboard ignores a variable, but rejects a key.
    const dashboard: Record<string, string> =
      dashboardPort === undefined ? {} : { MINDMESH_DASHBOARD_LISTEN_PORT: String(dashboardPort) };
    const child = startChild(launcher, {
      name,
      configFile: files.config,
      logFile: files.log,
      env: { ...this.#options.env, ...dashboard, ...env },
    });
    this.#children.set(name, child);
    void child.exited.then((exitStatus) => {
      if (this.#children.get(name) !== child) return;
      this.#children.delete(name);
      this.#exits.get(name)?.resolve(exitStatus);
    });
    return child;
  }

  /** Ends a node with SIGKILL, and resolves when its process has ended. */
  async kill(name: string): Promise<void> {
    const child = this.#children.get(name);
    this.#children.delete(name);
    child?.signal('SIGKILL');
    await child?.exited;
  }

  /** Resolves with the exit code or signal when a node first ends other than by `kill`. */
  async waitForExit(name: string): Promise<number | string | undefined> {
    return this.#exits.get(name)?.promise;
  }

  startAll(): void {
    for (const { name } of this.nodes) this.start(name);
  }

  /**
   * Resolves when every node is ready and sees all others as ready. `onProgress` is called with the current number of
   * such nodes.
   */
  async waitUntilReady(onProgress: (count: number) => void = () => undefined): Promise<void> {
    const deadline = performance.now() + READY_TIMEOUT_MS;
    for (;;) {
      const joined = (await Promise.all(this.nodes.map((node) => this.#isJoined(node)))).filter(Boolean).length;
      onProgress(joined);
      if (joined === this.nodes.length) return;
      await this.#assertNoneExited();
      if (performance.now() > deadline)
        throw new Error(`only ${joined} of ${this.nodes.length} nodes joined in ${READY_TIMEOUT_MS} ms`);
      await delay(POLL_MS);
    }
  }

  async #isJoined(node: PlannedNode): Promise<boolean> {
    const status = await this.status(node.name).catch(() => undefined);
    return status?.ready === true && status.peers.ready === this.nodes.length - 1;
  }

  async #assertNoneExited(): Promise<void> {
    for (const node of this.nodes) {
      if (this.#children.has(node.name)) continue;
      throw new Error(
        `${node.name} exited before it was ready. Last lines of its log:\n${await readLogTail(nodeFilePaths(node.dir).log)}`,
      );
    }
  }

  /** Name of a node → its socket. */
  get sockets(): Record<string, string> {
    return Object.fromEntries(this.nodes.map((node) => [node.name, node.socket]));
  }

  client(name: string): OperatorClient {
    return new OperatorClient(this.node(name).socket);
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
    const killTimer = setTimeout(() => {
      for (const child of children) child.signal('SIGKILL');
    }, graceMs);
    await Promise.all(children.map((child) => child.exited));
    clearTimeout(killTimer);
  }
}

async function writeSecrets(options: DevMeshOptions, token: string, secret: string): Promise<SharedNodeSettings> {
  await mkdir(options.dir, { recursive: true, mode: 0o700 });
  const tokenFile = join(options.dir, 'token');
  const secretFile = join(options.dir, 'webhook-secret');
  await writeFile(tokenFile, token, { mode: 0o600 });
  await writeFile(secretFile, secret, { mode: 0o600 });
  return { tokenFile, secretFile, overrides: options.overrides };
}

async function planNode(node: DevNode, options: DevMeshOptions): Promise<PlannedNode> {
  const dir = join(options.dir, node.name);
  const files = nodeFilePaths(dir);
  await mkdir(files.data, { recursive: true, mode: 0o700 });
  const { identity } = await loadIdentity(files.key);
  return {
    ...node,
    dir,
    socket: options.socketPaths?.fit(files.socket) ?? files.socket,
    peer: identity.peer,
    httpPort: await pickPort(options.preferPorts ? node.preferredPort : undefined),
    meshPort: await pickPort(),
    ...(node.role === 'orchestrator' && {
      dashboardPort: await pickPort(options.preferPorts ? PORTS.dashboard : undefined),
    }),
  };
}
