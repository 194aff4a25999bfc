import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import type { OperatorClient } from '../../daemon/commands/cli/client/client.ts';
import { ALLOCATOR } from '../../daemon/commands/dev/child.ts';
import { DevMesh } from '../../daemon/commands/dev/mesh.ts';
import { type DevNode, nodeFilePaths } from '../../daemon/commands/dev/plan.ts';
import type { StatusView } from '../../protocols/api/operator.ts';
import type { Release } from '../../scripts/rigs/surface/releases.ts';
import { ServerProcess } from '../server-process.ts';
import { ThreadCpu } from '../thread-cpu.ts';
import { benchDaemon } from './bench-daemon.ts';
import { BenchNode } from './bench-node.ts';

export interface BenchMeshOptions {
  readonly nodes: readonly Pick<DevNode, 'name' | 'role' | 'generals' | 'overrides'>[];
  /**
   * Names of the nodes whose addresses are in `mesh.join`. The nodes then share a secret and discover each other.
   * Default: every node lists all others in `mesh.peers`.
   */
  readonly join?: readonly string[];
  /** Merged into every node's configuration. */
  readonly overrides?: Readonly<Record<string, unknown>>;
  /** Runs the nodes of this release instead of those of this checkout. */
  readonly release?: Release;
  /** Folder for CPU profiles of all nodes, which are written when a node stops. */
  readonly profileDir?: string;
  /** Collect garbage before reading a node's memory. */
  readonly exposeGc?: boolean;
}

/** Enough for many nodes that start at once on a busy machine. */
const READY_MS = 120_000;
/** Polling wakes every node, and must not slow a large mesh down. */
const POLL_MS_PER_NODE = 20;

/** Real nodes, bundled like the released daemon. Each runs in its own process and answers messages of the bench. */
export class BenchMesh {
  readonly #options: BenchMeshOptions;
  readonly #dir: string;
  readonly #files: DevMesh;
  readonly #nodes = new Map<string, BenchNode>();

  private constructor(options: BenchMeshOptions, dir: string, files: DevMesh) {
    this.#options = options;
    this.#dir = dir;
    this.#files = files;
  }

  /** Writes keys and configurations; starts nothing. */
  static async prepare(options: BenchMeshOptions): Promise<BenchMesh> {
    const dir = await mkdtemp(join(tmpdir(), 'mindmesh-bench-'));
    const files = await DevMesh.prepare({
      dir,
      nodes: options.nodes.map((node) => ({ ...node, cluster: 'bench', region: 'bench', preferredPort: 0 })),
      preferPorts: false,
      launcher: { command: process.execPath, args: [] },
      env: {},
      overrides: { log: { level: 'warn' }, ...(options.join && { mesh: { peers: [] } }), ...options.overrides },
    });
    return new BenchMesh(options, dir, files);
  }

  /** Starts all nodes and resolves when each one knows all others. */
  static async start(options: BenchMeshOptions): Promise<BenchMesh> {
    const mesh = await BenchMesh.prepare(options);
    try {
      await Promise.all(options.nodes.map(({ name }) => mesh.startNode(name)));
      await mesh.ready();
      return mesh;
    } catch (error) {
      await mesh.stop();
      throw error;
    }
  }

  async startNode(name: string): Promise<BenchNode> {
    const { release, profileDir, exposeGc } = this.#options;
    const process = await ServerProcess.start(await benchDaemon(release), {
      // The first argument names the file of compiled code, which all nodes share.
      args: ['run', nodeFilePaths(this.#files.node(name).dir).config],
      env: { ...ALLOCATOR, ...this.#joinVariables(), OPENAI_API_KEY: '', OPENAI_BASE_URL: '' },
      execArgv: [
        ...(profileDir === undefined ? [] : ['--cpu-prof', `--cpu-prof-dir=${profileDir}`]),
        ...(exposeGc === true ? ['--expose-gc'] : []),
      ],
    });
    const node = new BenchNode(name, process);
    this.#nodes.set(name, node);
    return node;
  }

  #joinVariables(): Record<string, string> {
    const addresses = this.#options.join?.map((name) => `127.0.0.1:${this.#files.node(name).meshPort}`);
    return addresses === undefined ? {} : { MINDMESH_SECRET: this.#files.token, MINDMESH_JOIN: addresses.join() };
  }

  node(name: string): BenchNode {
    const node = this.#nodes.get(name);
    if (node === undefined) throw new Error(`${name} does not run`);
    return node;
  }

  get nodes(): readonly BenchNode[] {
    return [...this.#nodes.values()];
  }

  /** Returns a meter for the nodes that run now. */
  threadCpu(): ThreadCpu {
    return new ThreadCpu(Object.fromEntries(this.nodes.map(({ name, pid }) => [name, pid])));
  }

  get secret(): string {
    return this.#files.secret;
  }

  url(name: string): string {
    return this.#files.url(name);
  }

  dataDir(name: string): string {
    return nodeFilePaths(this.#files.node(name).dir).data;
  }

  client(name: string): OperatorClient {
    return this.#files.client(name);
  }

  status(name: string): Promise<StatusView> {
    return this.#files.status(name);
  }

  /** @throws Error that names the problems of each node, after the timeout */
  async ready(): Promise<void> {
    const deadline = Date.now() + READY_MS;
    for (;;) {
      const problems = (await Promise.all(this.nodes.map((node) => this.#findProblems(node)))).flat();
      if (problems.length === 0) return;
      if (Date.now() > deadline) throw new Error(`the mesh did not form in ${READY_MS} ms:\n${problems.join('\n')}`);
      await delay(POLL_MS_PER_NODE * this.#nodes.size);
    }
  }

  async #findProblems(node: BenchNode): Promise<readonly string[]> {
    const { ready, connected, live } = await node.ask('state', {});
    const count = this.#nodes.size;
    // Nodes that discover each other connect to only some of the others.
    const required = this.#options.join === undefined ? count - 1 : Math.min(1, count - 1);
    return [
      ...(ready ? [] : [`${node.name} is not ready`]),
      ...(connected >= required ? [] : [`${node.name} is connected to ${connected} of ${count - 1} peers`]),
      ...(live === count ? [] : [`${node.name} sees ${live} of ${count} nodes as live and ready`]),
    ];
  }

  /** Ends all processes. With profiling, the nodes stop in an orderly way, so that the profiles are written. */
  async stop(): Promise<void> {
    const leaves = this.#options.profileDir !== undefined;
    await Promise.all(this.nodes.map((node) => (leaves ? node.leave() : node.kill())));
    await rm(this.#dir, { recursive: true, force: true });
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }
}
