import { type ChildProcessByStdio, spawn } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Readable } from 'node:stream';
import { OperatorClient } from '../../daemon/commands/cli/client/client.ts';
import { type Child, type Launcher, startChild } from '../../daemon/commands/dev/child.ts';
import { releasedDaemon } from '../../scripts/build/released-daemon.ts';

export interface OutsideNodeOptions {
  /** Secret of the mesh. */
  readonly secret: string;
  /** Address of any node. */
  readonly join: string;
  /** Organisation of the nodes in the cluster. */
  readonly org: string;
}

/** A node of the mesh outside the cluster, like one on a person's own machine. */
export class OutsideNode {
  readonly client: OperatorClient;
  readonly #dir: string;
  readonly #socket: string;
  readonly #launcher: Launcher;
  readonly #child: Child;

  private constructor(dir: string, launcher: Launcher, secret: string) {
    this.#dir = dir;
    this.#launcher = launcher;
    this.#socket = join(dir, 'mindmesh.sock');
    this.client = new OperatorClient(this.#socket);
    const files = { configFile: join(dir, 'mindmesh.yaml'), logFile: join(dir, 'log') };
    this.#child = startChild(launcher, { name: 'outside', ...files, env: { MINDMESH_SECRET: secret } });
  }

  static async start({ secret, join: place, org }: OutsideNodeOptions): Promise<OutsideNode> {
    const dir = await mkdtemp(join(tmpdir(), 'mindmesh-outside-'));
    const config = {
      node: {
        name: 'outside',
        org,
        cluster: 'office',
        roles: ['aggregator'],
        dataDir: dir,
        socket: join(dir, 'mindmesh.sock'),
      },
      mesh: { port: 0, join: [place] },
      http: { host: '127.0.0.1', aggregator: { port: 0 } },
    };
    await writeFile(join(dir, 'mindmesh.yaml'), JSON.stringify(config));
    return new OutsideNode(dir, await releasedDaemon(), secret);
  }

  /** Runs a command as people do on that machine. */
  mindmesh(...args: string[]): ChildProcessByStdio<null, Readable, Readable> {
    const { command, args: before } = this.#launcher;
    return spawn(command, [...before, ...args, '--socket', this.#socket], { stdio: ['ignore', 'pipe', 'pipe'] });
  }

  async stop(): Promise<void> {
    this.#child.signal('SIGTERM');
    await this.#child.exited;
    await rm(this.#dir, { recursive: true });
  }
}
