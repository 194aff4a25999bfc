import { execFile } from 'node:child_process';
import { mkdtemp, readdir, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { stringify } from 'yaml';
import { OperatorClient } from '../../../daemon/cli/client/client.ts';
import { type Child, type Launcher, readLogTail, startChild } from '../../../daemon/dev/child.ts';
import { pickPort } from '../../../daemon/dev/ports.ts';
import { releasedDaemon } from '../../../scripts/released-daemon.ts';
import { waitFor } from '../../support/wait-for.ts';
import { StoryProxy } from './story-proxy.ts';

const WAIT_MS = 180_000;

interface InitOptions {
  readonly by: 'webhooks' | 'polling';
  /** `owner/name`. */
  readonly repository: string;
  readonly token: string;
  readonly modelUrl: string;
}

/** One real daemon with all roles, which `mindmesh init` connects to a Gitea. */
export class StoryNode {
  readonly client: OperatorClient;
  readonly proxy: StoryProxy;
  readonly #dir: string;
  readonly #port: number;
  readonly #launcher: Launcher;
  #child: Child | undefined;

  private constructor(giteaUrl: string, dir: string, port: number, launcher: Launcher) {
    this.client = new OperatorClient(join(dir, 'socket'));
    this.proxy = new StoryProxy({ gitea: giteaUrl, node: `http://127.0.0.1:${port}` });
    this.#dir = dir;
    this.#port = port;
    this.#launcher = launcher;
  }

  static async create(giteaUrl: string): Promise<StoryNode> {
    const launcher = await releasedDaemon();
    return new StoryNode(giteaUrl, await mkdtemp(join(tmpdir(), 'mindmesh-story-')), await pickPort(), launcher);
  }

  async init({ by, repository, token, modelUrl }: InitOptions): Promise<void> {
    const dir = this.#dir;
    const url = await this.proxy.listen();
    // What lets the node share a machine with other tests, and the consent to merges, which `init` never gives.
    const settings = {
      node: { dataDir: join(dir, 'data'), socket: join(dir, 'socket'), ballast: 0 },
      mesh: { host: '127.0.0.1', port: 0 },
      http: {
        host: '127.0.0.1',
        aggregator: { port: this.#port },
        orchestrator: { port: 0 },
        general: { port: 0 },
        dashboard: { port: 0 },
      },
      ingest: { minFreeShare: 0, ...(by === 'polling' && { poll: { interval: '1s' } }) },
      github: { baseUrl: `${url}/no-github` },
      approvals: { autoMerge: [`127.0.0.1/${repository}`] },
    };
    await writeFile(join(dir, 'mindmesh.yaml'), stringify(settings));
    await writeFile(join(dir, 'token'), token);
    await writeFile(join(dir, 'key'), 'key-of-the-scripted-model');
    const line = [
      `init ${url}/${repository} --forge gitea --token-file token --effects all --no-wait`,
      `--provider openai --model-url ${modelUrl}/v1 --model scripted --model-key-file key`,
      by === 'polling' ? '--poll' : `--webhook-url ${url}`,
    ].join(' ');
    const { command, args } = this.#launcher;
    await promisify(execFile)(command, [...args, ...line.split(' ')], { cwd: dir, env: { HOME: dir } });
  }

  async start(): Promise<void> {
    this.#spawn();
    await this.until('the node to be ready', async () => (await this.client.status()).ready);
  }

  /** Polling begins with what happens after its first round. */
  polled(): Promise<unknown> {
    return this.until('the first poll', async () => (await readdir(join(this.#dir, 'data/poll'))).length);
  }

  /** Kills and restarts the daemon at each of these writes, after Gitea has applied it and before the daemon knows. */
  async killingAt(writes: readonly RegExp[], act: () => Promise<unknown>): Promise<void> {
    const left = new Set(writes);
    let killed: Child | undefined;
    this.proxy.intercept = (route) => {
      const write = [...left].find((each) => each.test(route));
      if (write === undefined) return false;
      left.delete(write);
      killed = this.#child;
      killed?.signal('SIGKILL');
      return true;
    };
    await act();
    while (left.size > 0 || killed === this.#child) {
      await this.until(`one of the writes ${[...left].join(', ')}`, () => killed === this.#child);
      await killed?.exited;
      this.#spawn();
    }
  }

  /** Resolves once every event that has arrived is done. */
  settled(): Promise<unknown> {
    return this.until('all events to be done', async () => {
      await this.proxy.delivered();
      return (await this.client.events({ limit: 1_000 })).every(({ state }) => state === 'done');
    });
  }

  /** Like `waitFor`, and a failure shows what the node did. */
  until<T>(what: string, probe: () => T | Promise<T>): Promise<NonNullable<T>> {
    return waitFor(what, probe, WAIT_MS).catch(async (cause: unknown) => {
      const events = await this.client.events({ limit: 40 }).catch(() => []);
      const lines = events.map(({ type, subject, state }) => `${type} ${subject} ${state}`);
      throw new Error([what, ...lines, await readLogTail(join(this.#dir, 'log'), 30)].join('\n'), { cause });
    });
  }

  async stop(): Promise<void> {
    this.#child?.signal('SIGKILL');
    await this.#child?.exited;
    this.proxy.stop();
    await rm(this.#dir, { recursive: true, force: true, maxRetries: 5 });
  }

  #spawn(): void {
    const files = { configFile: join(this.#dir, 'mindmesh.yaml'), logFile: join(this.#dir, 'log') };
    const env = { OPENAI_API_KEY: '', OPENAI_BASE_URL: '', GITHUB_TOKEN: '' };
    this.#child = startChild(this.#launcher, { name: 'story', ...files, env });
  }
}
